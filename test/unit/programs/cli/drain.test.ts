/** Draining and reassigning from the command line: the plan, what is followed, and how it ends. */
import { expect, test } from "vitest";
import type { AnswerJson } from "../../../../src/programs/admin-api/verbs.ts";
import type { EnvoyId } from "../../../../src/core/kernel/id.ts";
import type { Hostname } from "../../../../src/core/pattern/hostname.ts";
import type { MoveReport } from "../../../../src/core/protocol/moves.ts";
import { east, genesis, json, runAt, statusAnswer, west, type Answers } from "../../../support/cli-world.ts";

const envoy = "e7".repeat(32) as EnvoyId;
const hostname = "db1.west.example.com" as Hostname;
const report = (changes: Partial<MoveReport> = {}): MoveReport => ({
  bolt: west,
  state: "draining",
  left: 12,
  underway: 3,
  plan: [{ to: east, reason: "pattern", envoys: 12 }],
  stragglers: [],
  ...changes,
});
const told = (changes: Partial<MoveReport> = {}): AnswerJson => json({ type: "drain", report: report(changes) });

/** Each look at the drain gives the next of these, the last one again and again. */
function looks(...states: readonly Partial<MoveReport>[]): Answers {
  let at = 0;
  return (verb) => {
    if (verb === "status") return statusAnswer();
    return verb === "drain-status" ? told(states[Math.min(at++, states.length - 1)]) : told();
  };
}
const drained = { state: "drained", left: 0, underway: 0, plan: [] } as const;
const on = { pause: async () => true };

test("drain shows its plan: envoys by target and why; a dry run says what it would do", async () => {
  const { code, out, err, asked } = await runAt("spanner bolt drain west-1 --dry-run --rate 20/s", looks());
  expect(code).toBe(0);
  expect(asked[0]).toEqual({ verb: "drain", input: { bolt: "west-1", to: null, rate: 20, dryRun: true } });
  expect(out).toMatch(/^dry run: +would hand the 12 envoys of west-1 over, 20 a second\n/u);
  expect(out).toMatch(/east-1 +12 +its pattern matches\n/u);
  expect(err).toContain("nothing was changed");
  const json = await runAt("spanner bolt drain west-1 --to east-1 -o json", looks());
  expect(JSON.parse(json.out)).toMatchObject({
    bolt: west,
    left: 12,
    plan: [{ to: east, envoys: 12 }],
    dryRun: false,
  });
  expect(json.asked[0]?.input).toMatchObject({ to: "east-1", rate: 50 });
});

test("--wait ends with 0 once all envoys have arrived, and shows only the end", async () => {
  const { code, out, err } = await runAt("spanner bolt drain west-1 --wait", looks({}, { left: 1 }, drained), on);
  expect(code).toBe(0);
  expect(out.match(/state:/gu)?.length).toBe(1);
  expect(out).toMatch(/state: +drained\n/u);
  expect(err).toContain("all envoys have arrived");
});

test("--watch shows each change until the drain is done", async () => {
  const { code, out } = await runAt("spanner bolt drain west-1 --watch", looks({}, {}, { left: 1 }, drained), on);
  expect(code).toBe(0);
  expect(out.match(/state:/gu)?.length).toBe(3);
});

test("waiting ends with 5 at its time, with 3 when interrupted, with 6 when it was stopped", async () => {
  const stragglers = [{ envoy, hostname, why: "TARGET_UNAVAILABLE" }];
  const nowMs = [0, 5_000, 61_000];
  const late = await runAt("spanner bolt drain west-1 --wait --timeout 1m", looks({ left: 1, stragglers }), {
    ...on,
    nowMs: () => nowMs.shift() ?? 99_000,
  });
  expect(late.code).toBe(5);
  expect(late.err).toContain("db1.west.example.com (TARGET_UNAVAILABLE)");
  expect(late.out).toMatch(/straggler: +db1\.west\.example\.com: TARGET_UNAVAILABLE\n/u);
  const absent = Array.from({ length: 7 }, (_, at) => {
    return { envoy, hostname: `db${at}.example.com` as typeof hostname, why: "NOT_ARRIVED" };
  });
  const gone = await runAt("spanner bolt drain-status west-1", looks({ underway: 9, stragglers: absent }));
  expect(gone.out).toMatch(/not arrived: +db0\.example\.com, .*db4\.example\.com, 4 more, see -o json\n/u);
  const fresh = await runAt("spanner bolt drain-status west-1", looks({ underway: 9, stragglers: absent.slice(6) }));
  expect(fresh.out).toMatch(/not arrived: +db6\.example\.com, 8 more\n/u);
  const interrupted = await runAt("spanner bolt drain west-1 --wait", looks({}));
  expect(interrupted.code).toBe(3);
  expect(interrupted.err.includes("continues in the background")).toBe(true);
  const paused = await runAt("spanner bolt drain west-1 --wait", looks({}, { state: "paused" }), on);
  expect(paused.code).toBe(6);
  expect(paused.err.includes("DRAIN_STOPPED")).toBe(true);
});

test("a dry run of fencing says whether the bolt is fenced already", async () => {
  const fenced = (row: typeof genesis | null): Answers => {
    return (verb) => (verb === "status" ? statusAnswer() : json({ type: "fenced", target: west, row, dryRun: true }));
  };
  const line = "spanner bolt drain west-1 --dead --dry-run";
  expect((await runAt(line, fenced(null))).err).toContain("would fail over from west-1");
  expect((await runAt(line, fenced(genesis))).err).toContain("would leave west-1 fenced, as it is");
});

test("a server that restarts does not end the waiting", async () => {
  let looked = 0;
  const answers: Answers = (verb) => {
    if (verb === "status") return statusAnswer();
    if (verb !== "drain-status") return told();
    const refusal = { code: "UNREACHABLE", message: "west-1 cannot be reached." } as const;
    return looked++ < 2 ? json({ type: "refused", refusal, row: null }) : told(drained);
  };
  expect((await runAt("spanner bolt drain west-1 --wait", answers, on)).code).toBe(1);
  looked = -1;
  const ready: Answers = (verb, input) => (looked++ === 0 && verb === "drain-status" ? told() : answers(verb, input));
  expect((await runAt("spanner bolt drain west-1 --wait", ready, on)).code).toBe(0);
});

test("pause, resume and cancel are orders to that bolt", async () => {
  for (const verb of ["drain-pause", "drain-resume", "drain-cancel"] as const) {
    const { code, asked, out } = await runAt(`spanner bolt ${verb} west-1 --dry-run`, looks());
    expect(code).toBe(0);
    expect(asked[0]).toEqual({ verb, input: { bolt: "west-1", dryRun: true } });
    expect(out).toContain("dry run");
  }
  const done = { code: "DRAIN_DONE", message: "Every envoy has moved." } as const;
  const refused: Answers = () => json({ type: "refused", refusal: done, row: null });
  expect((await runAt("spanner bolt drain-cancel west-1", refused)).code).toBe(6);
});

test("a rate is a whole number a second", async () => {
  for (const rate of ["0", "fast", "1001/s", "2/min"]) {
    const { code, asked, err } = await runAt(`spanner bolt drain west-1 --rate ${rate}`, looks());
    expect({ code, asked }).toEqual({ code: 2, asked: [] });
    expect(err).toContain("--rate 20/s");
  }
});

test("T36 reassign says where the envoy goes, and ends with 6 when another bolt serves it", async () => {
  const placement = { fence: 0, generation: 2, owner: west };
  const moved: Answers = (verb) =>
    verb === "status" ? statusAnswer() : json({ type: "reassigned", envoy, hostname, placement, dryRun: false });
  const line = "spanner bolt reassign db1.west.example.com --from east-1 --to west-1";
  const done = await runAt(line, moved);
  expect(done.code).toBe(0);
  expect(done.asked[0]?.input).toEqual({ envoy: hostname, from: "east-1", to: "west-1", dryRun: false });
  expect(done.out).toMatch(/to: +west-1 /u);
  const refusal = { code: "PLACEMENT_CHANGED", message: "east-1 does not serve this envoy (any more)." } as const;
  const lost = await runAt(line, () => json({ type: "refused", refusal, row: null }));
  expect({ code: lost.code, out: lost.out }).toEqual({ code: 6, out: "" });
});

test("a rebalance that finds nobody to move says so, and one that does is under way", async () => {
  const order = (left: number): Answers => {
    const report = { bolt: west, state: "rebalancing", left, underway: 0, plan: [], stragglers: [] } as const;
    const bolts = [{ bolt: west, name: "west-1", report, missing: null }];
    return (verb) => (verb === "status" ? statusAnswer() : json({ type: "rebalance", bolts, complete: true }));
  };
  const idle = await runAt("spanner rebalance", order(0));
  expect({ code: idle.code, err: idle.err }).toEqual({ code: 0, err: "No misplaced envoy was found.\n" });
  expect((await runAt("spanner rebalance", order(1))).err).toContain("The rebalance is under way");
});

test("a rebalance is called stopped only if one ran", async () => {
  const stop = async (before: "active" | "rebalancing"): Promise<string> => {
    const answers: Answers = (verb) => {
      const state = verb === "rebalance-status" ? before : "active";
      const report = { bolt: west, state, left: 0, underway: 0, plan: [], stragglers: [] } as const;
      const bolts = [{ bolt: west, name: "west-1", report, missing: null }];
      return verb === "status" ? statusAnswer() : json({ type: "rebalance", bolts, complete: true });
    };
    return (await runAt("spanner rebalance --stop", answers)).err;
  };
  expect(await stop("active")).toBe("No rebalance is under way.\n");
  expect(await stop("rebalancing")).toBe("The rebalance is stopped.\n");
});

test("pins are set, shown with what they mean now, and taken away", async () => {
  const pin = {
    hostname,
    bolt: west,
    name: "west-1",
    state: "draining",
    row: genesis,
    by: east,
    byName: "east-1",
  } as const;
  const answers: Answers = (verb) => {
    if (verb === "status") return statusAnswer();
    if (verb === "pins") return json({ type: "pins", pins: [{ ...pin, wallMs: 0 }] });
    const bolt = verb === "pin" ? west : null;
    return json({ type: "pinned", hostname, bolt, row: genesis, dryRun: false });
  };
  const set = await runAt("spanner pin db1.west.example.com --to west-1", answers);
  expect({ code: set.code, input: set.asked[0]?.input }).toEqual({
    code: 0,
    input: { hostname, to: "west-1", dryRun: false },
  });
  expect(set.err).toContain("rebalance");
  expect((await runAt("spanner route pins", answers)).out).toMatch(/west-1 +draining: patterns decide +east-1/u);
  const gone = await runAt("spanner unpin db1.west.example.com", answers);
  expect({ code: gone.code, verb: gone.asked[0]?.verb }).toEqual({ code: 0, verb: "unpin" });
});

test.each([0, 1])("a rebalance that is waited for says what moved, unless it was stopped (%i left)", async (left) => {
  const { code, err } = await runAt("spanner rebalance --wait", (verb) => {
    const counts = verb === "rebalance" ? { left: 2, underway: 1 } : { left, underway: 0 };
    const report = { bolt: west, state: "active", ...counts, plan: [], stragglers: [] } as const;
    const bolts = [{ bolt: west, name: "west-1", report, missing: null }];
    return verb === "status" ? statusAnswer() : json({ type: "rebalance", bolts, complete: true });
  });
  expect(err.includes("Moved 3 envoys from west-1.")).toBe(left === 0);
  expect(code).toBe(left === 0 ? 0 : 6);
});

test("a rebalance that is waited for fails if a bolt has refused it, and names a bolt that keeps envoys", async () => {
  const report = { bolt: west, state: "active", left: 0, underway: 0, plan: [], stragglers: [] } as const;
  const answerOf = (changes: object | null) => {
    const bolts = [
      {
        bolt: west,
        name: "west-1",
        report: changes && { ...report, ...changes },
        missing: changes ? null : "STORAGE_READONLY",
      },
    ];
    return json({ type: "rebalance", bolts, complete: changes !== null });
  };
  const waitFor = (ordered: object | null, last: object) =>
    runAt("spanner rebalance --wait", (verb) =>
      verb === "status" ? statusAnswer() : answerOf(verb === "rebalance" ? ordered : last),
    );
  expect((await waitFor(null, { left: 2 })).code).toBe(3);
  const stragglers = [{ envoy: west, hostname: "db1.example.com", why: "BOLT_NOT_ACCEPTED" }];
  for (const last of [{ stragglers }, { barred: [east] }]) {
    const { code, err } = await waitFor({}, last);
    expect(code).toBe(3);
    expect(err).toContain("Some envoys stay on west-1");
  }
});

test("a wait without progress says once what it is waiting for", async () => {
  let nowMs = 0;
  const stuck = { left: 0, underway: 1, stragglers: [{ envoy, hostname, why: "NOT_ARRIVED" }] };
  const clock = { nowMs: () => nowMs, pause: async () => (nowMs += 20_000) < 100_000 };
  const { code, err } = await runAt("spanner bolt drain west-1 --wait", looks(stuck), clock);
  expect(code).toBe(3);
  expect(err.match(/Still waiting.*/gu)).toEqual([expect.stringContaining(`${hostname} (NOT_ARRIVED)`)]);
});

test("--wait ends with 0 without the machines that the drain does not wait for, and counts them", async () => {
  const { code, err } = await runAt(
    "spanner bolt drain west-1 --wait",
    looks({ ...drained, underway: 2, unawaited: 2 }),
  );
  expect(code).toBe(0);
  expect(err).toContain("except for 2 offline");
});
