/**
 * Requests to upgrade an agent, and the answers. An operator's bolt relays them to the bolt that serves the machine.
 */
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

/** Orders an upgrade or, if `order` is null, only asks for the state of upgrades. */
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

/** The answer to operators and to peers: the upgrade that was ordered, or all that the bolt remembers. */
export interface UpgradeAnswer {
  readonly type: "upgrades";
  /** The bolt's software version, which is the one that its agents are upgraded to. */
  readonly version: string;
  readonly upgrades: readonly UpgradeReport[];
}
