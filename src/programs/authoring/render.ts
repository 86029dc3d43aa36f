/** What a machine would get from a folder: the catalog of a bolt, decided, ordered and rendered by the agent's code. */
import { readWithDigest } from "../../adapters/compiler/pull.ts";
import { Refused } from "../../adapters/os/refused.ts";
import { decodeUtf8 } from "../../core/kernel/utf8.ts";
import type { Hostname } from "../../core/pattern/hostname.ts";
import { field, isUnwritten } from "../../core/policy/changed-texts.ts";
import { leftOutOf, type LeftOut } from "../../core/policy/conditions/left-out.ts";
import type { Facts } from "../../core/policy/facts.ts";
import { envoyValues, fillAll, type EnvoyValues } from "../../core/policy/fill.ts";
import { cratesOf, declaredBy, catalogResources } from "../../core/policy/live.ts";
import type { PolicyLine } from "../../core/policy/policy.ts";
import { hidePrivateKeys, holdsPrivateKey } from "../../core/policy/private-keys.ts";
import { resourceLimits } from "../../core/policy/resource-limits.ts";
import { fieldOf, kindOf, resourceId, type FileResource, type Resource } from "../../core/policy/resource.ts";
import { hiddenText, secretsOf } from "../../core/policy/secrets.ts";
import { withinJson } from "../../core/policy/variable-value.ts";
import { sourceChanged } from "../../core/rooms/policy/policy/refusals.ts";
import { fillOrStop } from "../agent/apply-values.ts";
import { nodeArchOf } from "../agent/machine-facts.ts";
import { withHealthLast } from "../agent/resources/commands/health.ts";
import { rendered } from "../agent/resources/files/file-template.ts";
import type { FolderPolicy } from "./folder-policy.ts";
import { caseKey } from "../../adapters/compiler/stacks.ts";
import { isWanted } from "../../core/policy/conditions/selection.ts";
import { resourcesFor } from "../../core/policy/expansion.ts";
import { assertionsOn, withCrateNamed } from "../../core/fleet-model/failed-assertion.ts";
import { factUnknown, lackedFact } from "../agent/resources/unknown-fact.ts";

export interface ImaginedMachine {
  readonly hostname: Hostname;
  readonly facts: Facts;
}

export interface RenderedResource {
  readonly id: string;
  readonly kind: string;
  /** By their keys in a crate, without those that have their default. */
  readonly fields: Readonly<Record<string, string | number | boolean | readonly string[]>>;
  /** The whole text of a file. */
  readonly content?: string;
  /** What stands in the place of a content that is not shown. */
  readonly withheld?: string;
  /** Why the template fails on this machine. */
  readonly error?: string;
}

type Content = Pick<RenderedResource, "content" | "withheld" | "error">;

/** A shorter secret is hidden only in the resources that use it: elsewhere the same characters are chance. */
const shortestCopy = 6;

/** The resources in the order of a run, and those of which conditions leave out every declaration. */
export function resourcesOn(
  folder: FolderPolicy,
  line: PolicyLine | undefined,
  machine: ImaginedMachine,
): { readonly resources: readonly Resource[]; readonly leftOut: readonly LeftOut[] } {
  if (line === undefined) return { resources: [], leftOut: [] };
  const values = valuesOn(machine);
  const { filled, stop } = fillOrStop(catalogResources(folder.live.policy, line), values);
  if (stop !== null)
    throw new Refused({
      ...stop.refusal,
      message: withCrateNamed(stop.refusal.message, assertionsOn(folder.live, machine.hostname)),
    });
  const ids = new Set(filled.map(resourceId));
  return {
    resources: withHealthLast(filled),
    leftOut: leftOutOn(folder, line, values).filter(({ id }) => !ids.has(id)),
  };
}

export function valuesOn({ hostname, facts }: ImaginedMachine): EnvoyValues {
  return envoyValues(hostname, facts, "linux", nodeArchOf(facts.architecture));
}

/** The declarations that variables leave out on a machine, and then those that its facts do. */
export function leftOutOn(
  { live, factCases }: FolderPolicy,
  line: PolicyLine,
  values: EnvoyValues,
): readonly LeftOut[] {
  const known = new Map<string, string>(Object.entries(values));
  const declared = declaredBy(live.policy, line);
  const keys = cratesOf(live.policy, line).flatMap((crate) =>
    resourcesFor(crate, line).map((one) => caseKey(crate.name, one)),
  );
  const cases = new Set(declared.filter((_, at) => factCases.has(keys[at] ?? "")));
  const unsent = declared.filter((one) => isWanted(one) === false);
  const undecided = declared.filter((one) => isWanted(one) === undefined);
  const all = leftOutOf([...unsent, ...undecided], (name) => known.get(name), undefined, cases);
  return [...new Map(all.map((one) => [one.id + one.why, one])).values()];
}

/**
 * `secrets` are the values to hide; null shows everything. They are replaced before a template is rendered, because its
 * filters could turn one into a text that no search finds.
 */
export async function renderResource(
  resource: Resource,
  folder: string,
  secrets: readonly string[] | null,
): Promise<RenderedResource> {
  const own = secretsOf(resource);
  const hide = secrets === null ? null : hiderOf([...own, ...secrets.filter(({ length }) => length >= shortestCopy)]);
  const shown = <T>(value: T): T => (hide === null ? value : fillAll(value, (text) => hidePrivateKeys(hide(text))));
  const head = { id: shown(resourceId(resource)), kind: resource.kind, fields: shown(fieldsOf(resource)) };
  const fact = lackedFact(resource);
  if (fact !== undefined) return { ...head, error: factUnknown(resource, fact).refusal.message };
  if (resource.kind !== "file") return head;
  const real = await contentOf(resource, folder, hide === null);
  const values = hide === null ? undefined : resource.values?.map(hide);
  if (values === undefined || values.every((value, at) => value === resource.values?.[at]))
    return { ...head, ...shown(real) };
  const safe = await contentOf({ ...resource, values }, folder, false);
  if (real.error !== undefined)
    return { ...head, error: shown(safe.error ?? "Its template fails; --show-secrets says why.") };
  return { ...head, ...shown(safe.error === undefined ? safe : { withheld: "it is computed from a secret" }) };
}

function hiderOf(secrets: readonly string[]): (text: string) => string {
  const spellings = secrets.flatMap((value) => [withinJson(value), value.trim()]).filter((value) => value !== "");
  const sorted = [...new Set([hiddenText, ...spellings])].sort((a, b) => b.length - a.length);
  const any = new RegExp(sorted.map((text) => RegExp.escape(text)).join("|"), "gu");
  return (text) => text.replaceAll(any, hiddenText);
}

function fieldsOf(resource: Resource): RenderedResource["fields"] {
  const fields: Record<string, RenderedResource["fields"][string]> = {};
  for (const { name, key, written } of kindOf(resource).fields.values()) {
    const value = fieldOf(resource, name) ?? "";
    const isDefault = typeof written === "object" && JSON.stringify(written.default) === JSON.stringify(value);
    const isOfContent = resource.kind === "file" && ["content", "source", "template", "rightsOnly"].includes(name);
    if (value === "" || isDefault || isOfContent || isUnwritten(name) || name === "secrets") continue;
    if (Array.isArray(value)) fields[key] = value.map(String);
    else if (typeof value === "object" && "path" in value && "digest" in value)
      fields[key] = `${String(value.path)} (SHA-256 ${String(value.digest)})`;
    else
      fields[key] =
        typeof value === "string" || typeof value === "number" || typeof value === "boolean"
          ? value
          : JSON.stringify(value);
  }
  return fields;
}

async function contentOf(file: FileResource, folder: string, showsSecrets: boolean): Promise<Content> {
  const { source, mode } = file;
  if (file.ensure === "absent" || file.rightsOnly === true || file.url !== undefined) return {};
  if (file.template !== undefined) return templateContent(file);
  if (source === undefined) return { content: file.content };
  const withheld = (why: string): Content => ({
    withheld: `${source.path} ${why}; ${source.size} bytes, SHA-256 ${source.digest}`,
  });
  if (source.size > resourceLimits.contentBytes) return withheld("is too large to show");
  const bytes = readWithDigest(folder, source.path, source.digest);
  if (bytes === null) throw new Refused(sourceChanged(source.path));
  if (!showsSecrets && (holdsPrivateKey(bytes) || /[0-3]$/u.test(mode ?? "")))
    return { withheld: `${source.path} is private, and is shown only with --show-secrets` };
  const content = bytes.includes(0) ? undefined : decodeUtf8(bytes);
  return content === undefined ? withheld("is no text") : { content };
}

async function templateContent(file: FileResource): Promise<Content> {
  try {
    return { content: (await rendered(file)).content };
  } catch (caught) {
    if (!(caught instanceof Refused)) throw caught;
    return { error: caught.refusal.message };
  }
}

/** The fields and the content in lines, much as a crate would have them. */
export function bodyText({ fields, content, withheld, error }: RenderedResource): string {
  const listText = (items: readonly string[]): string => (items.length === 0 ? "[]" : items.join("\n"));
  return [
    ...Object.entries(fields).map(([key, value]) =>
      field(key, typeof value === "object" ? listText(value) : String(value)),
    ),
    content === undefined ? "" : field("content", content === "" ? '""' : content),
    withheld === undefined ? "" : field("content", `(${withheld})`),
    error === undefined ? "" : field("error", error),
  ].join("");
}
