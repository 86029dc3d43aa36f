/** Plays scenarios for the commands that fuzz and shrink. An exception of the simulator is a finding like any other. */
import { inspect } from "node:util";
import type { Ending, Player } from "../fuzz/written/trial.ts";
import { beginPlay, type Playing } from "../play/play.ts";
import { playOptionsOf, reportOf, type RunMode, type RunReport } from "../report/verdict-text.ts";
import type { Scenario } from "../scenario/grammar.ts";

/** Each scenario is played with its own seed. */
export function playerOf(mode: RunMode, nowMs: () => number): Player<RunReport> {
  return ({ scenario }) => {
    const startedMs = nowMs();
    let playing: Playing | null = null;
    let thrown: RunReport | null = null;
    function guarded<Value>(action: () => Value): Value | null {
      try {
        return thrown === null ? action() : null;
      } catch (caught) {
        thrown = exceptionReport(scenario, scenario.seed, caught);
        return null;
      }
    }
    playing = guarded(() => beginPlay(scenario, { ...playOptionsOf(mode, scenario.seed), skipsByteCounts: true }));
    return {
      run: () => playing?.run ?? null,
      advance: (untilUs) =>
        guarded(() => {
          playing?.advance(untilUs);
          return playing?.run.checker.violations().length === 0;
        }) === true,
      finish(): Ending<RunReport> {
        const result = guarded(() => playing && reportOf("", playing.finish(), nowMs() - startedMs)) ?? thrown;
        if (result === null) throw new Error("A run has neither a verdict nor an exception.");
        const violations = result.violations.map(({ oracle, text, at_ms: atMs }) => {
          return {
            oracle,
            text,
            atUs: oracle === "exception" ? (playing?.run.world.loop.nowUs ?? 0) : Math.round(1_000 * atMs),
          };
        });
        return { violations, result };
      },
    };
  };
}

/** Its stack comes second, because the first text decides which failures count as the same. */
export function exceptionReport(scenario: Pick<Scenario, "name">, seed: number, caught: unknown): RunReport {
  const stack = inspect(caught).split("\n").slice(1).join(" ").replace(/\s+/gu, " ").trim();
  return bareReport(scenario, seed, "exception", String(caught), stack);
}

/** The report of a history, or of a run that reached no verdict. */
export function bareReport(
  { name }: Pick<Scenario, "name">,
  seed: number,
  oracle: string,
  ...texts: string[]
): RunReport {
  const violations = texts.filter((text) => text !== "").map((text) => ({ oracle, atUs: 0, event: 0, bolt: "", text }));
  return reportOf(
    "",
    {
      scenario: name,
      seed,
      ok: violations.length === 0,
      violations,
      refusals: [],
      events: 0,
      simulatedMs: 0,
      fingerprint: "",
    },
    0,
  );
}
