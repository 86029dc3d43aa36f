/** Collects the help of a program and of all its commands, for man pages and completion. */
import { join } from "node:path";
import { processHost } from "../programs/cli/host.ts";
import { runCli } from "../programs/cli/program.ts";
import { programFolders, runTool, type Program } from "./build.ts";
import { tasks } from "../programs/cli/tasks.ts";

export interface Help {
  /** The words of the command after the name of the program. */
  readonly words: readonly string[];
  readonly text: string;
  readonly commands: readonly string[];
  readonly options: readonly string[];
}

const commandHeadings = ["Commands", ...Object.values(tasks).flatMap((sections) => Object.keys(sections))];

/** Whether a paragraph of help is a list of commands. */
export function listsCommands(paragraph: string): boolean {
  return commandHeadings.some((heading) => paragraph.startsWith(`${heading}:\n`));
}

/** The program's own help comes first, and each command comes before its subcommands. */
export async function helpTree(run: string, program: Program, words: readonly string[] = []): Promise<Help[]> {
  const text = await helpText(run, program, [...words, "--help"]);
  const listed = (text.match(/^\S.*:\n(?: .*\n)+/gmu) ?? []).filter(listsCommands).join("");
  const commands = (listed.match(/(?<=^ {2})[a-z][\w-]*/gmu) ?? []).filter((name) => name !== "help");
  const tree: Help[] = [{ words, text, commands, options: text.match(/(?<=^ {2}(?:-\w, )?)--[\w-]+/gmu) ?? [] }];
  for (const command of commands) tree.push(...(await helpTree(run, program, [...words, command])));
  return tree;
}

async function helpText(run: string, program: Program, words: readonly string[]): Promise<string> {
  const main = join(run, programFolders[program], "main.js");
  if (program !== "vigocli") return runTool([process.execPath, main, ...words]);
  // vigocli has too many commands to start a process for each.
  let text = "";
  await runCli(words, { ...processHost, out: (more) => void (text += more) });
  return text;
}
