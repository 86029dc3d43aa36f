/**
 * The rules of standbys in models that are searched to the end of their bounds: together they keep every promise, and
 * each is needed. VIGO_MODEL_BOUNDS=wide searches further, for minutes.
 */
import { expect, test } from "vitest";
import { CopyModel } from "./copy-model.ts";
import { explore, type Model } from "./explore.ts";
import { newcomersModel, pairingModel, publishModel, standbysModel } from "./order-models.ts";
import { checkModel, seedModel } from "./page-models.ts";
import { ResumeModel } from "./resume-model.ts";
import { ServingModel } from "./serving-model.ts";

const more = process.env["VIGO_MODEL_BOUNDS"] === "wide" ? 1 : 0;
const everyFault = { writes: 2 + 2 * more, crashes: 1, breaks: 1, overflows: 1, primaryImages: 1, standbyImages: 1 };
/** Two histories have to differ before the log begins. */
const longFork = { ...everyFault, writes: 3, crashes: 0, breaks: 0, standbyImages: 0 };
const servingBounds = {
  takeovers: 1 + 2 * more,
  fences: 2 + more,
  handOvers: more,
  lostAnswers: 0,
  boltImages: 0,
  agentImages: 0,
};

function expectFinding<State extends object>(model: Model<State>, wanted: string | null): void {
  const { violation, trace, states } = explore(model);
  expect(violation, `${states} states; ${trace.join("; ")}`).toBe(wanted);
}

test.for(["none", "one"] as const)("SB-6 SB-8 the copy keeps its promises with sync: %s", (sync) => {
  for (const bounds of [everyFault, longFork]) expectFinding(new CopyModel(sync, bounds), null);
});

test.for([
  ["digests", "none", "the copy was wiped"],
  ["timelines", "none", "the copy was wiped"],
  ["sending only what is committed", "one", "the copy has what the primary never had"],
  ["answers bound to their stream", "one", "the copy lacks an acknowledged write"],
  ["the wait at a start", "one", "the copy lacks an acknowledged write"],
  ["taking back", "one", "the two have diverged"],
  ["seeding aside", "one", "the standby has half a copy"],
  ["the order to reseed", "none", "the copy was wiped"],
  ["the wait for a lost database", "none", "the two have diverged"],
  ["the standby's remembered key", "one", "the two have diverged"],
  ["the wait after a broken restore", "none", "the two have diverged"],
] as const)("SB-3 SB-4 SB-5 SB-7 SB-9 SB-10 SB-24 SB-36 without %s, with sync: %s, %s", ([rule, sync, finding]) => {
  const bounds = rule === "digests" || rule === "timelines" ? longFork : everyFault;
  expectFinding(new CopyModel(sync, bounds, rule), finding);
});

test("SB-9 SB-41 a seed that resumes after breaks becomes a whole copy", () => {
  expectFinding(new ResumeModel(), null);
});

test.for([
  ["resuming", "a break makes a seed start over"],
  ["each message once", "a copy is no whole seed"],
  ["the order of the numbers", "a copy is no whole seed"],
  ["a new id for each session", "a copy is no whole seed"],
  ["asking before resuming", "a copy is no whole seed"],
  ["the end of a session at a refusal", "a copy is no whole seed"],
  ["sending again what is not answered", "a seed waits for ever"],
] as const)("SB-9 SB-41 without %s, %s", ([rule, finding]) => {
  expectFinding(new ResumeModel(rule), finding);
});

test.for([
  ["one", "takeovers"],
  ["one", "handOvers"],
  ["one", "lostAnswers"],
  ["one", "boltImages"],
  ["one", "agentImages"],
  ["none", "handOvers"],
] as const)("SB-30 a promotion at any moment does no harm with sync: %s and more %s", ([sync, fault]) => {
  expectFinding(new ServingModel(sync, { ...servingBounds, [fault]: servingBounds[fault] + 1 }), null);
});

test.for([
  ["serving only by own records", "two bolts serve one machine"],
  ["a key of the standby's own", "two bolts serve one machine"],
  ["the redirect to the standby", "a removed machine is served"],
  ["looking up removals", "a removed machine is served"],
  ["looking up hostnames", "two machines have one hostname"],
  ["the walk through the copy", "a removed machine stays in the lists"],
] as const)("SB-1 SB-2 SB-15 SB-16 SB-17 SB-35 without %s, %s", ([rule, finding]) => {
  expectFinding(new ServingModel("one", servingBounds, rule), finding);
});

test.for<[string, (isKept: boolean) => Model<object>]>([
  ["a seed mixes moments", seedModel],
  ["an acknowledged write is lost", standbysModel],
  ["the pair never forms", pairingModel],
  ["a sound copy is said to differ", checkModel],
  ["an acknowledged row is lost", (readsRows) => publishModel({ readsRows })],
  ["acknowledged files are lost", (awaitsFiles) => publishModel({ awaitsFiles })],
])("SB-9 SB-13 SB-25 SB-38 SB-39 only with its rule left out, %s", ([finding, modelOf]) => {
  expectFinding(modelOf(true), null);
  expectFinding(modelOf(false), finding);
});

test("SB-17 a primary that comes back may have given a hostname away too, which no rule prevents", () => {
  expectFinding(newcomersModel(true), null);
  expectFinding(newcomersModel(false), "two machines have one hostname");
});
