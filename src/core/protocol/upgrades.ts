/** Upgrades of agents, as operators and their bolts ask the bolt that serves the machine. */
import type { UpgradeState } from "../fleet-model/upgrade.ts";
import type { EnvoyId } from "../kernel/id.ts";
import type { Hostname } from "../pattern/hostname.ts";
import type { Signing } from "../policy/signing.ts";

export interface UpgradeOrder {
  readonly envoy: EnvoyId;
  readonly hostname: Hostname;
  readonly signing?: Signing | undefined;
  readonly dryRun: boolean;
}

/** Without an order it only asks. */
export interface UpgradeCall {
  readonly type: "upgrades";
  readonly order: UpgradeOrder | null;
}

export interface UpgradeRequest extends UpgradeCall {
  readonly bolt: string;
}

export interface UpgradeReport {
  readonly envoy: EnvoyId;
  readonly state: UpgradeState;
  readonly why: string;
}

/** To operators and to peers: the upgrade that was ordered, or all that the bolt remembers. */
export interface UpgradeAnswer {
  readonly type: "upgrades";
  /** Of the bolt, and so what its agents get. */
  readonly version: string;
  readonly upgrades: readonly UpgradeReport[];
}
