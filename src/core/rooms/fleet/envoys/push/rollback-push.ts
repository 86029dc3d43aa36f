/**
 * The push of a rollback: each bolt asks those of its agents to check in whose catalog the rollback changes.
 *
 * Unlike an operator's push it is not stored and has no time limit. A changed catalog causes a run by itself, and
 * an agent that is not reached has no stream, so it checks in when it opens one.
 */
import type { EnvoyId } from "../../../../kernel/id.ts";
import { micros, ofMs, type Micros } from "../../../../kernel/time.ts";
import { limitOf } from "../../../../protocol/tiny-limits.ts";
import { LivePolicy } from "../../../../policy/live.ts";
import type { EnvoysContext, EnvoysRoom, RollbackPushState } from "../state.ts";

/**
 * The time between two pushes. It makes 1,500 a second, so 15,000 agents are pushed in ten seconds, and their check-ins
 * and reports leave time for other work.
 */
const gapUs = 666;
/** Envoys looked at in one step; each may need two catalogs made. */
const pageMax = 50;
/** A bolt that was delayed catches up on at most this much time, so that agents do not all come at once. */
const catchUpUs = 100_000;
/** Nobody waits for the acknowledgement; this bounds the pushes under way. */
const timeout = ofMs(2_000);
/** The most rollbacks in quick succession that are remembered while their machines are pushed. */
const replacedMax = 4;

export class RollbackPush {
  /** The policies that were served before the rollbacks. */
  #replaced: readonly LivePolicy[];
  /** The envoys still to be looked at, the last one next. */
  #left: EnvoyId[];
  #nextAt: Micros;

  constructor(state: RollbackPushState | null) {
    this.#replaced = state?.replaced.map((image) => LivePolicy.restore(image)) ?? [];
    this.#left = [...(state?.left ?? [])];
    this.#nextAt = state?.nextAt ?? micros(0);
  }

  /** Starts the push when the bolt has begun to serve a rollback in place of `before`. */
  begin({ ledger }: EnvoysRoom, before: LivePolicy, now: Micros): void {
    this.#left = [...ledger.heldEnvoys()].reverse();
    this.#replaced = this.#left.length === 0 ? [] : [...this.#replaced, before].slice(-replacedMax);
    if (this.#nextAt < now) this.#nextAt = now;
  }

  dueAt(): Micros | null {
    return this.#left.length === 0 ? null : this.#nextAt;
  }

  /** Pushes the next page, if it is due. */
  continue({ served }: EnvoysRoom, ctx: EnvoysContext): void {
    const { now, policy } = ctx.world;
    if (this.#left.length === 0 || now < this.#nextAt) return;
    let pushed = 0;
    for (const envoy of this.#left.splice(-limitOf(ctx.world.config, "envoy-page", pageMax)).reverse()) {
      const entry = served.get(envoy);
      if (entry === undefined || entry.isOffline) continue;
      const fingerprint = policy?.fingerprintFor(entry.hostname);
      // A machine that keeps a rival has none of the catalogs that this bolt has served.
      const hasRunOther = entry.health.lastNumber > 0 && entry.health.fingerprint !== fingerprint;
      if (!hasRunOther && this.#replaced.every((one) => one.fingerprintFor(entry.hostname) === fingerprint)) continue;
      ctx.push(envoy, timeout, null);
      pushed++;
    }
    this.#nextAt = micros(Math.max(this.#nextAt, now - catchUpUs) + Math.max(pushed, 1) * gapUs);
    if (this.#left.length === 0) this.#replaced = [];
  }

  image(): RollbackPushState {
    return { replaced: this.#replaced.map((one) => one.image()), left: [...this.#left], nextAt: this.#nextAt };
  }
}
