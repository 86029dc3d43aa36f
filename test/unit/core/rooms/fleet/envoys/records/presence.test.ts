/** Offline envoys: when they are found, and what survives a restart. */
import * as fc from "fast-check";
import { expect, test } from "vitest";
import { Bolt } from "../../../../../../../src/core/bolt/bolt.ts";
import { TimerWheel } from "../../../../../../../src/core/kernel/timer-wheel.ts";
import { required } from "../../../../../../../src/core/kernel/assert.ts";
import { after, micros, ofMs, toMs } from "../../../../../../../src/core/kernel/time.ts";
import { checkIn, hostOf } from "../../../../../../support/harness-agents.ts";
import type { HarnessBolt } from "../../../../../../support/harness-bolt.ts";
import { Harness } from "../../../../../../support/harness.ts";
import { askSim, listOf } from "../../../../../../support/sim-fleet.ts";
import { playLines } from "../../../../../../support/play-lines.ts";
import { envoyOf } from "../../../../../../support/toy-signatures.ts";

const minute = 60_000;
const offline = (bolt: HarnessBolt): number => bolt.machine.counters().offline;

function north(): { readonly harness: Harness; readonly bolt: HarnessBolt } {
  const harness = new Harness("north");
  return { harness, bolt: harness.bolt("north") };
}

test("silent for 2.5 of its cadence an envoy is offline, and heard again it is not", () => {
  const { harness, bolt } = north();
  checkIn(bolt, "web1");
  checkIn(bolt, "web2");
  harness.run(5 * minute);
  checkIn(bolt, "web2");
  harness.run(7.4 * minute);
  expect(offline(bolt)).toBe(0);
  harness.run(0.2 * minute);
  expect(offline(bolt)).toBe(1);
  checkIn(bolt, "web1");
  expect(offline(bolt)).toBe(0);
  harness.run(60 * minute);
  expect(bolt.machine.counters()).toMatchObject({ envoys: 2, offline: 2 });
});

test("the cadence is its own: who comes seldom is waited for, and bursts do not count", () => {
  const { harness, bolt } = north();
  for (let times = 0; times < 20; times++) {
    checkIn(bolt, "slow");
    checkIn(bolt, "web1");
    for (let sooner = 0; sooner < 4; sooner++) {
      harness.run(2 * minute);
      checkIn(bolt, "web1");
    }
    harness.run(2 * minute);
  }
  checkIn(bolt, "slow");
  checkIn(bolt, "web1");
  // Two minutes are less than half of five: web1 is judged by the interval it was given.
  harness.run(12 * minute);
  expect(offline(bolt)).toBe(0);
  harness.run(minute);
  expect(offline(bolt)).toBe(1);
  harness.run(10 * minute);
  expect(offline(bolt)).toBe(1);
  harness.run(3 * minute);
  expect(offline(bolt)).toBe(2);
});

test("CV-8 a bolt that stood still blames nobody for its own deafness", () => {
  const { harness, bolt } = north();
  for (let number = 0; number < 50; number++) checkIn(bolt, `web${number}`);
  harness.now = after(harness.now, ofMs(60 * minute));
  harness.settle();
  expect(offline(bolt)).toBe(0);
  harness.run(12 * minute);
  expect(offline(bolt)).toBe(0);
  harness.run(minute);
  expect(offline(bolt)).toBe(50);
});

test("a bolt is woken for envoys only when one may have fallen silent", () => {
  const { harness, bolt } = north();
  /** Number of wake-ups for envoys in an hour. */
  const woken = (): number => {
    let count = 0;
    const until = after(harness.now, ofMs(60 * minute));
    for (let due = bolt.machine.deadline(); due !== undefined && due.at < until; due = bolt.machine.deadline()) {
      if (["look for silent envoys", "write when envoys were heard"].includes(due.why)) count++;
      harness.run(toMs(micros(due.at - harness.now)));
    }
    return count;
  };
  expect(woken()).toBe(0);
  for (let times = 0; times < 100; times++) {
    checkIn(bolt, "web1");
    harness.run(minute * 5);
  }
  checkIn(bolt, "web1");
  // One to see that it was heard, one to see that it was not, and one to store each.
  expect(woken()).toBeLessThanOrEqual(4);
  expect(offline(bolt)).toBe(1);
});

test("what was heard reaches the disk within ten minutes, each envoy once a batch", () => {
  const { harness, bolt } = north();
  for (const name of ["web1", "web2"]) checkIn(bolt, name);
  for (let times = 0; times < 4; times++) {
    harness.run(minute * 2);
    checkIn(bolt, "web1");
  }
  expect(bolt.disk.saved().presence).toEqual([]);
  harness.run(2 * minute);
  const ages = bolt.disk.saved().presence.map(({ presence }) => harness.wallMs - presence.seenMs);
  expect(ages).toEqual([2 * minute, 10 * minute]);
});

test("an orderly end brings everything to disk, in batches", () => {
  const { harness, bolt } = north();
  for (let number = 0; number < 1_500; number++) checkIn(bolt, `web${number}`);
  const effects = Bolt.restore(bolt.machine.image()).step({ type: "stop", grace: ofMs(minute) }, harness.now);
  const batches = effects.flatMap((effect) => (effect.type === "store" ? [effect.writes] : []));
  const sizes = batches.filter(([first]) => first?.type === "presence").map(({ length }) => length);
  expect(sizes).toEqual([1_000, 500]);
  bolt.driver.stop(ofMs(minute));
  harness.settle();
  expect(bolt.disk.saved().presence).toHaveLength(1_500);
});

test("CV-8 after a start nobody is offline at once but who was, and last-seen is as the disk has it", () => {
  const { harness, bolt } = north();
  checkIn(bolt, "gone");
  harness.run(30 * minute);
  checkIn(bolt, "web1");
  harness.run(5 * minute);
  expect(offline(bolt)).toBe(1);
  bolt.driver.stop(ofMs(minute));
  harness.settle();
  bolt.boot();
  expect(bolt.machine.counters()).toMatchObject({ envoys: 2, offline: 1 });
  harness.run(12 * minute);
  expect(offline(bolt)).toBe(1);
  harness.run(minute);
  expect(offline(bolt)).toBe(2);
  checkIn(bolt, "gone");
  expect(offline(bolt)).toBe(1);
});

test("BO-6 a bolt restored from its image has the same future", () => {
  const { harness, bolt } = north();
  for (const [at, name] of ["web1", "web2", "web3"].entries()) {
    checkIn(bolt, name);
    harness.run(at * 100_000);
  }
  const { machine } = bolt;
  const restored = Bolt.restore(machine.image());
  expect(restored.image()).toEqual(machine.image());
  for (let steps = 0; steps < 100 && machine.counters().offline < 3; steps++) {
    expect(restored.deadline()).toEqual(machine.deadline());
    const due = required(machine.deadline(), "nobody is waited for").at;
    expect(restored.step({ type: "due" }, due)).toEqual(machine.step({ type: "due" }, due));
    expect(restored.image().rooms.envoys).toEqual(machine.image().rooms.envoys);
  }
  expect(restored.counters()).toMatchObject({ offline: 3 });
});

test("the wheel gives everyone back when the time has come, and nobody twice or early", async () => {
  const moments = fc.array(fc.nat({ max: 40_000 }), { maxLength: 60 });
  const looks = fc.array(fc.nat({ max: 9_000 }), { maxLength: 30 });
  await fc.assert(
    fc.property(moments, looks, fc.integer({ min: 1, max: 5 }), (adds, steps, most) => {
      const wheel = new TimerWheel<number>();
      const waiting = new Map(adds.map((at, item) => [item, at]));
      for (const [item, at] of waiting) wheel.add(item, at);
      for (const item of [...waiting.keys()].filter((one) => one % 7 === 3)) {
        wheel.remove(item, waiting.get(item) ?? 0);
        waiting.delete(item);
      }
      let now = 0;
      for (const step of steps) {
        now += step;
        for (let taken = wheel.take(now, most); taken.length > 0; taken = wheel.take(now, most)) {
          for (const item of taken) expect(waiting.get(item)).toBeLessThanOrEqual(now);
          for (const item of taken) expect(waiting.delete(item)).toBe(true);
        }
        const left = [...waiting.values()];
        for (const at of left) expect(Math.ceil(at / 1_000) * 1_000).toBeGreaterThan(now);
        const first = left.length === 0 ? undefined : Math.ceil(Math.min(...left) / 1_000) * 1_000;
        expect(wheel.due()).toBe(first);
      }
    }),
  );
});

test.each([
  { checkin: "60s", checkinMs: 4_000, silentS: 15, reachability: "offline" },
  { checkin: "4s", checkinMs: 60_000, silentS: 15, reachability: "online" },
])("a reload from $checkin to $checkinMs ms: envoys are judged by what they are told", (one) => {
  const verdict = playLines([
    "name: reload",
    `bolts: {count: 1, tier1: 5s, checkin: ${one.checkin}}`,
    "steps:",
    "  - {at: 0s, do: found, on: b1}",
    '  - {at: 1s, do: enroll, on: b1, hostname: "web1.b1.example.com"}',
    "settle: 200s",
  ]);
  const { world } = verdict.run;
  const { patterns, tlsPin, caCertificate, license } = verdict.run.bolt("b1").config;
  const spans = { tier1Ms: 5_000, tier2Ms: 300_000, checkinMs: one.checkinMs, staleAfterMs: null };
  const settings = { patterns, ...spans, tlsPin, caCertificate, license };
  expect(askSim(verdict, "b1", { type: "reconfigure", settings, dryRun: false }).type).toBe("reconfigured");
  world.run(world.loop.nowUs + 200_000_000);
  world.envoys[0]?.crash();
  world.run(world.loop.nowUs + one.silentS * 1_000_000);
  expect(listOf(verdict, "b1").envoys).toMatchObject([{ reachability: one.reachability }]);
});

test("a vanished envoy has the whole span that it was told, also beyond 2.5 intervals of silence", () => {
  const { harness, bolt } = north();
  checkIn(bolt, "web1");
  harness.run(4 * minute);
  bolt.machine.served.onVanished(envoyOf("web1"), harness.now, 10 * minute);
  harness.run(9.9 * minute);
  expect(offline(bolt)).toBe(0);
  harness.run(0.2 * minute);
  expect(bolt.machine.served.lastOffline(3)).toEqual([hostOf("web1")]);
});
