/** The tree of commands of vigocli, flat. */
import type { Argument, Command, Option } from "commander";
import { buildProgram, loadCommands } from "../../src/programs/cli/program.ts";
import type { CliHost } from "../../src/programs/cli/host.ts";

export interface CommandAt {
  readonly command: Command;
  /** `spanner bolt show`; empty for the whole program. */
  readonly path: string;
}

const allCommands = await loadCommands();

/** Every command and group there is, but the hidden one that completion scripts call. */
export function commandsOf(): CommandAt[] {
  const world = { out: () => undefined, err: () => undefined } as unknown as CliHost;
  return below(buildProgram(world, allCommands), "").filter(({ path }) => path !== "complete");
}

function below(command: Command, path: string): CommandAt[] {
  const children = command.commands.flatMap((child) => below(child, `${path} ${child.name()}`.trim()));
  return [{ command, path }, ...children];
}

/** Values that get past the checks of vigocli, by the name of an argument or option; all others are "1". */
const samples: Readonly<Record<string, string>> = {
  genesis: "9e".repeat(32),
  leaver: "ea".repeat(32),
  address: "west-1:1530",
};
/** What a command needs although its usage does not say so. */
const extras: Readonly<Record<string, string>> = {
  "spanner bolt join": "--code x",
  "envoys remove": "web-1",
  "envoys push": "web-1",
  "force-push": "web-1",
  "web end": "--all",
};

/** A line for every command that is about a server, made from its usage; one that changes something is a dry run. */
export function sampleLines(): readonly { readonly path: string; readonly line: string }[] {
  const local = ["completion", "login", "logins", "logout", "spanner keygen", "license issue"];
  const leaves = commandsOf().filter(({ command, path }) => command.commands.length === 0 && !local.includes(path));
  const valueOf = (one: Argument | Option): string => one.argChoices?.[0] ?? samples[one.name()] ?? "1";
  return leaves.map(({ command: { registeredArguments, options }, path }) => {
    const words = [
      ...registeredArguments.filter(({ required }) => required).map(valueOf),
      ...options.filter(({ mandatory }) => mandatory).map((one) => `--${one.name()} ${valueOf(one)}`),
      ...(options.some(({ long }) => long === "--dry-run") && path !== "spanner identity" ? ["--dry-run"] : []),
    ];
    return { path, line: [path, ...words, extras[path] ?? ""].join(" ") };
  });
}
