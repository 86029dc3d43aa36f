/** Plays a run again with a probe, for its report. Of a long run, the stretch around its first violation is kept. */
import { required } from "../../src/core/kernel/assert.ts";
import type { Scenario } from "../scenario/grammar.ts";
import { play, type PlayOptions, type Verdict } from "../scenario/play.ts";
import { HistoryProbe } from "./history-probe.ts";
import type { History } from "./history.ts";

/** The most trace records to keep. Each event samples one bolt's view of all others, so larger spanners get fewer. */
function recordsMaxOf({ run }: Verdict): number {
  return Math.min(400_000, Math.floor(12_000_000 / run.world.processes.length));
}

/** `first` is the verdict of the same run without a probe. */
export function recordHistory(
  scenario: Scenario,
  options: PlayOptions,
  first: Verdict,
  recordsMax = recordsMaxOf(first),
): { readonly verdict: Verdict; readonly history: History } {
  const [violation] = first.violations;
  // The stretch is counted in trace records. About nine tenths of it lie before the violation.
  const violated = violation === undefined ? 0 : first.run.world.loop.trace.countAround(violation.atUs);
  const last = Math.max(recordsMax, Math.min(first.events, violated + recordsMax / 10));
  let probe: HistoryProbe | undefined;
  const stretch = { first: last - recordsMax, last };
  const verdict = play(scenario, { ...options, probeOf: (run) => (probe = new HistoryProbe(run, stretch)) });
  const history = required(probe, "a run was played without its probe").history(verdict);
  if (verdict.fingerprint === first.fingerprint) return { verdict, history };
  const warning = "This run went differently when it was played again for the report; vigosim compare looks for where.";
  return { verdict, history: { ...history, limits: [warning, ...history.limits] } };
}
