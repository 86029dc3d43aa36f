/**
 * Checks that a new machine of a group gets a policy within three check-ins, also while a rollout runs, pauses or is
 * halted (O7).
 */
import { isServed } from "../../../src/core/fleet-model/agent.ts";
import type { SimEnvoy } from "../../world/envoy.ts";
import type { SimProcess } from "../../world/process.ts";
import type { Judge, Scene } from "../judge.ts";
import { isPublishing } from "../policy/publications.ts";
import { fingerprintFor } from "../policy/catalog-twin.ts";

export function newcomersGetAPolicy(scene: Scene): Judge {
  const { world, history } = scene;
  /** Since when each new machine has been served without a policy. */
  const emptySinceUs = new Map<SimEnvoy, number>();

  /** Whether an older machine of the group shows that there is a policy for it, and that this is no unfinished one. */
  const hasExample = (envoy: SimEnvoy, by: SimProcess, sinceUs: number): boolean => {
    const { rollout } = by.status() ?? {};
    const settled = rollout === undefined ? Infinity : rollout.lacksBase === true ? 0 : (rollout.base ?? 0);
    return world.envoys.some((one) => {
      const { catalog = null, version = Infinity } = one.work?.policy ?? {};
      const isAlike = one.enrollment.token === envoy.enrollment.token && one.authors === null;
      const isCurrent = one.isServedBy(by) && 1_000 * (one.servedMs ?? 0) > sinceUs + by.config.checkinUs;
      if (!isAlike || !isCurrent || catalog === null || version > settled) return false;
      // After two publishes at once, the base and the unfinished version have the same number.
      return version !== rollout?.version || catalog.fingerprint !== fingerprintFor(by.servedPolicy(), one.hostname);
    });
  };

  return {
    onBoltReply: (envoy, by, request, reply) => {
      if (!envoy.isEphemeral || request.type !== "check-in" || !isServed(reply)) return;
      if (request.fingerprint !== "" || (reply.type === "policy" && reply.catalog !== null))
        return void emptySinceUs.delete(envoy);
      const { nowUs } = world.loop;
      const sinceUs = emptySinceUs.getOrInsert(envoy, nowUs);
      const span = { fromUs: nowUs - 3 * by.config.checkinUs, toUs: nowUs };
      if (sinceUs > span.fromUs || !hasExample(envoy, by, span.fromUs)) return;
      const isOrdered = history.requests.some(
        ({ request, sentUs }) => sentUs >= span.fromUs - by.config.checkinUs && isPublishing(request),
      );
      const isFree = !isOrdered && !envoy.wasPausedLately() && history.rewinds.length === 0;
      if (scene.judges("O7 a new machine lacks a policy", isFree && world.calm.isClear(span, "servers")))
        scene.fail("O7", by, `gives a new machine no policy, although its group has one; ${envoy.hostname}`);
    },
  };
}
