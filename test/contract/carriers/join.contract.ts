/** Calls to a join port. */
import { expect, test } from "vitest";
import { ofMs } from "../../../src/core/kernel/time.ts";
import { CarriedBolt, brief, ended, entry, numbered } from "./carried-bolt.ts";
import type { World } from "./world.ts";

export function joinContract(newWorld: () => World): void {
  test("a join call arrives from an address and gets its answer, with the right pin or none", async () => {
    const world = newWorld();
    const a = await CarriedBolt.start(world);
    const b = await CarriedBolt.start(world);
    const calls = [];
    for (const [at, pin] of [b.host.joinPort.pin, null].entries()) {
      const outcomes = a.join({ ...b.host.joinPort, pin }, numbered(at));
      const { from, frame, answer } = await entry(world, b.requests, at);
      expect({ type: from.type, frame }).toEqual({ type: "anonymous", frame: numbered(at) });
      answer(numbered(10 + at));
      calls.push(await ended(world, outcomes));
    }
    b.host.kill();
    await ended(world, a.join(b.host.joinPort, numbered(2)));
    expect(calls).toEqual([[{ reply: numbered(10) }], [{ reply: numbered(11) }]]);
  });

  test("TR-11 with a wrong pin, on a cut way and to a dead process a join call is not sent", async () => {
    const world = newWorld();
    const a = await CarriedBolt.start(world);
    const b = await CarriedBolt.start(world);
    const { joinPort } = b.host;
    const wrongPin = await ended(world, a.join({ ...joinPort, pin: a.host.joinPort.pin }, numbered(1)));
    expect(wrongPin).toEqual([{ why: "wrong-identity", perhapsDone: false }]);
    world.cut();
    expect(await ended(world, a.join(joinPort, numbered(2), brief))).toMatchObject([{ perhapsDone: false }]);
    world.heal();
    a.join(joinPort, numbered(3));
    const { frame, answer } = await entry(world, b.requests, 0);
    answer(frame);
    b.host.kill();
    expect(await ended(world, a.join(joinPort, numbered(4)))).toEqual([{ why: "unreachable", perhapsDone: false }]);
    expect(b.requests.map((request) => request.frame)).toEqual([numbered(3)]);
  });

  test("TR-7 a join call that has arrived is perhaps done, when its time is over or the process dies", async () => {
    const world = newWorld();
    const a = await CarriedBolt.start(world);
    const b = await CarriedBolt.start(world);
    // The timeout grows until it is enough for a call to arrive.
    const calls = new Map<number, readonly unknown[]>();
    for (let ms = 100; b.requests.length === 0; ms *= 2)
      calls.set(ms, await ended(world, a.join(b.host.joinPort, numbered(ms), ofMs(ms))));
    const { frame } = await entry(world, b.requests, 0);
    expect(calls.get(frame.type === "copy" ? frame.from : 0)).toEqual([{ why: "late", perhapsDone: true }]);
    const open = a.join(b.host.joinPort, numbered(1));
    await world.until("it arrives", () => b.requests.some((one) => one.frame.type === "copy" && one.frame.from === 1));
    b.host.kill();
    expect(await ended(world, open)).toEqual([{ why: "unreachable", perhapsDone: true }]);
    for (const { answer } of b.requests) answer(numbered(2));
  });
}
