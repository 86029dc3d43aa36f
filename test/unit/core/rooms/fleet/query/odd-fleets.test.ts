/** Fleets that are not what their authors signed, or went back: none of it is believed. */
import { expect, test } from "vitest";
import type { FleetVersion } from "../../../../../../src/core/fleet-model/fleet-history.ts";
import { fleetRow, type FleetRow } from "../../../../../../src/core/fleet-model/fleet-row.ts";
import { FleetTree } from "../../../../../../src/core/fleet-model/fleet-tree.ts";
import type { EnvoyId } from "../../../../../../src/core/kernel/id.ts";
import type { Hostname } from "../../../../../../src/core/pattern/hostname.ts";
import { noFleet, type SignedBeacon } from "../../../../../../src/core/protocol/fleet.ts";
import type { PeerReply } from "../../../../../../src/core/protocol/peer.ts";
import type { HarnessCall } from "../../../../../support/harness-bolt.ts";
import { receiveOnStream, runningBolts } from "../../../../../support/harness-gossip.ts";

function row(number: number, run = 1): FleetRow {
  return fleetRow({
    // No stretch begins with such a key, so few rows are one chunk.
    envoy: `${number.toString(16).padStart(62, "0")}7f` as EnvoyId,
    hostname: `web-${number}.example.com` as Hostname,
    fence: 0,
    generation: 1,
    placedBy: "route",
    status: "converged",
    drift: "none",
    reachability: "online",
    policyVersion: 1,
    fingerprint: "",
    lastRun: run,
    lastRunMs: 5,
  });
}

/** East hears what a test says west beacons, and a test answers what it asks west about fleets. */
class Ground {
  readonly #bolts = runningBolts(["east", "west"]);
  readonly east = this.#bolts.east;
  readonly west = this.#bolts.west;
  readonly asked: HarnessCall[] = [];
  #number = 0;

  constructor() {
    const { harness, east, west } = this.#bolts;
    harness.carries = () => false;
    harness.responders.set(west.id, (call) => {
      if (call.request.type === "fleet" || call.request.type === "chunks") this.asked.push(call);
      else call.end({ ok: false, why: "unreachable", perhapsDone: false });
    });
    east.linked(west.id, true);
  }

  tells({ incarnation, version }: FleetVersion, root: string): SignedBeacon {
    const beacon = this.west.beacon({ incarnation, number: ++this.#number, fleet: { version, root } });
    receiveOnStream(this.east, this.west, beacon);
    return beacon;
  }

  /** Time passes until the next round has begun. */
  round(): void {
    this.#bolts.harness.run(1_200);
  }

  /** Answers the oldest call. */
  answer(reply: PeerReply): void {
    const call = this.asked.shift();
    if (call === undefined) throw new Error("nobody was called");
    call.end({ ok: true, reply });
    this.#bolts.harness.settle();
  }

  held(): readonly string[] {
    return [...(this.east.machine.replicaOf(this.west.id)?.tree.rows() ?? [])].map(({ hostname }) => hostname);
  }

  /** What it noted of the fleets of others. */
  noted(): readonly string[] {
    return this.east.notes.map(({ what }) => what);
  }
}

function changes(given: readonly FleetRow[], proof: SignedBeacon | null = null): PeerReply {
  return { type: "fleet", parts: [{ type: "changes", proof, rows: given, patches: [], removed: [], next: null }] };
}

function digests(tree: FleetTree): PeerReply {
  const { size } = tree;
  return { type: "chunks", part: { type: "digests", size, count: 1, digests: tree.digests() } };
}

function chunk(tree: FleetTree): PeerReply {
  return { type: "chunks", part: { type: "chunks", chunks: [tree.chunks[0]?.rows ?? []] } };
}

const stand = { incarnation: 5, version: 3 };
const rows = [row(1), row(2), row(3)];
const rootOf = (given: readonly FleetRow[]): string => FleetTree.of(given).root();

/** A ground on which `east` holds three rows of `west`. */
function following(): Ground {
  const ground = new Ground();
  ground.tells(stand, rootOf(rows));
  ground.round();
  ground.answer(changes(rows));
  expect(ground.held()).toHaveLength(3);
  return ground;
}

test("FT-6 T20 rows that do not lead to the root the author signed are not taken, however they come", () => {
  const ground = following();
  const next = { incarnation: 5, version: 4 };
  const wrong = FleetTree.of([row(9)]);
  const right = FleetTree.of([...rows, row(4)]);
  ground.tells(next, right.root());
  ground.round();
  expect(ground.asked[0]?.request).toMatchObject({ type: "fleet", requests: [{ held: stand, requested: next }] });
  ground.answer(changes([row(9)]));
  expect(ground.held()).toHaveLength(3);
  // What was held may be at fault, so the chunks are asked for; they are no better.
  expect(ground.asked[0]?.request).toMatchObject({
    type: "chunks",
    request: { selection: { type: "digests", from: 0 } },
  });
  ground.answer(digests(wrong));
  expect(ground.held()).toHaveLength(3);
  ground.round();
  ground.answer(changes([row(9)]));
  ground.answer(digests(right));
  expect(ground.asked[0]?.request).toMatchObject({ request: { selection: { type: "chunks", places: [0] } } });
  ground.answer(chunk(wrong));
  expect(ground.held()).toHaveLength(3);
  ground.round();
  ground.answer(changes([row(4)]));
  expect(ground.held()).toHaveLength(4);
});

test("FT-6 a beacon of somebody else, or one that nobody signed for this version, proves nothing", () => {
  const ground = following();
  const { east, west } = ground;
  const signed = { incarnation: 5, fleet: { version: 4, root: rootOf([...rows, row(4)]) } };
  const shown = ground.tells({ incarnation: 5, version: 5 }, rootOf([row(7)]));
  for (const proof of [null, shown, east.beacon(signed), west.beacon(signed)]) {
    ground.round();
    ground.answer(changes([row(4)], proof));
    expect(ground.held()).toHaveLength(proof?.message.author === west.id && proof !== shown ? 4 : 3);
    // The chunks that it may ask for then, nobody has.
    for (const call of ground.asked.splice(0)) call.end({ ok: false, why: "unreachable", perhapsDone: false });
  }
});

test("FT-7 T17 a fleet that goes back is refused and told once; a new incarnation may begin anywhere", () => {
  const ground = following();
  ground.tells({ incarnation: 5, version: 2 }, rootOf([row(1)]));
  ground.round();
  ground.round();
  expect(ground.asked).toEqual([]);
  expect(ground.noted()).toEqual(["fleet-rollback"]);
  expect(ground.held()).toHaveLength(3);
  const tree = FleetTree.of([row(8)]);
  ground.tells({ incarnation: 6, version: 1 }, tree.root());
  ground.round();
  ground.answer({ type: "fleet", parts: [{ type: "outdated", proof: null }] });
  ground.answer(digests(tree));
  ground.answer(chunk(tree));
  expect(ground.held()).toEqual(["web-8.example.com"]);
});

test("FT-7 T17 two fleets under one version are a duplicate, and the one held stays", () => {
  const ground = following();
  ground.tells(stand, rootOf([row(1)]));
  ground.round();
  ground.round();
  expect(ground.asked).toEqual([]);
  expect(ground.noted()).toEqual(["duplicate"]);
  expect(ground.held()).toHaveLength(3);
});

test("FT-5 the same rows under another version, or none, are taken over without asking", () => {
  const ground = following();
  ground.tells({ incarnation: 9, version: 1 }, rootOf(rows));
  ground.round();
  expect(ground.east.machine.replicaOf(ground.west.id)?.version).toEqual({ incarnation: 9, version: 1 });
  expect(ground.held()).toHaveLength(3);
  ground.tells({ incarnation: 10, version: 1 }, noFleet.root);
  ground.round();
  // An author that begins empty may have lost its database, and first gets the time to fetch its fleet (PL-21).
  expect(ground.held()).toHaveLength(3);
  for (let beacons = 0; beacons < 8; beacons++) {
    ground.tells({ incarnation: 10, version: 1 }, noFleet.root);
    ground.round();
  }
  expect(ground.held()).toEqual([]);
  expect(ground.asked).toEqual([]);
});

/** A ground on which `east` was given one row of `west` under a later beacon than it has heard. */
function aheadOfBeacons(incarnation: number): Ground {
  const ground = new Ground();
  ground.tells(stand, rootOf(rows));
  ground.round();
  const proof = ground.west.beacon({ incarnation, number: 9, fleet: { version: 4, root: rootOf([row(8)]) } });
  ground.answer(changes([row(8)], proof));
  ground.round();
  expect(ground.held()).toEqual(["web-8.example.com"]);
  return ground;
}

test("a copy that has overtaken the beacons of its author is no rollback", () => {
  expect(aheadOfBeacons(stand.incarnation).noted()).toEqual([]);
});

test("a relayed copy of a higher incarnation gives way to an author that does not jump above it", () => {
  const ground = aheadOfBeacons(stand.incarnation + 1);
  for (let round = 0; round < 3; round++) ground.round();
  ground.answer(changes(rows));
  expect(ground.held()).toHaveLength(3);
  expect(ground.noted()).not.toContain("fleet-rollback");
});
