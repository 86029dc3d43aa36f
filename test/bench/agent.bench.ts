/**
 * The agent beside CFEngine and Puppet: each keeps 950 files with content and mode, and finds nothing to change. Whole
 * processes run in turn, with the bare environment of a service; vigo also asks a real server. Then the memory of the
 * agent that stays. As root, on a machine for trials; the first line keeps Debian from starting the services of both:
 *
 *   systemctl mask cfengine3 cf-execd cf-serverd cf-monitord puppet
 *   apt-get install --no-install-recommends cfengine3 puppet-agent
 *   node .ci/ready.mjs && npx tsx test/bench/agent.bench.ts [turns] [runs of the agent that stays]
 */
import { execFileSync, spawn, spawnSync } from "node:child_process";
import { once } from "node:events";
import { cpSync, mkdirSync, mkdtempSync, readFileSync, rmSync, statSync, symlinkSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { dirname, join } from "node:path";
import { createInterface } from "node:readline";
import { required } from "../../src/core/kernel/assert.ts";
import { expectAnswer, foundTrial, freePort, prepareTrial } from "../../src/programs/trial/trial.ts";
import { cli, programs } from "../support/run-program.ts";

type Words = readonly [string, ...string[]];

const [turns = 7, residentRuns = 60] = process.argv.slice(2).map(Number);
const folder = mkdtempSync(join(tmpdir(), "vigo-bench-"));
const files = Array.from({ length: 950 }, (_, at) => ({
  path: join(folder, "files", `${at}.conf`),
  content: `setting_${at} = value ${at}\n`,
}));
const state = ["--state", join(folder, "state")];
const env = {
  PATH: `${dirname(process.execPath)}:/usr/sbin:/usr/bin:/sbin:/bin`,
  HOME: folder,
  LANG: "C.UTF-8",
};
const servers = await prepareTrial({
  folder,
  names: ["east"],
  interval: "10s",
  multicast: "off",
  checkin: "1s",
  multicastPort: await freePort(),
});
const server = required(servers[0], "a server");

try {
  const peers = {
    "cf-agent installed": cfengine("installed"),
    "cf-agent -f": cfengine("given"),
    "cf-agent edit_line": cfengine("edited"),
    "puppet apply": puppet(),
  };
  mkdirSync(join(folder, "files"));
  await publish();
  const agents = Object.entries({ "vigo of /bootstrap": await bootstrapped(), "vigo of npm": packaged() });
  const own = agents.map(([name, vigo]): [string, Words] => [name, [vigo, "run", "--once", ...state]]);
  const times = timesInTurn([...Object.entries(peers), ...own]);
  for (const [name, ms] of times) {
    const shares = Object.keys(peers).map((peer) => `${(ms / (times.get(peer) ?? 0)).toFixed(3)} of ${peer}`);
    process.stdout.write(`${name.padEnd(20)}${ms.toFixed(0).padStart(6)} ms  ${shares.join(", ")}\n`);
  }
  for (const [name, vigo] of agents) process.stdout.write(`${name.padEnd(20)}${await residentMemory(vigo)}\n`);
} finally {
  await server.end("SIGKILL");
  rmSync(folder, { recursive: true, force: true });
}

function write(path: string, text: string): string {
  mkdirSync(dirname(path), { recursive: true });
  writeFileSync(path, text);
  return path;
}

function installed(program: string): string {
  const path = spawnSync("sh", ["-c", `command -v ${program}`], { env, encoding: "utf8" }).stdout.trim();
  if (path === "")
    throw new Error(`${program} is missing; the head of test/bench/agent.bench.ts says how to install it`);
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
  const file = write(how === "installed" ? join(work, "inputs", "promises.cf") : `${work}.cf`, policy.join("\n"));
  for (const name of ["bin", "inputs"]) mkdirSync(join(work, name), { recursive: true });
  symlinkSync(installed("cf-promises"), join(work, "bin", "cf-promises"));
  const agent = [installed("cf-agent"), "--no-lock", ...(how === "installed" ? [] : ["-f", file])];
  return ["unshare", "--net", "env", `CFENGINE_TEST_OVERRIDE_WORKDIR=${work}`, ...agent];
}

/** Without the facts for which it would call the metadata services of clouds; only it sees that setting. */
function puppet(): Words {
  const resources = files.map(({ path, content }) => `file { '${path}': content => '${content}', mode => '0644' }\n`);
  const work = join(folder, "puppet");
  const folders = ["conf", "code", "var", "log", "run", "ssl", "public"].map(
    (name) => `--${name}dir=${join(work, name)}`,
  );
  const clouds = ["ec2_metadata", "ec2_userdata", "az_metadata", "gce", "cloud"];
  write(join(work, "etc", "facter", "facter.conf"), JSON.stringify({ facts: { blocklist: clouds } }));
  const withSettings = [
    "sh",
    "-c",
    'mount -t overlay -o "lowerdir=$0:/etc" overlay /etc && exec "$@"',
    join(work, "etc"),
  ];
  const manifest = write(join(work, "files.pp"), resources.join(""));
  return ["unshare", "--net", "--mount", ...withSettings, installed("puppet"), "apply", ...folders, manifest];
}

async function publish(): Promise<void> {
  server.start([], programs.vigosrv);
  await server.ready();
  await foundTrial(servers);
  const resources = files.map(({ path, content }) => ({ file: path, content, mode: "0644" }));
  write(join(server.dataDir, "stacks", "envoys.vgo"), '- {match: "*", crates: [files]}\n');
  write(join(server.dataDir, "stacks", "configcrates", "files.vgo"), JSON.stringify({ resources }));
  const { code, err } = await cli(server, ["config", "publish", "--yes"]);
  if (code !== 0) throw new Error(err);
}

/** Installs and enrolls below the folder; returns the program. */
async function bootstrapped(): Promise<string> {
  const hostname = "bench.east.example.com";
  const { token } = expectAnswer(await server.ask("token-create", { pattern: hostname, count: 1 }), "voucher");
  const options = ["--root", folder, ...state, "--hostname", hostname, "--token", token ?? ""];
  execFileSync("sh", ["-s", "--", ...options], { env, input: await server.client().get("/bootstrap") });
  return join(folder, "opt", "vigo", "bin", "vigo");
}

/** The files of the package, outside of a checkout; returns the program. */
function packaged(): string {
  for (const path of ["package.json", ".build/run", "src/programs/bin"]) {
    cpSync(join(import.meta.dirname, "..", "..", path), join(folder, "package", path), { recursive: true });
  }
  return join(folder, "package", "src", "programs", "bin", "vigo.mjs");
}

/** Median processor time of each, ms. Each shows first that it keeps the files, and afterwards that it touches none. */
function timesInTurn(runners: readonly (readonly [string, Words])[]): ReadonlyMap<string, number> {
  for (const [name, words] of runners) {
    for (const { path } of [...files.slice(0, 1), ...files.slice(-1)]) writeFileSync(path, "drifted");
    processorMs(words);
    if (files.some(({ path, content }) => readFileSync(path, "utf8") !== content))
      throw new Error(`${name} left drift`);
  }
  const stamps = (): string => files.map(({ path }) => statSync(path).ctimeMs).join();
  const before = stamps();
  const all = Array.from({ length: turns }, () => runners.map(([, words]) => processorMs(words)));
  if (stamps() !== before) throw new Error("a file was changed");
  const median = (at: number): number => all.map((turn) => turn[at] ?? 0).sort((a, b) => a - b)[turns >> 1] ?? 0;
  return new Map(runners.map(([name], at) => [name, median(at)]));
}

/** User and system time of a program with all its threads and children. */
function processorMs(words: Words): number {
  const timed = ["--norc", "-c", 'TIMEFORMAT="%3U %3S"; time "$@" 2>&1', "bash", ...words];
  const { status, stdout, stderr } = spawnSync("bash", timed, { env, encoding: "utf8" });
  if (status !== 0) throw new Error(`${words.join(" ")} failed:\n${stdout}`);
  return stderr.split(" ").reduce((sum, seconds) => sum + Number(seconds) * 1_000, 0);
}

async function residentMemory(vigo: string): Promise<string> {
  const agent = spawn(vigo, ["run", "--log-format", "json", ...state], { env, stdio: ["ignore", "ignore", "pipe"] });
  const ended = once(agent, "exit");
  let runs = 0;
  for await (const line of createInterface(agent.stderr))
    if (line.includes('"applied') && ++runs >= residentRuns) break;
  const status = readFileSync(`/proc/${agent.pid}/status`, "utf8");
  agent.kill();
  await ended;
  const mib = (name: string): string =>
    (Number(new RegExp(`${name}:\\s*(\\d+)`, "u").exec(status)?.[1]) / 1_024).toFixed(1);
  return `${mib("VmRSS")} MiB resident after ${runs} runs (${mib("RssFile")} are files), ${mib("VmHWM")} at most`;
}
