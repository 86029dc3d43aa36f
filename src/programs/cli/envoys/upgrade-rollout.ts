/** Orders upgrades one by one at the bolts that serve the machines, and follows them to their ends (UP-3). */
import { upgradeLimits } from "../../../core/fleet-model/upgrade.ts";
import type { Refusal } from "../../../core/kernel/refusal.ts";
import type { UpgradesJson } from "../../admin-api/upgrade-verbs.ts";
import { isTemporary } from "../actions.ts";
import { answerOf, refusalIn, type Session } from "../session.ts";

export type UpgradeRow = {
  readonly envoy: string;
  readonly hostname: string;
  readonly bolt: string;
  readonly boltName: string;
  /** Versions; null where one is not known. */
  readonly from: string | null;
  readonly to: string | null;
  /** `current`: it had that version before. `pending`: it was not begun. `started`: its end was not seen. */
  state: "current" | "pending" | "started" | "upgraded" | "failed" | "skipped";
  why: string;
};

export interface Pace {
  /** Between two orders. */
  readonly everyMs: number;
  readonly maxFailures: number;
}

const lookMs = 1_000;

export function askUpgrades(session: Session, bolt: string): Promise<UpgradesJson | Refusal> {
  return session.ask("upgrades", { bolt }).then((answer) => answerOf(answer, "upgrades"), refusalIn);
}

export class Rollout {
  readonly #session: Session;
  readonly #signing: string | undefined;
  /** With the moment at which its bolt last told of each. */
  readonly #underWay = new Map<UpgradeRow, number>();
  readonly #ended = { upgraded: 0, failed: 0, skipped: 0 };

  constructor(session: Session, signing: string | undefined) {
    this.#session = session;
    this.#signing = signing;
  }

  /** Enters in each row how it went. Returns the refusal of an order that stopped it. */
  async run(rows: readonly UpgradeRow[], { everyMs, maxFailures }: Pace): Promise<Refusal | null> {
    const { host } = this.#session;
    let at = 0;
    let orderAt = 0;
    let lookAt = 0;
    let refusal: Refusal | null = null;
    do {
      if (host.nowMs() >= lookAt) {
        await this.#look();
        lookAt = host.nowMs() + lookMs;
      }
      const next = refusal === null && this.#ended.failed < maxFailures ? rows[at] : undefined;
      if (next === undefined && this.#underWay.size === 0) break;
      // Each success makes room for one more, so a program that fails everywhere meets few machines at any rate.
      const room = Math.min(upgradeLimits.underWay, 1 + this.#ended.upgraded);
      if (next === undefined || this.#underWay.size >= room || host.nowMs() < orderAt) continue;
      orderAt = host.nowMs() + everyMs;
      const refused = await this.#order(next);
      if (refused === null) at++;
      else if (refused.code === "BUSY") orderAt += 5 * lookMs;
      else refusal = refused;
    } while (
      await host.pause(Math.max(1, Math.min(orderAt > host.nowMs() ? orderAt - host.nowMs() : everyMs, lookMs)))
    );
    return refusal;
  }

  async #order(row: UpgradeRow): Promise<Refusal | null> {
    const input = { bolt: row.bolt, key: row.envoy, envoy: row.hostname, signing: this.#signing };
    const answer = await this.#session.ask("envoy-upgrade", input).catch(refusalIn);
    if ("answer" in answer) this.#enter(row, answerOf(answer, "upgrades"));
    else if (answer.code === "BUSY" || !isTemporary(answer.code)) return answer;
    else this.#end(row, "failed", answer.message);
    return null;
  }

  async #look(): Promise<void> {
    const bolts = new Set([...this.#underWay.keys()].map(({ bolt }) => bolt));
    const lookAt = async (bolt: string): Promise<void> => {
      const answer = await askUpgrades(this.#session, bolt);
      for (const [row, heardMs] of this.#underWay) {
        if (row.bolt !== bolt) continue;
        if ("answer" in answer) this.#enter(row, answer);
        else if (this.#session.host.nowMs() - heardMs > upgradeLimits.silenceMs)
          this.#end(row, "failed", answer.message);
      }
    };
    await Promise.all([...bolts].map(lookAt));
  }

  #enter(row: UpgradeRow, { upgrades }: UpgradesJson): void {
    const found = upgrades.find(({ envoy }) => envoy === row.envoy);
    if (found === undefined) return this.#end(row, "failed", "its bolt was restarted, so the end is not known");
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
