/** Messages and calls on a link (RW-37 to RW-42). */
import { describe, expect, test } from "vitest";
import { frameBytesMax, type Frame } from "../../../src/core/wire/frame.ts";
import { encodeFrame } from "../../../src/core/wire/frames.ts";
import { CarriedBolt, brief, ended, entry, linkedPair, numbered, longTimeout } from "./carried-bolt.ts";
import type { World } from "./world.ts";

const notSent = { why: "unreachable", perhapsDone: false };

export function callsContract(newWorld: () => World): void {
  describe("on a link", () => {
    test("RW-37 messages and calls arrive once and in the order of their sending, both ways", async () => {
      const world = newWorld();
      const [a, b] = await linkedPair(world);
      const frames = Array.from({ length: 40 }, (_, at) => numbered(at, at % 3 === 0 ? 20_000 : 1));
      for (const [from, to] of [[a, b] as const, [b, a] as const]) {
        to.order.length = 0;
        for (const frame of frames) {
          from.send(to, frame);
          from.call(to, frame);
        }
        await from.roundTrip(to);
        expect(to.messages.map(({ peer, frame }) => [peer, textOf(frame)])).toEqual(
          frames.map((frame) => [from.id, textOf(frame)]),
        );
        expect(to.requests.map(({ frame }) => textOf(frame))).toEqual(frames.map(textOf));
        expect(to.order).toEqual([...frames.flatMap(() => ["message", "request"]), "request"]);
      }
    });

    test("TR-7 a call brings its caller and timeout, and ends with the first answer to it", async () => {
      const world = newWorld();
      const [a, b] = await linkedPair(world);
      const calls = [1, 2, 3].map((number) => a.call(b, numbered(number)));
      expect(await entry(world, b.requests, 2)).toMatchObject({
        from: { type: "bolt", bolt: a.id },
        timeout: longTimeout,
      });
      for (const at of [2, 0, 1]) for (const number of [10, 20]) b.requests[at]?.answer(numbered(number + at));
      await a.roundTrip(b);
      expect(calls).toEqual([10, 11, 12].map((number) => [{ reply: numbered(number) }]));
      b.host.kill();
      await a.sees(b, "down");
      expect(calls.flat()).toHaveLength(3);
    });

    test("TR-7 a call without an answer is late and perhaps done, and a later answer is dropped", async () => {
      const world = newWorld();
      const [a, b] = await linkedPair(world);
      const outcomes = await ended(world, a.call(b, numbered(1), brief));
      (await entry(world, b.requests, 0)).answer(numbered(2));
      await a.roundTrip(b);
      expect({ outcomes, links: a.links.length }).toEqual({ outcomes: [{ why: "late", perhapsDone: true }], links: 1 });
    });

    test("RW-40 without a link a call is not sent, and nothing is kept for a later link", async () => {
      const world = newWorld();
      const a = await CarriedBolt.start(world);
      const b = await CarriedBolt.start(world);
      const toUnknown = a.call(b, numbered(1));
      b.follow([a.withoutAddress]);
      a.follow([b.host.address]);
      const toDialled = a.call(b, numbered(2));
      a.send(b, numbered(3));
      await a.sees(b, "up");
      await a.roundTrip(b);
      expect({ toUnknown, toDialled, order: b.order }).toEqual({
        toUnknown: [notSent],
        toDialled: [notSent],
        order: ["up", "request"],
      });
    });

    test("of more than 64 open calls the last is refused as busy; answered ones make room", async () => {
      const world = newWorld();
      const [a, b] = await linkedPair(world);
      for (let at = 0; at < 64; at++) a.call(b, numbered(at));
      const refusal = { code: "PEER_BUSY", retryAfterS: 2 };
      expect(await ended(world, a.call(b, numbered(64)))).toMatchObject([{ reply: { reply: { refusal } } }]);
      expect(b.requests).toHaveLength(64);
      await b.roundTrip(a);
      b.requests[0]?.answer(numbered(1));
      await a.roundTrip(b);
    });

    test("calls whose time is over make room", async () => {
      const world = newWorld();
      const [a, b] = await linkedPair(world);
      const calls = Array.from({ length: 64 }, (_, at) => a.call(b, numbered(at), brief));
      await world.until("all are late", () => calls.flat().length === 64);
      await entry(world, b.requests, 63);
      // The called end counts the time from the arrival, so it may refuse a few more.
      for (let tries = 0; b.requests.length === 64; tries++) {
        expect(tries).toBeLessThan(100_000);
        await ended(world, a.call(b, numbered(64), brief));
      }
    });

    test("RW-42 the largest frame passes as a message, a call and a reply", async () => {
      const world = newWorld();
      const [a, b] = await linkedPair(world);
      const largest = frameOfSize(frameBytesMax);
      a.send(b, largest);
      const outcomes = a.call(b, largest);
      const { frame, answer } = await entry(world, b.requests, 0);
      answer(largest);
      const replies = (await ended(world, outcomes)).flatMap((outcome) => ("reply" in outcome ? [outcome.reply] : []));
      const arrived = [...b.messages.map((message) => message.frame), frame, ...replies];
      expect(arrived.map(textOf)).toEqual([largest, largest, largest].map(textOf));
    });
  });
}

/** Only for carriers that encode: a message that is passed by reference has no size. */
export function sizeContract(newWorld: () => World): void {
  test("RW-42 a larger frame is not sent, and the link stays", async () => {
    const world = newWorld();
    const [a, b] = await linkedPair(world);
    const tooLarge = frameOfSize(frameBytesMax + 1);
    a.send(b, tooLarge);
    expect(await ended(world, a.call(b, tooLarge))).toEqual([notSent]);
    const unanswered = a.call(b, numbered(1));
    (await entry(world, b.requests, 0)).answer(tooLarge);
    await a.roundTrip(b);
    expect({ unanswered, order: b.order }).toEqual({ unanswered: [], order: ["up", "request", "request"] });
  });
}

function frameOfSize(lengthBytes: number): Frame {
  const headBytes = encodeFrame(numbered(1, 60_000)).length - 60_000;
  return numbered(1, lengthBytes - headBytes);
}

/** Large arrays are compared much faster as text. */
function textOf(frame: Frame): string {
  return Buffer.from(encodeFrame(frame)).toString("base64");
}
