/** The agent's download, against bolts whose answers the test gives, in a time of its own. */
import * as fc from "fast-check";
import { expect, test } from "vitest";
import {
  downloadLimits,
  Downloads,
  type DownloadOutcome,
  type PartialFile,
  type PartOutcome,
  type PartRequest,
} from "../../../../src/core/agent/downloads.ts";
import { fileLimits } from "../../../../src/core/policy/file-source.ts";
import { sourcesBusy, sourceUnavailable } from "../../../../src/core/rooms/policy/policy/refusals.ts";
import { digestOf, testFile, type TestFile } from "../../../support/file-sources.ts";

const parts = 40;
const large = testFile("large", parts * fileLimits.partBytes - 5);
const smalls = Array.from({ length: 60 }, (_, at) => testFile(`small${at}`, 500));
const roundTripMs = 200;

/** `nowMs` is when the request was sent, and `open` the number of others that were under way then. */
type Bolt = (request: PartRequest & { readonly nowMs: number; readonly open: number }) => PartOutcome;

const sound: Bolt = ({ digest, from }) => {
  const bytes = [large, ...smalls].find(({ source }) => source.digest === digest)?.bytes ?? new Uint8Array(0);
  return { type: "file-part", bytes: bytes.subarray(from, from + fileLimits.partBytes) };
};
const lying: Bolt = (request) => {
  const part = sound(request);
  return part.type === "file-part" ? { ...part, bytes: new Uint8Array(part.bytes.length) } : part;
};
const lacking: Bolt = () => ({ type: "refused", refusal: sourceUnavailable("it is gone") });
const down: Bolt = () => ({ type: "silent", why: "it does not answer", isLate: false });
const starved: Bolt = () => ({ type: "silent", why: "no answer in time", isLate: true });
const full: Bolt = () => ({ type: "wait", retryMs: 15_000, refusal: sourcesBusy });
const fetching = (fetchedBytes: number): PartOutcome => {
  return { type: "wait", retryMs: 2_000, refusal: sourceUnavailable("it is still fetching it"), fetchedBytes };
};
/** A bolt that is like `other` in this span of time, and else sound. */
const during =
  (fromMs: number, untilMs: number, other: Bolt): Bolt =>
  (request) =>
    (request.nowMs >= fromMs && request.nowMs < untilMs ? other : sound)(request);

class Run {
  nowMs = 0;
  mostOpen = 0;
  /** The parts that each bolt has given. */
  readonly given: number[];
  readonly downloads: Downloads;
  delayMs: (bolt: number) => number = () => roundTripMs;
  readonly #due: { readonly atMs: number; readonly action: () => void }[] = [];
  #open = 0;

  constructor(bolts: readonly Bolt[], earlier: PartialFile | null = null, isOwnUp = false) {
    this.given = bolts.map(() => 0);
    const asks = bolts.map((bolt, at) => (request: PartRequest, done: (outcome: PartOutcome) => void) => {
      const outcome = bolt({ ...request, nowMs: this.nowMs, open: this.#open++ });
      this.mostOpen = Math.max(this.mostOpen, this.#open);
      if (outcome.type === "file-part") this.given[at] = (this.given[at] ?? 0) + 1;
      this.after(this.delayMs(at), () => {
        this.#open--;
        done(outcome);
      });
    });
    this.downloads = new Downloads(
      { bolts: asks, nowMs: () => this.nowMs, after: this.after.bind(this), isOwnUp },
      earlier,
    );
  }

  after(delayMs: number, action: () => void): void {
    this.#due.push({ atMs: this.nowMs + delayMs, action });
    this.#due.sort((a, b) => a.atMs - b.atMs);
  }

  /** Gives "whole", "cancelled", or the code of the refusal. */
  fetch(file: TestFile = large, following: readonly TestFile[] = []): string {
    const outcomes: DownloadOutcome[] = [];
    const sources = following.map(({ source }) => source);
    this.downloads.fetch(file.source, sources, (outcome) => outcomes.push(outcome));
    for (;;) {
      const [outcome] = outcomes;
      if (outcome?.type === "whole") expect(digestOf(outcome.bytes)).toBe(file.source.digest);
      if (outcome !== undefined) return outcome.type === "refused" ? outcome.refusal.code : outcome.type;
      const next = this.#due.shift();
      if (next === undefined || next.atMs > 36_000_000) throw new Error("the download does not end");
      this.nowMs = next.atMs;
      next.action();
    }
  }
}

test("FI-12 the window grows to what a connection takes, so a large file costs a few round trips", () => {
  const run = new Run([sound]);
  expect(run.fetch()).toBe("whole");
  expect([run.mostOpen, run.given]).toEqual([downloadLimits.parts, [parts]]);
  expect(run.nowMs / roundTripMs).toBeLessThan(7);
});

test("FI-12 small files are asked for ahead, and one that was refused then is asked for in its turn", () => {
  const run = new Run([(request) => (request.open === 5 ? full : sound)(request)]);
  for (const [at, file] of smalls.entries()) expect(run.fetch(file, smalls.slice(at + 1))).toBe("whole");
  expect(run.given).toEqual([smalls.length]);
  expect(run.nowMs / roundTripMs).toBeLessThan(13);
});

test("FI-12 the files that a newer policy has dropped cost no more round trips than those that come", () => {
  const kept = smalls.slice(-1);
  const movedOn: Bolt = (request) =>
    kept.some(({ source }) => source.digest === request.digest)
      ? sound(request)
      : { type: "refused", refusal: { code: "SOURCE_REFUSED", message: "The policy lacks it." } };
  const run = new Run([movedOn, movedOn, movedOn]);
  const outcomes = smalls.map((file, at) => run.fetch(file, smalls.slice(at + 1)));
  expect(outcomes).toEqual(smalls.map((file) => (kept.includes(file) ? "whole" : "SOURCE_REFUSED")));
  expect(run.nowMs / roundTripMs).toBeLessThan(13);
});

test("FI-12 a bolt that takes only some parts at once does not cost the wait that it names", () => {
  const run = new Run([(request) => (request.open >= 3 ? full : sound)(request), sound]);
  expect(run.fetch()).toBe("whole");
  expect(run.given).toEqual([parts, 0]);
  expect(run.nowMs).toBeLessThan(15_000);
});

test.each([
  ["is waited out", 25_000, [parts, 0]],
  ["lasts, and another bolt gives the rest", Infinity, [6, parts - 6]],
])("FI-12 a break after an answer %s", (_, untilMs, given) => {
  const run = new Run([during(300, untilMs, down), sound]);
  expect(run.fetch()).toBe("whole");
  expect(run.given).toEqual(given);
});

test.each([
  [0, 100_000, "whole"],
  [300, 100_000, "whole"],
  [0, Infinity, "SOURCE_UNREACHABLE"],
  [300, Infinity, "SOURCE_UNREACHABLE"],
])("FI-12 when the only bolt leaves calls waiting from %d to %d ms, the outcome is %s", (fromMs, untilMs, outcome) => {
  expect(new Run([during(fromMs, untilMs, starved)]).fetch()).toBe(outcome);
});

test("FI-12 only the last bolt gets two minutes, and only if a call has reached it", () => {
  const secondsOf = (...bolts: Bolt[]): number => {
    const run = new Run(bolts);
    run.fetch();
    return Math.round(run.nowMs / 10_000) * 10;
  };
  expect([secondsOf(starved), secondsOf(lacking, starved)]).toEqual([120, 120]);
  expect([secondsOf(starved, sound), secondsOf(down)]).toEqual([0, 0]);
});

test("FI-12 an own bolt that has just answered a check-in is waited for", () => {
  const run = new Run([during(0, 20_000, down), sound], null, true);
  expect([run.fetch(), run.given]).toEqual(["whole", [parts, 0]]);
});

test("FI-12 after three silent bolts no further one is asked", () => {
  expect(new Run([down, down, sound]).fetch()).toBe("whole");
  expect(new Run([down, down, down, sound]).fetch()).toBe("SOURCE_UNREACHABLE");
});

test("FI-12 a bolt that has never answered is left at once, and the next run goes on where this one has ended", () => {
  const first = new Run([down, during(500, Infinity, lacking)]);
  expect(first.fetch()).toBe("SOURCE_UNREACHABLE");
  expect(first.nowMs).toBeLessThan(2_000);
  const second = new Run([sound], first.downloads.unfinished());
  expect(second.fetch()).toBe("whole");
  expect([first.given, second.given]).toEqual([[0, 6], [parts - 6]]);
});

test("FI-12 the own bolt is waited for while it makes progress, and two minutes without", () => {
  const slow = new Run([during(0, 3_600_000, ({ nowMs }) => fetching(Math.floor(nowMs / 60_000))), sound]);
  expect(slow.fetch()).toBe("whole");
  expect(slow.given).toEqual([parts, 0]);
  const stuck = new Run([() => fetching(7), sound]);
  expect(stuck.fetch()).toBe("whole");
  expect(Math.round(stuck.nowMs / 10_000)).toBe(12);
});

test.each([
  ["has the file", during(0, 3_000, lacking)],
  ["is getting it", during(0, 300_000, (request) => (request.nowMs < 3_000 ? down(request) : fetching(request.nowMs)))],
])("FI-12 the agent returns from a distant bolt once its own %s", (_, own) => {
  const run = new Run([own, sound]);
  run.delayMs = (bolt) => (bolt === 0 ? 1 : 4_000);
  expect(run.fetch()).toBe("whole");
  expect(run.given[1]).toBeLessThan(parts / 2);
});

test("FI-10 wrong bytes of one bolt are not held against the one that has completed them", () => {
  const run = new Run([(request) => (request.nowMs < 300 ? lying : lacking)(request), sound]);
  expect(run.fetch()).toBe("whole");
  expect(new Run([lying, lying]).fetch()).toBe("SOURCE_DAMAGED");
});

test("FI-12 a cancel ends this download and the next at once", () => {
  const run = new Run([({ nowMs }) => fetching(nowMs)]);
  run.after(10_001, () => run.downloads.cancel());
  expect([run.fetch(), run.fetch(), run.nowMs]).toEqual(["cancelled", "cancelled", 10_001]);
});

test("FI-10 whatever the first bolts answer and in whatever order, a sound one behind them gives the file", async () => {
  const answers = fc.array(fc.constantFrom(sound, sound, lying, lacking, down, full), { minLength: 1, maxLength: 9 });
  const delays = fc.array(fc.integer({ min: 1, max: 9_000 }), { minLength: 1, maxLength: 7 });
  const ends = fc.property(fc.array(answers, { maxLength: 2 }), delays, (bolts, delaysMs) => {
    let count = 0;
    const run = new Run([
      ...bolts.map(
        (turns): Bolt =>
          (request) =>
            (turns[count++ % turns.length] ?? down)(request),
      ),
      sound,
    ]);
    run.delayMs = () => delaysMs[count % delaysMs.length] ?? 1;
    expect(run.fetch()).toBe("whole");
  });
  await fc.assert(ends, { numRuns: 40 });
});
