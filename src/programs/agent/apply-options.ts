/** The command line of `vigo apply`. The agent lists it in its help, and programs/authoring carries it out. */
import type { Command } from "commander";
import { addFolderOptions, type FolderFlags } from "../../adapters/input/folder-options.ts";
import type { PlaceFlags } from "./options.ts";

export interface ApplyFlags extends FolderFlags, PlaceFlags {
  readonly hostname?: string;
  readonly dryRun?: true;
  readonly twice?: true;
  readonly commands: boolean;
  readonly yes?: true;
  readonly forceStandIns?: true;
}

export function addApply(program: Command): Command {
  const command = program
    .command("apply")
    .description("Apply a folder of crates to this machine or container, without a server.")
    .argument("<folder>", "the folder that has configcrates/")
    .option("--root <dir>", "a throw-away folder that stands for /; commands start in it, but are not confined to it")
    .option("--dry-run", "show what would change; change nothing")
    .option("--twice", "apply it again, and exit with 8 if the second run still changes something")
    .option("--hostname <name>", "the name that picks the line of envoys.vgo, instead of this machine's");
  return addFolderOptions(command)
    .option("--force-stand-ins", "let stand-ins replace existing files, and reach commands and downloads")
    .option("--no-commands", "leave out commands, tests of health and the checks of files")
    .option("-y, --yes", "with --root, run commands on this machine without asking")
    .option("--state <dir>", "the agent's state directory, which is left alone; this command's notes go to DIR-apply")
    .addHelpText("after", "\nExample:\n  vigo apply stacks --crate web --root /tmp/try --twice");
}
