/** The server.yaml of a scenario's bolt. */
import { stringify } from "yaml";
import { durationText } from "../../../src/adapters/yaml/units.ts";
import type { PeerSettings } from "../../../src/core/protocol/pair.ts";
import type { Scenario } from "../../scenario/grammar.ts";
import { patternsOf } from "../../scenario/load.ts";
import { peersOf } from "../../scenario/pairs.ts";
import { multicastGroup, type ServerAddress } from "./site.ts";

/** The settings of a server that steps can change, and its name. */
export interface ServerSettings {
  /** A clone has the name of its original. */
  readonly name: string;
  readonly isStandalone: boolean;
  readonly patterns: readonly string[];
  readonly takesRest?: boolean | undefined;
  readonly peers: PeerSettings | null;
}

export function settingsOf(scenario: Scenario, name: string): ServerSettings {
  const { standalone: isStandalone = false, take_rest: takesRest } = scenario.bolts.each[name] ?? {};
  return { name, isStandalone, patterns: patternsOf(scenario, name), takesRest, peers: peersOf(scenario, name) };
}

export function serverYaml({ bolts }: Scenario, settings: ServerSettings, address: ServerAddress): string {
  const { name, isStandalone, patterns, peers } = settings;
  const { host, grpc, api, multicastPort } = address;
  const own = bolts.each[name];
  const staleAfter = own?.stale_after ?? bolts.stale_after;
  const spanner = {
    mode: isStandalone ? "standalone" : "spanner",
    spanner_id: own?.spanner_id ?? bolts.spanner_id,
    name,
    patterns,
    take_rest: settings.takesRest,
    snapshot: {
      tier1_interval: durationText(own?.tier1 ?? bolts.tier1),
      tier2_interval: durationText(own?.tier2 ?? bolts.tier2),
    },
    transport: {
      multicast: (own?.multicast ?? bolts.multicast) ? "on" : "off",
      multicast_group: multicastGroup,
      multicast_port: multicastPort,
      interface: host,
    },
    freshness: staleAfter && { stale_after: durationText(staleAfter) },
  };
  return stringify({
    server: { grpc_listen: `${host}:${grpc}`, api_listen: `${host}:${api}`, hostname: host, data_dir: "data" },
    spanner,
    peers: peers === null ? undefined : peersYaml(peers),
    policy: { accept: own?.accept ?? "all", keep: own?.keep ?? bolts.keep },
    license: { mode: own?.license_mode ?? bolts.license_mode },
    checkin: { interval: durationText(bolts.checkin) },
    log: { format: "json" },
  });
}

function peersYaml({ standby, standbyOf, sync, journalBytes }: PeerSettings): object {
  const own = standby === null ? {} : { standby, sync, journal: `${journalBytes}B` };
  return { ...own, standby_of: standbyOf };
}
