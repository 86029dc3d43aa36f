/** How the help of vigocli is laid out, and the short ways to common commands. */
import { Help, type Command, type HelpConfiguration, type Option } from "commander";

/** First words that are short for other command lines. */
export const shortcuts: ReadonlyMap<string, readonly string[]> = new Map([
  ["status", ["spanner", "status"]],
  ["version", ["--version"]],
]);

export const helpLayout: HelpConfiguration = { optionDescription, formatHelp };

/** The description of an option with its allowed values, and with its default unless that is empty. */
function optionDescription({ description, defaultValue, argChoices }: Option): string {
  const text = argChoices === undefined ? description : `${description} (allowed: ${argChoices.join(", ")})`;
  const hasDefault = typeof defaultValue === "number" || (typeof defaultValue === "string" && defaultValue !== "");
  return hasDefault ? `${text} (default: ${defaultValue})` : text;
}

/** The help of a command lists global options by name only, so that they do not bury its own. */
function formatHelp(command: Command, help: Help): string {
  const text = Help.prototype.formatHelp.call(help, command, help);
  let root = command;
  while (root.parent !== null) root = root.parent;
  if (root === command) {
    const rows = [...shortcuts].map(([word, words]) => `  ${word.padEnd(9)}vigocli ${words.join(" ")}\n`);
    return `${text}\nShortcuts:\n${rows.join("")}`;
  }
  if (command.commands.length > 0) return text;
  const names = root.options.flatMap(({ short, long }) => (long === "--version" ? [] : (short ?? long ?? [])));
  return `${text}\n${help.boxWrap(`Global options (see vigocli --help): ${names.join(", ")}`, help.helpWidth ?? 80)}\n`;
}

/** The innermost command in these arguments. `restAt` is the index of the first word that is no command, or -1. */
export function commandIn(args: readonly string[], program: Command): { command: Command; restAt: number } {
  let command = program;
  for (const [at, word] of args.entries()) {
    const before = args[at - 1] ?? "";
    const isOfOption = program.options.some(({ required, short, long }) => required && [short, long].includes(before));
    if (isOfOption || word.startsWith("-")) continue;
    const named = command.commands.find((one) => one.name() === word || one.aliases().includes(word));
    if (named === undefined) return { command, restAt: at };
    command = named;
  }
  return { command, restAt: -1 };
}

/** Expands a shortcut in the arguments, and turns `help envoys list` into `envoys list --help`. */
export function writtenOut(args: readonly string[], program: Command): readonly string[] {
  const { command, restAt } = commandIn(args, program);
  const word = args[restAt] ?? "";
  // Behind an option of a subcommand, "help" may be that option's value.
  const isValue = args[restAt - 1]?.startsWith("-") === true && command !== program;
  if (word === "help" && command.commands.length > 0 && !isValue) {
    const about = writtenOut(args.toSpliced(restAt, 1), program);
    return commandIn(about, program).restAt < 0 ? [...about, "--help"] : args;
  }
  const words = command === program ? shortcuts.get(word) : undefined;
  return words === undefined ? args : args.toSpliced(restAt, 1, ...words);
}
