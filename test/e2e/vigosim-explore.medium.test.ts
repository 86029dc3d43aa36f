/** `vigosim explore` as a user runs it, and what its search finds in a build in which nobody vouches. */
import { readdirSync } from "node:fs";
import { join } from "node:path";
import { Worker } from "node:worker_threads";
import { expect, onTestFinished, test } from "vitest";
import { askThread } from "../../sim/cli/threads.ts";
import { judgeHistory } from "../../sim/fuzz/convergence/histories.ts";
import { Explorer, type Counterexample, type PartResult } from "../../sim/fuzz/explore/explorer.ts";
import type { OrderName } from "../../sim/fuzz/explore/orders.ts";
import { openScenarios } from "../../sim/host/files.ts";
import { writePieces } from "../../sim/host/out-file.ts";
import { buildMutant } from "../../sim/mutants/build.ts";
import { readCatalog } from "../../sim/mutants/catalog.ts";
import { contentText } from "../../sim/scenario/content-text.ts";
import { required } from "../../src/core/kernel/assert.ts";
import { root, vigosim } from "../support/run-vigosim.ts";
import { tempFolder } from "../support/temp-folder.ts";

const { mutants } = readCatalog(join(root, "sim/mutants/convergence.yaml"), root);
const nobodyVouches = required(
  mutants.find(({ name }) => name === "nobody-vouches"),
  "the catalog lacks the bug",
);

async function withoutVouching(entry: string, workerData?: unknown): Promise<Worker> {
  const worker = new Worker(await buildMutant(root, entry, nobodyVouches), { eval: true, workerData });
  onTestFinished(async () => void (await worker.terminate()));
  return worker;
}

async function firstFound(orders: readonly OrderName[], depth: number, words: string): Promise<Counterexample> {
  const worker = await withoutVouching("sim/cli/explore-worker.ts", orders);
  for (const part of new Explorer(orders).partsOf(depth, depth)) {
    const { counterexamples } = (await askThread(worker, { ...part, hasAllLaws: false })) as PartResult;
    const found = counterexamples.find(({ text }) => text.includes(words));
    if (found !== undefined) return found;
  }
  throw new Error(`No history differs ${words}.`);
}

test.each([
  ["in its spent invites", ["admit", "remove"], 2],
  ["in its recovery key", ["leave", "recover", "replace"], 4],
] as const)("SM-103 if nobody vouches, a roster is found that differs %s", async (words, orders, depth) => {
  const { oracle, text, history } = await firstFound(orders, depth, words);
  // Only a replay of the steps can say which bolts met.
  expect(`${oracle} ${text}`).toMatch(/^I12 .*; [abc] met [abc]$/u);
  expect(judgeHistory(history)).toBeNull();
  const file = join(tempFolder(), "history.yaml");
  writePieces(file, [contentText({ seed: 0, history }, "")]);
  expect(await vigosim(["fuzz", "--history", file])).toMatchObject({ code: 0 });
});

test("SM-103 the counts do not depend on the threads, and a pass says what it leaves out", async () => {
  const out = tempFolder();
  const asked = ["explore", "--depth", "2", "--orders", "admit,remove", "--out", out];
  const text = await vigosim([...asked, "--jobs", "1"]);
  const json = await vigosim([...asked, "--jobs", "2", "-o", "json"]);
  const { levels, ...summary } = JSON.parse(json.stdout) as { levels: { states: number; meetings: number }[] };
  expect([text.code, json.code, readdirSync(out)]).toEqual([0, 0, []]);
  expect(summary).toMatchObject({ ok: true, complete_depth: 2, counterexamples: [] });
  // Each of three bolts admits d, and a removes b or c, and b removes c.
  expect(levels[0]?.states).toBe(6);
  expect(text.stdout).toContain(`depth 2: ${levels[1]?.states} states, ${levels[1]?.meetings} meetings`);
  expect(text.stdout).toContain("left out: histories of more than 2 orders\nleft out: the orders leave, recover, ");
});

test("SM-103 a search that runs out of time does not pass", async () => {
  const { code, stdout } = await vigosim(["explore", "--depth", "6", "--minutes", "0.01", "--jobs", "1"]);
  expect({ code, stdout }).toEqual({ code: 3, stdout: expect.stringMatching(/^unfinished: depth \d /mu) as unknown });
});

test.each([
  ["--depth", "7", "A depth is a whole number from 1 to 6."],
  ["--orders", "leave,toString", "Orders are all, or some of admit, leave, "],
])("%s %s is refused", async (option, value, why) => {
  expect(await vigosim(["explore", option, value])).toMatchObject({
    code: 2,
    stderr: expect.stringContaining(why) as unknown,
  });
});

test("SM-9 whole bolts that differ in a spent invite fail, although their checksums are equal", async () => {
  const worker = await withoutVouching("test/support/regression-worker.ts");
  const [file] = openScenarios([join(root, "scenarios/roster/invite-spent-beyond-a-cut.yaml")]).files;
  const scenario = required(file, "the scenario is missing").scenario;
  const order = { scenario: { ...scenario, expect: scenario.expect.slice(-1) }, seed: scenario.seed, bugs: [] };
  expect(await askThread(worker, order)).toContain("I12 rosters-converge");
});
