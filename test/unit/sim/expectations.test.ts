/** When expectations are checked, what their failures say, and words in them that can never match. */
import { readFileSync } from "node:fs";
import { expect, test } from "vitest";
import { loadScenario } from "../../../sim/scenario/load.ts";
import { playLines } from "../../support/play-lines.ts";

const story = [
  "name: b2 is off for ten seconds",
  "bolts: {count: 2}",
  "settle: 20s",
  "steps:",
  "  - {at: 0s, do: found, on: b1, id: first}",
  "  - {at: 1s, do: admit, bolts: b2, by: b1}",
  "  - {at: 5s, do: enroll, on: b1, hostname: web.b1.example.com}",
  "  - {at: 6s, do: publish, on: b1, says: one}",
  "  - {at: 20s, fault: crash, bolt: b2, until: 30s}",
];
const linesWith = (all: readonly string[]): string[] => [...story, "expect:", ...all.map((one) => `  - ${one}`)];
const loaded = (...all: string[]) => loadScenario(linesWith(all).join("\n"), "story.yaml");
const failures = (...all: string[]): string[] =>
  playLines(linesWith(all)).violations.map(({ atUs, text }) => `${atUs / 1e6}: ${text}`);

test("from and until limit an expectation to a part of the run", () => {
  expect(
    failures(
      "{always: {bolt: b2, up: true}, until: 19s}",
      "{always: {members: [b1, b2]}, from: 10s}",
      "{never: {bolt: b2, up: true}, from: 21s, until: 29s}",
      "{sometimes: {bolt: b2, up: false}, from: 25s}",
    ),
  ).toEqual([]);
  expect(
    failures(
      "{never: {bolt: b2, up: false}, until: 20s}",
      "{always: {bolt: b2, up: true}, from: 25s}",
      "{sometimes: {bolt: b2, up: false}, from: 35s}",
    ),
  ).toEqual([
    "20: came about: bolt b2, up false (until 20s)",
    "25: does not hold at its first check: bolt b2, up true (from 25s)",
    "50: never came about: bolt b2, up false (from 35s)",
  ]);
});

test("an always that is false before the first step says how to begin later", () => {
  expect(failures("{always: {that: no alarm anywhere}}")).toEqual([
    "0: does not hold at its first check: that no alarm anywhere; fewer than two members are up; add from to begin after the set-up",
  ]);
});

test.each(["", ", standalone: true"])("states of the whole spanner can hold for the only server%s", (setting) => {
  const { violations } = playLines([
    `name: alone\nbolts: {count: 1, each: {b1: {tier1: 5s${setting}}}}\nsettle: 30s\nsteps:`,
    ...(setting === "" ? ["  - {at: 0s, do: found, on: b1}"] : []),
    "  - {at: 5s, do: enroll, on: b1, hostname: web.b1.example.com}",
    "  - {at: 20s, fault: crash, bolt: b1, until: 25s}",
    "expect: [{finally: {that: every envoy served}}, {at: 22s, expect: {that: no alarm anywhere}}]",
  ]);
  expect(violations.map(({ text }) => text)).toEqual(["does not hold then: that no alarm anywhere; no member is up"]);
});

test("a part of the run without a check does not pass", () => {
  const up = "always: {bolt: b1, up: true}";
  expect(failures(`{${up}, from: 1100ms, until: 1200ms}`)).toEqual([
    expect.stringContaining("no check fell into its time"),
  ]);
  expect(loaded(`{${up}, from: 9s, until: 8s}`)).toMatchObject({ problems: [{ path: "expect[0].until" }] });
});

test("the last moment of a run is checked, also if it lies between two regular checks", () => {
  const lines = linesWith(["{never: {bolt: b2, up: true}, from: 50100ms}"]);
  const { violations } = playLines(lines.map((line) => line.replace("settle: 20s", "settle: 20200ms")));
  expect(violations).toMatchObject([{ atUs: 50_200_000, text: "came about: bolt b2, up true (from 50.1s)" }]);
});

test("a failure that lasts hides no other, and each says what was there", () => {
  expect(failures("{always: {on: b1, serves: 0}}", "{sometimes: {on: b1, check: database, is: failed}}")).toEqual([
    "6: no longer holds: on b1, serves 0; it was 1",
    "50: never came about: on b1, check database, is failed; at the end, it was ok",
  ]);
});

test.each([
  ["{on: b1, check: certficate, is: failed}", "check", "certificate"],
  ["{on: b1, check: disk of b22, is: failed}", "check", "disk of b2"],
  ["{envoy: web.b1.example.com, applied: oen}", "applied", "one"],
  ["{envoy: web.b1.example.com, refused: [BUZY]}", "refused", "BUSY"],
  ["{bolt: b2, refused: [TOKEN_SPEND]}", "refused", "TOKEN_SPENT"],
  ["{answer: first, is: [NOT_DAED]}", "is", "NOT_DEAD"],
])("%s is named with what was meant", (state, field, suggestion) => {
  expect(loaded(`{never: ${state}}`)).toMatchObject({ problems: [{ path: `expect[0].never.${field}`, suggestion }] });
});

test("sim/scenario/state-words.ts knows every check of the manual", () => {
  const page = readFileSync("docs/reference/checks.md", "utf8");
  const cells = page.slice(page.indexOf("| check |"), page.indexOf("\n## The preview")).match(/^\| `[^|]+/gmu) ?? [];
  const checks = cells.flatMap((cell) => cell.split("`").filter((_, at) => at % 2 === 1));
  expect(checks.length).toBeGreaterThan(40);
  const all = checks.map((check) => `{never: {on: b1, check: ${check.replace("NAME", "b2")}, is: failed}}`);
  expect(loaded(...all)).toMatchObject({ warnings: [] });
});

test.each([
  ["do: crash, bolt: b1", "fault: crash"],
  ["fault: downgrade, bolts: b1", "do: downgrade"],
])("%s is told its other key", (event, suggestion) => {
  const text = [...story, `  - {at: 9s, ${event}}`].join("\n");
  expect(loadScenario(text, "story.yaml")).toMatchObject({ problems: [{ suggestion }] });
});
