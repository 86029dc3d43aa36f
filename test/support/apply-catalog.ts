/** Applies resources in a root of the test's own, and makes resources with nothing in them but what is said. */
import type { ResourceOutcome } from "../../src/core/fleet-model/run.ts";
import { apply, type ApplyOptions, type ApplyResult } from "../../src/programs/agent/apply.ts";
import type { RefreshStore } from "../../src/programs/agent/resources/pending-refreshes.ts";
import type { Resource } from "../../src/core/policy/resource.ts";

type Kind = Resource["kind"];
type Of<K extends Kind> = Extract<Resource, { kind: K }>;

const relations = { dependsOn: [], notify: [] };
const owned = { mode: null, owner: null, group: null };
const plain: { readonly [K in Kind]: Of<K> } = {
  file: { kind: "file", path: "/file", ensure: "present", content: "", ...owned, ...relations },
  directory: { kind: "directory", path: "/folder", ensure: "present", ...owned, ...relations },
  symlink: { kind: "symlink", path: "/link", ensure: "present", target: "file", ...relations },
  line: { kind: "line", path: "/file", ensure: "present", line: "line", replaces: null, ...relations },
  command: {
    kind: "command",
    name: "command",
    run: "true",
    unless: null,
    onlyIf: null,
    creates: null,
    cwd: null,
    timeoutS: 60,
    refreshOnly: false,
    ...relations,
  },
  package: { kind: "package", name: "package", ensure: "present", version: null, ...relations },
  service: { kind: "service", name: "service", running: null, enabled: null, ...relations },
  cron: {
    kind: "cron",
    name: "job",
    ensure: "present",
    schedule: "0 3 * * *",
    user: "root",
    command: "true",
    ...relations,
  },
  user: { kind: "user", name: "vt-alice", ensure: "present", ...relations },
  group: { kind: "group", name: "vt-staff", ensure: "present", ...relations },
};

/** A resource of the kind. */
export function a<K extends Kind>(kind: K, says: Partial<Omit<Of<K>, "kind">> = {}): Of<K> {
  return { ...plain[kind], ...says };
}

/** Owed refreshes in memory, for tests without a crash. */
export function refreshesInMemory(
  ids: readonly string[] = [],
): RefreshStore & { readonly ids: () => readonly string[] } {
  let held = ids;
  return { load: () => held, save: (next) => void (held = next), ids: () => held };
}

export function applyIn(
  root: string | null,
  resources: readonly Resource[],
  over: Partial<ApplyOptions> = {},
): Promise<ApplyResult> {
  const alone = { shutdown: null, cancel: null, defer: () => undefined };
  const values = { "envoy.hostname": "web-1.example", "envoy.os": "linux", "envoy.arch": "x64" };
  return apply(resources, {
    root,
    stateFolder: null,
    dryRun: false,
    values,
    refreshes: refreshesInMemory(),
    ...alone,
    ...over,
  });
}

/** The results of all resources, `ok` included, as `changed` or `failed NO_FOLDER`. */
export async function resultsIn(
  root: string | null,
  resources: readonly Resource[],
  over: Partial<ApplyOptions> = {},
): Promise<string[]> {
  const results: string[] = [];
  const tell = (_id: string, result: string, detail: string): void =>
    void results.push(result === "failed" ? `failed ${detail.split(":")[0]}` : result);
  const { error } = await applyIn(root, resources, { ...over, onResult: tell });
  return error === null ? results : [...results, `error ${error.split(":")[0]}`];
}

/** The one outcome of the one resource, or null when it was ok. */
export async function outcomeIn(
  root: string | null,
  resource: Resource,
  over: Partial<ApplyOptions> = {},
): Promise<ResourceOutcome | null> {
  const { outcomes } = await applyIn(root, [resource], over);
  return outcomes[0] ?? null;
}
