/** The result of a rehearsal for people: the waves of the good version, and a row for each case. */
import { waveMachinesText } from "../../src/adapters/status/rollout-text.ts";
import { withoutColor } from "../../src/adapters/terminal/colors.ts";
import type { Column, HeadingLine } from "../../src/adapters/terminal/listing.ts";
import { listingText } from "../../src/adapters/terminal/output-formats.ts";
import { countText, namesText } from "../../src/adapters/wording/amount-text.ts";
import { durationText } from "../../src/adapters/yaml/units.ts";
import { ofMs } from "../../src/core/kernel/time.ts";
import type { PlayedCase, PlayedWave } from "./outcome.ts";

/** What `vigosim rehearse -o json` prints. */
export interface RehearsalJson {
  readonly spanner: string;
  readonly seed: number;
  readonly checkinMs: number;
  /** What may make the figures differ from those of the real spanner. */
  readonly notes: readonly string[];
  /** The first is the good version with all bolts. */
  readonly cases: readonly PlayedCase[];
}

const namesMax = 5;

export function rehearsalText({ spanner, seed, checkinMs, notes, cases }: RehearsalJson): string {
  const [good] = cases;
  if (good === undefined) return "";
  const heading: HeadingLine[] = [
    [
      "spanner",
      `${spanner}, ${countText(good.machines, "machine")} that check in every ${spanText(checkinMs)}, seed ${seed}`,
    ],
    ["changes", countText(good.changed, "machine")],
    ["canaries", firstNames(good.canaries)],
  ];
  const waveColumns: Column<PlayedWave>[] = [
    { name: "WAVE", of: (wave) => `${good.waves.indexOf(wave) + 1}` },
    { name: "MACHINES", of: waveMachinesText },
    { name: "BAKE", of: ({ bakeMs }) => spanText(bakeMs) },
    { name: "PASSED AFTER", of: ({ passedAfterMs }) => spanText(passedAfterMs) },
  ];
  const caseColumns: Column<PlayedCase>[] = [
    { name: "VERSION", of: ({ version }) => version },
    { name: "CUT OFF", of: ({ cut }) => (cut === null ? "" : `${cut.bolt} ${cut.when}`) },
    { name: "REACHED", of: ({ reached }) => `${reached}` },
    { name: "HARMED", of: ({ harmed }) => `${harmed}` },
    { name: "AFTER", of: ({ afterMs }) => spanText(afterMs) },
    { name: "ROLLOUT", of: stateText },
  ];
  const worst = Math.max(0, ...cases.map(({ harmed }) => harmed));
  const footing: HeadingLine[] = [
    ["at worst", worst === 0 ? "unknown" : `a bad version harms ${worst} of ${countText(good.changed, "machine")}`],
    ...notes.map((note) => ["note", note] as const),
  ];
  return `${table(good.waves, waveColumns, heading, [])}\n${table(cases, caseColumns, [], footing)}`;
}

/** What the played cases cannot tell about the real spanner. */
export function notesOnCases(cases: readonly PlayedCase[]): string[] {
  const unenrolled = cases[0]?.unenrolled ?? 0;
  return [
    cases.some(({ harmed }) => harmed > 0)
      ? []
      : "No harm was simulated: no machine that --envoys selects got a new or changed resource.",
    unenrolled === 0
      ? []
      : `The tables leave out ${countText(unenrolled, "machine")} that no bolt has enrolled; vigosim run on the scenario says why.`,
  ].flat();
}

function table<Row>(
  rows: readonly Row[],
  columns: readonly Column<Row>[],
  heading: readonly HeadingLine[],
  footing: readonly HeadingLine[],
): string {
  const listing = { rows, columns, heading, footing, nameOf: String, json: String };
  return listingText(listing, { format: "table", headers: true, paint: withoutColor });
}

function stateText({ state, wave, waitingFor, leftOut }: PlayedCase): string {
  if (state === "finished") return leftOut.length === 0 ? state : `finished without ${firstNames(leftOut)}`;
  return `${state} in wave ${wave}${waitingFor.length === 0 ? "" : `, waits for ${firstNames(waitingFor)}`}`;
}

function firstNames(names: readonly string[]): string {
  return namesText(names.slice(0, namesMax), names.length);
}

/** To the second; empty for null. */
function spanText(ms: number | null): string {
  return ms === null ? "" : durationText(ofMs(1_000 * Math.round(ms / 1_000)));
}
