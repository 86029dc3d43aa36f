/** Measures how many good versions finish unaided in an autoscaled fleet that gets ten merges a working day. */
import { ScenarioRandom } from "../fuzz/scenario-random.ts";
import { CloudFleet, patienceMin, workingDay, type Setting } from "./cloud-fleet.ts";
import { medianOf, repeated, type Report } from "./figure.ts";

/** Three merges in ten change all machines, and the others one group. */
const targets = ["all", "all", "all", "web", "web", "web", "api", "api", "job", "mail"];

interface Outcome {
  /** Why its job gave up; null if it finished unaided. */
  readonly stop: string | null;
  readonly hasHalted: boolean;
  readonly tookMin: number;
}

/** Plays days until `good` versions have gone out, or only the day with the number `day`. */
export function benchCloudDays(report: Report, sizes: Setting & Readonly<Record<"good" | "day", number>>): void {
  const outcomes: Outcome[] = [];
  const waitsMin: number[] = [];
  for (let day = sizes.day || 1; outcomes.length < sizes.good && day <= (sizes.day || Infinity); day++) {
    const seed = 1_000 * sizes.seed + day;
    const fleet = new CloudFleet({ ...sizes, seed });
    const random = new ScenarioRandom(seed);
    let waiting = repeated(10, () => random.between(workingDay.from, workingDay.to));
    const edits: string[] = [];
    while (waiting.length > 0 && outcomes.length < sizes.good) {
      while (Math.min(...waiting) > fleet.minute) fleet.passMinute();
      // As with `config publish --queue`, all merges that have waited go out together.
      const batch = waiting.filter((minute) => minute <= fleet.minute);
      waiting = waiting.filter((minute) => minute > fleet.minute);
      edits.push(...batch.map(() => random.pick(targets)));
      const name = `cloud_day_${day}_minute_${fleet.minute}`;
      const outcome = rollOut(fleet, edits);
      if (outcome.stop !== null || sizes.day > 0) report(name, outcome.tookMin, `min, ${outcome.stop ?? "unaided"}`);
      outcomes.push(outcome);
      waitsMin.push(...batch.map((minute) => fleet.minute - minute));
    }
  }
  const unaided = outcomes.filter(({ stop }) => stop === null);
  const timesMin = unaided.map(({ tookMin }) => tookMin);
  report("cloud_good_unaided", unaided.length, `of ${outcomes.length} versions`);
  report("cloud_good_halted_briefly", unaided.filter(({ hasHalted }) => hasHalted).length, "of those");
  report("cloud_unaided_median", medianOf(timesMin), "min");
  report("cloud_unaided_mean", timesMin.reduce((sum, one) => sum + one, 0) / timesMin.length, "min");
  report("cloud_merge_to_finish_median", medianOf(waitsMin), "min");
  report("cloud_merge_to_finish_most", Math.max(...waitsMin), "min");
}

/** A job publishes once more if a canary holds its version. What stands for longer waits for an operator. */
function rollOut(fleet: CloudFleet, edits: readonly string[]): Outcome {
  const fromMin = fleet.minute;
  const publish = (): string | undefined => fleet.publish(`base ${edits.filter((one) => one === "all").length}`, edits);
  for (let answer = publish(); answer !== "published"; answer = publish()) {
    if (fleet.minute > fromMin + patienceMin.job) throw new Error(`a publish got ${answer}`);
    fleet.passMinute();
  }
  let stop: string | null = null;
  let stoodMin = 0;
  let hasHalted = false;
  let hasRestaged = false;
  while (fleet.minute < fromMin + patienceMin.rollout) {
    fleet.passMinute();
    const seen = fleet.look();
    if (seen === "finished") return { stop, hasHalted, tookMin: fleet.minute - fromMin };
    stoodMin = seen === "running" ? 0 : stoodMin + 1;
    if (seen === "running") continue;
    hasHalted ||= seen.isHalt;
    if (stoodMin <= patienceMin.job) continue;
    if (seen.isHalt || hasRestaged) {
      stop ??= `stopped at minute ${fleet.minute - stoodMin}, ${seen.text}`;
      if (stoodMin < patienceMin.operator) continue;
    }
    if (seen.isHalt) fleet.resume();
    else publish();
    hasRestaged ||= !seen.isHalt;
    stoodMin = 0;
  }
  return { stop: stop ?? "not finished", hasHalted, tookMin: patienceMin.rollout };
}
