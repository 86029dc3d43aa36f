/** A live spanner as a scenario. */
import { expect, test } from "vitest";
import { importedScenario, readEnvoys, readStatus, type LiveStatus } from "../../../sim/scenario/imported.ts";
import { loadScenario } from "../../../sim/scenario/load.ts";
import { play } from "../../../sim/play/play.ts";

function bolt(name: string, order: number, patterns: readonly string[], envoys: number): LiveStatus["bolts"][number] {
  return { name, order, patterns: [...patterns], marks: [], intervalMs: 30_000, counters: { envoys } };
}

const live: LiveStatus = {
  spannerId: "ours-prod",
  multicastWorks: false,
  bolts: [
    { ...bolt("west", 1, ["*.example.com"], 2), intervalMs: 10_000 },
    { ...bolt("east", 0, ["*.east.example.com", "db-[ab]?.example.com"], 12), marks: ["this bolt", "contested"] },
    bolt("one\u001b[31m", 2, ["alone.example.net"], 1),
  ],
};

test("a status becomes a scenario that is valid and passes, with every bolt and its envoys", () => {
  const text = importedScenario(live);
  const loaded = loadScenario(text, "imported.yaml");
  if (!loaded.ok) throw new Error(JSON.stringify(loaded.problems));
  const { scenario } = loaded;
  expect(scenario.bolts.count).toBe(3);
  expect(scenario.bolts.multicast).toBe(false);
  expect(scenario.bolts.each["b1"]?.patterns).toEqual(["*.east.example.com", "db-[ab]?.example.com"]);
  expect(scenario.bolts.each["b2"]?.tier1).toBe(10_000_000);
  const enrolled = scenario.steps.flatMap((step) => ("do" in step && step.do === "enroll" ? [step] : []));
  expect(enrolled.map(({ on, envoys, hostname }) => [...on, envoys, hostname])).toEqual([
    ["b1", 12, "n{n}.east.example.com"],
    ["b2", 2, "n{n}.example.com"],
  ]);
  expect(text).toContain("# b1: east (contested)");
  expect(text).toMatch(/# b3: one.*left out/u);
  expect(text).not.toContain("\u001b");
  // Patterns that are contested cannot be admitted.
  expect(violationsOf(live)).toContainEqual(expect.stringContaining("PATTERN_OVERLAP"));
  const bolts = live.bolts.map((one) => (one.name === "west" ? { ...one, patterns: ["*.west.example.com"] } : one));
  expect(violationsOf({ ...live, bolts })).toEqual([]);
});

function violationsOf(status: LiveStatus): string[] {
  const loaded = loadScenario(importedScenario(status), "imported.yaml");
  if (!loaded.ok) throw new Error(JSON.stringify(loaded.problems));
  const options = { seed: 1, inBytes: false, realCrypto: false, keepRecords: 0 };
  return play(loaded.scenario, options).violations.map(({ text }) => text);
}

test("with a list of envoys, machines have their real hostnames at their bolts", () => {
  const envoys = [
    { hostname: "alone.example.net", boltName: "one\u001b[31m" },
    { hostname: "mail.east.example.com", boltName: "east" },
    { hostname: "orphan.example.com", boltName: "gone" },
  ];
  const loaded = loadScenario(importedScenario(live, envoys), "imported.yaml");
  expect(loaded.ok && loaded.scenario.steps.slice(2)).toMatchObject([
    { on: "b3", hostnames: ["alone.example.net"] },
    { on: "b1", hostnames: ["mail.east.example.com", "orphan.example.com"] },
  ]);
  expect(readEnvoys({ envoys, next: "cursor" })).toEqual({ why: "it is only one page" });
  expect(readEnvoys({ envoys: [{ hostname: "a b", boltName: "" }] })).toEqual({
    why: "envoys.0.hostname: This is no hostname",
  });
});

test("a name that an older bolt's pattern takes is not used for a younger one", () => {
  const covered = { ...live, bolts: [bolt("all", 0, ["*"], 1), bolt("east", 1, ["*.east.example.com"], 5)] };
  expect(importedScenario(covered)).toMatch(/# b2: east; its envoys are left out/u);
});

test("what is no status is refused with the place where it is not", () => {
  expect(readStatus({ spannerId: "x", multicastWorks: null, bolts: [{ name: 4 }] })).toHaveProperty(
    "why",
    expect.stringContaining("bolts.0.name"),
  );
  expect(readStatus(undefined)).toHaveProperty("why");
});

test("a saved list that lacks the machines of a bolt is refused", () => {
  expect(readEnvoys({ envoys: [], next: null, complete: false })).toHaveProperty("why");
  expect(readEnvoys({ envoys: [], next: null, complete: true })).toEqual({ envoys: [] });
});

test("a bolt keeps all its machines, also if one step cannot enroll so many", () => {
  const loaded = loadScenario(importedScenario({ ...live, bolts: [bolt("all", 0, ["*"], 250_000)] }), "imported.yaml");
  expect(loaded.ok && loaded.scenario.steps.slice(1)).toMatchObject([
    { envoys: 100_000, hostname: "n{n}" },
    { envoys: 100_000, hostname: "n{n}x1" },
    { envoys: 50_000, hostname: "n{n}x2" },
  ]);
});

test.each([undefined, [{ hostname: "mail", boltName: "alone" }]])("a standalone server stays one", (envoys) => {
  const read = readStatus({ ...live, mode: "standalone", spannerId: "", bolts: [bolt("alone", 0, ["*"], 1)] });
  const loaded = loadScenario("status" in read ? importedScenario(read.status, envoys) : "", "imported.yaml");
  if (!loaded.ok) throw new Error(JSON.stringify(loaded.problems));
  const { violations, run } = play(loaded.scenario, { seed: 1, inBytes: false, realCrypto: false, keepRecords: 0 });
  expect({ violations, phase: run.bolt("b1").status()?.phase, envoys: run.envoys.size }).toEqual({
    violations: [],
    phase: "standalone",
    envoys: 1,
  });
});
