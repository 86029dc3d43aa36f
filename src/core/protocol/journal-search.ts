/** What a search of the journals can ask for beyond exact fields: the orders for one machine, and verbs by their kind. */
import type { BoltId, EnvoyId } from "../kernel/id.ts";
import type { Hostname } from "../pattern/hostname.ts";

/** `pieces`: in `anyOf` of a query. `earlierNames`: the newest ones that a search follows. */
export const searchLimits = { pieces: 32, earlierNames: 8 } as const;

/** A machine whose entries are sought. Without a key, no bolt knows it, and its hostname may be a short name. */
export interface SoughtEnvoy {
  readonly hostname: Hostname | null;
  readonly key: EnvoyId | null;
  /** The bolt that serves it. */
  readonly bolt: BoltId | null;
  /** The oldest first. */
  readonly earlier: readonly { readonly hostname: Hostname; readonly untilMs: number }[];
}

/**
 * How an entry concerns that machine. `cut list`: the names of a push were too many to be written down. `any freeze`:
 * an unfreeze gave no pattern, so its entry does not say whose freeze it ended.
 */
export const envoyMatches = ["name", "key", "earlier name", "pattern", "bolt", "cut list", "any freeze"] as const;
export type EnvoyMatch = (typeof envoyMatches)[number];

const publishes = ["config-publish", "config-release"];
const rollbacks = ["config-rollback", "config-release", "rollout-abort"];
const aborts = ["rollout-abort", "config-release"];
const pushes = ["envoys-push", "bolt-push"];

/** The verbs that a word finds, where one command is written under several, or under another name than its own. */
export const verbGroups: ReadonlyMap<string, readonly string[]> = new Map([
  ["drain", ["drain", "takeover"]],
  ["remove", ["remove", "remove-signed"]],
  ["publish", publishes],
  ["config-publish", publishes],
  ["rollback", rollbacks],
  ["config-rollback", rollbacks],
  ["policy", [...publishes, "config-rollback", "rollout-abort", "authors-init"]],
  ["rollout", ["rollout-halt", "rollout-resume", "rollout-skip", ...aborts]],
  ["rollout-abort", aborts],
  ["freeze", ["config-freeze", "config-unfreeze"]],
  ["hold", ["envoy-hold", "envoy-release"]],
  ["push", pushes],
  ["force-push", pushes],
]);

export function verbsOf(word: string): readonly string[] {
  return verbGroups.get(word) ?? [word];
}

/** Whether a search for this word finds the entry. With authors, a publish, rollback or abort is `config-release`. */
export function isFoundBy(
  word: string,
  { verb, input }: { readonly verb: string; readonly input: readonly (readonly [name: string, value: string])[] },
): boolean {
  const verbs = verbsOf(word);
  if (verb !== "config-release" || word === verb) return verbs.includes(verb);
  const names = input.map(([name]) => name);
  if (names.includes("aborts")) return verbs.includes("rollout-abort");
  return verbs.includes(names.includes("rollback") ? "config-rollback" : "config-publish");
}

/** Whether this event quotes a policy or names callers, so that its detail is only for those who read the audit log. */
export function isGuarded({ verb }: { readonly verb: string }): boolean {
  return /^(?:policy-refused|file-|dry-run|entries-skipped)/u.test(verb);
}

/** The detail of the event `envoy-renamed`. It is on disk, and `renameIn` reads it. */
export function renameText(key: EnvoyId, from: Hostname, to: Hostname): string {
  return `${from} is now ${to}, key ${key}`;
}

export function renameIn(detail: string): Readonly<Record<"from" | "to" | "key", string>> | null {
  const [, from, to, key] = /^(\S+) is now (\S+), key (\S+)$/u.exec(detail) ?? [];
  return from === undefined || to === undefined || key === undefined ? null : { from, to, key };
}
