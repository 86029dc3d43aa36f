/**
 * vigo: the agent. Keeps one machine as its spanner's policy says. Exit codes: 0 done, 1 failed (a resource, a disk),
 * 2 bad usage or input, 4 refused, 5 no answer, 6 conflict.
 */
import { exitCodes, type ExitCode } from "../../core/kernel/errors/exit-codes.ts";
import type { Refusal } from "../../core/kernel/refusal.ts";
import { quoted, sanitizeForTerminal } from "../../core/kernel/text.ts";
import { connectMs } from "../../core/agent/delays.ts";
import { createLoggers, type Log, type LogLevel } from "../../adapters/os/log.ts";
import { Refused } from "../../adapters/os/refused.ts";
import type { Connections, ConnectionOptions } from "./running-agent.ts";
import { enroll, type AskOptions } from "./enroll.ts";
import { tokenBytesMax } from "../../core/wire/token-text.ts";
import {
  addCommonFlags,
  badUsage,
  timeoutMsOf,
  logFormatOf,
  foldersOf,
  folderFlagsText,
  startText,
  type CommonFlags,
} from "./options.ts";
import { runUpgradable } from "./upgrade/upgradable-run.ts";
import { noteInstance, type Folders } from "./instance.ts";
import { StateDir } from "./state-dir.ts";
import { pinOf, savePin } from "./authors/pin.ts";
import type { HoldFlags } from "./hold-command.ts";
import { addApply } from "./apply-options.ts";
import { createProgram, runCommand, runProgram } from "./program.ts";
import { boundedInput, fileInput } from "../../adapters/os/user-text.ts";

interface EnrollFlags extends CommonFlags {
  readonly server?: string;
  readonly token?: string;
  readonly tokenFile?: string;
  readonly hostname?: string;
  readonly timeout: string;
  readonly next: boolean;
  readonly again?: true;
  readonly newKey?: true;
  readonly check?: true;
  readonly authors?: string;
}
interface RunFlags extends CommonFlags {
  readonly once?: true;
  readonly dryRun?: true;
  readonly policy?: string;
}
interface LeaveFlags extends CommonFlags {
  readonly timeout: string;
  readonly dryRun?: true;
}
interface StatusFlags extends CommonFlags {
  readonly output: string;
  readonly wait?: true;
  readonly timeout?: string;
}

/** Long enough for the quick repeats of a first run, and for the regular run after them. */
const waitDefault = "10m";

const program = createProgram();

addCommonFlags(program.command("enroll"))
  .description("Enroll this machine with a token, which it asks for at a terminal.")
  .option("--token <text>", "the token itself, which all users of this machine can then see")
  .option("--token-file <file>", "a file with the token, - for stdin; nobody on the machine sees it then")
  .option("--server <address>", "HOST:1530 of any bolt, instead of the addresses in the token")
  .option("--hostname <name>", "the name to enroll, instead of what hostname -f prints; not with a token for {id}")
  .option("--timeout <duration>", "how long to try", "60s")
  .option("--authors <pin>", "take only policies of these authors, from the first one on; vigocli authors shows it")
  .option("--again", "although it is enrolled: its bolts got other addresses while it was away")
  .option("--new-key", "on a copy of an enrolled machine: become an envoy of its own, under another hostname")
  .option("--check", "change nothing: fail unless it is enrolled already as these options ask")
  .option("--no-next", "do not say what to do next, for scripts that do it")
  .action((options: EnrollFlags) => runCommand(options, () => enrollHere(options)));

addCommonFlags(program.command("rename"))
  .description("Give this machine another hostname, and that name's policy. It keeps its key and its runs.")
  .argument("[hostname]", "the new name, instead of what hostname -f prints")
  .option("--token <text>", "the token for the new name, which all users of this machine can then see")
  .option("--token-file <file>", "a file with the token, - for stdin")
  .option("--server <address>", "HOST:1530 of the bolt that serves it, instead of the known addresses")
  .option("--timeout <duration>", "how long to try", "60s")
  .option("--no-next", "do not say what to do next, for scripts that do it")
  .action((hostname: string | undefined, options: EnrollFlags) =>
    runCommand(options, () => renameHere(hostname, options)),
  );

addCommonFlags(program.command("leave"))
  .description("Sign this ephemeral machine off, which frees its seat. It returns if its agent is restarted.")
  .option("--timeout <duration>", "how long to wait for a run that is under way, and for the bolt", "60s")
  .option("--dry-run", "show what would happen, change nothing")
  .action((options: LeaveFlags) => runCommand(options, () => leaveHere(options)));

addCommonFlags(program.command("run"))
  .description("Check in, apply the policy, report; again and again. First enroll, if a token file is there.")
  .option("--once", "one check-in, one run, its report: 0 when all is as it should be")
  .option("--dry-run", "show what the live policy would change here; change nothing")
  .option("--policy <version>", "with --dry-run: this version instead, by its number in vigocli config history")
  .action((options: RunFlags) => runCommand(options, () => runHere(options)));

// The launchers start another script when `apply` is the first word.
addApply(program).action(() => program.error("apply has to be the first word after vigo"));

addCommonFlags(program.command("status"))
  .description("What this agent holds: its place, its policy, its last run.")
  .option("-o, --output <form>", "table, wide, json, jsonl, yaml or name", "table")
  .option("--wait", "first wait until the policy is applied: 0 if it is, 1 if runs still fail, 5 if none has ended")
  .option("--timeout <duration>", `with --wait: how long to wait, by default ${waitDefault}`)
  .action((options: StatusFlags) => runCommand(options, () => statusHere(options)));

addCommonFlags(program.command("hold"))
  .description("Stop all runs on this machine for some time. Returns once none is under way; needs no bolt.")
  .requiredOption("--reason <text>", "what vigo status and the lists of all bolts say of it")
  .option("--for <duration>", "up to 30d", "1h")
  .option("--timeout <duration>", "how long to wait for a run that is under way", "60s")
  .option("--dry-run", "show what would happen, change nothing")
  .action((options: CommonFlags & HoldFlags) => runCommand(options, () => holdHere(options)));

addCommonFlags(program.command("release").alias("unhold"))
  .description("End the hold of vigo hold.")
  .option("--dry-run", "show what would happen, change nothing")
  .action((options: CommonFlags & { dryRun?: true }) => runCommand(options, () => releaseHere(options)));

const authorsGroup = program.command("authors").description("Whose signed policies this machine takes.");

addCommonFlags(authorsGroup.command("show", { isDefault: true }))
  .description("The list of authors and the release that it holds.")
  .action((options: CommonFlags) => runCommand(options, () => showAuthors(options)));

addCommonFlags(authorsGroup.command("reset"))
  .description("Trust another list of authors, when their keys or this machine's list are lost. Stop the agent first.")
  .requiredOption("--authors <pin>", "as vigocli authors shows it on the machine of an author")
  .action((options: CommonFlags & { authors: string }) =>
    runCommand(options, () => resetAuthors(options.authors, options)),
  );

void runProgram(program);

async function askOptionsOf(options: EnrollFlags, hostname: string | undefined): Promise<AskOptions> {
  // The command prints the refusal itself, so the log does not repeat it.
  const { log, state } = openState(options, "error");
  const { server } = options;
  const authors = options.authors === undefined ? undefined : pinOf(options.authors);
  const token = await readToken(options);
  const timeoutMs = timeoutMsOf(options.timeout);
  const openConnections = await loadConnections();
  // People at a terminal see what it waits for; scripts read the exit code.
  const shown = new Set<string>();
  const onDelay = (why: string): void => {
    if (process.stderr.isTTY !== true || shown.has(why)) return;
    shown.add(why);
    process.stderr.write(`${sanitizeForTerminal(why.replace(/\.$/u, ""), 300)}; trying for up to ${options.timeout}\n`);
  };
  return { state, log, openConnections, hostname, token, server, timeoutMs, onDelay, onNoPolicy, authors };
}

function onNoPolicy(hostname: string): void {
  const next = "Add a line for it to envoys.vgo and publish, or check the name.";
  process.stderr.write(`Warning: no line of the policy matches ${hostname}, so nothing is applied to it. ${next}\n`);
}

async function renameHere(hostname: string | undefined, options: EnrollFlags): Promise<ExitCode> {
  const { rename } = await import("./identity.ts");
  const { from, place } = await rename(await askOptionsOf(options, hostname));
  const { hostname: to, placement, addresses } = place.assignment.message;
  const where = `at ${placement.owner} (${addresses.join(", ")})`;
  process.stdout.write(from === to ? `${to} has this name already.\n` : `${from} is now ${to}, ${where}.\n`);
  if (options.next) process.stderr.write(`Next: start the vigo service, or use vigo run${folderFlagsText(options)}\n`);
  return exitCodes.done;
}

async function enrollHere(options: EnrollFlags): Promise<ExitCode> {
  const isReenrollment = options.again === true;
  if (isReenrollment && (options.hostname !== undefined || options.newKey === true)) {
    const message = "With --again the machine keeps its key and hostname.";
    const name = quoted(options.hostname ?? "NAME");
    const rest = folderFlagsText(options);
    const next = `vigo rename ${name}${rest}; on a cloned machine: vigo enroll --new-key --hostname ${name}${rest}`;
    throw new Refused({ code: "BAD_USAGE", message, value: options.hostname ?? "--new-key", next });
  }
  if (options.check === true && (isReenrollment || options.newKey === true))
    throw badUsage("--check changes nothing, so it goes with neither --again nor --new-key.", "--check");
  const asked = { ...(await askOptionsOf(options, options.hostname)), root: foldersOf(options).root };
  const { checkEnrollment } = await import("./enrolled-as-asked.ts");
  if (options.check === true) {
    process.stdout.write(`${(await checkEnrollment(asked)).receipt.message.hostname} is enrolled as asked.\n`);
    return exitCodes.done;
  }
  const { enrollWithNewKey } = await import("./identity.ts");
  const place = await (options.newKey === true ? enrollWithNewKey(asked) : enroll({ ...asked, isReenrollment }));
  noteInstance(asked, place);
  const { placement, addresses } = place.assignment.message;
  process.stdout.write(
    `${place.receipt.message.hostname} is enrolled at ${placement.owner} (${addresses.join(", ")}).\n`,
  );
  if (options.next) process.stderr.write(`Next: ${startText(options)}\n`);
  return exitCodes.done;
}

async function leaveHere(options: LeaveFlags): Promise<ExitCode> {
  const { leave } = await import("./leave.ts");
  const machine = { ...openState(options, "error"), openConnections: await loadConnections() };
  process.stdout.write(await leave(machine, timeoutMsOf(options.timeout), options.dryRun === true));
  return exitCodes.done;
}

async function runHere(options: RunFlags): Promise<number> {
  const { log, state, root } = openState(options);
  const write = (text: string): void => void process.stdout.write(text);
  const { policy: version = null } = options;
  if (options.dryRun === true) {
    const { dryRun } = await import("./dry-run/command.ts");
    return dryRun({ state, root, write, version, openConnections: await loadConnections() });
  }
  if (version !== null) throw badUsage("--policy is for --dry-run: a run applies the live policy.", version);
  const stopRequested = new Promise<void>((resolve) => {
    process.once("SIGTERM", resolve);
    process.once("SIGINT", resolve);
  });
  const openConnections = await loadConnections();
  return runUpgradable({ state, root, log, write, openConnections, once: options.once === true, stopRequested });
}

async function statusHere(options: StatusFlags): Promise<ExitCode> {
  // This is imported on demand, because runs need neither tables nor YAML.
  const { statusFormatOf, statusText } = await import("./status.ts");
  const format = statusFormatOf(options.output);
  if (options.wait !== true && options.timeout !== undefined)
    throw badUsage("The option --timeout needs --wait.", options.timeout);
  const folders = openState(options);
  const obstacle = options.wait === true ? await waitHere(folders, options.timeout ?? waitDefault) : null;
  process.stdout.write(statusText(folders.state, format, folders.root));
  if (obstacle !== null) throw new Refused(obstacle);
  return exitCodes.done;
}

async function waitHere(folders: Folders, timeout: string): Promise<Refusal | null> {
  const { waitUntilApplied } = await import("./status-wait.ts");
  // The log of a launch hook is often all that is left of a machine, so this is written without a terminal too.
  const onDelay = (why: string): void => void process.stderr.write(`Waiting: ${sanitizeForTerminal(why, 1_000)}\n`);
  return waitUntilApplied(folders, timeoutMsOf(timeout), onDelay);
}

async function holdHere(options: CommonFlags & HoldFlags): Promise<ExitCode> {
  const { hold } = await import("./hold-command.ts");
  process.stdout.write(await hold(openState(options).state, options));
  return exitCodes.done;
}

async function releaseHere(options: CommonFlags & { dryRun?: true }): Promise<ExitCode> {
  const { release } = await import("./hold-command.ts");
  process.stdout.write(release(openState(options).state, options.dryRun === true));
  return exitCodes.done;
}

async function showAuthors(options: CommonFlags): Promise<ExitCode> {
  const { authorsText } = await import("./status.ts");
  process.stdout.write(authorsText(openState(options).state));
  return exitCodes.done;
}

function resetAuthors(text: string, options: CommonFlags): Promise<ExitCode> {
  const pin = pinOf(text);
  const { state } = openState(options);
  const release = state.lock();
  try {
    savePin(state, pin);
  } finally {
    release();
  }
  process.stderr.write(`Next: start the vigo service, or use vigo run${folderFlagsText(options)}\n`);
  return showAuthors(options);
}

function openState(
  options: CommonFlags,
  level: LogLevel = "info",
): { readonly log: Log; readonly state: StateDir; readonly root: string | null } {
  const log = createLoggers({ level, format: logFormatOf(options) }).of("agent");
  const { root, folder } = foldersOf(options);
  return { log, root, state: new StateDir(folder, (warning) => log.warn(warning)) };
}

/** Imported on demand: help and status do not need it. */
async function loadConnections(): Promise<(options: ConnectionOptions) => Connections> {
  const { AgentConnections } = await import("../../../transports/grpc/agent-connections.ts");
  const { machineSettings } = await import("../../adapters/os/proxy-settings.ts");
  return ({ tls, stays, onPush, onDryRun, onLost }) =>
    new AgentConnections({
      tls,
      stays,
      connectMs,
      proxySettings: machineSettings,
      onPush,
      onDryRun,
      onLost: ({ addresses }, end) => onLost({ at: addresses.join(), ...end }),
    });
}

/** The terminal shows nothing of the answer, because the interface has no output. */
async function askToken(): Promise<string> {
  const { createInterface } = await import("node:readline");
  const input = createInterface({ input: process.stdin, terminal: true });
  process.stderr.write("Enrollment token: ");
  const answer = await new Promise<string>((resolve) => input.once("line", resolve).once("close", () => resolve("")));
  input.close();
  process.stderr.write("\n");
  if (answer === "") throw badUsage("No token was given; vigocli envoys token create makes one.", "");
  return answer;
}

async function readToken({ token, tokenFile }: EnrollFlags): Promise<string> {
  if (token !== undefined && tokenFile === undefined) return token;
  if (token === undefined && tokenFile === undefined && process.stdin.isTTY) return askToken();
  if (tokenFile === undefined || token !== undefined)
    throw badUsage("This needs one of --token-file and --token; vigocli envoys token create makes a token.", "");
  if (tokenFile === "-") return boundedInput(process.stdin, tokenBytesMax);
  const next =
    "check the path, or run `vigocli envoys token create HOSTNAME --out FILE` on a server and copy the file here";
  return fileInput(tokenFile, tokenBytesMax, next);
}
