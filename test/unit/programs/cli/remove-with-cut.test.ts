/** `spanner bolt remove --cut` and its second order, with answers that the test decides. */
import { expect, test } from "vitest";
import { ClientRefused } from "../../../../src/programs/admin-api/client.ts";
import type { AnswerJson } from "../../../../src/programs/admin-api/verbs.ts";
import { east, runAt, type Answers } from "../../../support/cli-world.ts";

const row = "c".repeat(64);
const target = "d".repeat(64);
const line = `spanner bolt remove west-1 --cut ${row} --yes`;
const removed = { target, by: east, cut: [row], notAsked: [], row: "e".repeat(64), dryRun: false };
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
  expect([code, asked.slice(1, 2)]).toEqual([0, [{ verb: "removals-undo", input }]]);
  expect(JSON.parse(out)).toEqual({ ...removed, would: null, undoneRemovals: { count: 1, envoys: [web] } });
  expect(err).toContain("is let in again");
});

test("a dry run is one in both orders, and says who stays out", async () => {
  const { code, err, asked } = await runAt(`${line} --dry-run`, undone({ ...web, isNameTaken: true }));
  expect([code, asked]).toMatchObject([
    0,
    [{ input: { dryRun: true } }, { input: { dryRun: true, sinceMs: null } }, { verb: "status" }],
  ]);
  expect(err).toContain("stays out");
  expect(err).toContain("that bolt's machines are not listed");
});

test.each([
  ["has nothing to undo", undone(), false],
  [
    "lacks the verb",
    server(() => ({ answer: "refused", refusal: { code: "NOT_FOUND", message: "Nothing." }, row: null })),
    true,
  ],
  [
    "is gone after the first order",
    server(() => {
      throw new ClientRefused({ code: "UNREACHABLE", message: "No answer." });
    }),
    true,
  ],
])(
  "RL-4 a script sees the exit code and the fields of the removal alone if the server %s",
  async (_, answers, warns) => {
    const { code, out, err } = await runAt(`${line} -o json`, answers);
    expect([code, JSON.parse(out), err.includes("Warning")]).toEqual([0, { ...removed, would: null }, warns]);
  },
);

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
