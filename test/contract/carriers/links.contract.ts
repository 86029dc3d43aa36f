/** Between which bolts a carrier holds links, and what it tells of them (RW-31 to RW-36, RW-101). */
import { describe, expect, test } from "vitest";
import { packet } from "../../../src/core/driver/codec.ts";
import type { RowId } from "../../../src/core/kernel/id.ts";
import { ofMs } from "../../../src/core/kernel/time.ts";
import type { Frame } from "../../../src/core/wire/frame.ts";
import { encodeFrame } from "../../../src/core/wire/frames.ts";
import { removal } from "../../support/peer-ends.ts";
import { CarriedBolt, brief, ended, entry, linkedPair, longTimeout, numbered, type Outcome } from "./carried-bolt.ts";
import type { World } from "./world.ts";

const notSent = { why: "unreachable", perhapsDone: false };
const lost = { why: "unreachable", perhapsDone: true };

export function linksContract(newWorld: () => World): void {
  describe("notices", () => {
    test("RW-31 both ends are told of a link before anything arrives on it", async () => {
      const world = newWorld();
      const a = await CarriedBolt.start(world);
      const b = await CarriedBolt.start(world);
      b.follow([a.withoutAddress]);
      a.follow([b.host.address]);
      await a.sees(b, "up");
      a.send(b, numbered(1));
      await entry(world, b.messages, 0);
      expect(a.links).toEqual([{ peer: b.id, isUp: true }]);
      expect(b.links).toEqual([{ peer: a.id, isUp: true }]);
      expect(b.order).toEqual(["up", "message"]);
    });

    test("RW-31 a peer that starts later is linked, and a keyring with the same peers changes nothing", async () => {
      const world = newWorld();
      const [a, other] = await linkedPair(world);
      const host = await world.addHost();
      const peers = [other.host.address, host.address];
      a.follow(peers);
      // Time for a first attempt to fail.
      await ended(world, a.call(other, numbered(1), brief));
      const b = await CarriedBolt.start(world, host);
      b.follow([a.withoutAddress]);
      await a.sees(b, "up");
      a.follow(peers);
      await a.roundTrip(b);
      expect(a.links).toEqual([other, b].map(({ id }) => ({ peer: id, isUp: true })));
    });

    test("RW-32 when a peer dies, open calls end before the link does; the next process is linked", async () => {
      const world = newWorld();
      const [a, b] = await linkedPair(world);
      const open = a.call(b, numbered(1));
      await entry(world, b.requests, 0);
      b.host.kill();
      await a.sees(b, "down");
      expect({ open, order: a.order }).toEqual({ open: [lost], order: ["up", "outcome", "down"] });
      const again = await CarriedBolt.start(world, b.host);
      again.follow([a.withoutAddress]);
      await a.sees(again, "up");
      await a.roundTrip(again);
      expect({ open, requests: again.requests }).toEqual({ open: [lost], requests: [] });
    });

    test("RW-32 a call that is made while the open ones end does not wait for its timeout", async () => {
      const world = newWorld();
      const [a, b] = await linkedPair(world);
      let again: Outcome[] = [];
      a.net.call(b.id, packet(numbered(1), encodeFrame), longTimeout, () => (again = a.call(b, numbered(2))));
      await entry(world, b.requests, 0);
      b.host.kill();
      await a.sees(b, "down");
      expect(await ended(world, again)).toEqual([notSent]);
    });

    test("RW-32 a restart that nobody saw is told as down and up", async () => {
      const world = newWorld();
      const [a, b] = await linkedPair(world);
      const open = b.call(a, numbered(1));
      await entry(world, a.requests, 0);
      world.cut();
      a.host.kill();
      const again = await CarriedBolt.start(world, a.host);
      world.heal();
      again.follow([b.host.address]);
      await again.sees(b, "up");
      await again.roundTrip(b);
      expect({ open, order: b.order }).toEqual({ open: [lost], order: ["up", "outcome", "down", "up", "request"] });
    });

    test("RW-33 a link that carries nothing ends at both ends, and comes back without what was sent", async () => {
      const world = newWorld();
      const [a, b] = await linkedPair(world);
      world.cut();
      const open = a.call(b, numbered(1));
      await a.sees(b, "down");
      await b.sees(a, "down");
      expect(open).toEqual([lost]);
      world.heal();
      await a.sees(b, "up");
      await a.roundTrip(b);
      expect({ open, requests: b.requests }).toEqual({ open: [lost], requests: [] });
    });
  });

  describe("peers", () => {
    test("RW-34 a peer that leaves the keyring loses its link, and one that was removed is shown the row", async () => {
      const world = newWorld();
      const [a, b] = await linkedPair(world);
      const row = removal(a.id, b.host.signer);
      b.follow([], { departed: new Map([[a.id, row]]) });
      await b.sees(a, "down");
      await a.sees(b, "down");
      const shown = { type: "notification", message: { type: "row", row: { message: { id: row.message.id } } } };
      expect(await entry(world, a.messages, 0)).toMatchObject({ peer: b.id, frame: shown });
      expect(await ended(world, b.call(a, numbered(1)))).toEqual([notSent]);
    });

    test("RW-35 addresses that lead to another key or another spanner are passed over", async () => {
      const world = newWorld();
      const a = await CarriedBolt.start(world);
      const b = await CarriedBolt.start(world);
      const otherKey = await CarriedBolt.start(world);
      const otherSpanner = await CarriedBolt.start(world, await world.addHost(b.host));
      for (const bolt of [b, otherKey]) bolt.follow([a.withoutAddress]);
      otherSpanner.follow([a.withoutAddress], { genesis: "f".repeat(64) as RowId });
      const grpc = [otherKey, otherSpanner, b].flatMap(({ host }) => host.address.grpc);
      a.follow([{ ...b.host.address, grpc, tlsPin: null }]);
      await a.sees(b, "up");
      a.send(b, numbered(1));
      await world.until("it arrives", () => [b, otherKey, otherSpanner].some(({ messages }) => messages.length > 0));
      expect(a.order).toEqual(["up"]);
      expect(b.order).toEqual(["up", "message"]);
      expect(otherKey.order).toEqual([]);
      expect(otherSpanner.order).toEqual([]);
    });

    test("RW-101 two servers with one key take turns at a peer, less and less often", async () => {
      const world = newWorld();
      const [a, silent] = await linkedPair(world);
      const original = await CarriedBolt.start(world);
      const clone = await CarriedBolt.start(world, await world.addHost(original.host));
      const turns = (): number => a.links.filter(({ peer, isUp }) => peer === original.id && isUp).length;
      a.follow([silent.host.address, original.withoutAddress]);
      const fiveSeconds = a.call(silent, numbered(1), ofMs(5_000));
      for (const bolt of [original, clone]) bolt.follow([a.host.address]);
      await ended(world, fiveSeconds);
      // Each dials at once, and then after 0.2, 0.2, 0.2, 0.4 and 0.8 s. The next wait of 1.6 s ends too late.
      expect(turns()).toBeLessThanOrEqual(12);
      await world.until("they go on", () => turns() >= 12);
    });

    test("RW-36 a stranger may only present its admission, until the keyring makes its stream a link", async () => {
      const world = newWorld();
      const stranger = await CarriedBolt.start(world);
      const b = await CarriedBolt.start(world);
      stranger.follow([b.host.address]);
      await stranger.sees(b, "up");
      stranger.send(b, numbered(1));
      const asked = stranger.call(b, { type: "request", request: { type: "peer-view" } });
      const presenting: Frame = { type: "request", request: { type: "present-ancestry", rows: [], more: false } };
      stranger.call(b, presenting);
      expect(await entry(world, b.requests, 0)).toMatchObject({ from: { bolt: stranger.id }, frame: presenting });
      const refusal = { code: "NOT_A_MEMBER", retryAfterS: 2 };
      expect(await ended(world, asked)).toMatchObject([{ reply: { reply: { type: "refused", refusal } } }]);
      b.follow([stranger.withoutAddress]);
      await b.sees(stranger, "up");
      await stranger.roundTrip(b);
      expect({ order: b.order, links: stranger.links.length }).toEqual({
        order: ["request", "up", "request"],
        links: 1,
      });
    });
  });
}
