/**
 * Turns the status of a server into what `vigocli spanner status` prints: [label, text] lines about the server and its
 * spanner, and below them a table of the bolts. People look here first, so it says what to do about problems.
 */
import { ageText, countText, shortId, skewText } from "../wording/amount-text.ts";
import { boltState, isAway, tellingMarks, type Counters } from "../status/bolt-state.ts";
import type { Tone } from "./colors.ts";
import type { Column, HeadingLine, Listing } from "./listing.ts";
import { findingsOf } from "../checks/checks.ts";
import { checkName } from "../status/check-names.ts";
import { problemsOf } from "../status/finding.ts";
import { diskText, isDead, rosterTroubles, nameOf } from "../status/trouble-text.ts";
import type { BoltJson, SightingJson, StatusJson } from "../status/status-json.ts";
import { listedTotal, listedByBolt } from "../status/unserved-json.ts";
import { noEnvoys } from "../../core/protocol/fleet.ts";
import { claimTexts } from "../../core/roster/rest.ts";

/** A bolt with the counts of a list of its envoys. Its own `counters`, in the JSON, are those of its last heartbeat. */
export type BoltRow = BoltJson & { readonly listed: Counters };

export function boltRows(status: StatusJson): BoltRow[] {
  const listed = listedByBolt(status);
  return status.bolts.map((bolt) => ({ ...bolt, listed: listed.get(bolt.id)?.counters ?? noEnvoys }));
}

export function boltJsonOf({ listed: _, ...bolt }: BoltRow): BoltJson {
  return bolt;
}

/** Columns of bolts, wherever they are listed. A `wide` column is shown only with `-o wide`. */
export const boltColumns: readonly Column<BoltRow>[] = [
  { name: "NAME", of: ({ name }) => name },
  { name: "KEY", of: ({ id }) => shortId(id) },
  { name: "STATUS", of: statusText, tone: toneOf },
  { name: "LAST SEEN", of: seenText, sortKey: ({ ageMs }) => ageMs },
  { name: "ROWS", wide: true, of: ({ rowsAgeMs }) => ageText(rowsAgeMs), sortKey: ({ rowsAgeMs }) => rowsAgeMs },
  { name: "CONNECTION", of: connectionText },
  { name: "ENVOYS", of: (bolt) => counterText(bolt, "envoys"), sortKey: ({ listed }) => listed.envoys },
  { name: "CONVERGED", wide: true, of: (bolt) => counterText(bolt, "converged") },
  { name: "DEGRADED", wide: true, of: (bolt) => counterText(bolt, "degraded") },
  { name: "FAILED", wide: true, of: (bolt) => counterText(bolt, "failed") },
  { name: "NO DATA", wide: true, of: (bolt) => counterText(bolt, "noData") },
  { name: "CHANGED", wide: true, of: (bolt) => counterText(bolt, "changed") },
  { name: "DIVERGED", wide: true, of: (bolt) => counterText(bolt, "diverged") },
  { name: "OFFLINE", wide: true, of: (bolt) => counterText(bolt, "offline") },
  {
    name: "CLOCK SKEW",
    wide: true,
    of: ({ skewMs }) => skewText(skewMs),
    sortKey: ({ skewMs }) => skewMs,
  },
  { name: "PATTERNS", wide: true, of: (bolt) => claimTexts(bolt).join(", ") },
  { name: "ADDRESS", wide: true, of: ({ addresses }) => addresses.grpc.join(", ") },
  { name: "VERSION", wide: true, of: ({ version }) => version ?? "-" },
];

/** The rows of the table are the bolts, while the JSON is the whole status. */
export function statusListing(status: StatusJson): Listing<BoltRow> {
  const rows = boltRows(status);
  return {
    rows,
    columns: statusColumns(rows),
    nameOf: ({ name }) => name,
    json: (bolts) => ({ ...status, bolts: bolts.map(boltJsonOf) }),
    heading: wrapped(headingOf(status, false)),
    wideHeading: headingOf(status, true),
  };
}

const widthMax = 100;
const countColumns = ["CONVERGED", "DEGRADED", "FAILED"];
/** While the table is too wide, these columns are left to `-o wide`, in this order. */
const spareColumns = ["CONNECTION", "KEY", "LAST SEEN"];

/**
 * The columns for `spanner status`. The `countColumns` are shown even without `-o wide`, and `spareColumns` give way
 * until the table fits into 100 characters. Two spaces separate the columns.
 */
function statusColumns(bolts: readonly BoltRow[]): readonly Column<BoltRow>[] {
  const widthOf = ({ name, of, wide }: Column<BoltRow>): number =>
    wide === true ? 0 : 2 + Math.max(name.length, ...bolts.map((bolt) => of(bolt).length));
  let columns = boltColumns.map((column) => (countColumns.includes(column.name) ? { ...column, wide: false } : column));
  for (const spare of spareColumns) {
    if (columns.reduce((sum, column) => sum + widthOf(column), -2) <= widthMax) break;
    columns = columns.map((column) => (column.name === spare ? { ...column, wide: true } : column));
  }
  return columns;
}

/**
 * Breaks long texts into several lines, of which only the first has the label. A line ends after a clause where it can,
 * so that commands stay whole.
 */
function wrapped(lines: readonly HeadingLine[]): readonly HeadingLine[] {
  const room = widthMax - 2 - Math.max(...lines.map(([label]) => label.length));
  // In this order: all the rest, if it fits; a clause of over 20 characters; as many words as fit; one overlong word.
  const piece = new RegExp(`\\S.{0,${room - 1}}$|\\S.{20,${room - 2}}[;:.?](?= )|\\S.{0,${room - 1}}(?= )|\\S+`, "gsu");
  return lines.flatMap(([label, text]) =>
    (text.match(piece) ?? [text]).map((part, at): HeadingLine => [at === 0 ? label : "", part]),
  );
}

const problemsShown = 10;

/** Two lines for each problem: what is wrong, and what to do. The phase is left out, because headingOf describes it. */
function problemLines(status: StatusJson, isWide: boolean): readonly HeadingLine[] {
  const problems = problemsOf(findingsOf(status)).filter(({ check }) => check !== "phase");
  const shown = isWide ? problems : problems.slice(0, problemsShown);
  const lines = shown.flatMap(({ check, result, says, next }): HeadingLine[] => [
    [result, `${checkName(check)}: ${says}`],
    ["next", next],
  ]);
  const more = problems.length - shown.length;
  return more === 0 ? lines : [...lines, ["more", `${countText(more, "problem")}, see vigocli doctor`]];
}

/** The state of a bolt in words, as on the pages. */
export function statusText(bolt: SightingJson): string {
  const words = boltState(bolt).words.join(", ");
  return bolt.marks.includes("this bolt") ? `this bolt, ${words}` : words;
}

/** One count of a bolt's envoys; "?" if there is neither a heartbeat of that bolt nor a copy of its fleet. */
export function counterText({ ageMs, listed }: BoltRow, name: keyof Counters): string {
  return ageMs === null ? "?" : String(listed[name]);
}

function seenText({ ageMs }: BoltJson): string {
  return ageText(ageMs);
}

const badMarks: ReadonlySet<BoltJson["marks"][number]> = new Set([
  "stale",
  "contested",
  "forked",
  "duplicate",
  "orphaned",
  "isolated",
  "fenced",
  "disk failed",
]);

function toneOf(bolt: BoltJson): Tone {
  const marks = tellingMarks(bolt);
  if (marks.length === 0) return "good";
  const isBad = marks.some((mark) => badMarks.has(mark) && !(mark === "fenced" && bolt.isVacant));
  return isBad ? "bad" : "warning";
}

function connectionText({ heardBy, marks }: BoltJson): string {
  return marks.includes("this bolt") ? "-" : heardBy;
}

function headingOf(status: StatusJson, isWide: boolean): readonly HeadingLine[] {
  const { mode, phase, phaseWhy, name, self, spannerId, genesis, digest, rows, isolated, openInvites } = status;
  const lines: HeadingLine[] = [
    ["server", `${name}${self === null ? "" : ` (${shortId(self)})`}`],
    ...(self === null ? [] : [["key", self] as const]),
    ["mode", mode],
    ["phase", phaseWhy === "" || phaseWhy === phase ? phase : `${phase} (${phaseWhy.replace(/\.$/u, "")})`],
  ];
  lines.push(["license", licenseText(status.licence)]);
  if (status.version !== undefined) lines.push(["version", status.version]);
  for (const [primary, standby] of Object.entries(status.standbys ?? {})) {
    if (status.bolts.some(({ id }) => id === primary))
      lines.push(["standby", `${nameOf(status, standby)} for ${nameOf(status, primary)}`]);
  }
  if (mode === "standalone") return [...lines, ...problemLines(status, isWide)];
  lines.push(["spanner", `${spannerId}${genesis === null ? "" : ` (genesis ${shortId(genesis)})`}`]);
  if (digest !== null)
    lines.push([
      "members",
      `listed below (${isWide ? `${countText(rows, "row")}, ` : ""}checksum of the list: ${digest})`,
    ]);
  const isAnyHeard = status.bolts.some((bolt) => bolt.id !== self && !isAway(bolt)) && !isolated;
  if (status.multicastWorks !== null && isAnyHeard) lines.push(["multicast", multicastText(status)]);
  const dead = status.bolts.filter(isDead);
  const total = listedTotal(status);
  if (total.envoys > 0) lines.push(["envoys", totalText(total)]);
  for (const { id, name: of, counters, ageMs } of dead) {
    if (ageMs === null) lines.push(["fenced", `this server has no list of the envoys that bolt ${of} had`]);
    else if (counters.envoys > 0)
      lines.push(
        ["fenced", fencedText(of, counters.envoys, status.adopted?.[id])],
        ["next", `to list the envoys that have not checked in since, run vigocli spanner bolt envoys ${of}`],
      );
  }
  for (const { name: of } of status.bolts.filter(isAway))
    lines.push(["vacant", `${of} has no machines and takes none, so nothing waits for it`]);
  if (status.moving !== undefined)
    lines.push(["moving", `${countText(status.moving, "envoy")} between two bolts, see vigocli envoys expected`]);
  if (openInvites > 0) lines.push(["invites", `${openInvites} open`]);
  if (status.storeFailed !== null) lines.push(["disk", diskText(status.storeFailed)]);
  if (isolated) lines.push(["isolated", "no heartbeats arrive from other bolts, so this status may be out of date"]);
  for (const { label, text } of rosterTroubles(status)) lines.push([label, text]);
  lines.push(...undoneLines(status.undone, isWide));
  if (phase === "left" || phase === "removed") {
    lines.push(["next", "to join again with a new key, stop vigosrv, then run vigocli spanner identity --new"]);
  }
  if (phase === "unadmitted" && status.lostDatabase === undefined) {
    lines.push(["next", "to found a new spanner, run vigocli spanner init"]);
    lines.push(["or", "to join an existing spanner, run vigocli spanner bolt join --code-file invite.txt"]);
  }
  return [...lines, ...problemLines(status, isWide)];
}

function fencedText(name: string, envoys: number, adopted: number | undefined): string {
  const all = countText(envoys, "envoy");
  if (adopted === undefined)
    return `${name} was declared dead and had ${all}; how many of them have moved is not known here`;
  const unheard = Math.max(0, envoys - adopted);
  return `${name} was declared dead: ${adopted} of its ${all} moved to other bolts, ${unheard} not seen since`;
}

function totalText({ envoys, converged, degraded, failed, noData, changed, diverged, offline }: Counters): string {
  const states = [
    [converged, "converged"],
    [degraded, "degraded"],
    [failed, "failed"],
    [noData, "without a run"],
    [changed, "changed"],
    [diverged, "diverged"],
    [offline, "offline"],
  ] as const;
  const shown = states.filter(([count]) => count > 0).map(([count, word]) => `${count} ${word}`);
  return `${envoys} in all: ${shown.join(", ")}`;
}

const undoneShown = 20;

/** The lines about roster rows that another row has made void. Without `-o wide` they are only counted. */
function undoneLines(undone: StatusJson["undone"], isWide: boolean): readonly HeadingLine[] {
  const { length } = undone;
  if (length === 0) return [];
  if (!isWide) return [["undone", `${countText(length, "earlier change")} to the spanner; for details, add -o wide`]];
  const lines = undone
    .slice(0, undoneShown)
    .map(({ row, says }): HeadingLine => ["undone", `${shortId(row)}: ${says}`]);
  return length <= undoneShown ? lines : [...lines, ["undone", `${length - undoneShown} more, see -o json`]];
}

function multicastText({ multicastWorks, findings }: StatusJson): string {
  if (multicastWorks === true) return "works";
  const isHarmless = findings?.some(({ check, result }) => check === "multicast" && result === "ok") === true;
  return `${isHarmless ? "not in use" : "does not work"}: heartbeats arrive over direct connections instead`;
}

function licenseText({ counted, expected = 0, nodes, stage, why }: StatusJson["licence"]): string {
  return stage === "within" ? `${counted + expected} of ${countText(nodes, "node")}` : `${stage}: ${why}`;
}
