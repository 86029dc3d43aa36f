/**
 * `npm start` and `vigosrv trial`: three real servers on loopback found a spanner, agents enroll and get a policy, and
 * all of it runs until Ctrl-C. With `--once` it exits with 0 when every bolt has a fresh heartbeat of every other and
 * every machine has converged, or with 1 when that does not happen in time.
 */
import { spawn } from "node:child_process";
import { once } from "node:events";
import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { dirname, join, relative } from "node:path";
import { fileURLToPath } from "node:url";
import { parseArgs } from "node:util";
import { codedLine } from "../../core/kernel/refusal.ts";
import {
  eventually,
  expectAnswer,
  foundTrial,
  freePort,
  prepareTrial,
  seeEachOther,
  type TrialServer,
} from "./trial.ts";
import { programFile } from "./program-file.ts";
import { TrialMachine } from "./trial-agent.ts";
import { managedFile, writeBadStacks, writeTrialStacks } from "./trial-policy.ts";

const startMs = 60_000;
const freshMs = 60_000;
const convergedMs = 60_000;
const top = join(dirname(fileURLToPath(import.meta.url)), "..", "..", "..", "..", "..");
const isByNpm = process.env["npm_lifecycle_event"] === "start";
const called = isByNpm ? "npm start --" : "vigosrv trial";
/** How the other programs are called from here. */
const npx = isByNpm || process.env["npm_lifecycle_event"] === "npx" ? "npx " : "";
const hostnames = ["web1.east", "web1.west", "db1.west", "db1.north"].map((name) => `${name}.example.com`);

const isOnce = readOptions();
const folder = mkdtempSync(join(tmpdir(), "vigo-trial-"));
let servers: TrialServer[] = [];
let machines: TrialMachine[] = [];
let isEnding = false;
let hasConverged = false;

for (const signal of ["SIGINT", "SIGTERM", "SIGHUP"] as const) process.on(signal, onSignal);
try {
  await main();
  if (isOnce) await end(0);
} catch (error) {
  if (!isEnding) process.stderr.write(`${error instanceof Error ? error.message : String(error)}\n`);
  await end(1);
}

async function main(): Promise<void> {
  say(`Three servers in ${folder}`);
  servers = await prepareTrial({
    folder,
    names: ["east", "west", "north"],
    interval: "1s",
    checkin: "3s",
    remotePublish: true,
    multicast: "on",
    multicastPort: await freePort(),
  });
  for (const server of servers) server.start();
  await Promise.all(servers.map((server) => server.ready()));
  say("They serve. east founds a spanner and invites the others.");
  await foundTrial(servers);
  const [east] = servers;
  if (east === undefined || isEnding) return;
  say("Joined. east publishes a policy; four agents enroll there, and each is served by the bolt that owns its name.");
  const stacks = writeTrialStacks(east.dataDir);
  await Promise.all([publish(east), enrollAll(east)]);
  await eventually(
    () => seeEachOther(servers),
    freshMs,
    () => "the bolts do not see each other",
  );
  await eventually(() => isConverged(east), convergedMs, whyNotConverged);
  hasConverged = true;
  for (const table of await Promise.all([shown(east, "spanner", "status"), shown(east, "envoys", "list")])) {
    say(`\n${table.trimEnd()}`);
  }
  if (!isOnce) tryNext(stacks);
}

/** Returns whether `--once` was given. Ends the process on --help, and with 2 on an unknown option. */
function readOptions(): boolean {
  try {
    const { values } = parseArgs({ options: { once: { type: "boolean" }, help: { type: "boolean", short: "h" } } });
    if (values.help !== true) return values.once === true;
    say(`${called.replace(" --", "").padEnd(23)}  three servers on loopback, with agents and a policy, until Ctrl-C
${`${called} --once`.padEnd(23)}  ends with 0 when all has converged, with 1 when that never comes`);
    process.exit(0);
  } catch {
    const given = JSON.stringify(process.argv.slice(2).join(" "));
    process.stderr.write(codedLine("BAD_USAGE", `There is no such option. Value: ${given}. Next: ${called} --help\n`));
    process.exit(2);
  }
}

async function publish(server: TrialServer): Promise<void> {
  expectAnswer(await server.ask("config-publish", { message: "first" }), "published");
}

/** Enrolls all machines at one bolt, whichever bolt owns their names. */
async function enrollAll(at: TrialServer): Promise<void> {
  const made = await at.ask("token-create", { pattern: "*.example.com", count: hostnames.length });
  const token = expectAnswer(made, "voucher").token ?? "";
  machines = hostnames.map((hostname) => new TrialMachine(hostname, join(folder, "machines", hostname)));
  await Promise.all(
    machines.map(async (machine) => {
      await machine.enrollHere(token, startMs);
      if (!isEnding) machine.start();
    }),
  );
}

/** Whether every machine has converged, and this server has heard that from all bolts. */
async function isConverged(server: TrialServer): Promise<boolean> {
  const { status } = expectAnswer(await server.ask("status", {}), "status");
  const counted = status.bolts.reduce((sum, { counters }) => sum + counters.converged, 0);
  if (counted < hostnames.length) return false;
  const { envoys } = expectAnswer(await server.ask("envoys", {}), "envoys");
  return envoys.filter(({ status: found }) => found === "converged").length === hostnames.length;
}

function whyNotConverged(): string {
  return `the agents do not converge:\n${machines.map((machine) => machine.log()).join("")}`;
}

/** The output of a vigocli command for this server. */
async function shown(server: TrialServer, ...command: string[]): Promise<string> {
  const child = spawn(process.execPath, [programFile("cli"), ...configOf(server), ...command], {
    stdio: ["ignore", "pipe", "inherit"],
  });
  let text = "";
  child.stdout.setEncoding("utf8").on("data", (piece: string) => (text += piece));
  await once(child, "close");
  return text;
}

function configOf(server: TrialServer | undefined): string[] {
  return ["--config", server?.configFile ?? ""];
}

function tryNext(stacks: string): void {
  const [east, , north] = servers;
  const [first] = machines;
  const managed = join(first?.root ?? "", managedFile);
  const bad = writeBadStacks(join(folder, "mistake"));
  const token = join(folder, "token.txt");
  const added = join(folder, "machines", "web2.north.example.com");
  say(`
Try next, in other terminals, ${isByNpm ? "here in this folder" : "of this machine"}. Name the server to ask:
  export VIGO_CONFIG_FILE=${east?.configFile ?? ""}
Open the pages at ${east?.url ?? ""}, by a link that signs you in. Your browser will warn of the certificate:
  ${npx}vigocli web
Watch the machines drift and heal:
  ${npx}vigocli envoys list --source fanout --watch
  ${npx}vigocli runs list --limit 10 --watch
while you break a managed file; its agent looks every three seconds:
  echo broken > ${managed}
  rm ${managed}
Publish a mistake in waves. It is halted at its canary, and the other three machines never get it:
  ${npx}vigocli config publish --stacks ${bad} --staged --wait
  ${npx}vigocli rollout status
  ${npx}vigocli rollout abort --wait
Change what all of them get, in ${stacks}, and publish it:
  ${npx}vigocli config publish
  ${npx}vigocli force-push --pattern '*'
Move machines from server to server, and back:
  ${npx}vigocli spanner bolt reassign web1.west.example.com --from west --to north
  ${npx}vigocli spanner bolt drain east --wait
  ${npx}vigocli spanner bolt activate east --wait
  ${npx}vigocli spanner bolt reassign web1.west.example.com --from north --to west
Enroll one more, at any server; north owns its name:
  ${npx}vigocli envoys token create '*.north.example.com' > ${token}
  ${npx}vigo enroll --token-file ${token} --hostname web2.north.example.com --root ${added}
  ${npx}vigo run --once --root ${added}

Look at the spanner, and who owns a hostname:
  ${npx}vigocli spanner status --all-views
  ${npx}vigocli spanner bolt show west
  ${npx}vigocli spanner route explain web3.north.example.com
  kill -9 ${north?.pid ?? ""}        ends north; then look at the status again: link down at once, stale by age
  ${npx}vigosim list
  ${npx}vigosim run ${shownPath("scenarios/admission/token-race-across-a-split.yaml")}

Ctrl-C ends all of it.`);
}

/** A file of the installation, as one would type it from here. */
function shownPath(file: string): string {
  const path = join(top, file);
  const near = relative(process.cwd(), path);
  return near.startsWith("..") ? path : near;
}

/** The first signal stops everything in order; a second one kills the processes that have not ended. */
function onSignal(): void {
  if (isEnding) for (const one of [...machines, ...servers]) one.signal("SIGKILL");
  // --once ended before its condition was met.
  else void end(isOnce && !hasConverged ? 1 : 0);
}

/** Ends all agents and servers and this process; the folder goes with them. */
async function end(code: number): Promise<void> {
  if (isEnding) return;
  isEnding = true;
  await Promise.all([...machines, ...servers].map((one) => one.end()));
  rmSync(folder, { recursive: true, force: true });
  process.exit(code);
}

function say(text: string): void {
  process.stdout.write(`${text}\n`);
}
