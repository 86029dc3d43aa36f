/**
 * Finds hostnames that are served under two keys, as after a split or a restore (EN-101). The ledger knows those of this
 * bolt alone. Of two bolts at least one does not own the hostname, so each looks up only its "strays" in the fleets of
 * the others: the envoys that it serves although patterns and pins name another bolt, or none.
 */
import { compareText, sorted } from "../../../../kernel/collections.ts";
import type { BoltId, EnvoyId } from "../../../../kernel/id.ts";
import type { Hostname } from "../../../../pattern/hostname.ts";
import { nameOf } from "../../../../roster/names.ts";
import { pairingOf } from "../../../../roster/pairs.ts";
import type { Routing } from "../../../../roster/routing.ts";
import type { World } from "../../../context.ts";
import type { FleetWorld } from "../../world.ts";
import type { Ledger } from "./ledger.ts";

const named = 20;
/** With more strays times bolts than this, a stray is looked up only at the owner of its hostname. */
const lookUpsMax = 20_000;

/** This is only a cache, and no part of the bolt's image. */
export class SharedHostnames {
  readonly #ledger: Ledger;
  readonly #strays = new Map<EnvoyId, { readonly hostname: Hostname; readonly owner: BoltId | null }>();
  /** The routing by which the strays were found; null before the first question. */
  #routing: Routing | null = null;

  constructor(ledger: Ledger) {
    this.#ledger = ledger;
  }

  /** To be called when the record of this envoy has changed. */
  follow(envoy: EnvoyId, self: BoltId | null): void {
    if (this.#routing === null) return;
    const record = this.#ledger.get(envoy)?.record;
    const owner = record?.state.type === "held" ? (this.#routing.route(record.hostname)?.owner.bolt ?? null) : self;
    if (record === undefined || owner === self) this.#strays.delete(envoy);
    else this.#strays.set(envoy, { hostname: record.hostname, owner });
  }

  /** The first of these hostnames. The fleet of a bolt without a stream may be outdated, and is not looked at. */
  find(world: FleetWorld): readonly Hostname[] {
    const found = new Set(this.#ledger.sharedHostnames());
    if (world.links.size > 0 && this.#ledger.held() > 0) this.#followRouting(world);
    const asksAll = this.#strays.size * world.links.size <= lookUpsMax;
    for (const [envoy, { hostname, owner }] of this.#strays) {
      const bolts = asksAll ? [...world.links] : owner !== null && world.links.has(owner) ? [owner] : [];
      if (bolts.some((bolt) => this.#hasOtherKey(bolt, envoy, hostname, world))) found.add(hostname);
    }
    return sorted(found, compareText).slice(0, named);
  }

  /**
   * By the name of each primary of this bolt, the number of strays that belong to it and that no operator has put here.
   * Null without any. While a primary takes no envoys, its hostnames are this bolt's, and are no strays.
   */
  notReturned(world: World): Record<string, number> | null {
    const { primaries } = pairingOf(world.roster.view(), world.self);
    if (primaries.length === 0 || this.#ledger.held() === 0) return null;
    this.#followRouting(world);
    const counts = new Map<BoltId, number>();
    for (const [envoy, { owner }] of this.#strays) {
      if (owner !== null && primaries.includes(owner) && this.#ledger.get(envoy)?.record.placedBy !== "operator")
        counts.set(owner, (counts.get(owner) ?? 0) + 1);
    }
    const named = primaries.flatMap((bolt) =>
      counts.has(bolt) ? [[nameOf(world, bolt), counts.get(bolt) ?? 0] as const] : [],
    );
    return named.length === 0 ? null : Object.fromEntries(named);
  }

  #followRouting({ roster, self }: World): void {
    if (roster.routing() === this.#routing) return;
    this.#routing = roster.routing();
    for (const envoy of this.#ledger.heldEnvoys()) this.follow(envoy, self);
  }

  #hasOtherKey(bolt: BoltId, own: EnvoyId, hostname: Hostname, world: FleetWorld): boolean {
    return world.locationsFrom(bolt, hostname).some((there) => {
      if (there.envoy === own || there.hostname !== hostname || there.state !== "held") return false;
      // The row may be from before a rename.
      return (this.#ledger.get(there.envoy)?.record.hostname ?? hostname) === hostname;
    });
  }
}
