/** A standalone server joins a spanner with its envoys; between simulated bolts and agents. */
import { expect, test } from "vitest";
import { servingBolts } from "../../../../../../sim/invariants/placements.ts";
import type { Verdict } from "../../../../../../sim/play/play.ts";
import { policyText } from "../../../../../../sim/scenario/publish.ts";
import { askSim, listOf, local } from "../../../../../support/sim-fleet.ts";
import { playLines } from "../../../../../support/play-lines.ts";

const lone = [
  "name: lone",
  "bolts: {count: 2, tier1: 5s, checkin: 5s, each: {b1: {standalone: true}}}",
  "steps:",
  '  - {at: 1s, do: enroll, on: b1, envoys: 3, hostname: "web{n}.example.org"}',
  "  - {at: 5s, do: publish, on: b1, says: alone}",
];
const grown = [...lone, "  - {at: 20s, do: grow, bolt: b1}"];
const expected = ["expect:", "  - {at: 10s, expect: {on: b1, serves: 3}}"];
const served = [...expected, "settle: 400s"];

/** Whether each envoy is served by one bolt, and has a receipt of the current spanner. */
function haveFollowed({ run: { world } }: Verdict): boolean[] {
  return world.envoys.map((envoy) => {
    const [by, ...others] = servingBolts(envoy, world.processes);
    return others.length === 0 && by?.bolt()?.roster.view().genesis === envoy.saved?.receipt.message.genesis;
  });
}

/** The policy that a bolt serves, and whether a row of its spanner names it. */
function policyOf({ run }: Verdict, name: string): readonly [string, boolean] {
  const policy = run.bolt(name).bolt()?.policy ?? null;
  return [policyText(policy?.policy ?? null), policy !== null && policy.row !== null];
}

test("a standalone server takes any hostname and says nothing to anyone", () => {
  const verdict = playLines([...lone, ...served]);
  expect(verdict.violations).toEqual([]);
  expect(verdict.run.bolt("b1").status()).toMatchObject({ phase: "standalone", genesis: null, digest: null });
  expect(verdict.run.bolt("b1").keyring()).toMatchObject({ genesis: null, peers: [] });
  expect(verdict.run.bolt("b1").bolt()?.ledger.held()).toBe(3);
});

test("GR-2 unadmitted it serves whom it has, and takes nobody new", () => {
  const late = '  - {at: 40s, do: enroll, on: b1, hostname: "late.example.org", id: late}';
  const refused = "  - {finally: {answer: late, is: [NOT_A_MEMBER]}}";
  const verdict = playLines([...grown, late, ...expected, refused, "settle: 400s"]);
  expect(verdict.violations).toEqual([]);
  expect(haveFollowed(verdict)).toEqual([true, true, true]);
  expect(verdict.run.bolt("b1").status()).toMatchObject({ phase: "unadmitted", genesis: null });
  expect(verdict.run.bolt("b1").bolt()?.ledger.held()).toBe(3);
  expect(listOf(verdict, "b1", { readPreference: local })).toMatchObject({ complete: true, envoys: [{}, {}, {}] });
});

test("a token of the spanner a server was in before is listed nowhere: it lets nobody in any more", () => {
  const tokens = (...more: string[]): unknown => {
    const answer = askSim(playLines([...grown, ...more, ...served]), "b1", { type: "token-list" });
    return answer.type === "token-list" ? answer.tokens.map(({ pattern }) => pattern) : answer;
  };
  const again = '  - {at: 70s, do: enroll, on: b1, hostname: "web9.b1.example.com"}';
  expect(tokens("  - {at: 60s, do: found, on: b1}")).toEqual([]);
  expect(tokens("  - {at: 60s, do: found, on: b1}", again)).toEqual(["web9.b1.example.com"]);
});

test("GR-3 GR-5 PO-14 wherever the server dies while it founds, its envoys and its policy come along", () => {
  for (let number = 0; number < 16; number++) {
    const verdict = playLines([
      ...grown,
      `  - {at: 59s, fault: crash-at-effect, bolt: b1, number: ${number}, until: 70s}`,
      "  - {at: 60s, do: found, on: b1}",
      ...served,
    ]);
    expect(verdict.violations, `death before effect ${number}`).toEqual([]);
    expect(haveFollowed(verdict), `death before effect ${number}`).toEqual([true, true, true]);
    const isMember = verdict.run.bolt("b1").status()?.phase === "member";
    expect(policyOf(verdict, "b1"), `death before effect ${number}`).toEqual(["alone", isMember]);
  }
});

test("GR-3 GR-5 PO-14 wherever the server dies while it joins, and asked again, its envoys come along", () => {
  for (let number = 0; number < 24; number++) {
    const verdict = playLines([
      ...grown,
      "  - {at: 30s, do: found, on: b2}",
      "  - {at: 40s, do: invite, on: b2, as: one}",
      `  - {at: 59s, fault: crash-at-effect, bolt: b1, number: ${number}, until: 70s}`,
      "  - {at: 60s, do: join, bolt: b1, with: one}",
      "  - {at: 80s, do: join, bolt: b1, with: one}",
      ...served,
    ]);
    expect(verdict.violations, `death before effect ${number}`).toEqual([]);
    expect(verdict.run.bolt("b1").status()?.phase).toBe("member");
    expect(policyOf(verdict, "b1"), `death before effect ${number}`).toEqual(["alone", false]);
    expect(haveFollowed(verdict), `death before effect ${number}`).toEqual([true, true, true]);
  }
});

test("GR-5 a server put back to a backup of its standalone days, which joins again, keeps its envoys", () => {
  const verdict = playLines([
    ...lone,
    "  - {at: 15s, fault: keep-image, bolt: b1, as: before}",
    "  - {at: 20s, do: grow, bolt: b1}",
    "  - {at: 30s, do: found, on: b2}",
    "  - {at: 40s, do: invite, on: b2, as: one}",
    "  - {at: 50s, do: join, bolt: b1, with: one}",
    "  - {at: 500s, fault: old-image, bolt: b1, image: before}",
    "  - {at: 600s, do: join, bolt: b1, with: one}",
    ...served,
  ]);
  expect(verdict.violations).toEqual([]);
  expect(haveFollowed(verdict)).toEqual([true, true, true]);
});

test("GR-4 GR-5 a bolt alone in its spanner joins another; an envoy is handed over before it has followed", () => {
  const verdict = playLines([
    "name: two founders",
    "bolts: {count: 3, tier1: 5s, checkin: 300s}",
    "steps:",
    "  - {at: 0s, do: found, on: b1}",
    "  - {at: 0s, do: found, on: b2}",
    '  - {at: 10s, do: enroll, on: b1, envoys: 3, hostname: "web{n}.b1.example.com"}',
    "  - {at: 20s, do: admit, bolts: [b3], by: b2}",
    "  - {at: 40s, do: admit, bolts: [b1], by: b3}",
    "  - {at: 60s, do: reassign, on: b2, envoy: web1.b1.example.com, from: b1, to: b2, id: moved}",
    "expect:",
    "  - {finally: {that: every envoy served}}",
    "  - {finally: {answer: moved, is: [reassigned]}}",
    "  - {finally: {envoy: web1.b1.example.com, served_by: b2}}",
    "  - {finally: {members: [b1, b2, b3]}}",
    "settle: 700s",
  ]);
  expect(verdict.violations).toEqual([]);
  expect(haveFollowed(verdict)).toEqual([true, true, true]);
});

test("PO-14 who joins serves the policy it had until it holds one of the spanner, and notes that it gave way", () => {
  const joins = (...more: string[]): Verdict =>
    playLines([
      ...grown,
      "  - {at: 30s, do: found, on: b1}",
      "  - {at: 40s, do: publish, on: b1, says: own}",
      "  - {at: 50s, do: found, on: b2}",
      ...more,
      "  - {at: 70s, do: admit, bolts: [b1], by: b2}",
      ...served,
    ]);
  expect(policyOf(joins(), "b1")).toEqual(["own", false]);
  const restarted = joins("  - {at: 100s, fault: stop, bolt: b1, until: 110s}");
  expect(policyOf(restarted, "b1")).toEqual(["own", false]);
  const theirs = "  - {at: 60s, do: publish, on: b2, says: theirs}";
  const replaced = joins(theirs, "  - {at: 71s, fault: stop, bolt: b2, until: 200s}");
  expect(replaced.violations).toEqual([]);
  expect(replaced.run.noteCounts.get("policy-replaced")).toBe(1);
  expect(policyOf(replaced, "b1")).toEqual(["theirs", true]);
});
