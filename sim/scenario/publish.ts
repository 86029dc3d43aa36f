/**
 * The policies that a scenario publishes: folders of stacks, and the sample policy. That applies to all envoys, and the
 * text of one of its files identifies it.
 */
import { memoized } from "../../src/core/kernel/collections.ts";
import { sha256Hex } from "../../src/core/kernel/digest.ts";
import { encodeUtf8 } from "../../src/core/kernel/utf8.ts";
import { filesOf } from "../../src/core/policy/file-source.ts";
import { encodePolicy } from "../../src/core/policy/codec.ts";
import type { Crate, Policy } from "../../src/core/policy/policy.ts";
import type { SampleFile } from "./sized-files.ts";

/** A folder of stacks, as it was read. */
export interface Folder {
  readonly policy: Policy;
  /** The sources of its files, by their paths. */
  readonly files: ReadonlyMap<string, Uint8Array>;
}

/** The folders of a scenario, by the names that its steps give them; undefined if it has none. */
export type Folders = ReadonlyMap<string, Folder> | undefined;

const path = "/etc/scenario";
const dependsOn = ["directory /srv/scenario"];

/** The file whose text identifies the policy. */
export const sayingId = `file ${path}`;

/** The ids of the resources in every sample policy. */
export const resourceIds: readonly string[] = [sayingId, ...dependsOn, "file /srv/scenario/page"];

/** Where a source file of the sample policy lies on a machine. */
function placeOf(file: Pick<SampleFile, "path">): string {
  return file.path.replace(/^files/u, "/srv/scenario");
}

/** The crate whose file has this text. It has a service only for a harm that needs one. */
export function crateSaying(text: string, hasService = false, files: readonly SampleFile[] = []): Crate {
  const service = {
    kind: "service",
    name: "scenario",
    running: true,
    enabled: true,
    dependsOn: [],
    notify: [],
  } as const;
  const owned = { mode: null, owner: null, group: null, dependsOn: [], notify: [] };
  return {
    name: "scenario",
    variables: [],
    resources: [
      { kind: "file", path, ensure: "present", content: text, ...owned },
      { kind: "directory", path: "/srv/scenario", ensure: "present", ...owned },
      { kind: "file", path: "/srv/scenario/page", ensure: "present", content: "page", ...owned, dependsOn },
      ...(hasService ? [service] : []),
      ...files.map(({ bytes: _, ...source }) => {
        return {
          kind: "file",
          path: placeOf(source),
          ensure: "present",
          content: "",
          ...owned,
          dependsOn,
          source,
        } as const;
      }),
    ],
  };
}

/** The policy that gives this crate to all machines. */
export function policySaying(text: string, hasService = false, files: readonly SampleFile[] = []): Policy {
  const lines = [{ match: "*", crates: ["scenario"], variables: [] }];
  return { lines, crates: [crateSaying(text, hasService, files)], sources: [] };
}

export function policyContaining(text: string): Uint8Array {
  return encodePolicy(policySaying(text));
}

/** The same policy as the files of stacks/, by their paths, without its source files. JSON is YAML. */
export function stacksContaining(text: string, files: readonly SampleFile[] = []): Readonly<Record<string, string>> {
  const resources = [
    { file: path, content: text },
    { directory: "/srv/scenario" },
    { file: "/srv/scenario/page", content: "page", depends_on: dependsOn },
    ...files.map((file) => ({ file: placeOf(file), source: file.path, depends_on: dependsOn })),
  ];
  return {
    "envoys.vgo": JSON.stringify([{ match: "*", crates: ["scenario"] }]),
    "configcrates/scenario.vgo": JSON.stringify({ resources }),
  };
}

/** The files of a folder, by their paths. */
export function stacksOf({ policy, files }: Folder): Readonly<Record<string, string | Uint8Array>> {
  return Object.fromEntries<string | Uint8Array>([
    ...policy.sources.map((one) => [one.path, one.text] as const),
    ...files,
  ]);
}

/** The name of a scenario's policy: its folder, or the text of a sample policy; `none` without one. */
export function policyText(policy: Policy | null, folders?: Folders): string {
  if (policy === null) return "none";
  for (const [name, folder] of folders ?? []) if (contentKey(folder.policy) === contentKey(policy)) return name;
  const [resource] = policy.crates[0]?.resources ?? [];
  return resource?.kind === "file" && resource.path === path ? resource.content : "of a folder";
}

/** The name that `policyText` gives the policy of this name: folders with the same files go by that of the first. */
export function sharedName(name: string, folders: Folders): string {
  const folder = folders?.get(name);
  return folder === undefined ? name : policyText(folder.policy, folders);
}

/** The same for all policies that were made of the same files. */
const contentKey = memoized((policy: Policy): string => {
  const parts = [
    ...policy.sources.flatMap((one) => [one.path, one.text]),
    ...filesOf(policy).map(({ digest }) => digest),
  ];
  return sha256Hex(encodeUtf8(JSON.stringify(parts)));
});
