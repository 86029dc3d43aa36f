/**
 * Checks that a rollout spares paused machines (R3). It takes none that is frozen or held as a canary. And it does not
 * halt for the silence of one that has told its bolt of its own hold, since that machine may be switched off.
 */
import type { SimEnvoy } from "../../world/envoy.ts";
import type { Judge, Scene } from "../judge.ts";
import type { Orders } from "./orders.ts";
import type { OwnHolds, ShownHold } from "./own-holds.ts";

/** A halt so soon after the bolt has heard of a hold may have been decided before. */
const afterStartMs = 3_000;
/** So near the end of a hold, the bolt may count it as over. */
const beforeEndMs = 20_000;

export function pausesInRolloutsJudge(scene: Scene, orders: Orders, ownHolds: OwnHolds): Judge {
  /** Whether the bolt still has the machine, and must still know of its hold and of when that ends. */
  const mustSpare = (envoy: SimEnvoy, { by, sinceUs }: ShownHold): boolean =>
    scene.judges("R3 no restore follows a hold", !scene.history.hasRewoundSince(sinceUs, [by])) &&
    envoy.placement()?.owner === by.id &&
    !orders.hasWrongClock(by);

  return {
    onAnswer(sent, answer) {
      if (answer.type !== "published") return;
      for (const { hostname } of answer.rollout?.canaries ?? []) {
        const [machine, namesake] = scene.world.envoys.filter((one) => one.hostname === hostname);
        // Of two machines with one name, the canary may be the other.
        if (machine === undefined || namesake !== undefined) continue;
        if (orders.binding(sent.to, machine).some(({ answeredUs }) => answeredUs < sent.sentUs))
          scene.fail("R3", sent.to, `takes ${hostname} as a canary, which is frozen or held`);
      }
    },
    check() {
      for (const [envoy, hold] of ownHolds.shown) {
        const isSilent = envoy.servedBy === null;
        if (!isSilent || !mustSpare(envoy, hold) || !isBlamedDuring(hold, envoy)) continue;
        if (scene.judges("R3 a hold was stored", !ownHolds.mayBeLost(hold), "hold-not-stored", [hold.by, envoy]))
          scene.fail("R3", hold.by, `halts a rollout for the silence of ${envoy.hostname}, which is held`);
      }
    },
  };
}

/** Whether the bolt that was told of the hold has halted a rollout for the machine's silence, well within the hold. */
function isBlamedDuring({ by, fromMs, untilMs }: ShownHold, envoy: SimEnvoy): boolean {
  return (by.status()?.rollout?.halts ?? []).some(({ why, bolt, hostnames, wallMs }) => {
    const isDuring = wallMs > fromMs + afterStartMs && wallMs < untilMs - beforeEndMs;
    return why === "silent" && bolt === by.name && isDuring && hostnames.some((one) => one === envoy.hostname);
  });
}
