/** The time that counts for a bolt: clocks set back, jumps ahead, short lives, and an operator's word. */
import { expect, test } from "vitest";
import { Bolt } from "../../../../src/core/bolt/bolt.ts";
import type { Boot } from "../../../../src/core/bolt/machine.ts";
import { aheadForMs, wallAtStart, WallClock, wallFloorOf } from "../../../../src/core/bolt/wall-clock.ts";
import { micros, ofMs } from "../../../../src/core/kernel/time.ts";
import { harnessConfig } from "../../../support/bolt-config.ts";
import { keyOf } from "../../../support/toy-signatures.ts";

const hourMs = 3_600_000;
const yearMs = 365 * 24 * hourMs;
const startMs = Date.UTC(2026, 0, 1);
const readEveryMs = 10_000;

/** A server whose clock is off by as much as the test says, with a disk that outlives it. */
class Life {
  readonly disk = new Map<string, string>();
  offMs = 0;
  #trueMs = startMs;
  #bornMs = startMs;
  #clock: WallClock;

  constructor(floorMs?: number) {
    if (floorMs !== undefined) this.disk.set("wall-floor", String(floorMs));
    this.#clock = this.#born();
  }

  /** How far what counts is ahead of true time, in whole hours. */
  get aheadHours(): number {
    return Math.round((this.#clock.at(this.#now()) - this.#trueMs) / hourMs);
  }

  /** The same for the time that other bolts are told. */
  get toldHours(): number {
    return Math.round((this.#clock.readingAt(this.#now()) - this.#trueMs) / hourMs);
  }

  run(forMs: number): void {
    for (const endMs = this.#trueMs + forMs; this.#trueMs < endMs;) {
      this.#trueMs += readEveryMs;
      this.#clock.read(this.#trueMs + this.offMs, this.#now());
      this.#write();
    }
  }

  restart(offForMs = 0): void {
    this.#trueMs += offForMs;
    this.#bornMs = this.#trueMs;
    this.#clock = this.#born();
  }

  trust(): void {
    this.#clock.trust(this.#trueMs + this.offMs, this.#now());
    this.#write();
  }

  #born(): WallClock {
    const clock = new WallClock(wallAtStart(this.disk, this.#trueMs + this.offMs, this.#now()));
    this.#clock = clock;
    this.#write();
    return clock;
  }

  #write(): void {
    for (const write of this.#clock.takeWrites(this.#now())) {
      if (write.type === "setting") this.disk.set(write.name, write.value);
    }
  }

  #now(): ReturnType<typeof ofMs> {
    return ofMs(this.#trueMs - this.#bornMs);
  }
}

test("BO-3 T28 what counts never falls below the floor, which rises while the server runs, and outlives it", () => {
  const life = new Life();
  life.run(2 * hourMs);
  life.offMs = -24 * hourMs;
  life.run(hourMs);
  expect({ aheadHours: life.aheadHours, toldHours: life.toldHours }).toEqual({ aheadHours: 0, toldHours: -24 });
  life.restart();
  expect(life.aheadHours).toBe(0);
  life.run(hourMs);
  expect(life.aheadHours).toBe(0);
});

test("BO-14 a clock that was years ahead for less than six hours is forgotten, also after restarts in it", () => {
  const life = new Life();
  life.run(hourMs);
  life.offMs = 2 * yearMs;
  life.run(2 * hourMs);
  expect(life.aheadHours).toBe((2 * yearMs) / hourMs);
  life.restart();
  life.run(3 * hourMs);
  life.offMs = 0;
  life.run(readEveryMs);
  expect(life.aheadHours).toBe(0);
  life.run(24 * hourMs);
  life.restart();
  expect(life.aheadHours).toBe(0);
  expect(wallFloorOf(life.disk) < startMs + 48 * hourMs).toBe(true);
});

test("BO-14 T28 what a server was off for counts after six hours of running, however short its lives", () => {
  const life = new Life();
  life.run(hourMs);
  for (let day = 0; day < 30; day++) {
    life.restart(20 * hourMs);
    life.run(4 * hourMs);
  }
  // Turned back to the first day: all but the last days count all the same.
  life.offMs = -30 * 24 * hourMs;
  life.run(readEveryMs);
  expect(life.aheadHours).toBeGreaterThan(-72);
});

test("BO-14 of a jump in a jump the lesser one counts", () => {
  const life = new Life();
  life.run(hourMs);
  life.restart(72 * hourMs);
  life.run(hourMs);
  life.offMs = yearMs;
  life.run(hourMs);
  life.offMs = 0;
  life.run(aheadForMs);
  life.offMs = -yearMs;
  life.run(readEveryMs);
  expect(life.aheadHours).toBe(0);
});

test("BO-15 T28 a floor that is ahead of a right clock goes by an operator's word alone, and nobody sees it", () => {
  const life = new Life(startMs + 2 * yearMs);
  life.run(24 * hourMs);
  life.restart();
  expect({ aheadHours: life.aheadHours, toldHours: life.toldHours }).toEqual({
    aheadHours: (2 * yearMs) / hourMs,
    toldHours: 0,
  });
  life.trust();
  expect(life.aheadHours).toBe(0);
  life.run(hourMs);
  life.restart();
  expect(life.aheadHours).toBe(0);
  life.offMs = -24 * hourMs;
  life.run(hourMs);
  expect(life.aheadHours).toBe(0);
});

const boot: Boot = {
  seed: 7,
  key: keyOf("east"),
  config: harnessConfig("east"),
  saved: {
    rows: [],
    profiles: [],
    highWater: [],
    envoys: [],
    health: [],
    presence: [],
    policies: [],
    settings: new Map([["wall-floor", "5000000"]]),
  },
  wallMs: 1_000_000,
};

test("BO-15 an operator's word that the clock is right is on disk at once, and noted with both times", () => {
  const bolt = Bolt.create(boot, micros(0));
  bolt.step({ type: "start", boot }, micros(1));
  const effects = bolt.step({ type: "wall", wallMs: 2_000_000, isTrusted: true }, micros(2));
  expect(bolt.wallMs(micros(2))).toBe(2_000_000);
  const writes = [{ type: "setting", name: "wall-floor", value: "2000000" }];
  const detail = "an operator confirmed the time 1970-01-01T00:33:20Z, which replaces 1970-01-01T01:23:20Z";
  expect(effects).toMatchObject([
    { type: "store", writes },
    { type: "note", note: { what: "clock-trusted", detail } },
    { type: "store", writes: [{ type: "journal" }, { type: "setting" }] },
  ]);
});

test("a bolt of an image that knows no jumps goes on as its recording does, and has such images", () => {
  const today = Bolt.create(boot, micros(0)).image();
  const { clock, ...world } = today.world;
  expect(clock).toBeDefined();
  const bolt = Bolt.restore({ ...today, world });
  bolt.step({ type: "start", boot }, micros(1));
  const effects = bolt.step({ type: "wall", wallMs: 9_000_000 }, micros(2));
  expect(effects).toMatchObject([{ type: "store", writes: [{ name: "wall-floor", value: "9000000" }] }]);
  expect(bolt.step({ type: "wall", wallMs: 1 }, micros(3))).toEqual([]);
  expect(bolt.wallMs(micros(3))).toBe(9_000_000);
  expect(Object.keys(bolt.image().world)).toEqual(Object.keys(world));
});
