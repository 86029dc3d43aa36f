/** Tokens as operators see them: made at one bolt, listed and revoked at any. */
import { expect, test } from "vitest";
import type { Verdict } from "../../../../../../../sim/play/play.ts";
import type { AdminAnswer } from "../../../../../../../src/core/protocol/admin.ts";
import { enrollmentTokenId } from "../../../../../../../src/core/fleet-model/statement.ts";
import {
  enrollmentTokenLimits,
  type EnrollmentTokenTerms,
} from "../../../../../../../src/core/protocol/enrollment-tokens.ts";
import { enrolledRecord } from "../../../../../../../src/core/rooms/fleet/envoys/records/placement-transitions.ts";
import type { KeptEnrollmentToken } from "../../../../../../../src/core/rooms/fleet/envoys/state.ts";
import { rememberedTokens } from "../../../../../../../src/core/rooms/fleet/envoys/enrollment/enrollment-tokens.ts";
import { Roster } from "../../../../../../../src/core/roster/roster.ts";
import { expectedMax } from "../../../../../../../src/core/protocol/peer.ts";
import { hostOf } from "../../../../../../support/harness-agents.ts";
import { Harness } from "../../../../../../support/harness.ts";
import { askSim, advance } from "../../../../../../support/sim-fleet.ts";
import { playLines } from "../../../../../../support/play-lines.ts";
import { envoyOf } from "../../../../../../support/toy-signatures.ts";

const three = (): Verdict =>
  playLines([
    "name: three",
    "bolts: {count: 3, tier1: 5s, checkin: 5s}",
    "steps:",
    "  - {at: 0s, do: found, on: b1}",
    "  - {at: 1s, do: admit, bolts: [b2, b3], by: b1}",
    '  - {at: 30s, do: enroll, on: b2, hostname: "web1.b1.example.com"}',
    "settle: 20s",
  ]);
const listAt = (verdict: Verdict, on: string): Extract<AdminAnswer, { type: "token-list" }> => {
  const answer = askSim(verdict, on, { type: "token-list" });
  if (answer.type !== "token-list") throw new Error(JSON.stringify(answer));
  return answer;
};
const codeOf = (answer: AdminAnswer): string => (answer.type === "refused" ? answer.refusal.code : answer.type);

test("EN-7 a token is listed and revoked at any bolt, and lets nobody in, also after its maker has restarted", () => {
  const verdict = three();
  const { run } = verdict;
  const [door] = run.world.envoys[0]?.enrollment.endpoints ?? [];
  const made = askSim(verdict, "b2", { type: "token-create", pattern: "*", count: 5, ttlMs: 600_000, dryRun: false });
  if (made.type !== "token-created" || made.token === null || door === undefined) throw new Error("no token");
  const [newest, first, ...others] = listAt(verdict, "b3").tokens;
  expect(others).toEqual([]);
  expect(newest).toMatchObject({ pattern: "*", count: 5, issuerName: "b2", isRevoked: false });
  expect(first).toMatchObject({ pattern: "web1.b1.example.com" });
  const revoke = (dryRun: boolean): string =>
    codeOf(askSim(verdict, "b3", { type: "token-revoke", token: newest?.id.slice(0, 9) ?? "", terms: null, dryRun }));
  const comes = (hostname: string): boolean => {
    const agent = run.world.addEnvoy({ hostname, token: made.token as never, endpoints: [door] }, run.bolt("b2"));
    advance(verdict, 20);
    return agent.saved !== null;
  };
  expect(revoke(true)).toBe("token-revoked");
  expect(comes("web2.b1.example.com")).toBe(true);
  expect(revoke(false)).toBe("token-revoked");
  expect(revoke(false)).toBe("token-revoked");
  advance(verdict, 10);
  expect(comes("web3.b1.example.com")).toBe(false);
  expect(run.bolt("b1").bolt()?.ledger.held()).toBe(2);
  run.bolt("b2").crash(false);
  run.bolt("b2").start();
  advance(verdict, 20);
  expect(listAt(verdict, "b1").tokens.map(({ isRevoked }) => isRevoked)).toEqual([true, false]);
  expect(comes("web4.b1.example.com")).toBe(false);
  // The token has expired here, but the clock of this bolt may be ahead.
  advance(verdict, 600);
  askSim(verdict, "b2", { type: "token-create", pattern: "a", count: 1, ttlMs: 600_000, dryRun: false });
  run.bolt("b2").crash(false);
  run.bolt("b2").start();
  advance(verdict, 20);
  expect(run.bolt("b1").bolt()?.roster.profile(run.bolt("b2").id)?.message.revoked).toEqual([newest?.id]);
});

test("EN-7 T24 T28 of revoked tokens that have expired a bolt remembers the newest, as many as a PROFILE tells", () => {
  const token = (at: number): KeptEnrollmentToken => {
    const isOpen = at % 10 === 0;
    return { id: String(at), pattern: "*", count: 1, madeMs: 0, expiresMs: isOpen ? Infinity : 1, isRevoked: at > 9 };
  };
  const tokens = Array.from({ length: 300 }, (_, at) => token(at));
  const kept = rememberedTokens({ tokens } as never, { wallMs: 2, roster: Roster.create() } as never);
  const revoked = kept.filter(({ isRevoked }) => isRevoked);
  expect({ revoked: revoked.length, kept: kept.length }).toEqual({
    revoked: enrollmentTokenLimits.revoked,
    kept: enrollmentTokenLimits.revoked + 1,
  });
  expect(revoked.at(-1)?.id).toBe("299");
  expect(revoked.filter(({ expiresMs }) => expiresMs === Infinity)).toHaveLength(29);
});

test("what nobody made is unknown, and a maker that is away is named", () => {
  const verdict = three();
  expect(codeOf(askSim(verdict, "b1", { type: "token-revoke", token: "zz", terms: null, dryRun: false }))).toBe(
    "VOUCHER_UNKNOWN",
  );
  expect(codeOf(askSim(verdict, "b1", { type: "token-revoke", token: "", terms: null, dryRun: false }))).toBe(
    "token-revoked",
  );
  askSim(verdict, "b2", { type: "token-create", pattern: "a", count: 1, ttlMs: 600_000, dryRun: false });
  expect(codeOf(askSim(verdict, "b1", { type: "token-revoke", token: "", terms: null, dryRun: false }))).toBe(
    "VOUCHER_AMBIGUOUS",
  );
  verdict.run.bolt("b2").crash(false);
  advance(verdict, 10);
  expect(listAt(verdict, "b1")).toMatchObject({ tokens: [{ pattern: "a" }, { isRevoked: true }], missing: ["b2"] });
});

test("EN-7 with its text a token is revoked while its maker is away, and stays so when that is back", () => {
  const verdict = three();
  const { run } = verdict;
  const made = askSim(verdict, "b2", { type: "token-create", pattern: "*", count: 5, ttlMs: 600_000, dryRun: false });
  if (made.type !== "token-created" || made.token === null) throw new Error("no token");
  const { token, endpoints: doors } = made;
  const terms = { id: enrollmentTokenId(token), ...token.message };
  run.bolt("b2").crash(false);
  advance(verdict, 10);
  const revoke = (given: EnrollmentTokenTerms | null, dryRun: boolean): AdminAnswer =>
    askSim(verdict, "b3", { type: "token-revoke", token: terms.id, terms: given, dryRun });
  const comes = (hostname: string): boolean => {
    const agent = run.world.addEnvoy({ hostname, token, endpoints: doors }, run.bolt("b3"));
    advance(verdict, 20);
    return agent.saved !== null;
  };
  expect(codeOf(revoke(null, true))).toBe("token-revoked");
  expect(codeOf(revoke(terms, true))).toBe("token-revoked");
  expect(comes("web2.b1.example.com")).toBe(true);
  expect(revoke(terms, false)).toMatchObject({ token: { id: terms.id, issuerName: "b2", pattern: "*" } });
  advance(verdict, 10);
  expect(comes("web3.b1.example.com")).toBe(false);
  run.bolt("b3").crash(false);
  for (const name of ["b2", "b3"]) run.bolt(name).start();
  advance(verdict, 20);
  expect(listAt(verdict, "b1").tokens.map(({ id, isRevoked }) => [id === terms.id, isRevoked])).toEqual([
    [true, true],
    [false, false],
  ]);
  expect(comes("web4.b1.example.com")).toBe(false);
});

test("EN-7 more tokens can be revoked than a PROFILE names, and stay so after a restart", () => {
  const bolt = new Harness("north").bolt("north");
  for (let count = 0; count <= enrollmentTokenLimits.revoked; count++) {
    const made = bolt.execute({ type: "token-create", pattern: "*", count: 1, ttlMs: 600_000, dryRun: false });
    if (made.type !== "token-created" || made.token === null) throw new Error("no token");
    const token = enrollmentTokenId(made.token);
    expect(codeOf(bolt.execute({ type: "token-revoke", token, terms: null, dryRun: false }))).toBe("token-revoked");
  }
  bolt.crash();
  bolt.boot();
  const list = bolt.execute({ type: "token-list" });
  expect(list.type === "token-list" && new Set(list.tokens.map(({ isRevoked }) => isRevoked))).toEqual(new Set([true]));
});

test("a bolt has so many open tokens and no more", () => {
  const verdict = three();
  const make = (): string =>
    codeOf(askSim(verdict, "b3", { type: "token-create", pattern: "a", count: 1, ttlMs: 600_000, dryRun: false }));
  for (let made = 0; made < enrollmentTokenLimits.open; made++) make();
  expect(make()).toBe("TOO_MANY_VOUCHERS");
  expect(listAt(verdict, "b1")).toMatchObject({ more: true });
});

test("EN-7 a token counts as revoked once that is on disk, however often it is ordered", () => {
  const harness = new Harness("north");
  const bolt = harness.bolt("north");
  bolt.execute({ type: "token-create", pattern: "*", count: 1, ttlMs: 60_000, dryRun: false });
  const told = [1, 2].map(() => bolt.ask({ type: "token-revoke", token: "", terms: null, dryRun: false }));
  expect(told).toEqual([{ answer: null }, { answer: null }]);
  harness.settle();
  expect(told.map(({ answer }) => answer?.type)).toEqual(["token-revoked", "token-revoked"]);
});

test("who enrolled and never came is named at any bolt, holds a seat, and uses its token", () => {
  const verdict = three();
  const { run } = verdict;
  const [first] = run.world.envoys;
  if (first === undefined) throw new Error("no envoy");
  const hostname = "web2.b1.example.com";
  const made = askSim(verdict, "b2", {
    type: "token-create",
    pattern: hostname,
    count: 1,
    ttlMs: 600_000,
    dryRun: false,
  });
  if (made.type !== "token-created" || made.token === null) throw new Error("no token");
  const enrollment = { ...first.enrollment, hostname, token: made.token };
  run.world.addEnvoy(enrollment, run.bolt("b2")).crashAtWrite(0, true);
  advance(verdict, 10);
  const expectedAt = (on: string): AdminAnswer => askSim(verdict, on, { type: "expected" });
  const seatsAt = (on: string): AdminAnswer => askSim(verdict, on, { type: "licence" });
  expect(expectedAt("b2")).toMatchObject({
    envoys: [{ hostname, boltName: "b1", why: "enrolled" }],
    more: false,
    missing: [],
  });
  expect(seatsAt("b1")).toMatchObject({ licence: { expected: 1 } });
  expect(seatsAt("b2")).toMatchObject({ licence: { expected: 0 } });
  expect(listAt(verdict, "b3").tokens.map(({ used }) => used)).toEqual([1, 1]);
  // Once it is overdue, it holds its seat as an offline machine.
  const counted = run.bolt("b1").license()?.counted ?? 0;
  advance(verdict, 10);
  expect(seatsAt("b1")).toMatchObject({ licence: { counted: counted + 1, expected: 0 } });
  askSim(verdict, "b2", { type: "take-out", envoy: hostname, kind: "remove", dryRun: false });
  expect(expectedAt("b1")).toMatchObject({ envoys: [] });
  expect(seatsAt("b1")).toMatchObject({ licence: { expected: 0 } });
});

test("as many of a bolt as one answer holds are named, and only beyond that there are said to be more", () => {
  const told = (count: number): unknown => {
    const bolt = new Harness("north").bolt("north");
    bolt.crash();
    for (let at = 0; at < count; at++) {
      const newcomer = { envoy: envoyOf(`web${at}`), hostname: hostOf(`web${at}`), last: null };
      bolt.write([{ type: "envoy", record: enrolledRecord(undefined, newcomer, "v1", bolt.id), assignment: null }]);
    }
    bolt.boot();
    const answer = bolt.execute({ type: "expected" });
    if (answer.type !== "expected") throw new Error(answer.type);
    return [answer.envoys.length, answer.more];
  };
  expect(told(0)).toEqual([0, false]);
  expect(told(expectedMax - 1)).toEqual([expectedMax - 1, false]);
  expect(told(expectedMax)).toEqual([expectedMax - 1, true]);
});
