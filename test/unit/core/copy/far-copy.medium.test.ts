/** A copy across a long line, on which frames overtake each other and streams break. */
import { isDeepStrictEqual } from "node:util";
import { expect, test } from "vitest";
import { StoredState } from "../../../../src/adapters/store/stored-state.ts";
import { noPart, partBytes, partsOf } from "../../../../src/core/copy/parts.ts";
import { Session } from "../../../../src/core/copy/session.ts";
import { required } from "../../../../src/core/kernel/assert.ts";
import { Random } from "../../../../src/core/kernel/random.ts";
import { partsMax } from "../../../../src/core/kernel/transfer.ts";
import type { CopyAnswer } from "../../../../src/core/protocol/copy.ts";
import type { Write } from "../../../../src/core/protocol/durable.ts";
import type { PeerSettings } from "../../../../src/core/protocol/pair.ts";
import type { CopyPart } from "../../../../src/core/wire/frame.ts";
import { contentOf, CopyEnds } from "../../../support/copy-ends.ts";
import * as writes from "../../../support/durable-writes.ts";

const roundTripMs = 200;
const runs = (count: number): Write[] =>
  Array.from({ length: count }, (_, at) => writes.runWrite("a", writes.runOf(at + 1)));
const settings = (count: number, bytes: number): Write[] =>
  Array.from({ length: count }, (_, at) => writes.settingWrite(`s${at}`, "x".repeat(bytes)));
/** Kinds of content, each of which takes 100 calls or more. */
const contents = {
  "many pages": () => runs(1_600),
  "large pages": () => settings(320, 20_000),
  "a large policy": () => [writes.policyWrite(1, 100 * partBytes)],
} as const;
type Content = keyof typeof contents;

function farEnds(held: readonly Write[], peers: Partial<PeerSettings> = {}): CopyEnds {
  const ends = new CopyEnds({ journalBytes: 64_000_000, ...peers });
  ends.commit(writes.evidenceWrite("a", 1), ...held);
  ends.pass(500);
  ends.requestMs = ends.replyMs = roundTripMs / 2;
  ends.counts.bytes = ends.counts.callsMax = 0;
  return ends;
}

/** Returns the round trips that it has taken. */
function passUntil(ends: CopyEnds, isDone: () => boolean, each?: () => void): number {
  const beganMs = ends.nowMs;
  while (!isDone() && ends.nowMs < beganMs + 200_000) ends.pass(1, each);
  expect(isDone()).toBe(true);
  return (ends.nowMs - beganMs) / roundTripMs;
}

const isLevel = ({ sending }: CopyEnds): boolean =>
  sending.state === "following" && sending.acknowledged === sending.position;

/** Each begins a transfer, and returns the test for its end. */
const transfers = {
  seed: (content: Content) => {
    const ends = farEnds(contents[content]());
    const old = ends.copy;
    ends.primary.running?.onRequest({ type: "peer-reseed", dryRun: false }, () => undefined);
    return { ends, isDone: () => ends.copy !== old && isLevel(ends) };
  },
  restore: (content: Content) => {
    const ends = farEnds(contents[content]());
    const lost = new StoredState();
    ends.start(ends.primary, lost);
    return { ends, isDone: () => ends.primary.disk !== lost && isLevel(ends) };
  },
  commit: (content: Content) => {
    const ends = farEnds([], { sync: "one" });
    const commit = ends.commit(...contents[content]());
    return { ends, isDone: () => commit.isStored };
  },
  backlog: (content: Content) => {
    const ends = farEnds([]).cut();
    for (const write of contents[content]()) ends.commit(write);
    ends.pass(5).heal();
    return { ends, isDone: () => isLevel(ends) };
  },
} as const;

const cases = [
  ["seed", "many pages"],
  ["seed", "large pages"],
  ["seed", "a large policy"],
  ["restore", "many pages"],
  ["restore", "large pages"],
  ["restore", "a large policy"],
  ["commit", "a large policy"],
  ["backlog", "large pages"],
] as const;

const expectEqual = (ends: CopyEnds): void =>
  expect(isDeepStrictEqual(contentOf(ends.copy), contentOf(ends.primary.disk))).toBe(true);

test.for(cases)("TR-111 SB-41 a %s of %s fills the line, and a break costs few bytes", ([kind, content]) => {
  const whole = transfers[kind](content);
  expect(passUntil(whole.ends, whole.isDone)).toBeLessThan(40);
  expect(whole.ends.counts.callsMax).toBeLessThanOrEqual(partsMax);
  expectEqual(whole.ends);
  const { ends, isDone } = transfers[kind](content);
  passUntil(ends, () => ends.counts.bytes > whole.ends.counts.bytes / 2);
  // The answers to what has just arrived get lost.
  ends.cut().pass(1_000).heal();
  passUntil(ends, isDone);
  expect(ends.counts.bytes / whole.ends.counts.bytes).toBeLessThan(1.2);
  expectEqual(ends);
});

test.for([1, 2, 3, 4, 5, 6])("SB-9 SB-41 seeds under writes stay sound through any faults, seed %i", (seed) => {
  const random = new Random({ seed, counter: 0 });
  const ends = farEnds([...runs(200), ...settings(9, 30_000)], { journalBytes: seed % 3 === 0 ? 9_000 : 1e6 });
  [ends.requestMs, ends.replyMs, ends.bulkMs] = [3, 3, () => random.below(12)];
  const images = new Map<number | undefined, StoredState>();
  const position = (state?: StoredState): number | undefined => state?.saved().log?.position.number;
  const faults = [
    () => ends.cut().heal(),
    () => ends.cut().heal(),
    () => ends.cut().heal(),
    () => ends.primary.running?.onRequest({ type: "peer-reseed", dryRun: false }, () => undefined),
    () => (random.below(4) === 0 ? ends.cut().start(random.below(2) === 0 ? ends.primary : ends.standby) : undefined),
  ];
  let seeds = 0;
  let { copy } = ends;
  for (let round = 0; round < 400; round++) {
    const run = writes.runWrite("a", writes.runOf(1 + random.below(200), { startedMs: round }));
    images.set(position(ends.primary.disk), ends.primary.disk.copy());
    ends.commit(writes.evidenceWrite("a", round), writes.settingWrite("s0", `${round}`), run);
    ends.pass(25);
    if (ends.copy !== copy) {
      [seeds, copy] = [seeds + 1, ends.copy];
      const held = images.get(position(copy));
      if (held !== undefined) expect(isDeepStrictEqual(contentOf(copy), contentOf(held))).toBe(true);
    }
    if (random.below(5) === 0) faults[random.below(faults.length)]?.();
  }
  passUntil(ends.pass(5), () => isLevel(ends));
  expect(seeds).toBeGreaterThan(2);
  expectEqual(ends);
});

test("SB-8 SB-41 a seed that the log has lost meanwhile is not sent to its end", () => {
  const whole = transfers.seed("large pages");
  passUntil(whole.ends, whole.isDone);
  const { ends, isDone } = transfers.seed("large pages");
  passUntil(ends, () => ends.counts.bytes > 200_000);
  ends.cut().reload(ends.primary, { journalBytes: 2_000 });
  for (const write of settings(9, 900)) ends.commit(write);
  passUntil(ends.pass(5).heal(), isDone);
  expect(ends.counts.bytes / whole.ends.counts.bytes).toBeLessThan(1.2);
  expectEqual(ends);
});

test("SB-11 a page that the standby refuses is the reason that both show, whatever follows it", () => {
  const { ends } = transfers.seed("many pages");
  passUntil(ends, () => ends.counts.calls > 8);
  ends.standby.copies.isFull = true;
  ends.pass(2 * roundTripMs);
  const problems = [ends.sending.problem, ends.standby.running?.status().kept[0]?.problem];
  expect(problems).toMatchObject([{ code: "COPY_PAUSED" }, { code: "COPY_PAUSED" }]);
});

test("SB-6 small commits do not take the bulk connection, and share a sync of a slow disk", () => {
  const ends = farEnds([], { sync: "one" });
  [ends.bulkMs, ends.standby.diskMs] = [() => 10_000, 300];
  ends.pass(6_000, () => {
    if (ends.nowMs % 20 === 0) ends.commit(writes.settingWrite("a", `${ends.nowMs}`));
    expect(ends.sending.waitingWrites).toBeLessThan(60);
  });
  expect(ends.counts.callsMax).toBe(1);
});

test("a check finds a difference, and moves only digests", () => {
  const ends = farEnds(settings(40, 20_000));
  ends.copy?.apply([writes.presenceWrite("stray", 1)]);
  ends.cut().heal().pass(1_000);
  let answer: CopyAnswer | undefined;
  ends.primary.running?.onRequest({ type: "peer-check", from: null }, (outcome) => {
    if (outcome.ok) answer = outcome.value;
  });
  const roundTrips = passUntil(ends, () => answer !== undefined);
  const tables = answer?.type === "peer-checked" ? answer.tables : [];
  expect(tables.filter(({ isEqual }) => !isEqual)).toMatchObject([{ table: "presence" }]);
  expect([roundTrips < 8, ends.counts.bytes < 10_000]).toEqual([true, true]);
});

test("SB-41 a session refuses parts that fit no message, or that would make it hold too much", () => {
  const session = new Session(7);
  const isTaken = (part: CopyPart, number: number): boolean => {
    let answer: CopyPart | undefined;
    session.onPart({ ...part, session: 7, number, done: 0 }, (given) => (answer = given));
    return answer?.session === 7;
  };
  const first = required(partsOf(new Uint8Array(70_000))[0], "no part");
  expect(isTaken(first, 2)).toBe(true);
  expect(
    [{ total: 80_000 }, { from: 5 }, { from: 2 * partBytes }].map((wrong) => isTaken({ ...first, ...wrong }, 2)),
  ).not.toContain(true);
  expect([isTaken(first, partsMax + 1), isTaken(noPart, 3)]).toEqual([false, false]);
  expect([4, 5].map((number) => isTaken({ ...first, total: 60_000_000 }, number))).toEqual([true, false]);
  expect(session.take()).toBeUndefined();
});
