/** The options of the commands that read a policy's folder without a server. */
import { Option, type Command } from "commander";
import { commaSeparated, repeated } from "./command-line.ts";

export interface FolderFlags {
  readonly crate?: readonly string[];
  readonly var?: readonly string[];
  readonly fact?: readonly string[];
  readonly standIn?: readonly string[];
}

export function addFolderOptions(command: Command): Command {
  return command
    .option("--crate <names>", "these crates, instead of what envoys.vgo gives the machine", commaSeparated)
    .option("--var <name=value>", "with --crate: a variable, as a line would set it; may be repeated", repeated)
    .option("--fact <name=value>", "a fact of the machine, such as release=13; may be repeated", repeated)
    .addOption(standInOption());
}

export function standInOption(): Option {
  const about = "the missing secrets, which get made-up values; any other name without a value is an error";
  return new Option("--stand-in <names>", about).argParser(commaSeparated);
}
