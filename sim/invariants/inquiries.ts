/**
 * Oracle I19 for heartbeats: before a silent peer goes stale, a bolt asks the others for news of it. Otherwise
 * one broken link would make a healthy bolt look dead.
 */
import type { Effect } from "../../src/core/bolt/machine.ts";
import type { SimProcess } from "../world/process.ts";
import type { SimWorld } from "../world/world.ts";
import type { Finding } from "./roster-checks.ts";

/** The time in which the question to the peer itself has timed out. */
const slackUs = 5_000_000;

export class Inquiries {
  /** When each bolt last asked a third one about an author. */
  readonly #askedUs = new Map<string, number>();

  watch(by: SimProcess, effects: readonly Effect[], { loop }: SimWorld): void {
    for (const effect of effects) {
      if (effect.type !== "call" || effect.request.type !== "newest-beacon") continue;
      const { author } = effect.request;
      if ("bolt" in effect.to && effect.to.bolt !== author) this.#askedUs.set(`${by.name} ${author}`, loop.nowUs);
    }
  }

  check({ processes, calm, loop: { nowUs }, streams }: SimWorld): (readonly [SimProcess, Finding])[] {
    return processes.flatMap((asker) => {
      const bolt = asker.bolt();
      if (bolt?.phase !== "member") return [];
      const staleUs = Math.max(asker.config.staleAfterUs ?? 0, 3 * calm.heartbeatUs);
      const silent = processes.find((peer) => {
        const ageUs = 1_000 * (asker.beaconAgeMs(peer.id) ?? 0);
        if (ageUs < Math.max(staleUs, 3_000 * (bolt.beaconOf(peer.id)?.message.intervalMs ?? 0)) + slackUs)
          return false;
        const span = { fromUs: nowUs - ageUs - slackUs, toUs: nowUs };
        if ((this.#askedUs.get(`${asker.name} ${peer.id}`) ?? -Infinity) > span.fromUs) return false;
        const couldTell = ({ id }: SimProcess): boolean =>
          streams.linkedForUs(asker, id) > ageUs + slackUs && 1_000 * (asker.beaconAgeMs(id) ?? Infinity) < staleUs / 2;
        return processes.some(couldTell) && calm.wasLeftAlone(asker.name, span);
      });
      return silent === undefined
        ? []
        : [[asker, ["I19", `lets ${silent.name} go stale without asking another bolt`]] as const];
    });
  }
}
