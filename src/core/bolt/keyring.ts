/**
 * The keyring for wire and host: authors of wanted beacons, peers to hold streams with, and departed members. Built
 * again only when members, profiles or an address changed.
 */
import type { BoltId } from "../kernel/id.ts";
import { required } from "../kernel/assert.ts";
import type { SignedRow } from "../roster/row.ts";
import type { Member } from "../roster/view.ts";
import type { Phase } from "../protocol/status.ts";
import type { Keyring, PeerAddress } from "./machine.ts";
import type { SharedWorld } from "./world.ts";
import { hasPeers } from "../roster/pairs.ts";

/** The part of the keyring that comes from gossip. */
export interface KeyringSource {
  highWater(): ReadonlyMap<BoltId, { readonly incarnation: number; readonly number: number }>;
  /** A new map whenever an address changed. */
  repointed(): ReadonlyMap<BoltId, string>;
  /** Whether this bolt has left and its LEAVE still has to reach a peer. */
  isLeavePending(): boolean;
}

export class KeyringCache {
  #version = 0;
  #cached: Keyring | null = null;
  #admitted: readonly Member[] | null = null;
  #repointed: ReadonlyMap<BoltId, string> | null = null;
  #lingers = false;

  /** To be called when the phase or a profile changed. */
  invalidate(): void {
    this.#cached = null;
  }

  read(world: SharedWorld, source: KeyringSource): Keyring {
    if (source.repointed() !== this.#repointed || source.isLeavePending() !== this.#lingers) this.invalidate();
    if (world.roster.view().admitted !== this.#admitted) this.invalidate();
    this.#cached ??= this.#build(world, source);
    return this.#cached;
  }

  #build(world: SharedWorld, source: KeyringSource): Keyring {
    this.#version++;
    const view = world.roster.view();
    this.#admitted = view.admitted;
    const repointed = source.repointed();
    this.#repointed = repointed;
    this.#lingers = source.isLeavePending();
    const out = new Map<BoltId, SignedRow>();
    for (const member of view.admitted) {
      if (member.standing.status !== "removed" && member.standing.status !== "left") continue;
      out.set(member.id, required(world.roster.get(member.standing.row), "a counting row is missing from the roster"));
    }
    const listens = (hasPeers(world) && holdsStreams(world.phase)) || this.#lingers;
    return {
      self: world.self,
      genesis: listens ? view.genesis : null,
      authors: source.highWater(),
      peers: listens ? view.members.filter((member) => member.id !== world.self).map((member) => address(member)) : [],
      departed: out,
      version: this.#version,
    };

    function address(member: Member): PeerAddress {
      const profile = world.roster.profile(member.id)?.message;
      const own = profile?.addresses.grpc ?? member.addresses.grpc;
      const local = repointed.get(member.id);
      return {
        bolt: member.id,
        grpc: local === undefined ? own : [local, ...own],
        tlsPin: profile?.tlsPin ?? null,
        caCertificate: profile?.caCertificate ?? new Uint8Array(0),
      };
    }
  }
}

/** A removed bolt goes on connecting, and is refused each time, until its removal is undone (AD-23). */
function holdsStreams(phase: Phase): boolean {
  return phase === "member" || phase === "leaving" || phase === "orphaned" || phase === "removed";
}
