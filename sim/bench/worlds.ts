/** Measures whole simulated spanners: real bolts and agents at their default intervals, with the oracles on. */
import { required } from "../../src/core/kernel/assert.ts";
import { secondUs } from "../../src/core/kernel/time.ts";
import type { Scenario } from "../scenario/grammar.ts";
import { loadScenario } from "../scenario/load.ts";
import { play, type PlayOptions, type Verdict } from "../play/play.ts";
import { medianOf, repeated, timed, type Report } from "./figure.ts";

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
 * The same ratio for seven bolts with 35,000 envoys. It is taken after founding and enrollment, as the median of
 * several spans of simulated time, so that other load on the machine counts less.
 */
export function benchFleet(report: Report, { spans }: { spans: number }): void {
  const firstSpanMin = 60;
  const spanMin = 20;
  // One step enrolls them in turn, so that no bolt gets more requests at once than it accepts.
  const on = boltNames(7).join(", ");
  const enrollment = `{at: 60s, do: enroll, on: [${on}], envoys: 5000, hostname: "web{n}.{name}.example.com"}`;
  const served = "{finally: {that: every envoy served}}";
  const laps: { readonly atUs: number; readonly ms: number }[] = [];
  playThrough(spanner(7, `${firstSpanMin + spans * spanMin}m`, [enrollment], [served]), {
    onCheck: (atUs) => {
      if (atUs >= (firstSpanMin + laps.length * spanMin) * 60 * secondUs) laps.push({ atUs, ms: performance.now() });
    },
  });
  const speeds = laps.slice(1).map(({ atUs, ms }, at) => {
    const before = required(laps[at], "a span has no beginning");
    return (atUs - before.atUs) / 1_000 / (ms - before.ms);
  });
  report("seven_bolts_35k_speedup", medianOf(speeds), "x");
}

/** Shows whether the scenario of a hundred bolts and half a million envoys fits into a machine. */
export function benchHundred(report: Report, scenario: Scenario): void {
  report("hundred_bolts_500k_s", timed(() => playThrough(scenario)) / 1_000, "s to enroll and serve 15 min");
  report("hundred_bolts_rss_mb", process.memoryUsage.rss() / 1_048_576, "MiB");
}

/** The traffic of each of 100 idle bolts: the difference between a long and a short run, which begin alike. */
export function benchGossip(report: Report, { minutes }: { minutes: number }): void {
  const bolts = 100;
  const settleMin = 5;
  const short = playThrough(spanner(bolts, `${settleMin}m`), { inBytes: true }).run.world.traffic;
  const long = playThrough(spanner(bolts, `${settleMin + minutes}m`), { inBytes: true }).run.world.traffic;
  const boltSeconds = minutes * 60 * bolts;
  report("idle_sent_100_bolts", (long.bytes("sent") - short.bytes("sent")) / boltSeconds, "B/s");
  report("idle_received_100_bolts", (long.bytes("received") - short.bytes("received")) / boltSeconds, "B/s");
  report("idle_8_bolts_800", idleBytes(minutes), "B/s");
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

/** What each of eight idle bolts with 800 agents receives from the others, by multicast and on streams. */
function idleBytes(minutes: number): number {
  const settleMin = 20;
  const enrollment = `{at: 60s, do: enroll, on: [${boltNames(8).join(", ")}], envoys: 100, hostname: "web{n}.{name}.example.com"}`;
  const { world } = playThrough(spanner(8, `${settleMin}m`, [enrollment]), { inBytes: true }).run;
  const received = (): number => world.traffic.bytes("received");
  const before = received();
  world.run(world.loop.nowUs + minutes * 60 * secondUs);
  return (received() - before) / (minutes * 60 * 8);
}

/** A scenario in which b1 founds a spanner and admits all others. Further steps and expectations are YAML. */
function spanner(bolts: number, settle: string, steps: string[] = [], expectations: string[] = []): Scenario {
  const admission = `{at: 1s, do: admit, by: b1, bolts: [${boltNames(bolts).slice(1).join(", ")}]}`;
  return scenarioOf(`
name: bench
bolts: {count: ${bolts}}
steps: [${["{at: 0s, do: found, on: b1}", admission, ...steps].join(", ")}]
expect: [${expectations.join(", ")}]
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
