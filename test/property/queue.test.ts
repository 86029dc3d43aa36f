/** Jobs of `config publish --queue` overlap at a model of a server, whose rollouts go on, halt and are aborted. */
import * as fc from "fast-check";
import { expect, test } from "vitest";
import { Refused } from "../../src/adapters/os/refused.ts";
import type { RolloutJson } from "../../src/adapters/status/rollout-json.ts";
import { required } from "../../src/core/kernel/assert.ts";
import type { Refusal } from "../../src/core/kernel/refusal.ts";
import { commitHistory, isDone, type Version } from "../../src/programs/cli/git/commit-history.ts";
import {
  afterRefusal,
  liveNumber,
  nextMove,
  type JobState,
  type Seen,
} from "../../src/programs/cli/git/queue-moves.ts";
import { carrierOf, type Job } from "../../src/programs/cli/git/queue-place.ts";
import { sampled } from "../support/sampling.ts";

/** Commits are numbers on one branch, so each contains the lower ones. */
const contains = (newer: string | undefined, older: string): boolean => Number(newer) >= Number(older);

class Server {
  nowMs = 0;
  versions: Version[] = [];
  state: RolloutJson["state"] = "finished";
  wave = 1;
  /** When the first version after the last finished one was published. */
  leftBaseMs = 0;
  hadSetback = false;

  constructor() {
    this.#add({ commit: "0", tree: "0" });
  }

  get live(): Version {
    return required(this.versions.at(-1), "there is a first version");
  }

  status(): RolloutJson {
    const { version, row } = this.live;
    const halts = this.state === "halted" ? [{ why: "failed" }] : [];
    return { version, row, state: this.state, wave: this.wave, halts, checkinMs: 2_000 } as unknown as RolloutJson;
  }

  /** An odd commit still has the change that has caused a halt. */
  publish({ commit, hasWaves }: JobState, after: number): Refusal["code"] | null {
    if (after !== this.live.version) return "VERSION_OVERTAKEN";
    if (this.live.commit === commit) return null;
    if (this.state === "halted" && Number(commit) % 2 === 1) return "ROLLOUT_UNDECIDED";
    expect(
      this.versions.filter((one) => contains(one.commit, commit)),
      "no commit is undone or brought back",
    ).toEqual([]);
    if (isDone(this.live)) this.leftBaseMs = this.nowMs;
    this.#add({ commit, tree: commit, ...(hasWaves && { isUnfinished: true }) });
    this.state = hasWaves ? "running" : "finished";
    this.wave = 1;
    return null;
  }

  pass(): void {
    if (this.state !== "running" || ++this.wave < 3) return;
    const { isUnfinished: _, ...finished } = this.live;
    this.versions = this.versions.with(-1, finished);
    this.state = "finished";
  }

  halt(): void {
    if (this.state !== "running") return;
    this.versions = this.versions.with(-1, { ...this.live, setbacks: ["halted"] });
    this.state = "halted";
    this.hadSetback = true;
  }

  resume(): void {
    if (this.state !== "halted") return;
    this.versions = this.versions.with(-1, { ...this.live, setbacks: [] });
    this.state = "running";
  }

  abort(): void {
    const { version, tree } = required(this.versions.findLast(isDone), "the first version has finished");
    if (version === this.live.version) return;
    this.versions = this.versions.map((one) => (one.version > version ? { ...one, setbacks: ["withdrawn"] } : one));
    this.#add({ tree, rollback: { to: version } });
    this.state = "aborted";
    this.hadSetback = true;
  }

  #add(fields: object): void {
    const usual = { version: this.versions.length + 1, row: null, wallMs: this.nowMs, refusedFor: null, isLive: true };
    this.versions = [...this.versions.map((one) => ({ ...one, isLive: false })), { ...usual, ...fields } as Version];
  }
}

/** One job. It yields between any two requests, is told whether its next answer is lost, and returns how it ended. */
async function* jobAt(server: Server, first: JobState): AsyncGenerator<void, string, boolean> {
  const { commit, isNow, hasWaves } = first;
  const checkout: Job["checkout"] = {
    commit,
    contains: (newer, older) => Promise.resolve(contains(newer, older)),
    whyUnsure: () => Promise.resolve(null),
  };
  let followed: Job["followed"] = null;
  let job: JobState | null = first;
  while (job !== null) {
    const history = commitHistory(server.versions);
    yield;
    const seen: Seen = { history, rollout: server.status() };
    const carrier: Version | null = await carrierOf({ checkout, isForced: false, followed }, history);
    followed = carrier;
    const { state, wave, nowMs, live } = server;
    const move = nextMove(job, { ...seen, carrier, isStopped: state === "halted", nowMs });
    if (move.type === "follow" && state === "halted") return "ROLLOUT_HALTED";
    if (move.type === "done") {
      expect(
        server.versions.some((one) => isDone(one) && contains(one.commit, commit)),
        "it is delivered",
      ).toBe(true);
      return "done";
    }
    if (move.type === "publish" && state === "running" && live.version === liveNumber(history) && !isNow)
      expect(hasWaves && wave === 1 && nowMs - server.leftBaseMs < 60_000, "it boards only at the start").toBe(true);
    const isAway: boolean = yield;
    if (move.type !== "publish") continue;
    expect(job.hasPublished, "it publishes once").toBe(false);
    const code: Refusal["code"] | null = server.publish(job, liveNumber(history));
    if (code === null && !isAway) {
      followed = server.live;
      job = { ...job, hasPublished: true };
    } else
      job = afterRefusal(job, seen, { refusal: { code: code ?? "TIMEOUT", message: "" }, isAway, nowMs: server.nowMs });
  }
  return "gave up";
}

const jobs = fc.array(
  fc.record({
    commit: fc.integer({ min: 1, max: 6 }),
    how: fc.constantFrom("waves", "waves", "waves", "plain", "now"),
  }),
  { minLength: 2, maxLength: 6 },
);
const event = fc.oneof(
  { weight: 12, arbitrary: fc.record({ job: fc.nat(5), isLost: fc.constantFrom(false, false, false, true) }) },
  { weight: 4, arbitrary: fc.constantFrom("pass", "pass", "halt", "resume", "abort") },
  { weight: 2, arbitrary: fc.constantFrom(6_000, 61_000) },
);

test("PO-120 overlapping jobs undo no commit, cut no rollout short, all end, and succeed only when delivered", async () => {
  const met = new Set<string>();
  await fc.assert(
    fc.property(jobs, fc.array(event, { maxLength: 80, size: "max" }), async (given, events) => {
      const server = new Server();
      const running = given.map(({ commit, how }) =>
        jobAt(server, {
          commit: `${commit}`,
          isNow: how === "now",
          hasWaves: how === "waves",
          hasPublished: false,
          refused: null,
        }),
      );
      const ends = new Map<number, string>();
      const step = async (at: number, isLost: boolean): Promise<void> => {
        try {
          const result = ends.has(at) ? undefined : await running[at]?.next(isLost);
          if (result?.done === true) ends.set(at, result.value);
        } catch (caught) {
          if (!(caught instanceof Refused)) throw caught;
          ends.set(at, caught.refusal.code);
        }
      };
      for (const one of events) {
        if (typeof one === "number") server.nowMs += one;
        else if (typeof one === "string") server[one]();
        else await step(one.job % given.length, one.isLost);
      }
      for (let round = 0; round < 100 && ends.size < given.length; round++) {
        for (const at of given.keys()) await step(at, false);
        server.nowMs += 6_000;
        server.pass();
      }
      expect(ends.size).toBe(given.length);
      const hadOutage = events.some((one) => typeof one === "object" && one.isLost);
      for (const end of ends.values()) {
        met.add(end);
        if (!server.hadSetback) expect(hadOutage ? ["done", "gave up"] : ["done"]).toContain(end);
      }
    }),
    { numRuns: sampled(2_000) },
  );
  expect([...met].sort()).toEqual(["ROLLOUT_ENDED", "ROLLOUT_HALTED", "done", "gave up"]);
});
