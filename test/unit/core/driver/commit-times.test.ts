/** Commits keep their monotonic times while the wall clock is set. */
import { expect, test } from "vitest";
import { CommitTimes } from "../../../../src/core/driver/commit-times.ts";
import { ofMs, toMs } from "../../../../src/core/kernel/time.ts";
import type { Position } from "../../../../src/core/protocol/copy.ts";

const position = (number: number, wallMs: number): Position => ({ number, wallMs, digest: "", timeline: "" });

test("each commit is dated by the clock as it was set then, and one of an earlier process not after the start", () => {
  const clock = { nowMs: 5_000, leadMs: 1_000_000 };
  const wallMs = (): number => clock.nowMs + clock.leadMs;
  const times = new CommitTimes({ now: () => ofMs(clock.nowMs), wallMs });
  const commits = [0, -30_000, 0, 90_000].map((jumpMs, at) => {
    clock.nowMs += 1_000;
    clock.leadMs += jumpMs;
    const made = position(10 + at, wallMs());
    times.onCommit(made);
    return made;
  });
  const dated = (all: Position[]): number[] => all.map((one) => toMs(times.madeAt(one)));
  expect(dated(commits)).toEqual([6_000, 7_000, 8_000, 9_000]);
  expect(dated([position(8, 900_000), position(9, 2_000_000)])).toEqual([-100_000, 5_000]);
  times.keepFrom(12);
  expect(dated(commits.slice(2))).toEqual([8_000, 9_000]);
});
