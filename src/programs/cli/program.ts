/**
 * The command tree of vigocli, and one run of it: arguments in, exit code out. Refusals end a command early and are
 * printed here on stderr, as JSON with -o json (CL-2).
 */
import { Command, CommanderError } from "commander";
import { errorOf } from "../../core/kernel/errors/catalog.ts";
import { ClientRefused } from "../admin-api/client.ts";
import { apiDescription } from "../admin-api/http/http-errors.ts";
import { exitCodes, type ExitCode } from "../../core/kernel/errors/exit-codes.ts";
import { refusalJson, type ErrorJson } from "../../adapters/terminal/output-formats.ts";
import { refusalText } from "../../adapters/terminal/refusal-text.ts";
import { usageMessage } from "../../adapters/terminal/usage-text.ts";
import { sanitizeForTerminal } from "../../core/kernel/text.ts";
import type { Refusal } from "../../core/kernel/refusal.ts";
import { softwareVersion } from "../../core/kernel/software-version.ts";
import { Refused } from "../../adapters/os/refused.ts";
import { repeated, readTypedValues } from "../../adapters/input/command-line.ts";
import { helpOf } from "./actions.ts";
import { addAuthCommands } from "./access/auth-commands.ts";
import { addBackupCommands } from "./backup/commands.ts";
import { addBoltCommands } from "./members/bolt-commands.ts";
import { addCompletion } from "./completion.ts";
import { addConfigCommands } from "./policy/config-commands.ts";
import { addDoctor } from "./server/doctor.ts";
import { addEnvoyCommands } from "./envoys/envoy-commands.ts";
import { addEvidence } from "./members/evidence.ts";
import { addJournalCommands } from "./journal/journal-commands.ts";
import { addMemberCommands } from "./members/member-commands.ts";
import { addLicenseCommands } from "./server/license-commands.ts";
import { addLoginCommands } from "./access/login-commands.ts";
import { addLogin } from "./access/login.ts";
import { addPinCommands, addRouteCommands } from "./placement/placement-commands.ts";
import { addPeerCommands } from "./standby/peer-commands.ts";
import { addRebalance } from "./placement/rebalance-command.ts";
import { addRolloutCommands } from "./rollout/rollout-commands.ts";
import { addRunCommands } from "./runs/run-commands.ts";
import { addDatabaseCommands } from "./server/database-commands.ts";
import { addStatus } from "./members/status.ts";
import { addWebCommands } from "./access/web-commands.ts";
import type { CliHost } from "./host.ts";
import { commandIn, helpLayout, writtenOut } from "./help.ts";
import { addAuthorsCommands } from "./authors/commands.ts";
import { addInviteCommands } from "./members/invite-commands.ts";

/**
 * Each file with commands exports an interface of this name, with the type of each command's `-o json`. These make up
 * docs/schemas/vigocli.schema.json, against which the tests check all output (CL-17). `error` is any command's refusal.
 */
export interface Outputs {
  readonly error: ErrorJson;
}

/**
 * Builds the tree of commands. Setting up completion walks the whole tree, so that is skipped when `typed` names
 * another command.
 */
export function buildProgram(host: CliHost, typed: readonly string[] = []): Command {
  const root = new Command("vigocli")
    .description(
      "Administers Vigo Spanner through the REST API of any bolt: the local one, unless --server names another.",
    )
    .version(softwareVersion, "--version", "print the version")
    .exitOverride()
    .configureOutput({ writeOut: host.out, writeErr: host.err, outputError: () => undefined })
    .configureHelp(helpLayout)
    .addHelpText("after", rootHelp);
  addGlobalOptions(root);
  readTypedValues(root, host.workingFolder);
  const spanner = root
    .command("spanner")
    .description("The spanner this server belongs to: found it, show its state, change its members.")
    .addHelpText(
      "after",
      "\nExample:\n  vigocli spanner status\n  vigocli spanner bolt invite --ttl 24h --out invite.txt",
    );
  addStatus(spanner, host);
  addMemberCommands(spanner, host);
  addBoltCommands(spanner, host);
  addInviteCommands(spanner, host);
  addRouteCommands(spanner, host);
  addPinCommands(spanner, host);
  addRebalance(spanner, host);
  addEvidence(spanner, host);
  addPeerCommands(root, host);
  addEnvoyCommands(root, host);
  addRunCommands(root, host);
  addJournalCommands(root, host);
  addConfigCommands(root, host);
  addRolloutCommands(root, host);
  addAuthorsCommands(root, host);
  addLicenseCommands(root, host);
  addBackupCommands(root, host);
  addDatabaseCommands(root, host);
  addDoctor(root, host);
  addAuthCommands(root, host);
  addLogin(root, host);
  addLoginCommands(root, host);
  addWebCommands(root, host);
  if (commandIn(writtenOut(typed, root), root).command === root) addCompletion(root, host);
  return root;
}

const rootHelp = `
From two servers to a spanner:
  vigocli spanner prepare --help                          on both; then restart them
  vigocli spanner init                                    on the first server
  vigocli spanner bolt invite --ttl 24h --out invite.txt  on the first server
  vigocli spanner bolt join --code-file invite.txt        on the second server
  vigocli spanner status                                  on either

Exit codes: 0 done, 1 failed, 2 bad usage or input, 3 partial (some bolts did not answer),
            4 refused by role, policy or license, 5 timed out, 6 conflict (nothing changed),
            7 the rollout that --wait waited for has halted, 8 --exit-code found a difference`;

function addGlobalOptions(root: Command): void {
  root
    .option("--server <url>", "the bolt to ask, HOST[:PORT]; else VIGO_SERVER, the local one, the last login")
    .option("--config <file>", "server.yaml of the local server; else VIGO_CONFIG_FILE, else ./server.yaml")
    .option("--data-dir <dir>", "data directory of the local server")
    .option("--timeout <duration>", "how long to wait for an answer, such as 30s", "30s")
    .option("-o, --output <form>", "table, wide, json, jsonl, yaml or name", "table")
    .option("--no-headers", "rows without headers, for scripts")
    .option("--sort-by <field>", "order rows by a column, -FIELD for falling order")
    .option("--filter <field=value>", "only rows with this value; may be repeated", repeated, [])
    .option("--watch", "repeat every second until interrupted, for commands that only read", false)
    .option("--quiet", "no notes on stderr, only errors", false)
    .option("--color <when>", "auto, always or never", "auto");
}

/** Runs one command line (without program name). Rejects only for bugs. */
export async function runCli(typed: readonly string[], host: CliHost): Promise<ExitCode> {
  const program = buildProgram(host, typed);
  const args = writtenOut(typed, program);
  try {
    await program.parseAsync([...args], { from: "user" });
    return exitCodes.done;
  } catch (caught) {
    return exitCodeAfter(caught, args, program, host);
  }
}

function exitCodeAfter(caught: unknown, args: readonly string[], program: Command, host: CliHost): ExitCode {
  if (caught instanceof CommanderError) {
    // --help, or a group without a command: the help is printed already.
    if (caught.exitCode === 0) return exitCodes.done;
    if (caught.code === "commander.help") return exitCodes.badUsage;
    printRefusal(usageRefusal(caught, args, program), args, host);
    return exitCodes.badUsage;
  }
  if (!(caught instanceof Refused || caught instanceof ClientRefused)) throw caught;
  // In a terminal the help of the command is more useful than the API description.
  const isOfInput = caught.refusal.next === apiDescription;
  printRefusal(
    isOfInput ? { ...caught.refusal, next: helpOf(commandIn(args, program).command) } : caught.refusal,
    args,
    host,
  );
  const isTimeout = caught instanceof ClientRefused && caught.isTimeout;
  return isTimeout ? exitCodes.timedOut : errorOf(caught.refusal.code).exit;
}

function printRefusal(refusal: Refusal, args: readonly string[], host: CliHost): void {
  if (wantsJson(args)) return host.err(refusalJson(refusal));
  for (const line of refusal.details ?? []) host.err(`${sanitizeForTerminal(line)}\n`);
  host.err(refusalText(refusal));
}

/** Reads the raw arguments, because usage errors happen before options are parsed. */
function wantsJson(args: readonly string[]): boolean {
  return args.some((word, at) => {
    const before = args[at - 1];
    if (before === "-o" || before === "--output") return word === "json" || word === "jsonl";
    return /^(-o=?|--output=)jsonl?$/u.test(word);
  });
}

/**
 * The refusal for a command line that cannot be parsed. If an unknown command exists in another group, it points there:
 * first to commands below the typed group, else, unless commander has a suggestion itself, to any in the tree.
 */
function usageRefusal(caught: CommanderError, args: readonly string[], program: Command): Refusal {
  const { command, restAt } = commandIn(args, program);
  const message = usageMessage(caught.message);
  const word = caught.code === "commander.unknownCommand" ? (args[restAt] ?? "") : "";
  const below = commandsNamed(word, command);
  const meant = below.length > 0 || message.includes("Did you mean") ? below : commandsNamed(word, program);
  if (meant.length === 0 || meant.length > 3) return { code: "BAD_USAGE", message, next: helpOf(command) };
  return {
    code: "BAD_USAGE",
    message: `Unknown command '${word}'; it is in another group.`,
    next: meant.map(helpOf).join(", or "),
  };
}

/** The commands with this name anywhere below the group. */
function commandsNamed(word: string, group: Command): Command[] {
  return group.commands.flatMap((one) => (one.name() === word ? [one] : commandsNamed(word, one)));
}
