/** The rollout that a bolt serves, in the form in which the room works with it. */
import type { ServedRollout, StagedVersion } from "../../../fleet-model/rollout.ts";
import { required } from "../../../kernel/assert.ts";
import type { BoltId, RowId } from "../../../kernel/id.ts";
import type { Hostname } from "../../../pattern/hostname.ts";
import type { LivePolicy } from "../../../policy/live.ts";
import { bakeOf, guardLimits, waveFinder, type Plan } from "../../../policy/plan.ts";
import { shortKey } from "../../../roster/rollout-rows.ts";
import type { World } from "../../context.ts";
import type { PolicyWorld } from "../world.ts";
import { keyOf, ordersOf, type Orders } from "../rollout-acts.ts";
import type { RolloutsRoom } from "./state.ts";

export class Rollout {
  readonly key: RowId;
  readonly version: StagedVersion;
  readonly plan: Plan;
  readonly candidate: LivePolicy;
  /** Null without one, and while this bolt lacks its bytes. */
  readonly base: LivePolicy | null;
  /** The number of the base; 0 without one. */
  readonly baseVersion: number;
  readonly isLoading: boolean;
  /** Whether unfinished versions lie between the base and the candidate. */
  readonly isSuccessor: boolean;
  readonly hasBudgets: boolean;
  readonly guardMs: number;
  readonly lastWave: number;
  readonly waveOf: (hostname: Hostname) => number;
  readonly #canaries: ReadonlySet<Hostname>;
  readonly #leftOut: ReadonlySet<string>;

  constructor({ staged, base }: ServedRollout, candidate: LivePolicy) {
    const { canaries, leftOut } = staged.candidate.stage;
    this.key = keyOf(staged.candidate);
    this.version = staged.candidate;
    this.plan = required(candidate.policy.plan, "a version without a plan is rolled out");
    this.candidate = candidate;
    this.base = base;
    this.baseVersion = staged.base?.version ?? 0;
    this.isLoading = staged.isLoading;
    this.isSuccessor = staged.candidate.version > this.baseVersion + 1;
    this.hasBudgets = this.plan.tolerate.hasBudgets === true;
    this.guardMs = this.plan.guardMs ?? guardLimits.usualMs;
    this.lastWave = this.plan.waves.length - 1;
    this.waveOf = waveFinder(this.plan, canaries);
    this.#canaries = new Set(canaries);
    this.#leftOut = new Set(leftOut);
  }

  /** The fingerprint of the catalog that the candidate gives a hostname. */
  wanted(hostname: Hostname): string {
    return this.candidate.fingerprintFor(hostname);
  }

  /**
   * Whether a machine is judged: its catalog differs from that of the base, whichever candidates came between (WV-107). A
   * canary always is, since its publisher may have had another base.
   */
  changes(hostname: Hostname): boolean {
    const wanted = this.wanted(hostname);
    return wanted !== "" && (this.isCanary(hostname) || wanted !== this.base?.fingerprintFor(hostname));
  }

  /** Whether a run was of the base, or of something older. */
  isOfBase(hostname: Hostname, run: { readonly fingerprint: string; readonly policyVersion: number }): boolean {
    return run.policyVersion <= this.baseVersion || run.fingerprint === this.base?.fingerprintFor(hostname);
  }

  isCanary(hostname: Hostname): boolean {
    return this.#canaries.has(hostname);
  }

  /** Whether nobody waits for the machines of the freeze with this id, since it was in force at the publish. */
  leavesOut(freeze: string): boolean {
    return this.version.stage.frozen?.includes(freeze) === true;
  }

  /** Whether a bolt was left out, at the publish or by an order. It may have come back since (`isBack`). */
  isWithout(bolt: BoltId, { skipped }: Orders): boolean {
    return this.#leftOut.has(shortKey(bolt)) || skipped.has(bolt);
  }

  bakeUs(wave: number, { config }: World): number {
    return 1_000 * bakeOf(this.plan, wave, config.checkinUs / 1_000);
  }
}

const made = new WeakMap<ServedRollout, Rollout>();

export function rolloutIn({ rollout, policy }: PolicyWorld): Rollout | null {
  if (rollout === null || policy === null) return null;
  return made.getOrInsertComputed(rollout, () => new Rollout(rollout, policy));
}

/** A rollout at one moment, with all that deciding about it needs. */
export interface Scene {
  readonly room: RolloutsRoom;
  readonly rollout: Rollout;
  readonly orders: Orders;
  readonly world: PolicyWorld;
}

/** Null without a rollout. */
export function sceneOf(room: RolloutsRoom, world: PolicyWorld): Scene | null {
  const rollout = rolloutIn(world);
  if (rollout === null) return null;
  return { room, rollout, orders: (room.derived.orders ??= ordersOf(rollout.version, world)), world };
}
