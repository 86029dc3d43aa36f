/**
 * Checks that a bolt warns when half of a token's machines, and at least five, vanish without signing off, and only
 * then (P10).
 */
import { ephemeralFindings } from "../../../src/adapters/checks/ephemeral-checks.ts";
import { append } from "../../../src/core/kernel/collections.ts";
import type { SimProcess } from "../../world/process.ts";
import type { Judge, Scene } from "../judge.ts";
import type { Visit } from "../machines/machine-history.ts";
import { isSteadyFor } from "./steady.ts";

const fewest = 5;
/** In check-in intervals: a bolt has found a machine offline by the first, and the judge looks until the second. */
const noticed = { from: 6, to: 8 } as const;

export function vanishedJudge(scene: Scene): Judge {
  const { loop, processes } = scene.world;
  const { checkin } = scene.scenario.bolts;
  /** When each server last had no warning about each token, and when it last had a reason for one. */
  const quietUs = new Map<string, number>();
  const reasonUs = new Map<string, number>();
  const intervalsSince = (atUs = 0): number => (loop.nowUs - atUs) / checkin;

  function judge(server: SimProcess, pattern: string, all: readonly Visit[], warns: boolean): void {
    const key = `${server.name} ${pattern}`;
    const unsigned = all.filter(({ reply }) => reply !== "left");
    const steady = unsigned.filter(({ envoy, atUs }) => {
      return envoy.isUp() && intervalsSince(atUs) < 1.2 && (scene.machines.of(envoy)?.life.sinceUs ?? Infinity) < atUs;
    });
    const silent = unsigned.length - steady.length;
    const survivors = steady.filter(
      ({ envoy }) => intervalsSince(scene.machines.of(envoy)?.life.sinceUs) > 2 * noticed.to,
    );
    const isNew = intervalsSince(quietUs.get(key)) < 1;
    const isSteady = (): boolean => isSteadyFor(scene, (noticed.to + 1) * checkin);
    if (silent >= fewest && (!isNew || silent >= survivors.length || !isSteady())) reasonUs.set(key, loop.nowUs);
    if (warns) {
      // A sign-off is lost with the disk, or if the bolt is hindered before it is stored.
      const isLost = ({ reply, atUs }: Visit): boolean =>
        reply === "left" &&
        (scene.world.calm.had("server", { fromUs: atUs, toUs: atUs + 2_000_000 }) ||
          scene.struck.excuses("disk", [server], { fromUs: 0, toUs: atUs }));
      const hasLost = server.disk.restores > 0 || all.some(isLost);
      const mayNotKnow = server.epoch() > 1 && hasLost && all.length - steady.length >= fewest;
      if (!scene.judges("P10 a bolt that warns has kept all sign-offs", !mayNotKnow)) reasonUs.set(key, loop.nowUs);
      if (intervalsSince(reasonUs.get(key)) > 2)
        scene.fail("P10", server, `warns that the machines of ${pattern} have vanished; only ${silent} are silent`);
      return;
    }
    quietUs.set(key, loop.nowUs);
    const recent = all.filter(({ atUs }) => intervalsSince(atUs) < 2 * noticed.to);
    const lost = recent.filter(({ envoy, reply, atUs }) => {
      const isDue = intervalsSince(atUs) > noticed.from && intervalsSince(atUs) < noticed.to;
      return isDue && (reply === "same" || reply === "policy") && !envoy.isUp() && envoy.bannedUs === Infinity;
    });
    if (lost.length < fewest || 2 * lost.length < recent.length || !isSteady()) return;
    scene.fail("P10", server, `does not warn that the machines of ${pattern} have vanished`);
  }

  return {
    check() {
      for (const server of processes) {
        const visits = scene.machines.visitsTo(server);
        if (visits.length === 0 || server.outline() === null) continue;
        const byToken = new Map<string, Visit[]>();
        for (const visit of visits) append(byToken, visit.envoy.enrollment.token.message.pattern, visit);
        const [{ says } = { says: "" }] = ephemeralFindings(server.ephemeralReport());
        if (!scene.judges("P10 a warning names all its tokens", !says.includes("other tokens"))) continue;
        for (const [pattern, all] of byToken) judge(server, pattern, all, says.includes(pattern));
      }
    },
  };
}
