/** How soon simulated streams come back, and how many attempts that takes. The machines here run no bolts. */
import { expect, test } from "vitest";
import { Loop } from "../../../sim/loop/loop.ts";
import type { Endpoint } from "../../../sim/world/endpoint.ts";
import { LinkConditions } from "../../../sim/world/link-conditions.ts";
import { SimRandom } from "../../../sim/world/sim-random.ts";
import { Lines } from "../../../sim/world/lines.ts";
import { Traffic } from "../../../sim/world/traffic.ts";
import { Streams } from "../../../sim/world/streams.ts";
import { required } from "../../../src/core/kernel/assert.ts";
import type { BoltId, RowId } from "../../../src/core/kernel/id.ts";

class Mesh {
  readonly #conditions = new LinkConditions(500, 5_000);
  readonly #loop = new Loop((_kind, bolt, _peer, action) => this.#handle(bolt, action as () => void), 0);
  readonly #streams: Streams;
  readonly #ends: Endpoint[];
  readonly #dead = new Set<number>();
  /** Each dial or probe looks an address up, in an event of its own. */
  #lookedUp: number | null = null;
  #attempts: { readonly from: number; readonly to: number }[] = [];

  constructor(length: number, seed = 1) {
    const genesis = "genesis" as RowId;
    const nothing = (): null => null;
    const random = new SimRandom(seed);
    this.#ends = Array.from({ length }, (_, index) => ({
      index,
      id: String(index) as BoltId,
      genesis: () => genesis,
      isUp: () => !this.#dead.has(index),
      isPaused: () => false,
      isBefore050: () => false,
      epoch: () => 1,
      beforeAnswer: nothing,
      noteLinks: nothing,
      run: nothing,
    }));
    this.#streams = new Streams(
      {
        loop: this.#loop,
        random,
        conditions: this.#conditions,
        lines: new Lines(this.#loop, this.#conditions),
        inBytes: false,
        traffic: new Traffic(false),
      },
      {
        byAddress: (address) => this.#ends[(this.#lookedUp = Number(address))],
        refuseStranger: nothing,
        packRow: nothing,
      },
    );
    const all = this.#ends.map(({ id }) => ({ bolt: id, grpc: [id], tlsPin: null, caCertificate: new Uint8Array() }));
    for (const end of this.#ends) {
      const peers = all.filter(({ bolt }) => bolt !== end.id);
      this.#streams.followKeyring(end, {
        self: end.id,
        genesis,
        authors: new Map(),
        peers,
        departed: new Map(),
        version: 1,
      });
    }
    this.run(1);
  }

  /** Lets time pass. Returns the most attempts that one machine has made meanwhile, to any other or to `target`. */
  run(seconds: number, target?: number): number {
    this.#attempts = [];
    this.#loop.run(this.#loop.nowUs + seconds * 1e6);
    const counted = this.#attempts.filter(({ to }) => to === (target ?? to));
    return Math.max(...this.#ends.map(({ index }) => counted.filter(({ from }) => from === index).length));
  }

  /** Drops all that the first `count` machines send to the others. */
  split(count: number): void {
    const all = [...this.#ends.keys()];
    const effect = { type: "cut", carries: "all" } as const;
    this.#conditions.add({ from: new Set(all.slice(0, count)), to: new Set(all.slice(count)), effect });
    this.#streams.onConditions();
  }

  heal(): void {
    this.#conditions.clear();
  }

  /** Ends a process, so that its machine refuses connections. */
  kill(index: number): void {
    this.#dead.add(index);
    this.#streams.onExit(required(this.#ends[index], "there is no such machine"), false);
  }

  missingLinks(): number {
    const living = this.#ends.filter((end) => end.isUp());
    return living.flatMap((a) => living.filter((b) => a.index < b.index && !this.#streams.isLinked(a, b.id))).length;
  }

  #handle(from: number, action: () => void): void {
    action();
    if (this.#lookedUp !== null) this.#attempts.push({ from, to: this.#lookedUp });
    this.#lookedUp = null;
  }
}

test.each([
  [2, 8],
  [2, 60],
  [5, 60],
  [5, 600],
])("%i bolts are linked within a second after a split of %i s", (bolts, seconds) => {
  const mesh = new Mesh(bolts);
  mesh.split(bolts >> 1);
  mesh.run(seconds);
  mesh.heal();
  mesh.run(1);
  expect(mesh.missingLinks()).toBe(0);
});

test.each([1, 2, 3])("after a split of an hour, the first link brings all others (seed %i)", (seed) => {
  const mesh = new Mesh(5, seed);
  mesh.split(3);
  mesh.run(3_600);
  mesh.heal();
  for (let step = 0; step < 260 && mesh.missingLinks() === 6; step++) mesh.run(0.1);
  mesh.run(0.5);
  expect(mesh.missingLinks()).toBe(0);
});

test("RW-102 a bolt that is dead for long is tried once in 15 s at most, even while another comes and goes", () => {
  const mesh = new Mesh(5);
  mesh.kill(4);
  mesh.run(901);
  expect(mesh.run(2_700)).toBeLessThanOrEqual(2_700 / 15);
  for (let round = 0; round < 10; round++) {
    mesh.split(1);
    mesh.run(10);
    mesh.heal();
    expect(mesh.run(15, 4)).toBeLessThanOrEqual(1);
  }
});

test("RW-102 100 bolts that are split in halves probe twice a second each, and meet again without a storm", () => {
  const mesh = new Mesh(100);
  mesh.split(50);
  mesh.run(60);
  expect(mesh.run(60)).toBeLessThanOrEqual(60 * (2 + 50 / 15));
  mesh.heal();
  // These are 25 probes, and the dials that are due anyway.
  for (let second = 0; second < 2; second++) expect(mesh.run(1)).toBeLessThanOrEqual(35);
  expect(mesh.missingLinks()).toBe(0);
  expect(mesh.run(60)).toBe(0);
});
