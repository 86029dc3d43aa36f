/** Applies resources in a root of the test's own, and makes resources with nothing in them but what is said. */
import type { ResourceOutcome } from "../../src/core/fleet-model/run.ts";
import { apply, type ApplyOptions, type ApplyResult } from "../../src/programs/agent/apply.ts";
import type { RefreshStore } from "../../src/programs/agent/resources/pending-refreshes.ts";
import { sampleFacts } from "../../src/core/policy/facts.ts";
import { envoyValues } from "../../src/core/policy/fill.ts";
import { kindOf, type Resource, type KindName, type ResourceOf } from "../../src/core/policy/resource.ts";

/** What a test gets for the fields that it does not name; all others have their defaults. */
const examples: { readonly [Name in KindName]?: Partial<ResourceOf<Name>> } = {
  file: { path: "/file", content: "" },
  directory: { path: "/folder" },
  symlink: { path: "/link", target: "file" },
  line: { path: "/file", line: "line" },
  command: { name: "command", run: "true", timeoutS: 60 },
  package: { name: "package" },
  service: { name: "service" },
  cron: { name: "job", schedule: "0 3 * * *", command: "true" },
  user: { name: "vt-alice" },
  group: { name: "vt-staff" },
  health: { name: "health", run: "true", tries: 1 },
  archive: { path: "/app" },
  sysctl: { name: "net.ipv4.ip_forward", value: "1" },
  paths: { name: "/srv/**" },
  mount: { name: "/mnt" },
  locale: { name: "en_US.UTF-8" },
  apt_repository: { name: "shop", suite: "./" },
  users: { name: "system" },
};

/** A resource of the kind. */
export function a<Name extends KindName>(
  kind: Name,
  says: Partial<Omit<ResourceOf<Name>, "kind">> = {},
): ResourceOf<Name> {
  const { fields, create } = kindOf({ kind });
  const defaults: Record<string, unknown> = {};
  for (const { name, written } of fields.values()) if (typeof written === "object") defaults[name] = written.default;
  return { ...create({ ...defaults, ...examples[kind] }), ...says } as ResourceOf<Name>;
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
  const values = envoyValues("web-1.example", sampleFacts);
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
