/** `vigosim fuzz FILE` and `vigosim shrink FILE`, as commands. */
import { cpSync, existsSync, readdirSync, readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { expect, test } from "vitest";
import { root, runsOf, vigosim } from "../support/run-vigosim.ts";
import { tempFolder } from "../support/temp-folder.ts";

/** Writes a scenario that publishes a folder beside it. Its expectation says that it holds despite faults, and does not. */
function scenarioIn(folder: string, ...more: string[]): string {
  cpSync(join(root, "scenarios", "stacks", "v1"), join(folder, "mine", "v1"), { recursive: true });
  const lines = [
    "name: motd",
    "bolts: {count: 2, tier1: 2s, checkin: 5s}",
    "settle: 30s",
    "expect:",
    "  - {at: 40s, expect: {on: b1, gives: v1}, despite_faults: true}",
    "steps:",
    "  - {at: 0s, do: found, on: b1}",
    "  - {at: 1s, do: admit, bolts: [b2], by: b1}",
    "  - {at: 5s, do: enroll, on: b1, hostname: web1.b1.example.com}",
    "  - {at: 10s, do: pin, on: b2, hostname: a.example.org, to: b2}",
    "  - {at: 30s, do: publish, on: b2, stacks: v1}",
    ...more.map((step) => `  - ${step}`),
  ];
  const file = join(folder, "mine", "My Motd.yaml");
  writeFileSync(file, `${lines.join("\n")}\n`);
  return file;
}

const cut = "{at: 29s, fault: isolate, bolts: [b2], until: 50s}";

test("a failure around a file is saved in another folder, from which vigosim run replays it", async () => {
  const folder = tempFolder();
  const [out, junit, report] = ["failures", "fuzz.xml", "fuzz.html"].map((name) => join(folder, name));
  const files = ["--out", `${out}`, "--junit", `${junit}`, "--report", `${report}`];
  const fuzzed = await vigosim(["fuzz", scenarioIn(folder), "--seeds", "1..15", ...files, "-o", "json"]);
  expect([fuzzed.code, JSON.parse(fuzzed.stdout)]).toMatchObject([1, { summary: { files: 1, seeds: 15, runs: 15 } }]);
  const failed = runsOf(fuzzed).find(({ ok }) => !ok);
  expect(failed?.file).toBe(join(`${out}`, `around-my-motd-${failed?.seed}.yaml`));
  expect(readFileSync(`${failed?.file}`, "utf8")).toContain("stacks_in: ../mine\n");
  const replayed = await vigosim(["run", `${failed?.file}`, "--fail-fast", "-o", "json"]);
  expect(runsOf(replayed)).toMatchObject([{ fingerprint: failed?.fingerprint, violations: failed?.violations }]);
  expect(readFileSync(`${junit}`, "utf8")).toContain('tests="15"');
  expect(readFileSync(`${report}`, "utf8")).toContain("around-my-motd");
});

test("a failed run names its report, or else the option that writes one", async () => {
  const folder = tempFolder();
  const file = scenarioIn(folder, cut);
  const report = join(folder, "story.html");
  expect((await vigosim(["run", file])).stdout).toContain("  --report FILE.html tells the whole story");
  for (const command of [["run"], ["fuzz", "--seed", "1", "--out", folder]])
    expect((await vigosim([...command, file, "--report", report])).stdout).toContain(
      `  ${report} tells the whole story`,
    );
});

test("shrink writes a new file beside the scenario, and replaces none unless told to", async () => {
  const file = scenarioIn(tempFolder(), cut);
  const text = readFileSync(file, "utf8");
  const small = file.replace(".yaml", ".shrunk.yaml");
  const shrunk = await vigosim(["shrink", file, "-o", "json"]);
  const sizes = { file: small, before: { steps: 6 }, after: { steps: 4, servers: 2 }, complete: true };
  expect([shrunk.code, JSON.parse(shrunk.stdout)]).toMatchObject([0, sizes]);
  expect((await vigosim(["run", small])).stdout).toContain("does not hold then");
  for (const out of [[], ["--out", file]]) {
    const refused = await vigosim(["shrink", file, ...out]);
    expect([refused.code, refused.stderr]).toEqual([2, expect.stringMatching(/FILE_NOT_WRITTEN.*--force/su)]);
  }
  expect(readFileSync(file, "utf8")).toBe(text);
  writeFileSync(small, "");
  expect((await vigosim(["shrink", file, "--force"])).stdout).toContain("Shrunk from 6 steps on 2 servers to 4 steps");
  expect(readFileSync(small, "utf8")).toContain("fault: isolate");
});

test("with --fail-on-limitations, the commands that fuzz and shrink print fail in the same way", async () => {
  const folder = tempFolder();
  const file = scenarioIn(folder, "{at: 60s, fault: move, bolts: [b1, b2]}");
  const fuzzed = await vigosim(["fuzz", file, "--seed", "1", "--out", folder, "--fail-on-limitations"]);
  expect([fuzzed.code, fuzzed.stdout]).toEqual([1, expect.stringMatching(/again: .* --fail-on-limitations$/mu)]);
  expect((await vigosim(["shrink", file, "--fail-on-limitations"])).code).toBe(0);
  expect(readFileSync(file.replace(".yaml", ".shrunk.yaml"), "utf8")).toMatch(/Made by: .* --fail-on-limitations\n/u);
});

test("fuzz says how many expectations it has left out", async () => {
  const file = scenarioIn(tempFolder());
  writeFileSync(file, readFileSync(file, "utf8").replace(", despite_faults: true", ""));
  const { code, stdout } = await vigosim(["fuzz", file, "--seed", "1"]);
  expect([code, stdout]).toEqual([0, expect.stringContaining("left out: 1 expectation without despite_faults")]);
});

test.each(["run", "fuzz"])("%s replaces no scenario by a report", async (command) => {
  const file = scenarioIn(tempFolder());
  const text = readFileSync(file, "utf8");
  for (const option of ["--report", "--junit"]) {
    const { code, stderr } = await vigosim([command, option, file, file, "--seed", "1"]);
    expect([code, stderr]).toEqual([2, expect.stringContaining("would replace the scenario")]);
  }
  expect(readFileSync(file, "utf8")).toBe(text);
});

test("shrink takes the settings with which a sweep has failed", async () => {
  const file = scenarioIn(tempFolder(), cut.replace("50s", "31s"));
  expect((await vigosim(["shrink", file])).code).toBe(1);
  expect((await vigosim(["shrink", file, "--set", "isolate.until=50s"])).code).toBe(0);
  expect((await vigosim(["run", file.replace(".yaml", ".shrunk.yaml")])).code).toBe(1);
});

test("shrink says that a scenario passes, and writes nothing", async () => {
  const file = scenarioIn(tempFolder());
  const { code, stdout } = await vigosim(["shrink", file]);
  expect([code, stdout]).toEqual([1, expect.stringContaining("passes with seed 1, so there is nothing to shrink")]);
  expect(existsSync(file.replace(".yaml", ".shrunk.yaml"))).toBe(false);
});

test.each([
  [["fuzz", "missing.yaml"], "SCENARIO_MISSING"],
  [["fuzz", "scenarios/gallery", "--about", "fleet"], "USAGE_INVALID"],
  [["fuzz", "--fail-on-limitations"], "USAGE_INVALID"],
  [["shrink", "missing.yaml"], "SCENARIO_MISSING"],
  [["shrink", "scenarios/gallery"], "USAGE_INVALID"],
])("%j is refused with %s", async (args, code) => {
  const folder = tempFolder();
  const ended = await vigosim([...args, "--out", join(folder, "out")]);
  expect([ended.code, ended.stderr, readdirSync(folder)]).toEqual([2, expect.stringContaining(code), []]);
});
