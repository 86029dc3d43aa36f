/**
 * Plays the same scenarios of five bolts in the simulator and on real servers in network namespaces, and reports their
 * figures side by side: how soon a split is noticed, how soon it heals, and how fast writes spread under loss.
 */
import { mkdtempSync, realpathSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { medianOf, repeated, type Report } from "../../bench/figure.ts";
import type { Delay, Figures } from "../../figures/figures.ts";
import { play } from "../../play/play.ts";
import { scenarioSchema, type Scenario } from "../../scenario/grammar.ts";
import { playReal } from "../testbed/play.ts";
import { rehearse } from "../testbed/rehearsal.ts";

const simulatedSeeds = 40;
const lossesPercent = [0, 5, 20];
/** By then the bolts know who hears their multicast. */
const settledS = 20;
/** A run lists twenty delays of each kind. These make no more than that. */
const splits = 3;
const writes = 20;

type Choice = (figures: Figures) => readonly Delay[];

export async function benchTwoWorlds(report: Report, { rounds }: { rounds: number }): Promise<void> {
  const compare = async (scenario: Scenario, picks: Record<string, Choice>): Promise<void> => {
    const simulated = repeated(simulatedSeeds, (at) => simulate(scenario, 1 + at));
    const real: Figures[] = [];
    for (let seed = 1; seed <= rounds; seed++) real.push(await playOnServers(scenario, seed));
    for (const [name, pick] of Object.entries(picks)) {
      for (const [world, runs] of Object.entries({ simulated, real })) {
        const times = runs.map((figures) => pick(figures).map(({ after_ms }) => (after_ms ?? Infinity) / 1_000));
        report(`${name}_median_${world}`, medianOf(times.flat()), "s");
      }
      for (const [world, runs] of Object.entries({ simulated, real })) {
        const worsts = runs.map((figures) => Math.max(...pick(figures).map(({ after_ms }) => after_ms ?? Infinity)));
        report(`${name}_worst_${world}`, medianOf(worsts) / 1_000, "s");
      }
    }
  };
  await compare(splitScenario(), { notice: ({ link_down }) => link_down.slowest, heal: ({ heal }) => heal.slowest });
  const ofKind =
    (kind: string): Choice =>
    (figures) =>
      figures.write_spread.slowest.filter(({ what }) => what.startsWith(kind));
  for (const percent of lossesPercent)
    await compare(lossScenario(percent), {
      [`pin_${percent}`]: ofKind("pin"),
      [`publish_${percent}`]: ofKind("publish"),
    });
}

/** Two bolts are cut off and miss a write. The splits differ in length, so that they end at different points of the probes. */
function splitScenario(): Scenario {
  const steps = repeated(splits, (at) => {
    const fromS = settledS + 25 * at;
    const groups = [
      ["b1", "b2", "b3"],
      ["b4", "b5"],
    ];
    return [
      { at: `${fromS}s`, fault: "partition", groups, until: `${1_000 * (fromS + 18) + 170 * at}ms` },
      pin(fromS + 5, at),
    ];
  });
  return fiveBolts("splits", steps.flat());
}

function lossScenario(percent: number): Scenario {
  const steps = repeated(writes, (at) => {
    const atS = settledS + 2 + 3 * at;
    return at % 2 === 0 ? pin(atS, at) : { at: `${atS}s`, do: "publish", on: "b1", says: `version ${at}` };
  });
  return fiveBolts(`writes at ${percent}% loss`, [
    { at: `${settledS}s`, fault: "loss", share: `${percent}%` },
    ...steps,
  ]);
}

function pin(atS: number, number: number): object {
  return { at: `${atS}s`, do: "pin", on: "b1", hostname: `web${number}.example.org`, to: "b2" };
}

function fiveBolts(name: string, steps: readonly object[]): Scenario {
  const setUp = [
    { at: "0s", do: "found", on: "b1" },
    { at: "1s", do: "admit", bolts: ["b2", "b3", "b4", "b5"], by: "b1" },
  ];
  const expect = [{ finally: { that: "all rosters equal" } }];
  return scenarioSchema.parse({ name, bolts: { count: 5 }, steps: [...setUp, ...steps], expect, settle: "1m" });
}

function simulate(scenario: Scenario, seed: number): Figures {
  return play(scenario, {
    seed,
    inBytes: false,
    realCrypto: false,
    keepRecords: 0,
    skipsAudit: true,
  }).run.figures.finish();
}

async function playOnServers(scenario: Scenario, seed: number): Promise<Figures> {
  const folder = realpathSync(mkdtempSync(join(tmpdir(), "vigosim-real-")));
  try {
    const { figures, violations } = await playReal({
      scenario,
      rehearsal: rehearse(scenario, seed),
      on: "netns",
      seed,
      isStrict: true,
      graceMs: 15_000,
      folder,
      signal: new AbortController().signal,
    });
    if (violations[0] !== undefined) throw new Error(`${scenario.name} failed on real servers: ${violations[0].text}`);
    return figures;
  } finally {
    rmSync(folder, { recursive: true, force: true });
  }
}
