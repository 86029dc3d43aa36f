/**
 * The entry of one served envoy. There may be hundreds of thousands, scattered over memory, and each object that a
 * check-in reads may be a cache miss: so all it needs is in one object, with times as whole milliseconds, which need no
 * object of their own.
 */
import type { Software } from "../../../../fleet-model/agent.ts";
import type { PackedFacts } from "../../../../fleet-model/packed-facts.ts";
import type { Placement } from "../../../../fleet-model/placement.ts";
import { noHealth, type Health, type Presence, type RunDownload } from "../../../../fleet-model/run.ts";
import type { Receipt } from "../../../../fleet-model/statement.ts";
import type { EnvoyId, RowId } from "../../../../kernel/id.ts";
import { toMs, type Micros } from "../../../../kernel/time.ts";
import type { Hostname } from "../../../../pattern/hostname.ts";
import type { LivePolicy } from "../../../../policy/live.ts";

/** The time of something that has not happened, or is not scheduled. */
export const never = -1;

/** A served envoy with the receipt of its placement, as in the ledger; only this room changes it. */
export interface ServedEnvoy extends Receipt {
  readonly health: Health;
  readonly isOffline: boolean;
  readonly isPushed: boolean;
  readonly hasSignedOff: boolean;
  /** The software its agent last reported; unknown before its first check-in, for it is not stored. */
  readonly software?: Software | undefined;
  /** The facts that its agent has told this process; null if the agent cannot tell any. The agent table has older ones. */
  readonly facts?: PackedFacts | null | undefined;
  /** What its run waited for at its last check-in, unless a run has been reported since. It is not stored. */
  readonly download?: RunDownload | undefined;
}

/** A served envoy as plain state. */
export interface ServedEnvoyState extends Omit<ServedEnvoy, Exclude<keyof Receipt, "envoy">> {
  /** Last-seen time by the wall clock, as it was on disk at the start; 0: never. */
  readonly seenMs: number;
  /** Last-seen time by this bolt's own clock, ms; `never` before its first check-in. */
  readonly seenAt: number;
  /** Observed interval between check-ins, ms. */
  readonly cadence: number;
  /** When its silence is checked, ms; `never` while no timer is set. */
  readonly dueAt: number;
  /** The number last sent for the waiting push; 0: none yet. */
  readonly lastPush: number;
  /** Whether its agent has told this process its facts, or was asked to. */
  readonly isAskedForFacts: boolean;
}

export class ServedEnvoyEntry implements ServedEnvoy, ServedEnvoyState {
  placement: Placement;
  genesis: RowId;
  seenAt: number;
  cadence: number;
  dueAt: number;
  isOffline: boolean;
  isPushed: boolean;
  /** Changed since it was last stored. */
  isDirty = false;
  /** The policy that `fingerprint` belongs to. */
  live: LivePolicy | null = null;
  /** Fingerprint of its catalog; empty without one. */
  fingerprint = "";
  software: Software | undefined;
  isAskedForFacts: boolean;
  facts: PackedFacts | null | undefined;
  download: RunDownload | undefined;
  health: Health;
  lastPush: number;
  hasSignedOff: boolean;
  readonly envoy: EnvoyId;
  hostname: Hostname;
  readonly seenMs: number;

  constructor(image: ServedEnvoyState, receipt: Receipt) {
    this.placement = receipt.placement;
    this.genesis = receipt.genesis;
    this.seenAt = image.seenAt;
    this.cadence = image.cadence;
    this.dueAt = image.dueAt;
    this.isOffline = image.isOffline;
    this.isPushed = image.isPushed;
    this.hasSignedOff = image.hasSignedOff;
    this.health = image.health;
    this.lastPush = image.lastPush;
    this.software = image.software;
    this.isAskedForFacts = image.isAskedForFacts;
    this.facts = image.facts;
    this.download = image.download;
    this.envoy = image.envoy;
    this.hostname = receipt.hostname;
    this.seenMs = image.seenMs;
  }

  /** Takes over another receipt. */
  follow({ placement, genesis, hostname }: Receipt): void {
    this.placement = placement;
    this.genesis = genesis;
    this.hostname = hostname;
    this.live = null;
  }

  image(): ServedEnvoyState {
    const { envoy, health, isOffline, isPushed, seenMs, seenAt, cadence, dueAt, lastPush, software } = this;
    const ofAgent = {
      software,
      isAskedForFacts: this.isAskedForFacts,
      facts: this.facts,
      download: this.download,
      hasSignedOff: this.hasSignedOff,
    };
    return { envoy, health, isOffline, isPushed, seenMs, seenAt, cadence, dueAt, lastPush, ...ofAgent };
  }

  /** The `presence` to store now. */
  presence(now: Micros, wallMs: number): Presence {
    const { seenMs, seenAt, cadence, isOffline, isPushed, hasSignedOff } = this;
    const lastMs = seenAt === never ? seenMs : Math.max(0, wallMs - Math.round(toMs(now) - seenAt));
    const presence = { seenMs: lastMs, cadenceMs: cadence, isOffline, isPushed };
    return hasSignedOff ? { ...presence, hasSignedOff } : presence;
  }
}

/** The state of an envoy from what is on disk; without `health` and `presence`, that of a new one. */
export function loadedEnvoy(envoy: EnvoyId, health: Health = noHealth, presence: Presence = unknown): ServedEnvoyState {
  const { seenMs, cadenceMs, isOffline, isPushed, hasSignedOff = false } = presence;
  return {
    envoy,
    health,
    isOffline,
    isPushed,
    hasSignedOff,
    lastPush: 0,
    isAskedForFacts: false,
    seenMs,
    seenAt: never,
    cadence: cadenceMs,
    dueAt: never,
  };
}

const unknown: Presence = { seenMs: 0, cadenceMs: 0, isOffline: false, isPushed: false };
