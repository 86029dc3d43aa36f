/** Harnesses for gossip: a message takes a millisecond, and beacons are sent every second. */
import type { DiskImage } from "../../sim/world/disk.ts";
import { ofMs } from "../../src/core/kernel/time.ts";
import type { SignedRow } from "../../src/core/roster/row.ts";
import type { LiveSettings } from "../../src/core/protocol/membership.ts";
import type { SignedBeacon } from "../../src/core/protocol/fleet.ts";
import type { BoltConfig } from "../../src/core/rooms/context.ts";
import type { HarnessBolt } from "./harness-bolt.ts";
import { Harness } from "./harness.ts";

/** A spanner of these bolts, all of them running and none linked. */
export function runningBolts<Name extends string>(
  names: readonly Name[],
  config: Partial<BoltConfig> = {},
): { readonly harness: Harness } & Readonly<Record<Name, HarnessBolt>> {
  const harness = new Harness(...names);
  harness.wayUs = 1_000;
  const bolts = Object.fromEntries(names.map((name) => [name, start(harness, name, config)]));
  return { ...(bolts as Record<Name, HarnessBolt>), harness };
}

/** A bolt that claims what the script says it does, so that it writes no row of its own accord. */
export function start(
  harness: Harness,
  name: string,
  config: Partial<BoltConfig> = {},
  rows?: readonly SignedRow[],
): HarnessBolt {
  const pace = { tier1Us: ofMs(1_000), tier2Us: ofMs(20_000) };
  return harness.bolt(name, { patterns: [`${name}-*`], ...pace, ...config }, rows);
}

/** A settled spanner of b0, b1 and so on, all linked and with equal rosters. */
export function settled(
  count: number,
  config: Partial<BoltConfig> = {},
): Readonly<Record<"first" | "second" | "last", HarnessBolt>> & { readonly harness: Harness } {
  const names = Array.from({ length: count }, (_, index) => `b${index}`);
  const { harness } = runningBolts(names, config);
  harness.run(10);
  harness.gossip();
  harness.link();
  harness.run(5_000);
  return { harness, first: harness.byName("b0"), second: harness.byName("b1"), last: harness.byName(`b${count - 1}`) };
}

/** The number of different rosters. */
export function rostersOn(harness: Harness): number {
  return new Set([...harness.bolts.values()].map(({ roster }) => roster.digest())).size;
}

/** The bolt writes a row, a MINT; it is on disk a millisecond later. */
export function writeRow(bolt: HarnessBolt): void {
  bolt.ask({ type: "invite", ttlMs: 60_000, bound: null, dryRun: false });
}

/** Reloads its server.yaml with changes. */
export function reload(bolt: HarnessBolt, changed: Partial<LiveSettings>): void {
  const { patterns, tlsPin, caCertificate, license } = bolt.config;
  const spans = { tier1Ms: 1_000, tier2Ms: 20_000, checkinMs: 300_000, staleAfterMs: null };
  const settings = { patterns, tlsPin, caCertificate, license, ...spans, ...changed };
  bolt.ask({ type: "reconfigure", settings, dryRun: false });
}

/** Restarts a bolt from an earlier disk. */
export function restoreDisk(bolt: HarnessBolt, image: DiskImage): void {
  bolt.crash();
  bolt.disk.restore(image);
  bolt.boot();
}

/** Delivers a beacon on the stream of its author. */
export function receiveOnStream(
  bolt: HarnessBolt,
  from: HarnessBolt,
  beacon: SignedBeacon = from.beacon(),
  heldMs = 0,
): void {
  bolt.receive({ type: "beacon", beacon }, from.id, heldMs);
}
