/** `envoys remove` with filters, with answers that the test decides. Now is 2026-03-02. */
import { expect, test } from "vitest";
import type { AnswerJson } from "../../../../src/programs/admin-api/verbs.ts";
import type { EnvoyReport } from "../../../../src/core/protocol/envoys.ts";
import { ClientRefused } from "../../../../src/programs/admin-api/client.ts";
import { east, envoyReport, json, runAt, type Answers } from "../../../support/cli-world.ts";

const day = 86_400_000;
const nowMs = Date.UTC(2026, 2, 2);

/** Envoys by how many days ago their bolt saw them last; null: it does not say. */
function fleet(days: readonly (number | null)[]): Answers {
  const offline = (ago: number | null, at: number): EnvoyReport =>
    envoyReport(at, { reachability: "offline", offlineSinceMs: ago === null ? null : nowMs - ago * day });
  return (verb, input): AnswerJson => {
    const { cursor, dryRun } = input as { cursor: string | null; dryRun: boolean };
    if (verb === "envoys-remove") return { answer: "envoys-removed", refused: [], dryRun };
    // Two to a page.
    const from = Number(cursor ?? 0);
    const next = from + 2 < days.length ? String(from + 2) : null;
    const envoys = days.map(offline).slice(from, from + 2);
    return json({ type: "envoys", envoys, next, complete: true, vector: "", bolts: [] });
  };
}

const pagesIn = (asked: readonly { verb: string; input: unknown }[]): readonly number[][] =>
  asked.flatMap(({ verb, input }) =>
    verb === "envoys-remove" ? [(input as { envoys: string[] }).envoys.map((key) => Number.parseInt(key, 16))] : [],
  );
const removedIn = (asked: Parameters<typeof pagesIn>[0]): readonly number[] => pagesIn(asked).flat();

test("those that were silent for so long are taken out, on all pages, and no others", async () => {
  const line = "envoys remove --reachability offline --since 7d";
  const { code, out, err, asked } = await runAt(`${line} --yes`, fleet([8, 6.9, null, 30, 7]));
  expect(code).toBe(3);
  expect(removedIn(asked)).toEqual([0, 3, 4]);
  expect(asked[0]).toMatchObject({ verb: "envoys", input: { reachability: "offline", source: "fanout" } });
  expect(out).toMatch(/^web-3\.east\.example\.com +east-1 +30 d +-$/mu);
  expect(err).toContain("Taken out of the fleet: 3 envoys.");
  const none = await runAt(`${line} --yes -o json`, fleet([1]));
  expect(none.code).toBe(0);
  expect(JSON.parse(none.out)).toEqual({ envoys: [], dryRun: false, would: null });
});

test("a dry run asks the server what would go, and needs no confirmation", async () => {
  const dry = await runAt("envoys remove --status converged --dry-run -o json", fleet([null, null]));
  expect(dry.code).toBe(0);
  expect(dry.asked.slice(1).map(({ input }) => input)).toEqual([
    { envoys: [envoyReport(0).envoy, envoyReport(1).envoy], dryRun: true },
  ]);
  expect(JSON.parse(dry.out)).toMatchObject({ dryRun: true, would: "take 2 envoys out of the fleet" });
});

test("the dead bolt of unserved envoys is not missed when they are removed", async () => {
  const source = { bolt: east, name: "east-1", source: "missing", ageMs: null, stand: null, why: "unreachable" };
  const answers: Answers = async (verb, input) => {
    const answer = await fleet([null])(verb, input);
    return verb === "envoys" ? ({ ...answer, complete: false, bolts: [source] } as AnswerJson) : answer;
  };
  const codeOf = async (filter: string) => (await runAt(`envoys remove ${filter} --yes`, answers)).code;
  expect(await codeOf("--unserved")).toBe(0);
  expect(await codeOf("--failing")).toBe(3);
});

test("CL-3 without a filter, with a name beside one, or unconfirmed nothing is asked", async () => {
  const lines = {
    "envoys remove --yes": "BAD_USAGE",
    "envoys remove web-1 --status failed --yes": "BAD_USAGE",
    "envoys remove --since soon --yes": "BAD_USAGE",
    "envoys remove --since 2026-03-03 --yes": "BAD_USAGE",
    "envoys remove --since 7d --reachability online --yes": "BAD_USAGE",
    "envoys remove --since 7d --unserved --yes": "BAD_USAGE",
    "envoys remove --status failed": "CONFIRMATION_NEEDED",
  };
  for (const [line, refusal] of Object.entries(lines)) {
    const { code, err, asked } = await runAt(line, fleet([9]));
    expect({ line, code, asked }).toEqual({ line, code: 2, asked: [] });
    expect(err).toContain(refusal);
  }
});

test("CL-3 at a terminal the question says whom it is about, and no leaves all of them", async () => {
  const questions: string[] = [];
  const confirm = async (question: string): Promise<boolean> => {
    questions.push(question);
    return false;
  };
  const { code, asked } = await runAt("envoys remove --since 7d", fleet([9, 9, 9, 9, 9]), {
    canConfirm: true,
    confirm,
  });
  expect(code).toBe(2);
  expect(removedIn(asked)).toEqual([]);
  expect(questions).toEqual([
    expect.stringMatching(/^Take web-0\S+, web-1\S+, web-2\S+ and 2 more out of the fleet\?/u),
  ]);
});

test("a machine that only a copy shows as silent may be back, and stays", async () => {
  const source = { bolt: east, name: "east-1", source: "cache", ageMs: 9_000, stand: null, why: "unreachable" };
  const answers: Answers = async (verb, input) =>
    ({ ...(await fleet([30])(verb, input)), bolts: [source] }) as AnswerJson;
  const { out, asked } = await runAt("envoys remove --since 7d --yes -o json", answers);
  expect(removedIn(asked)).toEqual([]);
  expect(JSON.parse(out)).toMatchObject({ skipped: [{ why: "last-seen-unknown" }] });
});

test("one refusal does not keep the others", async () => {
  const refusal = { code: "OWNER_UNAVAILABLE", message: "west-1 does not answer." };
  const answers: Answers = (verb, input) =>
    verb === "envoys-remove"
      ? ({ answer: "envoys-removed", refused: [{ envoy: envoyReport(1).envoy, refusal }], dryRun: false } as AnswerJson)
      : fleet([9, 9, 9])(verb, input);
  const { code, out, err } = await runAt("envoys remove --since 7d --yes", answers);
  expect(code).toBe(5);
  expect(out).toMatch(/^web-1\S+ .* OWNER_UNAVAILABLE$/mu);
  expect(err).toMatch(/Taken out of the fleet: 2 envoys.*OWNER_UNAVAILABLE: 1 envoy of 3 could not be removed\./su);
});

test("many go in pages, with progress; a server that is gone ends it with what was done", async () => {
  let pages = 0;
  const answers: Answers = (verb, input) => {
    if (verb === "envoys-remove" && ++pages === 3)
      throw new ClientRefused({ code: "NO_ANSWER", message: "The server does not answer." });
    return fleet(Array(350).fill(9))(verb, input);
  };
  const host = { nowMs: () => nowMs + pages * 1_500 };
  const { code, out, err, asked } = await runAt("envoys remove --since 7d --yes", answers, host);
  expect(code).toBe(5);
  expect(pagesIn(asked).map(({ length }) => length)).toEqual([100, 100, 100]);
  expect(err).toMatch(/^Done so far: 200 of 350\.\nTaken out of the fleet: 200 envoys\./u);
  expect(out).toContain("web-199.");
});

test("the progress does not count a refused envoy as done", async () => {
  let pages = 0;
  const refusal = { code: "OWNER_UNAVAILABLE", message: "west-1 does not answer." };
  const answers: Answers = (verb, input) => {
    if (verb !== "envoys-remove") return fleet(Array(250).fill(9))(verb, input);
    const refused = ++pages === 1 ? [] : (input as { envoys: string[] }).envoys.map((envoy) => ({ envoy, refusal }));
    return { answer: "envoys-removed", refused, dryRun: false } as AnswerJson;
  };
  const { err } = await runAt("envoys remove --since 7d --yes", answers, { nowMs: () => nowMs + pages * 1_500 });
  expect(err).toMatch(/^Done so far: 100 of 250; 100 failed\.\n/u);
});

test("QU-120 a moving envoy is removed once it is overdue, and those that are skipped are named", async () => {
  const moving = { from: east, fromName: "west-1", sinceMs: null };
  const overdue = { moving: { ...moving, isOverdue: true }, offlineSinceMs: nowMs - 9 * day } as const;
  const envoys = [overdue, { moving }, {}].map((one, at) => envoyReport(at, one));
  const answers: Answers = (verb, input) =>
    verb === "envoys"
      ? json({ type: "envoys", envoys, next: null, complete: true, vector: "", bolts: [] })
      : fleet([])(verb, input);
  const { code, out, err, asked } = await runAt("envoys remove --since 7d --yes -o json", answers);
  expect(code).toBe(3);
  expect(err).toContain("REMOVAL_INCOMPLETE");
  expect(removedIn(asked)).toEqual([0]);
  expect(JSON.parse(out)).toMatchObject({ skipped: [{ why: "moving" }, { why: "last-seen-unknown" }] });
  expect(err).toMatch(/Skipped 1 envoy \(web-1.*\nSkipped 1 envoy \(web-2/u);
});
