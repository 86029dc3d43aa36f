/** The speed of whole simulated spanners over real time: real bolts, default intervals, oracles on. */
import { loadScenario } from "../scenario/load.ts";
import { play } from "../scenario/play.ts";
import { medianOf, type Figure, type NowMs } from "./figure.ts";

const runs = 3;
const bolts = Array.from({ length: 8 }, (_, at) => `b${at + 1}`);

interface World {
  /** The envoys of each bolt. */
  readonly envoys: number;
  readonly hours: number;
  readonly isReal: boolean;
}

function scenarioText({ envoys, hours }: World): string {
  const enrollments = bolts.map(
    (name) => `  - {at: 60s, do: enrol, on: ${name}, envoys: ${envoys}, hostname: "web{n}.${name}.example.com"}`,
  );
  return [
    "name: bench",
    `bolts: {count: ${bolts.length}}`,
    "steps:",
    "  - {at: 0s, do: found, on: b1}",
    `  - {at: 1s, do: admit, by: b1, bolts: [${bolts.slice(1).join(", ")}]}`,
    ...(envoys === 0 ? [] : enrollments),
    `settle: ${hours}h`,
    "",
  ].join("\n");
}

/** Simulated time divided by real time. */
function speedup(nowMs: NowMs, world: World): number {
  const loaded = loadScenario(scenarioText(world), "bench");
  if (!loaded.ok) throw new Error("the bench's own scenario is wrong");
  const options = { seed: 1, inBytes: world.isReal, realCrypto: world.isReal, keepRecords: 0 };
  const ratios = Array.from({ length: runs }, () => {
    const startedMs = nowMs();
    const verdict = play(loaded.scenario, options);
    if (!verdict.ok) throw new Error(`the bench's run failed: ${verdict.violations[0]?.text ?? ""}`);
    return verdict.simulatedMs / (nowMs() - startedMs);
  });
  return medianOf(ratios);
}

export function benchWorlds(nowMs: NowMs): Figure[] {
  const speedOf = (world: World): number => speedup(nowMs, world);
  return [
    { name: "eight_bolts_speedup", value: speedOf({ envoys: 0, hours: 24, isReal: false }), unit: "x" },
    { name: "eight_bolts_800_speedup", value: speedOf({ envoys: 100, hours: 24, isReal: false }), unit: "x" },
    { name: "real_crypto_speedup", value: speedOf({ envoys: 0, hours: 1, isReal: true }), unit: "x" },
  ];
}
