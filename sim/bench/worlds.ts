/** Measures whole simulated spanners: real bolts and agents at their default intervals, with the oracles on. */
import { required } from "../../src/core/kernel/assert.ts";
import type { Scenario } from "../scenario/grammar.ts";
import { loadScenario } from "../scenario/load.ts";
import { play, type PlayOptions, type Verdict } from "../play/play.ts";
import { medianOf, repeated, type Report } from "./figure.ts";

/** Simulated time divided by real time, for eight bolts: idle, with 800 agents, and with encoding and Ed25519. */
export function benchWorlds(report: Report, { hours, runs }: { hours: number; runs: number }): void {
  const speedup = (scenario: Scenario, options: Partial<PlayOptions> = {}): number => {
    const ratios = repeated(runs, () => {
      const startedMs = performance.now();
      return playThrough(scenario, options).simulatedMs / (performance.now() - startedMs);
    });
    return medianOf(ratios);
  };
  const enrollments = boltNames(8).map(
    (name) => `{at: 60s, do: enroll, on: ${name}, envoys: 100, hostname: "web{n}.${name}.example.com"}`,
  );
  report("eight_bolts_speedup", speedup(spanner(8, `${hours}h`)), "x");
  report("eight_bolts_800_speedup", speedup(spanner(8, `${hours}h`, enrollments)), "x");
  report("real_crypto_speedup", speedup(spanner(8, "1h"), { inBytes: true, realCrypto: true }), "x");
}

/**
 * The counterpart of the part `herd`: a bolt and all its agents start in one moment, with the spread switched off. The
 * agents have enrolled in groups, so that the bolt is at rest before.
 */
export function benchSimulatedHerd(report: Report, { agents, speed }: { agents: number; speed: number }): void {
  const groups = 20;
  const enrollments = repeated(Math.min(groups, agents), (at) => {
    const envoys = Math.ceil((agents - at) / groups);
    return `{at: ${10 + 20 * at}s, do: enroll, on: b1, envoys: ${envoys}, hostname: "web{n}-${at}.b1.example.com"}`;
  });
  const scenario = scenarioOf(`
name: bench
bolts: {count: 1, speed: ${speed}%}
agents: {spread: false}
steps: [{at: 0s, do: found, on: b1}, {at: 1s, do: publish, on: b1, says: v1}, ${enrollments.join(", ")},
  {at: 10m, fault: restart, bolt: b1}, {at: 10m, fault: agent-restart, envoys: "*"}]
expect: [{at: 599s, expect: {agents_waiting: 0}}]
settle: 15m
`);
  // Only the requests after the last fault count.
  const onEvent: PlayOptions["onEvent"] = (_, run) =>
    Object.assign(run.bolt("b1").overload, { refusals: 0, timeouts: 0 });
  const load = required(playThrough(scenario, { skipsAudit: true, onEvent }).load, "work takes no time");
  const { refusals, timeouts } = required(load.bolts[0], "the bolt has no processor");
  report("herd_simulated_agents_back", agents - load.agents_waiting, "agents");
  report("herd_simulated_refused", refusals, "requests");
  report("herd_simulated_lost", timeouts, "requests");
  report("herd_simulated_all_back_s", (load.all_served_after_ms ?? scenario.settle / 1_000) / 1_000, "s");
}

/** A scenario in which b1 founds a spanner and admits all others. Further steps are YAML. */
function spanner(bolts: number, settle: string, steps: string[] = []): Scenario {
  const admission = `{at: 1s, do: admit, by: b1, bolts: [${boltNames(bolts).slice(1).join(", ")}]}`;
  return scenarioOf(`
name: bench
bolts: {count: ${bolts}}
steps: [${["{at: 0s, do: found, on: b1}", admission, ...steps].join(", ")}]
settle: ${settle}
`);
}

function scenarioOf(text: string): Scenario {
  const loaded = loadScenario(text, "bench");
  if (!loaded.ok) throw new Error(`the scenario is invalid: ${loaded.problems[0]?.message ?? ""}`);
  return loaded.scenario;
}

function boltNames(count: number): string[] {
  return repeated(count, (at) => `b${at + 1}`);
}

function playThrough(scenario: Scenario, options: Partial<PlayOptions> = {}): Verdict {
  const verdict = play(scenario, { seed: 1, inBytes: false, realCrypto: false, keepRecords: 0, ...options });
  if (!verdict.ok) throw new Error(`the scenario failed: ${verdict.violations[0]?.text ?? ""}`);
  return verdict;
}
