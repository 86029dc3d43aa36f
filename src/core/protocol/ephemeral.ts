/** What operators ask and are told about ephemeral machines; src/core/pattern/ephemeral.ts has their names. */
import { ofMs, type Micros } from "../kernel/time.ts";
import type { Unconfirmed } from "./confirmation.ts";

export const usualForgetAfter: Micros = ofMs(3_600_000);

/** The count that vigocli and the pages give a token with {id}. */
export const usualGroupCount = 1_000;

/** Shuts out for good the ephemeral machine of this name, or all those of the token with this pattern. */
export interface BanRequest {
  readonly type: "envoy-ban";
  readonly name: string;
  readonly dryRun: boolean;
}

export interface Banned {
  readonly type: "banned";
  readonly unconfirmed?: Unconfirmed;
  readonly name: string;
  /** The names of the members that have not confirmed it. */
  readonly missing: readonly string[];
  readonly dryRun: boolean;
}

/** So many of a token's machines at one bolt have fallen silent together. */
export interface VanishedMachines {
  readonly pattern: string;
  readonly vanished: number;
  readonly of: number;
}

export interface EphemeralReport {
  readonly vanished: readonly VanishedMachines[];
}
