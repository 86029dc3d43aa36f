/** The machine's own guard, with a machine that the bad catalog cuts off or makes unhealthy. */
import { expect, test } from "vitest";
import { Guard } from "../../../../src/core/agent/guard.ts";
import type { ApplyRequest } from "../../../../src/core/driver/agent-driver.ts";
import type { AgentReply, AgentRequest, ServedReply } from "../../../../src/core/fleet-model/agent.ts";
import { firstPlacement } from "../../../../src/core/fleet-model/placement.ts";
import type { Run } from "../../../../src/core/fleet-model/run.ts";
import { required } from "../../../../src/core/kernel/assert.ts";
import { ofMs } from "../../../../src/core/kernel/time.ts";
import { decodeGuard, encodeGuard } from "../../../../src/core/wire/agent-state.ts";
import {
  AgentHarness,
  catalog,
  counts,
  east,
  fallback,
  intervalMs,
  north,
  same,
  savedAt,
} from "../../../support/agent-harness.ts";

const silenceMs = 10 * intervalMs;
const sick = {
  ...counts(1, 1),
  outcomes: [{ id: "health web", result: "failed", detail: "HEALTH_FAILED: no" }],
} as const;

/** A machine with a firewall that lets open connections through. Its bolt serves version 1 at first. */
class Site extends AgentHarness {
  harm: "closes the firewall" | "unhealthy" | null = null;
  isBoltDown = false;
  /** Whether the last bolt of its fallback list answers while its own is down. */
  isOtherUp = false;
  served: { version: number; digit: string; withdrawn?: number[] } & Partial<ServedReply> = { version: 1, digit: "1" };
  /** The catalog of each run by its digit, and what it did for the guard. */
  readonly runs: string[] = [];
  readonly reported: Run[] = [];
  /** How long each request could wait for a handshake, and the run before it. */
  readonly handshakes: { run: string | undefined; ms: number }[] = [];
  #isConnected = false;

  constructor(isOnce = false, others: typeof fallback | null = null) {
    super({ saved: { ...savedAt(firstPlacement(east)), fallback: others }, isOnce, interval: ofMs(intervalMs) });
    this.respond = (request) => this.#answer(request);
    this.pass(2 * intervalMs);
  }

  stage(version: number, digit: string, base = "1"): void {
    this.served = { version, digit, guard: { silenceMs, base: base.repeat(32) } };
  }

  disconnect(): void {
    this.#isConnected = false;
  }

  override apply(request: ApplyRequest): void {
    const digit = request.catalog.fingerprint.slice(0, 1);
    const step = `${digit} ${request.guard?.type ?? "plain"}`;
    if (this.runs.at(-1) !== step) this.runs.push(step);
    this.outcome = this.harm === "unhealthy" && digit === "b" ? sick : { ...counts(0), outcomes: [] };
    super.apply(request);
  }

  #answer(request: AgentRequest): AgentReply | null {
    this.handshakes.push({ run: this.runs.at(-1), ms: this.agent.handshakeMs() });
    const isClosed = this.harm === "closes the firewall" && this.runs.at(-1)?.startsWith("b") === true;
    if (this.isOtherUp && this.sent.at(-1)?.door.bolt === north) return same;
    if (this.isBoltDown || (isClosed && !this.#isConnected)) return null;
    this.#isConnected = true;
    if (request.type === "report") {
      this.reported.push(request.run);
      return { type: "noted", last: request.run.number };
    }
    const { digit, version, withdrawn = [], ...more } = this.served;
    if (request.type === "check-in" && request.fingerprint === digit.repeat(32)) return { ...same, ...more };
    return { ...same, ...more, type: "policy", version, withdrawn, catalog: digit === "" ? null : catalog(digit) };
  }
}

test("a version that closes the firewall is taken back after the time, and stays refused across a restart", () => {
  const site = new Site();
  site.harm = "closes the firewall";
  site.stage(2, "b");
  site.pass(silenceMs);
  expect(site.runs).toEqual(["1 plain", "b keep"]);
  site.pass(4 * intervalMs);
  expect(site.runs).toEqual(["1 plain", "b keep", "1 undo"]);
  expect(site.reported.at(-1)).toMatchObject({ fingerprint: "1".repeat(32), refusedPolicy: 2 });
  expect(site.refused?.why).toMatch(/^POLICY_TAKEN_BACK: This machine reverted version 2, because it reached no bolt/u);
  const guard = required(site.work?.guard, "no guard is saved");
  expect(decodeGuard(encodeGuard(guard))).toMatchObject({ ...guard, before: { version: 1 } });
  site.served = { version: 2, digit: "b" };
  site.restart();
  site.pass(silenceMs);
  expect(site.runs.at(-1)).toBe("1 undo");
  expect(site.refused?.version).toBe(2);
  site.stage(3, "3");
  site.pass(2 * intervalMs);
  expect(site.runs.at(-1)).toBe("3 keep");
  expect(site.refused).toBe(null);
  expect(site.reported.at(-1)?.refusedPolicy).toBe(undefined);
});

test.each([
  ["unhealthy", ["1 plain", "b keep", "b plain"]],
  ["closes the firewall", ["1 plain", "b keep", "1 undo"]],
] as const)("WV-134 a late guard, with a version that is %s, gives the runs %j", (harm, runs) => {
  const site = new Site();
  site.harm = harm;
  site.served = { version: 2, digit: "b", guard: { silenceMs, base: "", isLate: true } };
  site.pass(2 * intervalMs);
  expect(decodeGuard(encodeGuard(required(site.work?.guard, "no guard is saved")))).toMatchObject({ isLate: true });
  site.served = { version: 2, digit: "b" };
  site.pass(silenceMs + 4 * intervalMs);
  expect(site.runs).toEqual(runs);
  expect(site.refused?.why ?? "").not.toContain("rollout");
});

test.each([
  ["with parts of files a machine keeps", true, ["1 plain", "b keep"]],
  ["without any it takes back", false, ["1 plain", "b keep", "1 undo"]],
])("WV-131 while no check-in is answered, %s the version", (_, hasParts, runs) => {
  const site = new Site();
  site.stage(2, "b");
  site.pass(2 * intervalMs);
  site.isBoltDown = true;
  for (let count = 0; count < 30; count++) {
    site.pass(intervalMs);
    if (hasParts) site.agent.onDownloading();
  }
  expect(site.runs.slice(0, 3)).toEqual(runs);
});

test("WV-131 a part of a file ends the silence so far, and a rollback that has not begun", () => {
  const site = new Site();
  site.stage(2, "b");
  site.pass(2 * intervalMs);
  const guard = new Guard(required(site.work?.guard, "it guards the version"), false);
  const failAt = (...moments: number[]): void => {
    for (const ms of moments) guard.onUnheard(ofMs(ms), 0);
    guard.onNoneAnswered();
  };
  failAt(0);
  guard.onDownloading();
  failAt(silenceMs, 2 * silenceMs - 1);
  expect(guard.isTrialDue()).toBe(false);
  guard.onDownloading();
  failAt(2 * silenceMs, 3 * silenceMs - 1);
  expect(guard.isTrialDue()).toBe(false);
  failAt(3 * silenceMs);
  expect(guard.isTrialDue()).toBe(true);
  guard.onDownloading();
  expect(guard.isTrialDue()).toBe(false);
});

test("an agent that a timer starts takes it back too", () => {
  const site = new Site(true);
  site.harm = "closes the firewall";
  site.stage(2, "b");
  const startsUntil = (run: string): number => {
    let starts = 0;
    for (; site.runs.at(-1) !== run && starts < 20; starts++) {
      site.restart();
      site.pass(1);
    }
    return starts;
  };
  expect(startsUntil("b keep")).toBe(1);
  expect(startsUntil("1 undo")).toBe(10);
});

test("when the bolt is down, the version is taken again, tried ever less often, and never blamed", () => {
  const site = new Site();
  site.stage(2, "2");
  site.pass(2 * intervalMs);
  site.isBoltDown = true;
  site.pass(3 * silenceMs);
  expect(site.runs).toEqual(["1 plain", "2 keep", "1 undo", "2 keep"]);
  site.pass(4 * silenceMs);
  expect(site.runs.slice(4)).toEqual(["1 undo", "2 keep"]);
  site.isBoltDown = false;
  site.pass(2 * intervalMs);
  expect(site.reported.filter(({ refusedPolicy }) => refusedPolicy !== undefined)).toEqual([]);
  expect(site.reported.flatMap(({ outcomes }) => outcomes.map(({ detail }) => detail))).toContain(
    "version 2 is taken again, since no bolt answered without it either",
  );
});

test("a machine whose own bolt is down asks all others before it goes back", () => {
  const site = new Site(false, fallback);
  site.served = { version: 2, digit: "2", guard: { silenceMs: 5_000, base: "1".repeat(32) } };
  site.pass(2 * intervalMs);
  site.isBoltDown = site.isOtherUp = true;
  site.pass(10 * intervalMs);
  expect({ runs: site.runs, refused: site.refused }).toEqual({ runs: ["1 plain", "2 keep"], refused: null });
});

test("an agent waits ever longer for a handshake, but not while its guard asks all bolts", () => {
  const site = new Site();
  site.stage(2, "2");
  site.pass(2 * intervalMs);
  site.isBoltDown = true;
  site.pass(3 * silenceMs);
  const waitsAfter = (run: string) => site.handshakes.flatMap((one) => (one.run === run ? one.ms : []));
  expect(Math.max(...waitsAfter("2 keep"))).toBeGreaterThan(5_000);
  expect(new Set(waitsAfter("1 undo"))).toEqual(new Set([5_000]));
});

test("a failing test of health takes the version back at once, and an operator's push has it tried again", () => {
  const site = new Site();
  site.harm = "unhealthy";
  site.stage(2, "b");
  site.pass(2 * intervalMs);
  expect(site.runs).toEqual(["1 plain", "b keep", "1 undo"]);
  expect(site.reported.at(-1)?.outcomes[0]?.detail).toContain('its resource "health web" failed (HEALTH_FAILED: no)');
  site.harm = null;
  site.served = { ...site.served, push: 1 };
  site.agent.onPush();
  expect(site.runs.at(-1)).toBe("b keep");
  expect(site.refused).toBe(null);
});

test("a guarded agent says at its check-ins that it has a run to report", () => {
  const site = new Site();
  const answer = required(site.respond, "no bolt answers");
  site.respond = (request) => (request.type === "report" ? null : answer(request));
  site.stage(2, "2");
  site.pass(3 * intervalMs);
  expect(site.requests().findLast(({ type }) => type === "check-in")).toMatchObject({ owesReport: true });
});

test("a test of health that failed before says nothing of the version", () => {
  const site = new Site();
  site.harm = "unhealthy";
  site.served = { version: 2, digit: "b" };
  site.pass(2 * intervalMs);
  site.outcome = sick;
  site.apply = (request) => AgentHarness.prototype.apply.call(site, request);
  site.stage(3, "3", "b");
  site.pass(3 * intervalMs);
  expect({ version: site.applied.at(-1)?.version, phase: site.work?.guard?.phase }).toEqual({
    version: 3,
    phase: "proven",
  });
});

test.each([
  ["an abort", { version: 4, digit: "1", withdrawn: [2, 3] }, ["1 undo", "1 plain"]],
  ["a rollback to an older version", { version: 4, digit: "0", withdrawn: [1, 2, 3] }, ["0 undo", "0 plain"]],
  ["an abort that leaves no policy", { version: 4, digit: "", withdrawn: [2, 3] }, [expect.stringContaining("undo")]],
  ["a publish without a plan", { version: 4, digit: "4" }, ["4 plain"]],
  ["the end of the rollout", { version: 3, digit: "3" }, ["3 plain"]],
])("two versions of a rollout have one guard, which ends with %s", (_, served, runs) => {
  const site = new Site();
  for (const version of [2, 3]) {
    site.stage(version, String(version));
    site.pass(2 * intervalMs);
  }
  expect(site.work?.guard).toMatchObject({ since: 2, before: { version: 1 } });
  site.served = served;
  site.pass(3 * intervalMs);
  expect(site.runs.slice(3)).toEqual(runs);
  expect(site.work?.guard).toBe(undefined);
});

test("with authors on, the guard goes back to no catalog that they have not signed", () => {
  const beforeIf = (wasSigned: boolean): string | undefined => {
    const site = new Site();
    site.stage(2, "2");
    site.served = { ...site.served, checked: { refused: null, wasSigned } };
    site.pass(2 * intervalMs);
    return site.work?.guard?.before.catalog.fingerprint;
  };
  expect([true, false].map((wasSigned) => beforeIf(wasSigned) === "1".repeat(32))).toEqual([true, false]);
});

test("a signed candidate is guarded, although a crash came before its guard was saved", () => {
  const site = new Site();
  const work = required(site.work, "nothing is saved");
  site.work = { ...work, policy: { version: 2, catalog: catalog("b") }, replaced: work.policy };
  site.stage(2, "b");
  site.restart();
  site.pass(2 * intervalMs);
  expect(site.runs).toEqual(["1 plain", "b keep"]);
});

test("an abort takes the version back, although a crash came between the writes of its guard and its policy", () => {
  const site = new Site();
  site.stage(2, "b");
  site.pass(2 * intervalMs);
  const work = required(site.work, "nothing is saved");
  const guard = required(work.guard, "there is no guard");
  site.work = { ...work, guard: { ...guard, fingerprint: catalog("1").fingerprint, phase: "aborted" } };
  site.served = { version: 3, digit: "1", withdrawn: [2] };
  site.restart();
  site.pass(2 * intervalMs);
  expect(site.runs.slice(0, 3)).toEqual(["1 plain", "b keep", "1 undo"]);
});

test("after a good first run, only the second failed run in a row takes a version back", () => {
  const site = new Site(true);
  const startWith = (harm: Site["harm"]): void => {
    site.harm = harm;
    site.restart();
    site.pass(1);
  };
  site.stage(2, "b");
  for (const harm of [null, "unhealthy", null, "unhealthy"] as const) startWith(harm);
  expect(site.runs).toEqual(["1 plain", "b keep"]);
  startWith("unhealthy");
  expect(site.refused?.why).toContain('"health web" failed');
});
