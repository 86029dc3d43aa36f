/**
 * The rollout of `vigocli envoys upgrade`. It orders the upgrades of agents one by one, each at the bolt that serves
 * the envoy, and polls those bolts until every upgrade has ended. It begins with a single machine, and starts no more
 * once too many have failed.
 */
import { upgradeLimits } from "../../../core/fleet-model/upgrade.ts";
import type { Refusal } from "../../../core/kernel/refusal.ts";
import { isTemporary } from "../actions.ts";
import { refusalIn, type Answer, type Session } from "../session.ts";

export type UpgradeRow = {
  readonly envoy: string;
  readonly hostname: string;
  readonly bolt: string;
  readonly boltName: string;
  /** The versions of the agent before and after; null where one is not known. */
  readonly from: string | null;
  readonly to: string | null;
  /** `current`: the agent had that version already. `pending`: not begun. `started`: begun, but no end was seen. */
  state: "current" | "pending" | "started" | "upgraded" | "failed" | "skipped";
  why: string;
};

export interface Pace {
  /** The pause between two orders. */
  readonly everyMs: number;
  readonly maxFailures: number;
}

const pollMs = 1_000;

export function askUpgrades(session: Session, bolt: string): Promise<Answer<"upgrades"> | Refusal> {
  return session.ask("upgrades", { bolt }).catch(refusalIn);
}

export class Rollout {
  readonly #session: Session;
  /** The authors' signature on the upgrade, in hex; undefined while authors are off. */
  readonly #signing: string | undefined;
  /** The upgrades in progress, each with the time at which its bolt last reported on it. */
  readonly #underWay = new Map<UpgradeRow, number>();
  readonly #ended = { upgraded: 0, failed: 0, skipped: 0 };

  constructor(session: Session, signing: string | undefined) {
    this.#session = session;
    this.#signing = signing;
  }

  /** Upgrades the agents, and writes each result into its row. Returns the refusal that stopped the rollout, if any. */
  async run(rows: readonly UpgradeRow[], { everyMs, maxFailures }: Pace): Promise<Refusal | null> {
    const { host } = this.#session;
    // `at` is the index of the next row. `orderAt` and `pollAt` are the earliest times for the next order and poll.
    let at = 0;
    let orderAt = 0;
    let pollAt = 0;
    let refusal: Refusal | null = null;
    do {
      if (host.nowMs() >= pollAt) {
        await this.#poll();
        pollAt = host.nowMs() + pollMs;
      }
      const next = refusal === null && this.#ended.failed < maxFailures ? rows[at] : undefined;
      if (next === undefined && this.#underWay.size === 0) break;
      // Each success allows one more upgrade at a time, so a program that fails everywhere reaches only a few machines,
      // whatever the rate.
      const room = Math.min(upgradeLimits.underWay, 1 + this.#ended.upgraded);
      if (next === undefined || this.#underWay.size >= room || host.nowMs() < orderAt) continue;
      orderAt = host.nowMs() + everyMs;
      const refused = await this.#order(next);
      if (refused === null) at++;
      else if (refused.code === "BUSY") orderAt += 5 * pollMs;
      else refusal = refused;
    } while (
      // Sleeps until the next order is due, but at most until the next poll. Ctrl-C ends the loop.
      await host.pause(Math.max(1, Math.min(orderAt > host.nowMs() ? orderAt - host.nowMs() : everyMs, pollMs)))
    );
    return refusal;
  }

  /**
   * Orders one upgrade. Returns a refusal that concerns the whole rollout: BUSY, which is tried again later, or a
   * lasting one, which stops it. Any other refusal fails only this envoy.
   */
  async #order(row: UpgradeRow): Promise<Refusal | null> {
    const input = { bolt: row.bolt, key: row.envoy, envoy: row.hostname, signing: this.#signing };
    const answer = await this.#session.ask("envoy-upgrade", input).catch(refusalIn);
    if ("upgrades" in answer) this.#update(row, answer);
    else if (answer.code === "BUSY" || !isTemporary(answer.code)) return answer;
    else this.#end(row, "failed", answer.message);
    return null;
  }

  /** Asks each bolt about its upgrades in progress. They fail if that bolt gives no answer for too long. */
  async #poll(): Promise<void> {
    const bolts = new Set([...this.#underWay.keys()].map(({ bolt }) => bolt));
    const pollBolt = async (bolt: string): Promise<void> => {
      const answer = await askUpgrades(this.#session, bolt);
      for (const [row, heardMs] of this.#underWay) {
        if (row.bolt !== bolt) continue;
        if ("upgrades" in answer) this.#update(row, answer);
        else if (this.#session.host.nowMs() - heardMs > upgradeLimits.silenceMs)
          this.#end(row, "failed", answer.message);
      }
    };
    await Promise.all([...bolts].map(pollBolt));
  }

  #update(row: UpgradeRow, { upgrades }: Answer<"upgrades">): void {
    const found = upgrades.find(({ envoy }) => envoy === row.envoy);
    if (found === undefined) return this.#end(row, "failed", "its bolt was restarted, so the result is unknown");
    if (found.state !== "started") return this.#end(row, found.state, found.why);
    row.state = "started";
    this.#underWay.set(row, this.#session.host.nowMs());
  }

  #end(row: UpgradeRow, state: "upgraded" | "failed" | "skipped", why: string): void {
    Object.assign(row, { state, why });
    this.#underWay.delete(row);
    this.#ended[state]++;
    this.#session.note(`${row.hostname}: ${state}${why === "" ? "" : `: ${why}`}`);
  }
}
