/** What the two scripts of `vigo` share: the root of the command line, and how a command ends. */
import { Command, CommanderError } from "commander";
import { errorOf } from "../../core/kernel/errors/catalog.ts";
import { paintFor } from "../../adapters/terminal/colors.ts";
import { ignoreClosedOutput } from "../../adapters/terminal/closed-output.ts";
import { endProcess } from "../../adapters/terminal/end-process.ts";
import { usageText } from "../../adapters/terminal/usage-text.ts";
import { refusalText } from "../../adapters/terminal/refusal-text.ts";
import type { Refusal } from "../../core/kernel/refusal.ts";
import { softwareVersion } from "../../core/kernel/software-version.ts";
import { readTypedValues } from "../../adapters/input/command-line.ts";
import { exitCodes } from "../../core/kernel/errors/exit-codes.ts";
import { sanitizeForTerminal } from "../../core/kernel/text.ts";
import { Refused } from "../../adapters/os/refused.ts";
import { folderFlagsText, type PlaceFlags } from "./options.ts";

export function createProgram(): Command {
  return new Command("vigo")
    .description("Keeps this machine as the policy of its spanner says.")
    .version(softwareVersion, "--version", "print the version")
    .configureOutput({ outputError: (text, write) => write(usageText(text, "vigo")) })
    .exitOverride()
    .addHelpText(
      "after",
      `
Begin:      vigo enroll                  asks for a token from vigocli envoys token create
            vigo run                     until a signal ends it; a service unit does that
Exit codes: 0 done, 1 failed, 2 bad usage or input, 4 refused, 5 no answer in time, 6 conflict (nothing changed),
            8 the second run of apply --twice changed something`,
    );
}

/** This is a function because the built agent is a script, which has no top-level await. */
export async function runProgram(program: Command): Promise<void> {
  // Commands and package scripts inherit it, and have to make the same files however the agent was started.
  process.umask(0o022);
  ignoreClosedOutput();
  readTypedValues(program);
  try {
    await program.parseAsync(process.argv);
  } catch (error) {
    if (!(error instanceof CommanderError)) throw error;
    process.exitCode = error.exitCode === 0 ? exitCodes.done : exitCodes.badUsage;
  }
  endProcess();
}

/** Adds the folder options to the advised command, which would otherwise act on the state of another agent. */
function withFolders(refusal: Refusal, options: PlaceFlags): Refusal {
  const folders = folderFlagsText(options);
  const { next = "" } = refusal;
  return /\bvigo [a-z]/u.test(next) && !next.includes(folders)
    ? { ...refusal, next: `${next} (vigo with${folders})` }
    : refusal;
}

/** Runs a command; a refusal goes to stderr. */
export async function runCommand(options: PlaceFlags, command: () => Promise<number>): Promise<void> {
  try {
    process.exitCode = await command();
  } catch (caught) {
    if (!(caught instanceof Refused)) throw caught;
    const paint = paintFor("auto", { isTerminal: process.stderr.isTTY === true, environment: process.env });
    for (const line of caught.refusal.details ?? []) process.stderr.write(`${sanitizeForTerminal(line)}\n`);
    process.stderr.write(refusalText(withFolders(caught.refusal, options), paint));
    process.exitCode = errorOf(caught.refusal.code).exit;
  }
}
