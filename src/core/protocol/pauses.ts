/** Requests of operators and bolts about freezes and holds, and their answers. */
import type { FleetKey } from "../fleet-model/fleet-row.ts";
import type { EnvoyId } from "../kernel/id.ts";
import type { Hostname } from "../pattern/hostname.ts";
import type { Freeze, Hold, Pause } from "../roster/pause-rows.ts";
import type { LivePolicy } from "../policy/live.ts";
import type { Unconfirmed } from "./confirmation.ts";

/**
 * What a machine has said of a hold. `held`: it makes no run. `unconfirmed`: it has not said so yet, because it is out of
 * reach or a run is still under way. `agent-too-old`: it runs on.
 */
export const holdStates = ["held", "unconfirmed", "agent-too-old"] as const;
export type HoldState = (typeof holdStates)[number];

/**
 * Why a bolt cannot give new machines the version of a freeze. `missing`: it lacks the version or a file of it, or does
 * not know it as accepted and finished. `authors`: the list of authors has changed since.
 */
export const frozenLacks = ["withdrawn", "missing", "authors"] as const;
export type FrozenLack = (typeof frozenLacks)[number];

export interface PauseReport extends Pause {
  /** The pattern of a freeze, or the hostname of a held machine. */
  readonly machines: string;
  /** Only a hold has these. */
  readonly envoy?: EnvoyId;
  readonly state?: HoldState;
  /** Only in a list of freezes. */
  readonly lack?: FrozenLack;
}

/** The freezes and holds in a status or in the answer to a publish: the first ten of each, and how many there are. */
export interface PausesBrief {
  readonly first: readonly PauseReport[];
  readonly freezes: number;
  readonly holds: number;
}

/** The freezes and holds that are in force at a bolt, for its other rooms. */
export interface PausesView {
  freezesOf(hostname: Hostname): readonly Freeze[];
  /** The digests of the versions that freezes name, that of the oldest first. */
  frozenTrees(): readonly string[];
  /** The version at which a hostname is frozen; null if it is not, or this bolt cannot give that. */
  frozenFor(hostname: Hostname): LivePolicy | null;
  /** Whether a hold stops its runs, or will as soon as its agent hears of it. */
  isHeld(envoy: EnvoyId): boolean;
  /** Whether the machine gets no new version. */
  isPaused(machine: FleetKey): boolean;
  reportsOf(machine: FleetKey): readonly PauseReport[];
  freezes(): readonly PauseReport[];
  brief(): PausesBrief | undefined;
}

interface Beginning {
  /** The name of the caller, which the server fills in. */
  readonly by: string;
  readonly reason: string;
  readonly dryRun: boolean;
}

export type PauseOrder =
  | ({ readonly type: "freeze"; readonly pattern: string; readonly forMs: number | null } & Beginning)
  /** `which` is the id or the pattern of a freeze. Null means the only one, or with `all` each. */
  | { readonly type: "unfreeze"; readonly which: string | null; readonly all: boolean; readonly dryRun: boolean }
  | ({ readonly type: "hold"; readonly envoy: string; readonly forMs: number } & Beginning)
  | { readonly type: "release"; readonly envoy: string; readonly dryRun: boolean };

export type PauseRequest = { readonly type: "pauses" } | PauseOrder;

export type PauseAnswer =
  /** `more` counts those that are left out of a list that would be too long. */
  | { readonly type: "pauses"; readonly pauses: readonly PauseReport[]; readonly more: number }
  /** `pauses` are those that the order begins or ends; none if there was nothing to end. */
  | {
      readonly type: "pause-ordered";
      readonly unconfirmed?: Unconfirmed;
      readonly pauses: readonly PauseReport[];
      /** After an end, those of the same kind that still hold: other freezes, or the machine's own hold. */
      readonly left: readonly PauseReport[];
      /** The same as `unconfirmed`; in a dry run, the members that cannot be reached. */
      readonly missing: Unconfirmed;
      readonly dryRun: boolean;
    };

/** A hold as its machine has shown it at a check-in, or has failed to. */
export interface ShownHold extends Hold {
  readonly isTooOld: boolean;
}

export type PausePeerRequest =
  /** Accepted once this pause, or its end, is in force at the called bolt. */
  | { readonly type: "pause-heard"; readonly id: string; readonly isEnd: boolean }
  /** All holds that the caller's machines have shown. It replaces the caller's last list. */
  | { readonly type: "shown-holds"; readonly holds: readonly ShownHold[] };

/** So many shown holds fit one message, however long their texts are. */
export const shownHoldsMax = 80;
