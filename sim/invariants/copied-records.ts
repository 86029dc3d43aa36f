/**
 * Checks that no bolt serves an agent by a record in a standby's copy of its primary, and that none acts against such a
 * record (I16). A takeover does not bring back a machine that the copy records as removed, and the standby
 * gives no hostname of the copy to another key. So no bolt without the copy adopts while the standby can (SB-15).
 */
import type { Effect } from "../../src/core/bolt/machine.ts";
import { comparePlacements } from "../../src/core/fleet-model/placement.ts";
import type { EnvoyRecord } from "../../src/core/fleet-model/record.ts";
import type { EnvoyId } from "../../src/core/kernel/id.ts";
import { isLost } from "../../src/core/roster/view.ts";
import type { SimEnvoy } from "../world/envoy.ts";
import type { SimProcess } from "../world/process.ts";
import type { Stage } from "./oracle.ts";
import { vacantAt } from "../world/confirmations.ts";

type Records = readonly { readonly record: EnvoyRecord }[];

export class CopiedRecords {
  readonly #primary: SimProcess;
  readonly #standby: SimProcess;
  readonly #stage: Stage;
  readonly #records = new Map<EnvoyId, EnvoyRecord>();
  /** The envoy that has each hostname in the copy. */
  readonly #holders = new Map<string, EnvoyId>();

  constructor(primary: SimProcess, standby: SimProcess, stage: Stage) {
    this.#primary = primary;
    this.#standby = standby;
    this.#stage = stage;
  }

  add(records: Records): void {
    for (const { record } of records) {
      this.#records.set(record.envoy, record);
      if (record.state.type !== "removed") this.#holders.set(record.hostname, record.envoy);
    }
  }

  replace(records: Records): void {
    this.#records.clear();
    this.#holders.clear();
    this.add(records);
  }

  onServed(envoy: SimEnvoy, by: SimProcess): void {
    if (by === this.#standby && envoy.placement()?.owner === this.#primary.id)
      this.#stage.fail("I16", by, `serves ${envoy.hostname} by a record of ${this.#primary.name}`);
  }

  /** Judges a record when the bolt stores it, because the bolt cannot know what reaches the copy later. */
  onStore(by: SimProcess, { writes, drafts }: Extract<Effect, { type: "store" }>): void {
    if (by.id === this.#primary.id) return;
    for (const one of [...writes, ...drafts]) {
      if (one.type !== "envoy" && one.type !== "assignment") continue;
      const wrong = this.#whatIsWrong(by, one.record);
      if (wrong !== null) this.#stage.fail("I16", by, `${wrong} in the copy of ${this.#primary.name}`);
      else if (this.#passesOverStandby(by, one.record))
        this.#stage.fail("I16", by, `adopts ${one.record.hostname} in place of ${this.#standby.name}`);
    }
  }

  /** Whether a third bolt newly adopts an envoy of the primary, whose standby it takes neither for lost nor for vacant. */
  #passesOverStandby(by: SimProcess, { envoy, state }: EnvoyRecord): boolean {
    if (state.type !== "granted" || state.how !== "adopted" || state.base?.owner !== this.#primary.id) return false;
    const bolt = by.bolt();
    const view = bolt?.roster.view();
    const { id: standby } = this.#standby;
    if (by.id === standby || view?.standbys.get(this.#primary.id) !== standby || isLost(view, standby)) return false;
    const before = bolt?.ledger.get(envoy)?.record.state;
    const isNew = before?.type !== "granted" || comparePlacements(before.placement, state.placement) !== 0;
    return isNew && !vacantAt(by).includes(standby);
  }

  /**
   * Says how a record that a bolt is storing contradicts the copy; null if it does not. There are three ways. The
   * standby enrolls a key under a hostname that another key has in the copy. The standby accepts an agent that was sent
   * to it, although the copy has that envoy as removed. Or some bolt adopts such a removed envoy from the primary.
   */
  #whatIsWrong(by: SimProcess, record: EnvoyRecord): string | null {
    const { envoy, hostname, state } = record;
    const bolt = by.bolt();
    const isStandby = by === this.#standby;
    const view = bolt?.roster.view();
    const before = bolt?.ledger.get(envoy)?.record;
    // Nothing is judged if the bolt's roster does not have these two as a pair, or if the record is unchanged.
    if (view?.standbys.get(this.#primary.id) !== this.#standby.id || before === record) return null;
    if (isStandby && state.type === "granted" && state.how === "enrolled" && record.token !== null)
      return this.#isNameTaken(record) ? `enrolls ${hostname}, which is another key` : null;
    const copied = this.#records.get(envoy)?.state;
    if (copied?.type !== "removed") return null;
    const text = `takes ${hostname}, which is out of the fleet`;
    if (state.type === "held") {
      const isEnded = comparePlacements(state.receipt.message.placement, copied.last) <= 0;
      return isStandby && isEnded && before === undefined ? text : null;
    }
    if (state.type !== "granted" || state.how !== "adopted" || state.base?.owner !== this.#primary.id) return null;
    if (comparePlacements(state.base, copied.last) > 0) return null;
    const hasCopy = !view.fenced.has(this.#standby.id);
    return this.#stage.judges("I16 the standby has outlived its primary", hasCopy, "pair-dead", [by, hostname])
      ? text
      : null;
  }

  #isNameTaken({ envoy, hostname }: EnvoyRecord): boolean {
    const holder = this.#records.get(this.#holders.get(hostname) ?? envoy);
    if (holder?.hostname !== hostname || holder.envoy === envoy || holder.state.type === "removed") return false;
    // Since the takeover the standby may have taken the holder out, or renamed it.
    return this.#standby.bolt()?.ledger.get(holder.envoy) === undefined;
  }
}
