/** Measures how often everyday noise stops a good version, and how far bad ones get, with the default plan and intervals. */
import { required } from "../../src/core/kernel/assert.ts";
import { playUntil } from "../play/play.ts";
import { scenarioSchema } from "../scenario/grammar.ts";
import { repeated, type Report } from "./figure.ts";

const minuteUs = 60_000_000;
const publishMin = 30;
/** A version has stopped once a halt for silence has stood so long, or its rollout has taken so long. */
const timeoutMin = { halted: 45, whole: 240 } as const;
const bolts = ["b1", "b2", "b3"];

const harms = {
  fails: { does: "fails" },
  half_of_runs: { does: "fails", runs: "50%" },
  on_a_tenth: { does: "fails", machines: "10%" },
  cuts_off: { does: "cuts-off" },
  powers_off: { does: "powers-off" },
} as const;

/** `small` and `large` are numbers of machines; `good` and `bad` are the tries of each version, from `seed` on. */
export function benchRollouts(
  report: Report,
  { small, large, good, bad, seed }: Readonly<Record<"small" | "large" | "good" | "bad" | "seed", number>>,
): void {
  for (const machines of new Set([small, large])) {
    const name = `rollout_${machines}`;
    const stopped = repeated(good, (at) => tryVersion(machines, seed + at)).filter(({ isFinished }) => !isFinished);
    report(`${name}_good_stopped`, stopped.length, `of ${good} versions`);
    for (const [kind, harm] of Object.entries(harms)) {
      const tries = repeated(bad, (at) => tryVersion(machines, seed + at, harm));
      const counts = tries.map(({ harmed }) => harmed);
      report(`${name}_${kind}_stopped`, tries.filter(({ isFinished }) => !isFinished).length, `of ${bad} versions`);
      report(`${name}_${kind}_mean`, counts.reduce((sum, count) => sum + count, 0) / bad, "machines harmed");
      report(`${name}_${kind}_most`, Math.max(...counts), "machines harmed");
    }
  }
}

/** Plays until the version has finished or stopped. */
function tryVersion(machines: number, seed: number, harm?: object): { isFinished: boolean; harmed: number } {
  const scenario = scenarioSchema.parse({ name: "bench", bolts: { count: 3 }, steps: stepsOf(machines, seed, harm) });
  const options = { seed, inBytes: false, realCrypto: false, keepRecords: 0 };
  const run = playUntil(scenario, options, (publishMin + 1) * minuteUs);
  const { world, answers } = run;
  if (answers.get("staged") !== "published") throw new Error(`the publish got ${answers.get("staged")}`);
  let isFinished = false;
  let haltedMin = 0;
  for (let minute = 1; minute < timeoutMin.whole && haltedMin < timeoutMin.halted && !isFinished; minute++) {
    const { rollout } = required(run.bolt("b1").status(), "the bolt that published is down");
    // In this further minute, a machine that was given the version just before a halt applies it.
    world.run(world.loop.nowUs + minuteUs);
    if (rollout?.halts.some(({ why }) => why !== "silent") === true) break;
    haltedMin = rollout?.state === "halted" ? haltedMin + 1 : 0;
    isFinished = rollout === undefined;
  }
  const [broken] = world.bugs;
  if (broken !== undefined) throw broken.bug;
  return { isFinished, harmed: world.envoys.filter(({ machine }) => machine.harmLog().length > 0).length };
}

/** The rates are assumptions for a well-kept fleet of servers. */
function stepsOf(machines: number, seed: number, harm: object | undefined): object[] {
  // Waves go by hostnames, so each seed has its own.
  const hostname = (number: number | string, bolt = ""): string => `web${number}-${seed}.${bolt}.example.com`;
  const some = (share: number, from: number): string[] =>
    repeated(Math.round(share * machines), (at) => hostname(1 + Math.floor((from + at) / 3), bolts[(from + at) % 3]));
  const dead = some(0.02, 0);
  const policy = { do: "publish-crates", on: "b1", lines: [{ match: "*", crates: ["base", "checks"] }] };
  const day = { at: "10m", until: "1d" };
  const stopMin = publishMin + 5 + (seed % 71);
  return [
    { at: "0s", do: "found", on: "b1" },
    { at: "2s", do: "admit", bolts: bolts.slice(1), by: "b1" },
    { at: "10s", ...policy, says: "base" },
    ...bolts.slice(0, machines).map((on, at) => {
      return { at: "1m", do: "enroll", on, envoys: Math.ceil((machines - at) / 3), hostname: hostname("{n}", on) };
    }),
    ...dead.map((envoys) => ({ at: "10m", fault: "agent-crash", envoys })),
    ...some(0.03, dead.length).map((envoys) => {
      return { at: "10m", fault: "resource-fails", envoys, resource: "symlink /opt/now" };
    }),
    { ...day, fault: "machines-reboot", rate: "100%/14d" },
    { ...day, fault: "machines-go-off", rate: "1%/d" },
    { ...day, fault: "machines-retire", rate: "0.5%/d" },
    { ...day, fault: "machines-arrive", rate: `${machines}/200d`, on: bolts, hostname: "new{n}.{name}.example.com" },
    { ...day, fault: "resource-flakes", resource: "cron backup", share: "0.1%" },
    { ...day, fault: "resource-flakes", resource: "health site", share: "0.01%" },
    ...(seed % 10 === 0 ? [{ at: `${stopMin}m`, until: `${stopMin + 2}m`, fault: "stop", bolt: "b2" }] : []),
    { at: `${publishMin}m`, id: "staged", ...policy, says: "new", staged: true, harm },
  ];
}
