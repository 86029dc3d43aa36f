/** Plays a run again with a probe, for its report. Of a long run, the stretch around its first violation is kept. */
import { gzipSync } from "node:zlib";
import { required } from "../../src/core/kernel/assert.ts";
import type { Scenario } from "../scenario/grammar.ts";
import { play, type PlayOptions, type Verdict } from "../play/play.ts";
import type { ScenarioRun } from "../play/scenario-run.ts";
import { HistoryProbe } from "./history-probe.ts";
import type { History } from "./history.ts";
import { MachineLog, type MachineHistory } from "./machine-log.ts";
import { timelineOf, type RunTimeline } from "./timeline.ts";
import { hasSecrets } from "../../src/core/policy/codec.ts";
import { waitsAt } from "./waits.ts";

/** The largest number of trace records that a run keeps. */
export const tracedMax = 4_000_000;

interface Recorded {
  readonly verdict: Verdict;
  readonly history: History;
  readonly machines: readonly MachineHistory[];
}

/** The most trace records to keep. Each event samples one bolt's view of all others, so larger spanners get fewer. */
function recordsMaxOf({ run }: Verdict): number {
  return Math.min(400_000, Math.floor(12_000_000 / run.world.processes.length));
}

/** All that a report shows of a run. Few runs fail, so only those are traced: a second run of a seed is identical. */
export function replayedTimeline(scenario: Scenario, options: PlayOptions, first: Verdict, text: string): RunTimeline {
  const { verdict, history, machines } = recordHistory(scenario, { ...options, keepRecords: tracedMax }, first);
  const mayQuote = [...(scenario.folders?.values() ?? [])].some(({ policy }) => hasSecrets(policy));
  const source = mayQuote ? "# Left out, since it may quote a secret of the folders that it publishes." : text;
  return {
    ...timelineOf(scenario, verdict),
    machines,
    waits: waitsAt(history, history.focus.bolt, history.violations[0]?.atUs ?? 0).map(({ text }) => text),
    source,
    history: gzipSync(JSON.stringify(history)).toString("base64"),
  };
}

/**
 * `first` is the verdict of the same run without a probe. Its violations are the ones that are explained, since it may
 * have those of oracles that are not asked again.
 */
export function recordHistory(
  scenario: Scenario,
  options: PlayOptions,
  first: Verdict,
  recordsMax = recordsMaxOf(first),
): Recorded {
  const { violations } = first;
  const [violation] = violations;
  // The stretch is counted in trace records. About nine tenths of it lie before the violation.
  const violated = violation === undefined ? 0 : first.run.world.loop.trace.countAround(violation.atUs);
  const last = Math.max(recordsMax, Math.min(first.events, violated + recordsMax / 10));
  let made: HistoryProbe | undefined;
  const stretch = { first: last - recordsMax, last };
  const probeOf = (run: ScenarioRun): HistoryProbe =>
    (made = new HistoryProbe(run, stretch, new MachineLog(run, first)));
  const verdict = { ...play(scenario, { ...options, probeOf }), violations };
  const probe = required(made, "a run was played without its probe");
  const history = probe.history(verdict);
  const machines = probe.machines?.histories(verdict.simulatedMs * 1_000) ?? [];
  if (verdict.fingerprint === first.fingerprint) return { verdict, history, machines };
  const warning = "This run went differently when it was played again for the report; vigosim compare looks for where.";
  return { verdict, history: { ...history, limits: [warning, ...history.limits] }, machines };
}
