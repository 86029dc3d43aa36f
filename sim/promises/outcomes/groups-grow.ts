/**
 * Checks that a group that has fewer living machines than its token and license allow can grow within eight check-in
 * intervals and two minutes, given a valid token and a bolt that it reaches and that can write (O2).
 */
import type { SimEnvoy } from "../../world/envoy.ts";
import type { SimProcess } from "../../world/process.ts";
import { termsOf } from "../enrollment/license-terms.ts";
import type { Judge, Scene } from "../judge.ts";

export function groupsGrow(scene: Scene): Judge {
  const { world, scenario } = scene;
  const withinUs = 8 * scenario.bolts.checkin + 120_000_000;
  /** For each new machine, since when it has been refused although there was room for it. */
  const waiting = new Map<SimEnvoy, number>();

  /** The machines that its token or license has to make room for, and how many that allows. */
  const boundOf = (envoy: SimEnvoy, isLicense: boolean): { readonly others: SimEnvoy[]; readonly most: number } => {
    const { pattern, count } = envoy.enrollment.token.message;
    const enrolled = world.envoys.filter((one) => one !== envoy && (one.saved !== null || one.isAsking));
    if (!isLicense)
      return { others: enrolled.filter((one) => one.enrollment.token.message.pattern === pattern), most: count };
    return { others: enrolled, most: Math.min(...world.processes.map(({ config }) => termsOf(config.license).nodes)) };
  };
  const isLiving = (envoy: SimEnvoy): boolean => !envoy.isEphemeral || envoy.isUp();
  const isKnownGone = (envoy: SimEnvoy): boolean =>
    world.processes.some((server) => server.isUp() && envoy.hasSignedOff(server.id));
  /** Whether a bolt that lists it is lost, or a rollout may need its record at another bolt that shares the license. */
  const mayKeepItsPlace = (envoy: SimEnvoy, licensee: SimProcess | null): boolean => {
    const owner = envoy.placement()?.owner;
    const servers = world.processes.filter(
      ({ id, disk }) => (owner ?? id) === id || disk.saved().envoys.some(({ record }) => record.envoy === envoy.id),
    );
    const sharesLicense = (one: SimProcess): boolean => licensee !== null && one !== licensee;
    return servers.some((one) => !one.isServing() || (sharesLicense(one) && one.status()?.rollout !== undefined));
  };

  return {
    onBoltReply: (envoy, by, request, reply) => {
      if (request.type !== "enroll" || !envoy.isEphemeral || !("refusal" in reply)) return;
      const isLicense = reply.refusal.code === "LICENSE_LIMIT";
      if (!isLicense && !reply.refusal.message.includes("allows at once")) return;
      const { others, most } = boundOf(envoy, isLicense);
      const { nowUs } = world.loop;
      if (others.filter(isLiving).length >= most) return void waiting.delete(envoy);
      const sinceUs = waiting.getOrInsert(envoy, nowUs);
      if (nowUs - sinceUs < withinUs) return;
      const span = { fromUs: nowUs - withinUs, toUs: nowUs };
      const isAble = !(["server", "member", "move"] as const).some((scope) => world.calm.had(scope, span));
      if (!scene.judges("O2 a new machine waits for a place", isAble)) return;
      const isFull =
        others.filter((one) => isLiving(one) || (!isKnownGone(one) && mayKeepItsPlace(one, isLicense ? by : null)))
          .length >= most;
      if (scene.judges("O2 no dead machine keeps the place", !isFull, "dead-machine-keeps-place", [by, envoy]))
        scene.fail("O2", by, `keeps a new machine out of a group that has room; ${envoy.hostname}`);
    },
  };
}
