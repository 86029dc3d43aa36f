/** What a standby says of its lost primary, before and after the promotion. */
import { expect, test } from "vitest";
import { fleetFindings } from "../../../../src/adapters/checks/fleet-checks.ts";
import { tokenNotes } from "../../../../src/adapters/wording/journal-text.ts";
import { noEnvoys } from "../../../../src/core/protocol/fleet.ts";
import type { AnswerJson } from "../../../../src/programs/admin-api/verbs.ts";
import { fieldsOf } from "../../../../src/programs/cli/session.ts";
import {
  boltReport,
  east,
  envoyReport,
  envoysAnswer,
  json,
  runAt,
  standingBy,
  statusAnswer,
  west,
} from "../../../support/cli-world.ts";

const counted = (envoys: number) => ({ ...noEnvoys, envoys, converged: envoys });
const left = envoyReport(3, { bolt: west, boltName: "west-1", unserved: "removed" });

/** The last heartbeat of west-1 had one of its three machines. After the promotion two have moved. */
function standby(isPromoted: boolean, order = 0): AnswerJson {
  const whole = { position: 7, upToMs: 1, sync: "one" } as const;
  const copy = { primary: west, whole, isSeeding: false, bytes: 1, problem: null, ageMs: 0 };
  const waiting = { bolt: west, name: "west-1", counters: counted(1), enrolled: 0, hostnames: [left.hostname] };
  return statusAnswer({
    ...standingBy,
    pair: { ...standingBy.pair, primaries: standingBy.pair.primaries.map((one) => ({ ...one, copy })) },
    bolts: [
      boltReport({ order, linkUp: false, marks: isPromoted ? ["fenced"] : [], counters: counted(1) }),
      boltReport({ id: east, name: "east-1", order: 1, linkUp: null, counters: counted(isPromoted ? 2 : 0) }),
    ],
    ...(isPromoted && { adopted: { [west]: 2 }, unserved: [{ ...waiting, why: "dead" }] }),
  });
}

test.each([
  [false, "1 to take over (the primary's last count;"],
  [true, " 1 to take over\n"],
])("the machines to come, promoted: %s", async (isPromoted, says) => {
  expect((await runAt("peer status", () => standby(isPromoted))).out).toContain(says);
});

test("the advice to remove a server names the recovery key if that is needed", async () => {
  expect((await runAt("peer status", () => standby(true))).out).toContain("remove west-1 --recovery-key-file FILE\n");
  expect((await runAt("peer status", () => standby(true, 2))).out).toContain("remove west-1\n");
});

test("the question before a removal knows of the promotion", async () => {
  const questions: string[] = [];
  const confirm = async (question: string): Promise<boolean> => {
    questions.push(question);
    return false;
  };
  for (const isPromoted of [false, true])
    await runAt("peer remove west-1", () => standby(isPromoted), { canConfirm: true, confirm });
  expect(questions[0]).toContain("tokens would be cancelled");
  expect(questions[1]).toContain("tokens would be preserved in the copy on server east-1");
});

test("a list says that the newest machines of a silent bolt may be lacking", async () => {
  const expected = json({ type: "expected", envoys: [], more: false, missing: ["west-1"] });
  for (const isPromoted of [false, true]) {
    const answers: Record<string, AnswerJson> = { expected, status: standby(isPromoted) };
    const { err } = await runAt("envoys list", (verb) => answers[verb] ?? envoysAnswer([]));
    expect(err.includes("Server west-1 did not answer, so its machines")).toBe(!isPromoted);
  }
});

test("a machine of a former bolt is not called online, except for scripts", async () => {
  const source = {
    bolt: west,
    name: "west-1",
    source: "cache",
    ageMs: 9,
    version: null,
    why: null,
    isFinal: true,
  } as const;
  const list = json({ type: "envoys", envoys: [left], next: null, complete: true, vector: "", bolts: [source] });
  expect((await runAt("envoys list", () => list)).out).toMatch(
    /none +unknown .*cache: +the data from the former server west-1/su,
  );
  expect((await runAt("envoys list --no-headers", () => list)).out).toMatch(/none\s+online/u);
});

test("a push by pattern names the machines that no bolt could ask", async () => {
  const report = { counts: { delivered: 0, queued: 0, unreachable: 0 }, envoys: [], unknown: [] };
  const pushed = json({ type: "pushed", report, missing: [], dryRun: false });
  const answers = (verb: string): AnswerJson => (verb === "envoys" ? envoysAnswer([left]) : pushed);
  expect((await runAt("force-push --pattern *", answers)).out).toMatch(/^not asked: +web-3/mu);
  const { out } = await runAt("force-push --pattern * -o json", answers);
  expect(JSON.parse(out)).toMatchObject({ notAsked: { hostnames: [left.hostname], more: false } });
});

test("converged machines that lack the live policy, or a bolt, are mentioned", () => {
  const here = { pending: 0, noPolicy: 0 };
  const machines = { total: 3, applied: 2, pending: 1, noPolicy: 0, noPolicyHostnames: [], here, uncounted: [] };
  expect(fleetFindings({ ...fieldsOf("status", standby(true)).status, machines }, {})[1]?.says).toBe(
    "3 of 3 envoys converged in their last run; 1 has yet to apply the live policy; counted as last known: 1 unserved envoy",
  );
});

test("an inherited token that is good comes with the install line of this server", () => {
  const token = { issuer: west, issuerName: "west-1", keptBy: "east-1", heir: "east-1" };
  const notes = (isRevoked: boolean) => tokenNotes({ vouchers: [{ ...token, isRevoked }], install: "LINE" }).join();
  expect(notes(false).includes("LINE")).toBe(true);
  expect(notes(true).includes("LINE")).toBe(false);
});
