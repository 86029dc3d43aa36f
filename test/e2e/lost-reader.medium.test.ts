/** The programs when whoever reads their output goes away. */
import { afterEach, expect, test } from "vitest";
import { spawn, spawnSync, type ChildProcess } from "node:child_process";
import { once } from "node:events";
import { join } from "node:path";
import { TrialFleet } from "../support/trial-fleet.ts";

const built = join(import.meta.dirname, "..", "..", ".build", "run");
const root = join(import.meta.dirname, "..", "..");

let fleet: TrialFleet | null = null;
let child: ChildProcess | null = null;
afterEach(async () => {
  if (child?.exitCode === null) child.kill("SIGKILL");
  await fleet?.end();
  [fleet, child] = [null, null];
});

/** Exit code and stderr of a command whose stdout is closed after so many chunks were read from it. */
async function left(program: string, args: readonly string[], chunks: number): Promise<[unknown, string]> {
  const started = spawn(process.execPath, [join(built, program), ...args], { cwd: root, stdio: "pipe" });
  child = started;
  let stderr = "";
  started.stderr.setEncoding("utf8").on("data", (text: string) => (stderr += text));
  if (chunks === 0) started.stdout.destroy();
  let read = 0;
  started.stdout.on("data", () => ++read === chunks && started.stdout.destroy());
  const [code] = (await once(started, "close")) as [unknown];
  return [code, stderr];
}

test("commands end with 141 and without a word", async () => {
  expect(await left("sim/main.js", ["faults"], 0)).toEqual([141, ""]);
  expect(await left("src/programs/cli/main.js", ["--help"], 0)).toEqual([141, ""]);
  expect(await left("src/programs/vigolicense/main.js", ["--help"], 0)).toEqual([141, ""]);
});

test.each(["cli/main.js", "agent/main.js"])("%s with its output on a full disk says so in one line", (main) => {
  const command = [process.execPath, join(built, "src", "programs", main), "--help"];
  const { status, stderr } = spawnSync("sh", ["-c", '"$@" > /dev/full', "sh", ...command], { encoding: "utf8" });
  expect(stderr).toMatch(/^OUTPUT_FAILED: .*its disk is full.*\n$/u);
  expect(status).toBe(1);
});

test("a campaign ends with its reader and plays none of the runs that are left", async () => {
  const file = join("scenarios", "admission", "found-and-join.yaml");
  // To the end it would play for hours.
  expect(await left("sim/main.js", ["run", file, "--seeds", "1..1000000"], 1)).toEqual([141, ""]);
});

test("a server whose log nobody reads goes on, and stops in order when it is told to", async () => {
  fleet = await TrialFleet.prepare({ names: ["east"] });
  const east = fleet.server("east");
  const program = join(built, "src", "programs", "server", "main.js");
  const server = spawn(process.execPath, [program, "--config", east.configFile], {
    stdio: ["ignore", "ignore", "pipe"],
  });
  child = server;
  const closed = once(server, "close");
  await once(server.stderr, "data");
  server.stderr.destroy();
  // Its first line may come before its token is on disk.
  await expect.poll(() => east.client(10_000).get("/readyz")).toContain('"ready":true');
  // It has something to say about each of these.
  server.kill("SIGHUP");
  server.kill("SIGTERM");
  expect(await closed).toEqual([0, null]);
});
