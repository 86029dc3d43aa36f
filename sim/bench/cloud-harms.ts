/** Measures how far bad versions get in an autoscaled fleet. */
import { ScenarioRandom } from "../fuzz/scenario-random.ts";
import { sayingId } from "../scenario/publish.ts";
import type { SimEnvoy } from "../world/envoy.ts";
import { CloudFleet, patienceMin, workingDay, type Setting } from "./cloud-fleet.ts";
import { badKinds, type BadKind } from "./cloud-kinds.ts";
import type { Report } from "./figure.ts";

const says = "harmful";

/** A size that is named after a kind gives its tries, and leaves out the kinds that are not named. */
export function benchCloudHarms(
  report: Report,
  sizes: Setting & { readonly tries: number } & Readonly<Record<string, number>>,
): void {
  const isAimed = Object.keys(badKinds).some((name) => (sizes[name] ?? 0) > 0);
  for (const [name, kind] of Object.entries(badKinds)) {
    for (let at = 0; at < (isAimed ? (sizes[name] ?? 0) : sizes.tries); at++) {
      const { harmed, end } = tryVersion({ ...sizes, seed: 1_000 * sizes.seed + 500 + at }, kind);
      report(`bad_${name}_${at + 1}`, harmed, `machines harmed, ${end}`);
    }
  }
}

/** Plays until the version has finished, or has stood for twice the patience of a job. */
function tryVersion(setting: Setting, kind: BadKind): { harmed: number; end: string } {
  const fleet = new CloudFleet(setting, kind);
  const { envoys, loop } = fleet.run.world;
  const rebootMin = kind.reboots ? workingDay.from + new ScenarioRandom(setting.seed).between(20, 79) : Infinity;
  const victims = new Set<string>();
  const passMinute = (): void => {
    const from = envoys.length;
    const running = envoys.filter((envoy) => envoy.isUp());
    fleet.passMinute();
    for (const { machine, hostname } of [...running, ...envoys.slice(from)])
      if (machine.harmLog().some(({ placedUs, harm, endedUs }) => placedUs + harm.afterUs <= (endedUs ?? loop.nowUs)))
        victims.add(hostname);
    const rebooted = fleet.minute >= rebootMin && victims.size === 0 ? envoys.find(isChangedDatabase) : undefined;
    rebooted?.crash();
    if (rebooted !== undefined) victims.add(rebooted.hostname);
  };
  const answer = fleet.publish(says, [], kind.harms);
  if (answer !== "published") throw new Error(`the publish got ${answer}`);
  for (const { machine, hostname } of envoys) if (machine.harms().length > 0) victims.add(hostname);
  let stoodMin = 0;
  for (let seen = fleet.look(); seen !== "finished"; seen = fleet.look()) {
    if (fleet.minute >= patienceMin.rollout) return { harmed: victims.size, end: "neither stopped nor finished" };
    stoodMin = seen === "running" ? 0 : stoodMin + 1;
    if (seen !== "running" && stoodMin > 2 * patienceMin.job) {
      // A halt that names no victim was luck, and somebody resumes it.
      const isLuck = seen.isHalt && seen.hostnames.length > 0 && !seen.hostnames.some((name) => victims.has(name));
      if (!isLuck) return { harmed: victims.size, end: `stopped, ${seen.text}` };
      fleet.resume();
      stoodMin = 0;
    }
    passMinute();
  }
  const harmed = victims.size;
  for (let minute = 0; minute < 30; minute++) passMinute();
  return { harmed, end: `FINISHED, and ${victims.size} half an hour later` };
}

function isChangedDatabase({ isEphemeral, machine }: SimEnvoy): boolean {
  return !isEphemeral && machine.stateOf(sayingId)?.includes(says) === true;
}
