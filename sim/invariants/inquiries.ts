/**
 * Checks that a bolt asks the others for news of a silent peer, before that one goes stale (I19). Otherwise
 * one broken link would make a healthy bolt look dead.
 */
import type { Effect, Input } from "../../src/core/bolt/machine.ts";
import type { SimProcess } from "../world/process.ts";
import type { Oracle, Stage } from "./oracle.ts";
import { hasOnlyGossip } from "./resting.ts";
import { staleIntervals } from "../world/calm.ts";

/** The time in which the question to the peer itself has timed out. */
const slackUs = 5_000_000;

export class Inquiries implements Oracle {
  readonly #stage: Stage;
  /** When each bolt last asked a third one about an author. */
  readonly #askedUs = new Map<string, number>();

  constructor(stage: Stage) {
    this.#stage = stage;
  }

  onInput(by: SimProcess, _input: Input, effects: readonly Effect[]): void {
    const { envoys, loop } = this.#stage.world;
    if (envoys.length > 0) return;
    for (const effect of effects) {
      if (effect.type !== "call" || effect.request.type !== "newest-beacon") continue;
      const { author } = effect.request;
      if ("bolt" in effect.to && effect.to.bolt !== author) this.#askedUs.set(`${by.name} ${author}`, loop.nowUs);
    }
  }

  check(): void {
    const { judges, world } = this.#stage;
    if (!judges("I19 a small spanner has no machines", hasOnlyGossip(world))) return;
    const { processes, calm, streams } = world;
    const { nowUs } = world.loop;
    for (const asker of processes) {
      const bolt = asker.bolt();
      if (bolt?.phase !== "member") continue;
      const staleUs = Math.max(asker.config.staleAfterUs ?? 0, staleIntervals * calm.heartbeatUs);
      const silent = processes.find((peer) => {
        const ageUs = 1_000 * (asker.beaconAgeMs(peer.id) ?? 0);
        const intervalUs = 1_000 * (bolt.beaconOf(peer.id)?.message.intervalMs ?? 0);
        if (ageUs < Math.max(staleUs, staleIntervals * intervalUs) + slackUs) return false;
        const span = { fromUs: nowUs - ageUs - slackUs, toUs: nowUs };
        if ((this.#askedUs.get(`${asker.name} ${peer.id}`) ?? -Infinity) > span.fromUs) return false;
        const couldTell = ({ id }: SimProcess): boolean =>
          streams.linkedForUs(asker, id) > ageUs + slackUs && 1_000 * (asker.beaconAgeMs(id) ?? Infinity) < staleUs / 2;
        const couldAsk = processes.some(couldTell) && calm.wasLeftAlone(asker.name, span);
        return judges("I19 a bolt had somebody to ask about a silent peer", couldAsk);
      });
      if (silent !== undefined)
        this.#stage.fail("I19", asker, `lets ${silent.name} go stale without asking another bolt`);
    }
  }
}
