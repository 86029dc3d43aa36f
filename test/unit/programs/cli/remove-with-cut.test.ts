/** `spanner bolt remove --cut` and its second order, with answers that the test decides. */
import { expect, test } from "vitest";
import { ClientRefused } from "../../../../src/programs/admin-api/client.ts";
import type { AnswerJson } from "../../../../src/programs/admin-api/verbs.ts";
import { east, runAt, type Answers } from "../../../support/cli-world.ts";

const row = "c".repeat(64);
const target = "d".repeat(64);
const line = `spanner bolt remove west-1 --cut ${row} --yes`;
const removed = { target, by: east, cut: [row], notAsked: [], waiting: 0, row: "e".repeat(64), dryRun: false };
const web = { envoy: "a".repeat(64), hostname: "web.example.com", isNameTaken: false };

function server(undo: () => AnswerJson): Answers {
  return (verb) => (verb === "remove" ? { answer: "removed", ...removed } : undo());
}

function undone(...envoys: (typeof web)[]): Answers {
  return server(() => ({ answer: "removals-undone", count: envoys.length, envoys, dryRun: false }));
}

test("the second order names the removed key, the cut and the time, and its machines are shown", async () => {
  const { code, out, err, asked } = await runAt(`${line} --removals-since 2026-03-01T12:00:00Z -o json`, undone(web));
  const input = { bolt: target, cut: [row], sinceMs: Date.UTC(2026, 2, 1, 12), dryRun: false };
  expect(code).toBe(0);
  expect(asked.slice(2, 3)).toEqual([{ verb: "removals-undo", input }]);
  expect(JSON.parse(out)).toEqual({
    ...removed,
    warnings: [],
    would: null,
    undoneRemovals: { count: 1, envoys: [web] },
  });
  expect(err).toContain("is let in again");
});

test("a dry run is one in both orders, and says who stays out", async () => {
  const { code, err, asked } = await runAt(`${line} --dry-run`, undone({ ...web, isNameTaken: true }));
  expect({ code, asked }).toMatchObject({
    code: 0,
    asked: [{ input: { dryRun: true } }, { input: { dryRun: true, sinceMs: null } }, { verb: "status" }],
  });
  expect(err).toContain("stays out");
  expect(err).toContain("Their machines are then no longer listed");
});

test.each([
  ["has nothing to undo", undone(), false],
  [
    "is gone after the first order",
    server(() => {
      throw new ClientRefused({ code: "UNREACHABLE", message: "No answer." });
    }),
    true,
  ],
])("a script sees the exit code and the fields of the removal alone if the server %s", async (_, answers, warns) => {
  const { code, out, err } = await runAt(`${line} -o json`, answers);
  expect(code).toBe(0);
  expect(JSON.parse(out)).toEqual({ ...removed, warnings: [], would: null });
  expect(err.includes("Warning")).toEqual(warns);
});

test("no second order follows without a cut, or after a refusal; a time without a cut is refused", async () => {
  const plain = await runAt("spanner bolt remove west-1 --yes", undone(web));
  const refused = await runAt(line, () => ({
    answer: "refused",
    refusal: { code: "CUT_INVALID", message: "No." },
    row: null,
  }));
  const timeAlone = await runAt("spanner bolt remove west-1 --removals-since 1970-01-01 --yes", undone(web));
  expect(
    [plain, refused, timeAlone].map(({ code, asked }) => [
      code === 0,
      asked.filter(({ verb }) => verb.startsWith("remov")).length,
    ]),
  ).toEqual([
    [true, 1],
    [false, 1],
    [false, 0],
  ]);
});

function puttingOut(membersLeft: number): Answers {
  const bolts = [{ bolt: east, name: "east-1", isThisServer: true, keptBy: target }];
  const statements = [{ row, signedMs: 0, says: "policy 2 of west-1" }];
  const undoes = { bolts, membersLeft, statements, statementCount: 1 };
  return (verb) =>
    verb === "remove"
      ? { answer: "removed", ...removed, preview: undoes }
      : { answer: "refused", refusal: { code: "NOT_A_MEMBER", message: "No." }, row: null };
}

test.each([
  ["--yes", 0, "CUT_INVALID"],
  ["--dry-run", 0, "CUT_INVALID"],
  ["-o json", 1, "CONFIRMATION_NEEDED"],
])("with %s and %d members left, what the cut undoes is shown before %s", async (option, left, refusal) => {
  const { err, asked } = await runAt(line.replace("--yes", option), puttingOut(left));
  expect(asked).toMatchObject([{ input: { dryRun: true } }]);
  for (const text of ["policy 2 of west-1", `east-1 (this server): to keep this bolt, use --cut ${target}`, refusal])
    expect(err).toContain(text);
});

test("a cut that puts this server out but leaves a member is carried out, and says so", async () => {
  const { code, err } = await runAt(line, puttingOut(1));
  expect(code).toBe(0);
  expect(err.includes("this server has lost its membership too")).toBe(true);
  expect(err.includes("upgraded")).toBe(false);
});

test("a list of runs does not call the removed bolt silent", async () => {
  const why = "it was removed, and its runs were not handed over";
  const bolts = [{ bolt: target, name: "west-1", source: "missing", ageMs: null, stand: null, why }] as const;
  const { code, err } = await runAt("runs list", () => ({
    answer: "runs",
    runs: [],
    next: null,
    complete: false,
    bolts,
  }));
  expect(code).toBe(3);
  expect(err).toMatch(/^ANSWERS_MISSING: .*was removed.*--since.*retention/su);
});

test("a removal says what stays valid, and what to do about bolts that did not answer", async () => {
  const { out } = await runAt(line, undone());
  expect(out).toMatch(/^still valid: +what it signed up to and including row c{10}$/mu);
  expect(out).not.toContain("no answer");
  const partial = await runAt("spanner bolt remove west-1 --yes", () => ({
    answer: "removed",
    ...removed,
    notAsked: ["north"],
  }));
  expect(partial.out).toMatch(/^no answer from: +north$/mu);
  expect(partial.err).toContain("need not repeat");
});

test("a time of day without a zone is warned of, and holds up no removal", async () => {
  const host = { localOffsetMs: () => 3_600_000 };
  const { code, err } = await runAt(`${line} --removals-since 2026-03-01T12:00`, undone(), host);
  expect(`${code} ${err}`).toMatch(/^0 .*read as UTC.*12:00\+01:00/su);
});

test("a time in the future is warned of, and the exit code stays", async () => {
  const future = await runAt(`${line} --removals-since 2099-01-01T00:00:00Z`, undone());
  expect({ code: future.code, err: future.err }).toEqual({
    code: 0,
    err: expect.stringContaining("is in the future") as unknown,
  });
  expect((await runAt(`${line} --removals-since 1970-01-01`, undone())).err).not.toContain("future");
});

test("a shortened cut is refused with the way to the full id", async () => {
  const { code, err, asked } = await runAt("spanner bolt remove west-1 --cut a20ff0d684 --yes", undone());
  expect({ code, asked }).toEqual({ code: 2, asked: [] });
  expect(err).toMatch(/^REQUEST_INVALID: .*audit export \| grep -o 'a20ff0d684/u);
});

test("with --removals-since the output says what stays removed, and does not ask for the option", async () => {
  expect((await runAt(`${line} --dry-run`, undone(web))).err).toContain("add --removals-since");
  const { err } = await runAt(`${line} --dry-run --removals-since 2020-01-01T00:00:00Z`, undone(web));
  expect(err).toContain("removed before 2020-01-01T00:00:00Z stay removed");
  expect(err).not.toContain("add --removals-since");
});
