/**
 * The health checks for mistakes: settings and patterns that are valid and in use, but cannot mean what their writer
 * meant (IN-9).
 */
import { lintRange } from "../../core/pattern/number-range.ts";
import type { Finding } from "../status/finding.ts";
import type { StatusJson } from "../status/status-json.ts";
import type { CheckName } from "../status/check-names.ts";

type Lines = readonly { readonly match: string }[];

export interface LintInputs {
  /** The entries of `policy.accept`; null: all. */
  readonly accept?: readonly string[] | null;
  /** For each old key in `accept`, the key that its bolt has now. */
  readonly newKeys?: ReadonlyMap<string, string>;
  /** The lines of the live policy. */
  readonly policyLines?: Lines | undefined;
}

/** A cache, because a policy may have many thousand lines and checks run every few seconds. */
const rangesByPolicy = new WeakMap<Lines, readonly string[]>();

export function lintFindings(
  status: StatusJson,
  { accept, newKeys = new Map<string, string>(), policyLines = [] }: LintInputs,
): Finding[] {
  const inPolicy = rangesByPolicy.get(policyLines) ?? rangesIn(policyLines.map(({ match }) => match));
  rangesByPolicy.set(policyLines, inPolicy);
  return [
    ...acceptFindings(status, accept ?? [], newKeys),
    ...status.bolts.flatMap(({ name, patterns }) =>
      rangeFindings(`patterns of ${name}`, rangesIn(patterns), `correct spanner.patterns in server.yaml of ${name}`),
    ),
    ...rangeFindings(
      "policy patterns",
      inPolicy,
      "correct the patterns in stacks/ that `vigocli config validate` reports, then run vigocli config publish",
    ),
  ];
}

/**
 * `policy.accept` in server.yaml lists the bolts whose policies this one takes. Each entry has to name one member, or be
 * an old key of a member that is accepted under its new one.
 */
function acceptFindings(
  { phase, bolts, self }: StatusJson,
  accept: readonly string[],
  newKeys: ReadonlyMap<string, string>,
): Finding[] {
  const shared = accept.find((text) => bolts.filter(({ name }) => name === text.toLowerCase()).length > 1);
  if (shared !== undefined) {
    const says = `several members are named ${shared}, so the policy of none of them is accepted`;
    const next = "write the whole key in policy.accept (vigocli spanner bolt list -o json), and restart vigosrv";
    return [{ check: "policy.accept", result: "warning", title: "policy.accept is ambiguous", says, next }];
  }
  const listed = new Set(accept.map((text) => text.toLowerCase()));
  const renewed = new Set(newKeys.values());
  const leftOut = bolts.find(({ id, name }) => renewed.has(id) && id !== self && !listed.has(id) && !listed.has(name));
  if (leftOut !== undefined) {
    const says = `it has an old key of ${leftOut.name}, but not the present key ${leftOut.id}`;
    const next = `if you gave ${leftOut.name} that key, add it to policy.accept, keep the old one, and restart vigosrv`;
    return [{ check: "policy.accept", result: "warning", title: "policy.accept lacks a new key", says, next }];
  }
  const known = new Set([...bolts.flatMap(({ id, name }) => [id, name]), ...newKeys.keys()]);
  const strangers = phase === "member" ? accept.filter((text) => !known.has(text.toLowerCase())) : [];
  if (strangers.length === 0) return [];
  const title = "policy.accept names a bolt that is no member";
  const says = `no member has the name or whole key ${strangers.join(" or ")}`;
  const next =
    "set policy.accept to `all` or to names from `vigocli spanner bolt list`, and restart vigosrv. " +
    "Keep the entry of a former member as long as it is the publisher of the live version";
  return [{ check: "policy.accept", result: "warning", title, says, next }];
}

/** The patterns with a range of numbers that does not match what it seems to. */
function rangesIn(patterns: readonly string[]): string[] {
  return patterns.filter((pattern) => lintRange(pattern) !== undefined);
}

function rangeFindings(check: CheckName, ranges: readonly string[], next: string): Finding[] {
  const [first] = ranges;
  if (first === undefined) return [];
  const says = `${first}${ranges.length > 1 ? ` and ${ranges.length - 1} more` : ""}: ${lintRange(first) ?? ""}`;
  return [{ check, result: "warning", title: "A pattern matches other hostnames than it seems to", says, next }];
}
