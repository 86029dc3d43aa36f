/** Envoys as table rows, with lines below the table for the sources of an answer. */
import type { EnvoyJson, SourceJson } from "../status/envoy-json.ts";
import { ageText, countText, shortId } from "../wording/amount-text.ts";
import { policyRemark, shownState } from "../wording/applied-text.ts";
import type { Tone } from "./colors.ts";
import type { Column, HeadingLine } from "./listing.ts";
import { ageColumn } from "./moments.ts";
import { fateText, formerText, unservedText } from "../wording/unserved-text.ts";
import { pauseWords } from "../wording/pause-text.ts";
import type { OwnNames } from "../../core/fleet-model/packed-facts.ts";
import { unknownFact } from "../../core/policy/facts.ts";

/** For an unknown agent version: its bolt has not told it. */
const notKnown = "?";

const remarkColumn: Column<EnvoyJson> = {
  name: "REMARK",
  of: (envoy) => remarkOf(envoy, false),
  tone: (envoy) => (lacksPolicy(envoy) || (envoy.unserved ?? envoy.pauses) !== undefined ? "warning" : undefined),
};

const rowColumns: readonly Column<EnvoyJson>[] = [
  { name: "HOSTNAME", of: ({ hostname }) => hostname },
  { name: "BOLT", of: ({ boltName }) => boltName },
  { name: "STATUS", of: ({ status }) => status, tone: envoyTone },
  { name: "DRIFT", of: ({ drift }) => drift, tone: ({ drift }) => (drift === "none" ? undefined : "warning") },
  {
    name: "REACHABILITY",
    of: ({ reachability }) => reachability,
    brief: (envoy) => shownState(envoy).reachability,
    tone: reachabilityTone,
  },
  ageColumn("LAST RUN", ({ lastRunMs }) => (lastRunMs === 0 ? null : lastRunMs)),
  remarkColumn,
  { name: "KEY", wide: true, of: ({ envoy }) => shortId(envoy) },
  { name: "POLICY", wide: true, of: ({ policyVersion }) => (policyVersion === 0 ? "-" : String(policyVersion)) },
  { name: "RUN", wide: true, of: ({ lastRun }) => (lastRun === 0 ? "-" : String(lastRun)) },
  { name: "PLACED BY", wide: true, of: ({ placedBy }) => placedBy },
  { name: "PLACEMENT", wide: true, of: ({ fence, generation }) => `${fence}.${generation}` },
  { name: "AGENT", wide: true, of: ({ agent }) => (agent ? (agent.version ?? "-") : notKnown) },
  { name: "LEVEL", wide: true, of: ({ agent }) => (agent ? String(agent.level) : notKnown) },
];

/**
 * The columns with LAST SEEN, which `lastSeen` gives by the envoy's key. Scripts find columns by their position, so
 * only the table for people has it in the middle; otherwise it comes last, and only with `-o wide`.
 */
export function envoyColumns(
  lastSeen: Readonly<Record<string, number>>,
  roughlySeen: ReadonlySet<string>,
  isForPeople: boolean,
): readonly Column<EnvoyJson>[] {
  const exact = ageColumn<EnvoyJson>("LAST SEEN", ({ envoy }) => lastSeen[envoy] ?? null, notKnown);
  const seen: Column<EnvoyJson> = {
    ...exact,
    brief: (row, nowMs) => `${roughlySeen.has(row.envoy) ? "<" : ""}${exact.brief?.(row, nowMs) ?? exact.of(row)}`,
  };
  if (!isForPeople) return [...rowColumns, { ...seen, wide: true }];
  const remark: Column<EnvoyJson> = {
    ...remarkColumn,
    of: (envoy) => remarkOf(envoy, true),
    brief: (envoy) => remarkOf(envoy, true, `moving to ${envoy.boltName}, not checked in there yet`),
  };
  return rowColumns.flatMap((column) => (column === remarkColumn ? [seen, remark] : [column]));
}

/** The columns NODENAME and ADDRESS, if any of the rows has them. For `"any"` rows they are always there. */
export function ownNameColumns<Row>(
  rows: readonly Row[] | "any",
  ownOf: (row: Row) => (Partial<OwnNames> & { readonly addresses?: readonly string[] }) | undefined,
): readonly Column<Row>[] {
  if (rows !== "any" && rows.every((row) => ownOf(row)?.nodename === undefined)) return [];
  return (["nodename", "address"] as const).map((name) => ({
    name: name.toUpperCase(),
    of: (row) => {
      const { addresses = [], [name]: text = "-" } = ownOf(row) ?? {};
      // Without a default route a machine names no address as its main one.
      return name === "address" && text === unknownFact && addresses.length > 0 ? addresses.join() : text;
    },
  }));
}

/** For scripts, the policy state adds no blank, which would shift the later columns. */
function remarkOf(envoy: EnvoyJson, isForPeople: boolean, movingText = "moving"): string {
  const { misplaced, agent, duplicate, moving, status, unserved, pauses } = envoy;
  const { policyState } = isForPeople ? shownState(envoy) : envoy;
  const lost = unserved && unservedText(unserved).replaceAll(" ", isForPeople ? " " : "-");
  const remarks = [
    ...(lost ? [lost] : moving ? [movingText] : misplaced ? ["misplaced"] : []),
    ...(agent?.isTooOld === true ? ["agent too old"] : []),
  ];
  if (duplicate !== undefined) remarks.push(`duplicate (${duplicate.addresses.join(" and ")})`);
  const ofPolicy = moving !== undefined ? null : policyRemark(policyState, status);
  const words = [...pauseWords(pauses), ofPolicy].map((word) => (isForPeople ? word : word?.replaceAll(" ", "-")));
  const parts = [remarks.join(", "), ...words];
  return parts.filter(Boolean).join(isForPeople ? ", " : ",") || "-";
}

/** The bolt of an envoy, or the two that it is between. */
export function whereText(
  { boltName, misplaced, moving, unserved }: Pick<EnvoyJson, "boltName" | "misplaced" | "moving" | "unserved">,
  when: (ms: number) => string,
): string {
  if (unserved !== undefined) return `${fateText(boltName, unserved)}; this is the last known state`;
  if (moving === undefined) return `${boltName}${misplaced ? " (misplaced)" : ""}`;
  const since = moving.sinceMs === null ? "" : ` since ${when(moving.sinceMs)}`;
  return `moving from ${moving.fromName} to ${boltName}${since}`;
}

/** How a status is painted. */
export function statusTone(status: string): Tone | undefined {
  return status === "converged" ? "good" : status === "failed" ? "bad" : status === "degraded" ? "warning" : undefined;
}

function lacksPolicy({ policyState }: EnvoyJson): boolean {
  return policyState !== "applied";
}

/** A machine that has converged to another catalog than it should have is not painted as good. */
function envoyTone(envoy: EnvoyJson): Tone | undefined {
  const isUnconfirmed = lacksPolicy(envoy) || envoy.unserved !== undefined;
  return envoy.status === "converged" && isUnconfirmed ? undefined : statusTone(envoy.status);
}

function reachabilityTone({ reachability }: EnvoyJson): Tone | undefined {
  return reachability === "offline" ? "bad" : undefined;
}

/** One line for each bolt whose rows are not live. A vacant one has none. */
export function sourceLines(bolts: readonly SourceJson[], what = "envoys"): readonly HeadingLine[] {
  return bolts
    .filter(({ source, isVacant }) => source !== "live" && !isVacant)
    .map((bolt) => ({ ...bolt, name: bolt.isFinal === true ? formerText(bolt.name) : `server ${bolt.name}` }))
    .map((bolt) => [bolt.source, sourceText(bolt, what)]);
}

function freshnessText(ageMs: number | null): string {
  if (ageMs === null) return "of unknown age";
  return ageMs < 1_000 ? "less than a second old" : `${ageText(ageMs)} old`;
}

function sourceText({ name, source, ageMs, why, hasOlderFacts }: SourceJson, what: string): string {
  const reason = why === null ? "" : ` (${why})`;
  return source === "missing"
    ? `the ${what} of ${name}${reason} are not included`
    : `the data from ${name}${reason} is ${freshnessText(ageMs)}${hasOlderFacts === true ? ", and its facts may be older" : ""}`;
}

/** The number of rows. */
export function countLine(count: number, isWhole: boolean, word = "envoy"): string {
  return isWhole ? countText(count, word) : `the first ${countText(count, word)}`;
}
