/**
 * Compares the agent with CFEngine and Puppet: each keeps the content and mode of 950 files, and finds nothing to
 * change. Whole processes run in turn, with the bare environment of a service; vigo also asks a real server. Then the
 * time and memory of a resident agent are measured. docs/reference/limits.md says how to install the others.
 */
import { execFileSync, spawn, spawnSync } from "node:child_process";
import { once } from "node:events";
import { cpSync, mkdirSync, readFileSync, statSync, symlinkSync, writeFileSync } from "node:fs";
import { dirname, join } from "node:path";
import { createInterface } from "node:readline";
import { medianOf, repeated, type Report } from "../../sim/bench/figure.ts";
import { atExit, foundedServer, scratchFolder, tokenText, usageOf, writeText } from "../../sim/real/bench/setup.ts";
import type { TrialServer } from "../../src/programs/trial/trial.ts";
import { cli } from "../support/run-program.ts";

type Words = readonly [string, ...string[]];

const folder = scratchFolder();
const files = repeated(950, (at) => ({
  path: join(folder, "files", `${at}.conf`),
  content: `setting_${at} = value ${at}\n`,
}));
const state = ["--state", join(folder, "state")];
const env = {
  PATH: `${dirname(process.execPath)}:/usr/sbin:/usr/bin:/sbin:/bin`,
  HOME: folder,
  LANG: "C.UTF-8",
};

export async function bench(report: Report, { turns, runs }: Record<"turns" | "runs", number>): Promise<void> {
  const others = {
    cfengine_installed: cfengine("installed"),
    cfengine_given: cfengine("given"),
    cfengine_edited: cfengine("edited"),
    ...(pathOf("puppet") !== "" && { puppet: puppet() }),
  };
  mkdirSync(join(folder, "files"));
  const server = await foundedServer({ interval: "10s", checkin: "1s" });
  await publish(server);
  const agents = Object.entries({ vigo_bootstrap: await bootstrapped(server), vigo_npm: packaged() });
  const own = agents.map(([name, vigo]): [string, Words] => [name, [vigo, "run", "--once", ...state]]);
  const times = timesInTurn([...Object.entries(others), ...own], turns);
  for (const [name, ms] of times) report(`${name}_cpu_ms`, ms, "ms");
  for (const [name, vigo] of agents) {
    for (const other of Object.keys(others))
      report(`${name}_of_${other}`, (times.get(name) ?? NaN) / (times.get(other) ?? NaN), "x");
    await reportResident(report, name, vigo, runs, others.cfengine_installed);
  }
}

/** Empty for a program that is not installed. */
function pathOf(program: string): string {
  return spawnSync("sh", ["-c", `command -v ${program}`], { env, encoding: "utf8" }).stdout.trim();
}

function installed(program: string): string {
  const path = pathOf(program);
  if (path === "") throw new Error(`${program} is missing; docs/reference/limits.md says how to install it`);
  return path;
}

/**
 * What CFEngine takes depends on how it is asked. An `installed` policy with `content` is its cheapest; one that is
 * `given` by -f is validated in each run; `edited` also says the content by edit_line. Without --no-lock it would pass
 * over what it has looked at within the last minute.
 */
function cfengine(how: "installed" | "given" | "edited"): Words {
  const said = (content: string): string =>
    how === "edited" ? `edit_defaults => anew, edit_line => only("${content.trim()}")` : `content => "${content}"`;
  const policy = [
    'body perms open { mode => "0644"; rxdirs => "false"; }',
    'body edit_defaults anew { empty_file_before_editing => "true"; edit_backup => "false"; }',
    'bundle edit_line only(line) { insert_lines: "$(line)"; }',
    "bundle agent main { files:",
    ...files.map(({ path, content }) => `"${path}" create => "true", perms => open, ${said(content)};`),
    "}",
  ];
  const work = join(folder, `cfengine-${how}`);
  const file = writeText(how === "installed" ? join(work, "inputs", "promises.cf") : `${work}.cf`, policy.join("\n"));
  for (const name of ["bin", "inputs"]) mkdirSync(join(work, name), { recursive: true });
  symlinkSync(installed("cf-promises"), join(work, "bin", "cf-promises"));
  const agent = [installed("cf-agent"), "--no-lock", ...(how === "installed" ? [] : ["-f", file])];
  return ["unshare", "--net", "env", `CFENGINE_TEST_OVERRIDE_WORKDIR=${work}`, ...agent];
}

/** Puppet runs without a network, and without the facts of clouds. An overlay hides that setting from others. */
function puppet(): Words {
  const resources = files.map(({ path, content }) => `file { '${path}': content => '${content}', mode => '0644' }\n`);
  const work = join(folder, "puppet");
  const folders = ["conf", "code", "var", "log", "run", "ssl", "public"].map(
    (name) => `--${name}dir=${join(work, name)}`,
  );
  const clouds = ["ec2_metadata", "ec2_userdata", "az_metadata", "gce", "cloud"];
  writeText(join(work, "etc", "facter", "facter.conf"), JSON.stringify({ facts: { blocklist: clouds } }));
  const withSettings = [
    "sh",
    "-c",
    'mount -t overlay -o "lowerdir=$0:/etc" overlay /etc && exec "$@"',
    join(work, "etc"),
  ];
  const manifest = writeText(join(work, "files.pp"), resources.join(""));
  return ["unshare", "--net", "--mount", ...withSettings, installed("puppet"), "apply", ...folders, manifest];
}

async function publish(server: TrialServer): Promise<void> {
  const resources = files.map(({ path, content }) => ({ file: path, content, mode: "0644" }));
  writeText(join(server.dataDir, "stacks", "envoys.vgo"), '- {match: "*", crates: [files]}\n');
  writeText(join(server.dataDir, "stacks", "configcrates", "files.vgo"), JSON.stringify({ resources }));
  const { code, err } = await cli(server, ["config", "publish", "--yes"]);
  if (code !== 0) throw new Error(err);
}

/** Installs and enrolls the agent below the folder, with the bootstrap script. Returns the program. */
async function bootstrapped(server: TrialServer): Promise<string> {
  const hostname = "bench.east.example.com";
  const options = ["--root", folder, ...state, "--hostname", hostname, "--token", await tokenText(server, hostname, 1)];
  execFileSync("sh", ["-s", "--", ...options], { env, input: await server.client().get("/bootstrap") });
  return join(folder, "opt", "vigo", "bin", "vigo");
}

/** Copies the files of the npm package out of the checkout. Returns the program. */
function packaged(): string {
  for (const path of ["package.json", ".build/run", "src/programs/bin"]) {
    cpSync(join(import.meta.dirname, "..", "..", path), join(folder, "package", path), { recursive: true });
  }
  return join(folder, "package", "src", "programs", "bin", "vigo.mjs");
}

/** The median processor time of each runner in ms. Each must first mend drift, and afterwards touch no file. */
function timesInTurn(runners: readonly (readonly [string, Words])[], turns: number): ReadonlyMap<string, number> {
  for (const [name, words] of runners) {
    for (const { path } of [...files.slice(0, 1), ...files.slice(-1)]) writeFileSync(path, "drifted");
    processorMs(words);
    if (files.some(({ path, content }) => readFileSync(path, "utf8") !== content))
      throw new Error(`${name} left drift`);
  }
  const stamps = (): string => files.map(({ path }) => statSync(path).ctimeMs).join();
  const before = stamps();
  const all = repeated(turns, () => runners.map(([, words]) => processorMs(words)));
  if (stamps() !== before) throw new Error("a file was changed");
  return new Map(runners.map(([name], at) => [name, medianOf(all.map((turn) => turn[at] ?? NaN))]));
}

/** User and system time of a program with all its threads and children. */
function processorMs(words: Words): number {
  const timed = ["--norc", "-c", 'TIMEFORMAT="%3U %3S"; time "$@" 2>&1', "bash", ...words];
  const { status, stdout, stderr } = spawnSync("bash", timed, { env, encoding: "utf8" });
  if (status !== 0) throw new Error(`${words.join(" ")} failed:\n${stdout}`);
  return stderr.split(" ").reduce((sum, seconds) => sum + Number(seconds) * 1_000, 0);
}

/** A run includes its check-in and report. The first third warms up. `rival` runs in between, under the same load. */
async function reportResident(
  report: Report,
  name: string,
  vigo: string,
  residentRuns: number,
  rival: Words,
): Promise<void> {
  const agent = spawn(vigo, ["run", "--log-format", "json", ...state], { env, stdio: ["ignore", "ignore", "pipe"] });
  atExit(() => agent.kill("SIGKILL"));
  const ended = once(agent, "exit");
  let runs = 0;
  const warmRuns = Math.ceil(residentRuns / 3);
  let warmMs = 0;
  const rivalMs: number[] = [];
  for await (const line of createInterface(agent.stderr)) {
    if (!line.includes('"applied')) continue;
    if (++runs === warmRuns) warmMs = usageOf(agent).cpuMs;
    else if (runs >= residentRuns) break;
    if (runs >= warmRuns && (runs - warmRuns) % 4 === 0) rivalMs.push(processorMs(rival));
  }
  const { cpuMs, rssKb, filesKb, peakKb } = usageOf(agent);
  agent.kill();
  await ended;
  const runMs = (cpuMs - warmMs) / (runs - warmRuns);
  report(`${name}_resident_cpu_ms`, runMs, "ms");
  report(`${name}_resident_of_cfengine_installed`, runMs / medianOf(rivalMs), "x");
  report(`${name}_rss_mb`, rssKb / 1_024, `MiB after ${runs} runs`);
  report(`${name}_rss_files_mb`, filesKb / 1_024, "MiB");
  report(`${name}_peak_mb`, peakKb / 1_024, "MiB");
}
