/** The command line of `config render`. Its work is loaded on demand, since it needs the compiler and the agent. */
import type { Command } from "commander";
import { addFolderOptions } from "../../../adapters/input/folder-options.ts";
import { attachShow, withExample } from "../actions.ts";
import type { CliHost } from "../host.ts";
import type { RenderFlags, RenderJson } from "./render-output.ts";

export interface Outputs {
  readonly "config render": RenderJson;
}

export function addRender(group: Command, host: CliHost): void {
  const command = group
    .command("render")
    .description("Print what a machine would get from a folder, or how two folders differ; needs no server.")
    .argument("[hostname]", "any name; it may be left out with --crate, and with --against to compare every line")
    .option("--stacks <dir>", "the folder; else ./stacks if that exists, else the working folder");
  addFolderOptions(command)
    .option("--content <target>", "only the text of this file of the machine, such as /etc/motd, for a pipe")
    .option("--show-secrets", "print secrets and private files as they are")
    .option("--against <dir>", "show what changes from this older folder")
    .option("--allow-invalid-base", "with --against: take that folder for empty if it is missing or invalid")
    .option("--exit-code", "with --against: exit with 8 if something differs");
  withExample(
    command,
    "vigocli config render web1.example.com --fact system=ubuntu",
    "vigocli config render --against ../main/stacks --exit-code",
    "vigo apply stacks --crate web --root /tmp/try    # the agent applies a folder",
  );
  attachShow<RenderFlags>(command, host, async (session, flags, [hostname]) =>
    (await import("./render-output.ts")).showRender(session, flags, hostname),
  );
}
