/** The status of a drain: its progress, and a row for each target. */
import { awaitedIn, notArrived, type MoveReport } from "../../core/protocol/moves.ts";
import type { StatusJson } from "../status/status-json.ts";
import { nameOf } from "../status/trouble-text.ts";
import { countText, shortId } from "../wording/amount-text.ts";
import type { Column, HeadingLine, Listing } from "./listing.ts";

/** In JSON, keys and hostnames are plain texts. */
interface Share extends Omit<MoveReport["plan"][number], "to"> {
  readonly to: string;
}

interface Report extends Pick<MoveReport, "state" | "left" | "underway" | "unawaited"> {
  readonly bolt: string;
  readonly plan: readonly Share[];
  readonly stragglers: readonly { readonly hostname: string; readonly why: string }[];
}

export const reasonTexts: Readonly<Record<Share["reason"], string>> = {
  ordered: "as ordered (--to)",
  pattern: "its pattern matches",
  spread: "spread by hostname",
  pin: "it is pinned there",
};

function columnsFor(status: StatusJson): readonly Column<Share>[] {
  return [
    { name: "TARGET", of: ({ to }) => nameOf(status, to) },
    { name: "KEY", wide: true, of: ({ to }) => shortId(to) },
    { name: "ENVOYS", of: ({ envoys }) => String(envoys), sortKey: ({ envoys }) => envoys },
    { name: "WHY", of: ({ reason }) => reasonTexts[reason] },
  ];
}

/** The plan as rows, with progress and stragglers in the heading. */
export function drainListing(report: Report, status: StatusJson): Listing<Share> {
  return {
    rows: report.plan,
    columns: columnsFor(status),
    nameOf: ({ to }) => nameOf(status, to),
    json: (plan) => ({ ...report, plan }),
    heading: drainHeading(report, nameOf(status, report.bolt)),
  };
}

const stragglersShown = 20;
const absentShown = 5;

/**
 * The progress of a drain. `left` counts the envoys whose hand-over has not begun. Stragglers are envoys that hold the
 * drain up: either their hand-over failed, or they were handed over and have not checked in at their new bolt.
 */
export function drainHeading(report: Report, name: string): readonly HeadingLine[] {
  const { bolt, state, left, unawaited, stragglers } = report;
  const underway = awaitedIn(report);
  const lines: HeadingLine[] = [
    ["bolt", `${name} (${shortId(bolt)})`],
    ["state", state],
    [state === "active" ? "serves" : "to go", countText(left, "envoy")],
    ["under way", countText(underway, "envoy")],
  ];
  if (unawaited !== undefined) lines.push(["not awaited", countText(unawaited, "offline envoy")]);
  const refused = stragglers.filter(({ why }) => why !== notArrived);
  for (const { hostname, why } of refused.slice(0, stragglersShown)) lines.push(["straggler", `${hostname}: ${why}`]);
  if (refused.length > stragglersShown)
    lines.push(["straggler", `${refused.length - stragglersShown} more, see -o json`]);
  const named = stragglers.filter(({ why }) => why === notArrived);
  const absent = named.slice(0, absentShown);
  if (absent.length === 0) return lines;
  const where = named.length > absent.length ? ", see -o json" : "";
  const more = underway > absent.length ? `, ${underway - absent.length} more${where}` : "";
  return [...lines, ["not arrived", `${absent.map(({ hostname }) => hostname).join(", ")}${more}`]];
}
