/** Lets ephemeral machines pass through a fleet, and measures what stays of them and how good versions fare meanwhile. */
import { problemsOf } from "../../src/adapters/status/finding.ts";
import { required } from "../../src/core/kernel/assert.ts";
import { playUntil } from "../play/play.ts";
import type { ScenarioRun } from "../play/scenario-run.ts";
import { simOperator } from "../play/sim-operator.ts";
import { scenarioSchema } from "../scenario/grammar.ts";
import { playStep, stepSchema } from "../scenario/steps.ts";
import { checksOf } from "../world/doctor.ts";
import type { SimWorld } from "../world/world.ts";
import { medianOf, type Report } from "./figure.ts";

type Sizes = Readonly<Record<"machines" | "fleet" | "hourly" | "kill" | "seed", number>>;

const minuteUs = 60_000_000;
/** Each round begins with a publish. A version that has not finished in time is replaced by one without waves. */
const roundMin = { whole: 300, timeout: 240, look: 5 } as const;
const groups = ["b1", "b2"];

interface Round {
  /** `finished`, or what kept the version from that. */
  readonly end: string;
  readonly minutes: number;
  /** The checks that were not ok at some time. */
  readonly warnings: ReadonlySet<string>;
}

/** Of a `fleet`, `hourly` machines are replaced each hour, and one in `kill` of those goes without signing off. */
export function benchChurn(report: Report, sizes: Sizes): void {
  const count = Math.ceil((60 * sizes.machines) / sizes.hourly / roundMin.whole);
  const bolts = { count: 3, each: { b1: { peers: { standby: "b3" } } } };
  const scenario = scenarioSchema.parse({ name: "bench", bolts, steps: stepsOf(sizes, count) });
  const run = playUntil(
    scenario,
    { seed: sizes.seed, inBytes: true, realCrypto: false, keepRecords: 0 },
    10 * minuteUs,
  );
  const { world } = run;
  // No verdict is asked for, and the oracles would take most of the time.
  world.onStep = world.onBoltReply = world.onAgent = world.onRun = null;
  const rounds: Round[] = [];
  while (rounds.length < count) {
    const before = trafficOf(world);
    rounds.push(playRound(run, `round ${rounds.length}`));
    const hourly = (60 * (trafficOf(world) - before)) / roundMin.whole;
    if (rounds.length === count) reportSizes(report, "end", world, hourly);
    else if (rounds.length === Math.ceil(count / 5)) reportSizes(report, "early", world, hourly);
  }
  const [broken] = world.bugs;
  if (broken !== undefined) throw broken.bug;
  for (const end of new Set(["finished", ...rounds.map((one) => one.end)]))
    report(`churn_versions_${end}`, rounds.filter((one) => one.end === end).length, `of ${count} versions`);
  report("churn_rollout_median", medianOf(rounds.map(({ minutes }) => minutes)), "min");
  report("churn_doctor_ok", rounds.filter(({ warnings }) => warnings.size === 0).length, `of ${count} rounds`);
  for (const check of new Set(rounds.flatMap(({ warnings }) => [...warnings])))
    report(`churn_warned_${check}`, rounds.filter(({ warnings }) => warnings.has(check)).length, `of ${count} rounds`);
}

function playRound(run: ScenarioRun, says: string): Round {
  const { world } = run;
  const publish = (how: object): void =>
    playStep(stepSchema.parse({ at: "0s", id: "version", do: "publish", on: "b1", says, ...how }), simOperator(run));
  const warnings = new Set<string>();
  let result: Omit<Round, "warnings"> | undefined;
  publish({ staged: true });
  for (let minutes: number = roundMin.look; minutes <= roundMin.whole; minutes += roundMin.look) {
    world.run(world.loop.nowUs + roundMin.look * minuteUs);
    if (run.answers.get("version") !== "published") throw new Error(`a publish got ${run.answers.get("version")}`);
    for (const { check } of problemsOf(world.processes.flatMap(checksOf))) warnings.add(check.replaceAll(" ", "_"));
    const rollout = run.bolt("b1").status()?.rollout;
    if (rollout === undefined) result ??= { end: "finished", minutes };
    else if (minutes === roundMin.timeout) {
      result = { end: `${rollout.state}_in_wave_${rollout.wave}`, minutes };
      publish({ says: `${says} at once`, now: true });
    }
  }
  return { ...required(result, "a round has no result"), warnings };
}

function trafficOf({ traffic }: SimWorld): number {
  return traffic.bytes("sent");
}

/** The database is what a start loads, with the standby's copy. Runs, journal and replication log have their own limits. */
function reportSizes(report: Report, when: string, { processes, envoys }: SimWorld, hourlyBytes: number): void {
  const disks = processes.flatMap(({ disk, copies }) => [disk, ...copies.stored.whole.values()]);
  report(`churn_${when}_machines`, envoys.length, "so far");
  report(`churn_${when}_memory`, weightOf(processes.map((one) => one.bolt()?.image())) / 1_024, "KiB");
  report(`churn_${when}_database`, weightOf(disks.map((one) => one.saved())) / 1_024, "KiB");
  report(`churn_${when}_gossip`, hourlyBytes / 1_024, "KiB/h");
  report(`churn_${when}_roster`, weightOf(processes.map(({ disk }) => disk.saved().rows)) / 1_024, "KiB");
}

/** The bytes of plain data: the length of each text and buffer, and eight for any other value. */
function weightOf(value: unknown, seen = new Set<object>()): number {
  if (typeof value === "string" || value instanceof Uint8Array) return value.length;
  if (typeof value !== "object" || value === null || seen.has(value)) return 8;
  seen.add(value);
  const parts: unknown[] =
    value instanceof Map || value instanceof Set ? Array.from<unknown>(value) : Object.values(value);
  return parts.reduce<number>((sum, part) => sum + weightOf(part, seen), 8);
}

function stepsOf({ fleet, hourly, kill }: Sizes, rounds: number): object[] {
  const until = `${10 + rounds * roundMin.whole}m`;
  const scaling = { until, rate: `${hourly}/${groups.length}h`, killed: `${(100 / kill).toFixed(4)}%` };
  return [
    { at: "0s", do: "found", on: "b1" },
    { at: "2s", do: "admit", bolts: ["b2", "b3"], by: "b1" },
    { at: "10s", do: "publish", on: "b1", says: "base" },
    // An ephemeral canary that is scaled in would hold the rollout.
    { at: "1m", do: "enroll", on: groups, hostname: "web{n}.{name}.example.com" },
    ...groups.flatMap((on) => [
      { at: "1m", do: "make-token", on, as: on, hostnames: `{id}.${on}.example.com`, uses: 100_000, ttl: "365d" },
      { at: "2m", do: "enroll-with", enrollment_token: on, envoys: Math.ceil(fleet / groups.length), hostname: "{id}" },
      { at: "10m", fault: "machines-scale", enrollment_token: on, ...scaling },
    ]),
  ];
}
