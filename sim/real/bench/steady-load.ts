/** Sends check-ins at a fixed rate. Each is timed from when it was due, so a stall shows in all that it delays. */
import { setTimeout as sleep } from "node:timers/promises";
import type { CheckInOutcome, LoadAgent } from "./load-agent.ts";

const tickMs = 5;

/** Counts by outcome, and how long the served ones took, in bins of a millisecond. */
export class Tally {
  readonly counts: Record<CheckInOutcome, number> = { served: 0, wait: 0, lost: 0 };
  readonly #bins = new Uint32Array(60_001);

  add(outcome: CheckInOutcome, tookMs: number): void {
    this.counts[outcome]++;
    if (outcome !== "served") return;
    const bin = Math.min(this.#bins.length - 1, Math.ceil(tookMs));
    this.#bins[bin] = (this.#bins[bin] ?? 0) + 1;
  }

  /** The time within which this share of the served check-ins ended, ms. */
  quantileMs(share: number): number {
    let left = this.counts.served * share;
    return this.#bins.findIndex((count) => (left -= count) <= 0);
  }
}

/** `total` says how many check-ins to send in all. It is called at every tick, with the number sent so far. */
export async function checkInSteadily(
  agents: readonly LoadAgent[],
  perS: number,
  total: (sent: number) => number,
): Promise<Tally> {
  const tally = new Tally();
  const free = [...agents];
  const waiting = new Set<Promise<void>>();
  const beganAt = performance.now();
  const checkIn = async (agent: LoadAgent, dueAt: number): Promise<void> => {
    tally.add(await agent.checkIn("stream"), performance.now() - dueAt);
    free.push(agent);
  };
  for (let sent = 0; sent < total(sent);) {
    await sleep(tickMs);
    const dueCount = Math.min(total(sent), Math.floor(((performance.now() - beganAt) * perS) / 1_000));
    for (; sent < dueCount; sent++) {
      const agent = free.shift();
      // All agents are waiting for an answer. The check-ins that are due go later, and the delay counts.
      if (agent === undefined) break;
      const asked = checkIn(agent, beganAt + (sent * 1_000) / perS);
      waiting.add(asked);
      void asked.then(() => waiting.delete(asked));
    }
  }
  await Promise.all(waiting);
  return tally;
}
