/** `vigosim run --jobs`: many runs at once. */
import { expect, test } from "vitest";
import { spawn, spawnSync } from "node:child_process";
import { once } from "node:events";
import { existsSync, readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { tempFolder } from "../support/temp-folder.ts";

const root = join(import.meta.dirname, "..", "..");
const program = join(root, ".build", "run", "sim", "main.js");

function lines(...args: readonly string[]): readonly string[] {
  const { stdout, stderr } = spawnSync(process.execPath, [program, "run", ...args], { cwd: root, encoding: "utf8" });
  expect(stderr).toBe("");
  // How much faster than real time it went is the one thing that differs.
  return stdout.split("\n").map((line) => line.replace(/, (?:[\d,]+ x|at once)/u, ""));
}

test("SM-2 one line a run, in the order of files and seeds, equal to those of one job", () => {
  const folder = tempFolder();
  const files = ["admission/found-and-join", "admission/wrong-spanner", "gossip/bridge", "admission/minter-restarted"];
  const args = [...files.map((file) => `scenarios/${file}.yaml`), "--seeds", "3..5"];
  const traces = [join(folder, "one.jsonl"), join(folder, "three.jsonl")] as const;
  const one = lines(...args, "--trace", traces[0]);
  const three = lines(...args, "--trace", traces[1], "--jobs", "3");
  expect(three).toEqual(one);
  expect(one.filter((line) => /seed 4, .* [0-9a-f]{16}\)/u.test(line))).toHaveLength(files.length);
  expect(one.filter((line) => !line.includes("(median of "))).toHaveLength(3 * files.length + 2);
  expect(readFileSync(traces[1], "utf8")).toBe(readFileSync(traces[0], "utf8"));
});

test("a violation in another thread is told, with exit 1", () => {
  const file = join(root, "scenarios", "admission", "found-and-join.yaml");
  const wrong = readFileSync(file, "utf8").replace(/finally: .*$/mu, "finally: {members: [b1]}}");
  expect(wrong).not.toBe(readFileSync(file, "utf8"));
  const folder = tempFolder();
  writeFileSync(join(folder, "wrong.yaml"), wrong);
  const args = ["run", folder, "--seeds", "1..3", "--jobs", "2"];
  const ended = spawnSync(process.execPath, [program, ...args], { encoding: "utf8" });
  expect(ended.status).toBe(1);
  expect(ended.stdout.match(/^FAIL/gmu)?.length).toBe(3);
});

test("the report is the same, whoever played what it tells", () => {
  const folder = tempFolder();
  const file = join(root, "scenarios", "admission", "minter-unreachable.yaml");
  const wrong = readFileSync(file, "utf8").replace("expect:", "expect:\n  - {finally: {members: [b1]}}");
  writeFileSync(join(folder, "wrong.yaml"), wrong);
  const pages = ["1", "2"].map((jobs) => {
    const report = join(folder, `${jobs}.html`);
    const args = ["run", folder, "--seeds", "1..4", "--jobs", jobs, "--report", report];
    expect(spawnSync(process.execPath, [program, ...args]).status).toBe(1);
    return readFileSync(report, "utf8");
  });
  expect(pages[1]).toBe(pages[0]);
  expect(pages[0]?.match(/<section /gu)).toHaveLength(4);
});

test("Ctrl-C ends all of it at once, and what was told stands", async () => {
  const args = ["run", "scenarios/gossip/bridge.yaml", "--seeds", "1..1000000", "--jobs", "2"];
  const child = spawn(process.execPath, [program, ...args], { cwd: root, stdio: ["ignore", "pipe", "pipe"] });
  await once(child.stdout, "data");
  child.kill("SIGINT");
  const [code, signal] = (await once(child, "close")) as [number | null, string | null];
  expect({ code, signal }).toEqual({ code: null, signal: "SIGINT" });
  expect(existsSync(`/proc/${child.pid}`)).toBe(false);
});

test.each(["1", "2"])("Ctrl-C ends fuzz in order, with %s at once: what was found is told", async (jobs) => {
  const folder = tempFolder();
  const junit = join(folder, "fuzz.xml");
  const args = ["fuzz", "--seeds", "1..1000000", "--jobs", jobs, "--out", folder, "--junit", junit, "-o", "jsonl"];
  const child = spawn(process.execPath, [program, ...args], { cwd: root, stdio: ["ignore", "pipe", "pipe"] });
  let out = "";
  let err = "";
  child.stdout.setEncoding("utf8").on("data", (text: string) => (out += text));
  child.stderr.setEncoding("utf8").on("data", (text: string) => (err += text));
  await once(child.stdout, "data");
  child.kill("SIGINT");
  const [code, signal] = (await once(child, "close")) as [number | null, string | null];
  expect({ code, signal }).toEqual({ code: null, signal: "SIGINT" });
  expect(err).toContain("Ctrl-C again ends at once");
  const seeds = out
    .trimEnd()
    .split("\n")
    .map((line) => (JSON.parse(line) as { readonly seed: number }).seed);
  expect(seeds).toEqual(seeds.map((_, at) => at + 1));
  expect(readFileSync(junit, "utf8").match(/<testcase /gu)).toHaveLength(seeds.length + 1);
});

test("a number of jobs that is none: exit 2", () => {
  for (const jobs of ["0", "-1", "1.5", "257", "many"]) {
    const ended = spawnSync(process.execPath, [program, "run", "x.yaml", "--jobs", jobs], { encoding: "utf8" });
    expect(ended.status).toBe(2);
    expect(ended.stderr.includes("Jobs are a whole number from 1 to 256.")).toBe(true);
  }
});

test.each([
  ["5", "one alone is 3..3"],
  ["5..1", "The smaller seed comes first"],
  ["1..10000001", "At most 10,000,000 seeds"],
])("the seeds %s are refused with the reason", (seeds, said) => {
  const ended = spawnSync(process.execPath, [program, "campaign", "--seeds", seeds], { encoding: "utf8" });
  expect({ status: ended.status, stderr: ended.stderr }).toEqual({
    status: 2,
    stderr: expect.stringContaining(said) as unknown,
  });
});
