/** The status of a rollout: a headline, a row for each wave, and then the causes and the next step. */
import type { RolloutJson, WaveJson } from "../status/rollout-json.ts";
import {
  expectedEndText,
  isUnderWay,
  reachText,
  clockText,
  leftOutText,
  nextStepOf,
  progressText,
  remarksOf,
  subjectText,
  unservedVersionText,
  waveMachinesText,
  waveSize,
  waveStateText,
} from "../status/rollout-text.ts";
import type { Tone } from "./colors.ts";
import type { Column, Listing } from "./listing.ts";
import { spanText } from "../../core/policy/plan-review.ts";

interface Row {
  readonly number: number;
  readonly wave: WaveJson;
}

const tones: Readonly<Record<WaveJson["state"], Tone | undefined>> = {
  "not begun": "quiet",
  running: undefined,
  halted: "bad",
  passed: "good",
};

/** The waves, and the lines that a table has above and below them. */
export function rolloutListing(
  { rollout, unserved }: { readonly rollout: RolloutJson | null; readonly unserved?: number | undefined },
  nowMs: number,
): { readonly above: readonly string[]; readonly listing: Listing<Row>; readonly below: readonly string[] } {
  const newer = unserved === undefined ? null : unservedVersionText(unserved);
  const rows = rollout?.waves.map((wave, at) => ({ number: at + 1, wave })) ?? [];
  const listing: Listing<Row> = {
    rows,
    columns: rollout === null ? [] : columnsOf(rollout, nowMs),
    nameOf: ({ number }) => String(number),
    json: (shown) => ({ rollout: rollout && { ...rollout, waves: shown.map(({ wave }) => wave) }, unserved }),
  };
  const none = "No rollout among the last 20 versions. Start one with vigocli config publish --staged";
  if (rollout === null) return { above: [], listing, below: [newer ?? none] };
  const next = nextStepOf(rollout);
  const end = expectedEndText(rollout, nowMs);
  const reach = isUnderWay(rollout) ? [`It ${reachText(rollout)}${end === null ? "" : `, and is ${end}`}.`] : [];
  const remarks = [
    ...remarksOf(rollout),
    ...(next === null ? [] : [`Next: ${next}.`]),
    ...(newer === null ? [] : [newer]),
  ];
  const above = [headline(rollout, nowMs), ...reach, ...(rows.length > 0 ? [""] : [])];
  return { above, listing, below: remarks.length > 0 ? ["", ...remarks] : [] };
}

function headline(rollout: RolloutJson, nowMs: number): string {
  const [halt] = rollout.halts;
  const progress = progressText(rollout);
  if (rollout.state === "halted" && halt !== undefined)
    return `${subjectText(rollout)}: ${progress.replace("halted", "HALTED")} at ${clockText(halt.wallMs, nowMs)}`;
  return `${subjectText(rollout)}: ${progress}; begun at ${clockText(rollout.startedMs, nowMs)}`;
}

function columnsOf(rollout: RolloutJson, nowMs: number): readonly Column<Row>[] {
  const count = (name: string, of: (wave: WaveJson) => number): Column<Row> => ({
    name,
    of: ({ wave }) => String(of(wave)),
    sortKey: ({ wave }) => of(wave),
  });
  const troubleTone = rollout.state === "running" ? "warning" : "bad";
  const trouble = (name: string, of: (wave: WaveJson) => number): Column<Row> => ({
    ...count(name, of),
    tone: ({ wave }) => (of(wave) > 0 ? troubleTone : undefined),
  });
  return [
    { name: "WAVE", of: ({ number }) => String(number), sortKey: ({ number }) => number },
    { name: "MACHINES", of: ({ wave }) => waveMachinesText(wave), sortKey: ({ wave }) => waveSize(wave) },
    { ...count("GIVEN", ({ given }) => given), wide: true },
    // A machine counts as soon as it has run the version, even if it could apply none of it.
    count("REACHED", ({ applied }) => applied),
    count("HEALTHY", ({ healthy }) => healthy),
    trouble("FAILED", ({ failed }) => failed),
    trouble("SILENT", ({ silent }) => silent),
    { name: "LEFT OUT", of: ({ wave }) => leftOutText(wave) || "0" },
    { ...count("TOLERATED", ({ tolerated }) => tolerated), wide: true },
    { name: "BAKE", of: ({ wave }) => spanText(wave.bakeMs), sortKey: ({ wave }) => wave.bakeMs, wide: true },
    {
      name: "STATE",
      of: ({ wave }) => wave.state,
      brief: ({ wave, number }) => waveStateText(wave, number, rollout, nowMs),
      tone: ({ wave }) => tones[wave.state],
    },
  ];
}
