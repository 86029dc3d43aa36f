/** The judge of searches is shown wrong answers (SM-9), about the log of a run in which machines are renamed. */
import { expect, test } from "vitest";
import { whySearchWrong } from "../../../../sim/promises/reads/searches.ts";
import { required } from "../../../../src/core/kernel/assert.ts";
import { renameIn } from "../../../../src/core/protocol/journal-search.ts";
import { playLines } from "../../../support/play-lines.ts";
import { askSim } from "../../../support/sim-fleet.ts";

test("SM-9 a search has to have the entries about its machine or bolt, and no others", () => {
  const verdict = playLines([
    "name: renames",
    "bolts: {count: 2, tier1: 5s, checkin: 10s}",
    "steps:",
    "  - {at: 0s, do: found, on: b1}",
    "  - {at: 1s, do: admit, bolts: b2, by: b1}",
    "  - {at: 10s, do: enroll, on: b1, hostname: one.b1.example.com}",
    "  - {at: 30s, do: rename, on: b1, envoys: one.b1.example.com, to: two.b1.example.com}",
    "  - {at: 60s, do: rename, on: b1, envoys: two.b1.example.com, to: three.b2.example.com}",
  ]);
  const any = { bolt: null, kind: null, actor: null, verb: null, result: null, sinceMs: null, beforeMs: null };
  const page = askSim(verdict, "b1", { type: "journal-list", ...any, cursor: null, isForward: true, limit: 200 });
  const entries = page.type === "journal-entries" ? page.entries : [];
  const { id: key } = required(verdict.run.world.envoys[0], "it has not enrolled");
  const renames = entries.filter(({ verb }) => verb === "envoy-renamed");
  expect(verdict.violations).toEqual([]);
  expect(renames.map(({ detail }) => renameIn(detail))).toEqual([
    { from: "one.b1.example.com", to: "two.b1.example.com", key },
    { from: "two.b1.example.com", to: "three.b2.example.com", key },
  ]);
  const machine = { hostname: "three.b2.example.com", key };
  // The token for the last rename was made for that hostname alone.
  const orders = entries.filter(({ input }) => input.some(([, value]) => value === machine.hostname));
  expect(whySearchWrong(machine, entries, [...orders, ...renames])).toBeNull();
  expect(whySearchWrong(machine, entries, renames)).toContain("misses token-create");
  expect(whySearchWrong(machine, entries, [...orders, ...renames.slice(1)])).toContain("misses envoy-renamed");
  expect(whySearchWrong(machine, entries, entries)).toContain("is about another");
  expect(whySearchWrong({ bolt: verdict.run.bolt("b2").id, name: "b2" }, entries, [])).toContain("misses");
});
