/** `vigosim sweep`, with its shards and the commands that it prints. */
import { existsSync, readdirSync, readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { expect, test } from "vitest";
import { parse } from "yaml";
import { figureTable } from "../../sim/figures/table.ts";
import type { RunReport } from "../../sim/report/verdict-text.ts";
import type { SweepResults } from "../../sim/sweep/results.ts";
import { sweepFolder, sweptScenario, typed } from "../support/sweeps.ts";

const top = join(import.meta.dirname, "../..");
const sweep = "vigosim sweep 'my scenario.yaml' --set loss=0,30% --set bolts=2,3 --seeds 1..2";
const resultsOf = (cwd: string, line: string): SweepResults =>
  JSON.parse(typed(cwd, `${line} -o json`).stdout) as SweepResults;

test("the command of each point replays its worst figure", () => {
  const cwd = sweepFolder();
  const { points } = resultsOf(cwd, sweep);
  const worst = points.map(({ figures }) => figures.write_worst);
  expect(new Set(worst.map((one) => one?.worst)).size).toBe(4);
  for (const one of worst) {
    const { figures } = JSON.parse(typed(cwd, `${one?.replay} -o jsonl`).stdout) as RunReport;
    expect(figures && figureTable.write_worst.read(figures)).toBe(one?.worst);
  }
});

test("failed seeds show in the table, with a command that fails again", () => {
  const cwd = sweepFolder();
  // Loss only slows a simulated stream, so the policy does arrive in the end.
  writeFileSync(join(cwd, "my scenario.yaml"), sweptScenario.replace("at: 80s", "at: 23s"));
  const { status, stdout } = typed(cwd, "vigosim sweep 'my scenario.yaml' --set loss=0,100% --seeds 1..2 --out here");
  expect(status).toBe(1);
  expect(stdout).toMatch(/^loss +seeds +failed .*\n0% +2 +0 .*\n100% +2 +2 /u);
  expect(stdout).toContain("loss=100%: 2 of 2 seeds failed, the first with ");
  expect(typed(cwd, /again: (.*)/u.exec(stdout)?.[1] ?? "").stdout).toContain(
    "again: vigosim run 'my scenario.yaml' --set loss=100% --seed 1",
  );
  expect(readdirSync(join(cwd, "here"))).toEqual([
    "points.csv",
    "runs.csv",
    "shard-1-of-1.json",
    "sweep.html",
    "sweep.json",
  ]);
});

test("a known limitation that runs rely on is named, and fails them if asked", () => {
  const cwd = sweepFolder();
  const line = "vigosim sweep scenarios/limits/a-cut-names-a-pin.yaml --seeds 2..2";
  const { status, stdout } = typed(cwd, line);
  expect([status, stdout]).toEqual([0, expect.stringMatching(/relied on the known limitation cut-unknown: \S/u)]);
  const { points } = resultsOf(cwd, `${line} --fail-on-limitations`);
  expect(typed(cwd, points[0]?.failed?.replay ?? "").status).toBe(1);
});

test("a sweep that is cut short goes on where it ended, but not with a changed scenario", () => {
  const cwd = sweepFolder();
  const cut = resultsOf(cwd, `${sweep} --out here --jobs 1 --minutes 0.001`);
  expect(cut.runs).toBeLessThan(8);
  const resumed = resultsOf(cwd, `${cut.unfinished[0]?.command} --out here`);
  expect(resumed.points).toEqual(resultsOf(cwd, sweep).points);
  // Nothing is played a second time.
  expect(resultsOf(cwd, `${sweep} --out here`)).toEqual(resumed);

  writeFileSync(join(cwd, "my scenario.yaml"), sweptScenario.replace("21s", "22s"));
  expect(typed(cwd, `${sweep} --out here`).stderr).toMatch(/^CAMPAIGN_DIFFERS: .*another text of the scenario/u);
  expect(typed(cwd, `${sweep} --shard 2/2 --out here`).stderr).toMatch(/^CAMPAIGN_DIFFERS: .*other options/u);
  expect(typed(cwd, "vigosim campaign --seeds 1..1 --out here").stderr).toMatch(/^CAMPAIGN_DIFFERS: .* a sweep/u);
  expect(resultsOf(cwd, sweep).points).not.toEqual(resumed.points);
  expect(typed(cwd, "vigosim merge sweeps").stderr).toMatch(/^CAMPAIGN_DIFFERS: .*cannot be added/u);
});

test("the pods of the Job play one whole sweep, which merge plots", () => {
  const cwd = sweepFolder();
  writeFileSync(join(cwd, "s.yaml"), sweptScenario);
  const { spec } = parse(readFileSync(join(top, "docs/campaign/kubernetes-job.yaml"), "utf8")) as {
    spec: { completions: number; template: { spec: { containers: { command: string[] }[] } } };
  };
  const env = { PLAY: "sweep s.yaml --set steps[2].share=0,30%", SEEDS: "1..3" };
  const pod = (index: number): number | null =>
    typed(cwd, spec.template.spec.containers[0]?.command.at(-1) ?? "", { ...env, JOB_COMPLETION_INDEX: `${index}` })
      .status;
  for (let index = 1; index < spec.completions; index++) expect(pod(index)).toBe(0);
  const early = typed(cwd, "vigosim merge .");
  expect([early.status, early.stdout]).toEqual([
    3,
    expect.stringMatching(/unfinished, 1 run left: .* --shard 1\/4 --out sweeps/u),
  ]);
  pod(0);
  const merged = resultsOf(cwd, "vigosim merge . --out all");
  expect(merged.points).toEqual(
    resultsOf(cwd, "vigosim sweep s.yaml --set 'steps[2].share=0,30%' --seeds 1..3").points,
  );
  expect(existsSync(join(cwd, "all/sweep.html"))).toBe(true);
});

test.each([
  ["--set bolts=2,3,0", /^SETTING_INVALID: With bolts=0 /u],
  ["--set bolts=2..101 --seeds 1..1001", /^SWEEP_LARGE: This sweep has 100100 runs/u],
  ["--set loss", /a name, = and a value/u],
  ["--figures wirte", /Figures are write_median, /u],
])("a sweep with %s is refused before anything is played or written", (options, message) => {
  const cwd = sweepFolder();
  const { status, stderr } = typed(cwd, `vigosim sweep 'my scenario.yaml' ${options}`);
  expect([status, stderr, readdirSync(cwd)]).toEqual([2, expect.stringMatching(message), ["my scenario.yaml"]]);
});

test("the two commands of the manual answer their questions in any folder", () => {
  const manual = readFileSync(join(top, "docs/simulator/sweeps.md"), "utf8");
  const [spread, tier1] = (manual.match(/^vigosim sweep .*/gmu) ?? [])
    .slice(0, 2)
    .map((line) => resultsOf(sweepFolder(), `${line} --seeds 1..1`));
  const growth = (results: SweepResults | undefined, name: keyof typeof figureTable): number =>
    Number(results?.points.at(-1)?.figures[name]?.median) / Number(results?.points[0]?.figures[name]?.median);
  expect([spread?.failed, tier1?.failed]).toEqual([0, 0]);
  expect(growth(spread, "write_median")).toBeGreaterThan(3);
  expect(growth(tier1, "stale_worst")).toBeGreaterThan(10);
  expect(growth(tier1, "bytes_sent")).toBeLessThan(0.5);
});
