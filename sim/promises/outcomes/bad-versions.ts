/** O1: if a version has broken machines before it finishes, its result names them as failed, silent, gone or untried. */
import { roleOf } from "../../../src/core/pattern/ephemeral.ts";
import type { RolloutStatus } from "../../../src/core/protocol/rollouts.ts";
import type { SimEnvoy } from "../../world/envoy.ts";
import type { SimProcess } from "../../world/process.ts";
import type { Judge, Scene } from "../judge.ts";

export function harmIsTold(scene: Scene): Judge {
  const { world, scenario } = scene;
  /** The version that each server was last seen rolling out, and since when. */
  const running = new Map<SimProcess, { readonly version: number; readonly sinceUs: number }>();
  /** The version by which each machine began to fail, after a good run or at its first. */
  const failingBy = new Map<SimEnvoy, number | undefined>();
  /** The time in which a bolt notices a machine that fails or is gone, and tells the others. */
  const noticeUs = 4 * scenario.bolts.checkin + 2 * scenario.bolts.tier1;

  const isBroken = (envoy: SimEnvoy, version: number, sinceUs: number): boolean => {
    const isLasting = envoy.machine.harms().some((one) => {
      const isPlain = one.kind === "fails" ? failingBy.get(envoy) === version : one.kind !== "restarts";
      return isPlain && one.placedUs >= sinceUs && one.sinceUs < world.loop.nowUs - noticeUs;
    });
    return isLasting && envoy.work?.policy?.version === version;
  };

  const judge = (server: SimProcess, result: RolloutStatus, sinceUs: number): void => {
    const { version, waves, went = 0, withoutFirstBoot = [] } = result;
    const broken = world.envoys.filter((envoy) => isBroken(envoy, version, sinceUs));
    // A bolt that has restarted, or was out of touch, has a part of the result.
    const isWhole = !world.calm.had("server", { fromUs: sinceUs, toUs: world.loop.nowUs });
    if (broken.length === 0 || !scene.judges("O1 the result of a version that has broken machines", isWhole)) return;
    const tried = broken.filter(({ id, saved }) => {
      const role = saved === null ? null : roleOf({ envoy: id, hostname: saved.receipt.message.hostname });
      return role === null || !withoutFirstBoot.includes(role);
    });
    const named = waves.reduce((sum, { failed, silent }) => sum + failed + silent, went);
    const names = tried.map(({ hostname }) => hostname).join(", ");
    if (tried.length > named)
      scene.fail("O1", server, `finishes a version that has broken more machines than its result names; ${names}`);
  };

  return {
    onRun: (envoy, { counts, error }) => {
      if (counts.failed === 0 && error === null) failingBy.delete(envoy);
      else if (!failingBy.has(envoy)) failingBy.set(envoy, envoy.work?.policy?.version);
    },
    check: () => {
      if (world.harms.all.length === 0) return;
      for (const server of world.processes) {
        const result = server.servedPolicy()?.plan === undefined ? null : server.rolloutStatus();
        const seen = running.get(server);
        if (result?.state === "finished" && result.version === seen?.version) judge(server, result, seen.sinceUs);
        if (result?.state !== "running" && result?.state !== "halted") running.delete(server);
        else if (result.version !== seen?.version)
          running.set(server, { version: result.version, sinceUs: world.loop.nowUs - 1_000_000 });
      }
    },
  };
}
