/** How the help of vigocli is laid out, and the short ways to common commands. */
import { Help, type Command, type HelpConfiguration, type Option } from "commander";
import { shortcuts, summaries, tasks, type Sections } from "./tasks.ts";

export const helpLayout: HelpConfiguration = { optionDescription, formatHelp };

/** The description of an option with its allowed values, and with its default unless that is empty. */
function optionDescription({ description, defaultValue, argChoices }: Option): string {
  const text = argChoices === undefined ? description : `${description} (allowed: ${argChoices.join(", ")})`;
  const hasDefault = typeof defaultValue === "number" || (typeof defaultValue === "string" && defaultValue !== "");
  return hasDefault ? `${text} (default: ${defaultValue})` : text;
}

const firstSteps = `Examples:
  vigocli envoys token create web1.example.com  enroll a machine
  vigocli config publish                        publish the policy
  vigocli envoys list                           look at the machines
  vigocli runs failing                          see which fail, and why
  vigocli spanner status                        look at the servers
`;

/** The words of a command after the name of the program. */
export function pathOf(command: Command): string {
  return command.parent === null ? "" : `${pathOf(command.parent)} ${command.name()}`.trim();
}

/** The help of the program or of a large group: its commands by task, and then its options. */
function helpByTask(group: Command, help: Help, sections: Sections): string {
  const isRoot = group.parent === null;
  const commands = help.visibleCommands(group);
  const term = (one: Command): string => (isRoot ? one.name() : help.subcommandTerm(one).replace(" [options]", ""));
  const about = (one: Command): string => (isRoot ? summaries[one.name()] : undefined) ?? one.description();
  const width = Math.max(...commands.map((one) => term(one).length));
  const list = (title: string, items: readonly string[]): string[] =>
    items.length === 0 ? [] : [`${title}:\n${items.join("\n")}\n`];
  const rowsOf = (names: string): string[] =>
    names
      .split(" ")
      .flatMap((name) => commands.filter((one) => one.name() === name))
      .map((one) => help.formatItem(term(one), width, about(one), help));
  const optionWidth = help.longestOptionTermLength(group, help);
  const options = help
    .visibleOptions(group)
    .map((one) => help.formatItem(one.flags, optionWidth, optionDescription(one), help));
  const short = [...shortcuts].map(([word, words]) => `  ${word.padEnd(width)}  vigocli ${words.join(" ")}`);
  return [
    `Usage: ${help.commandUsage(group)}\n`,
    `${help.boxWrap(group.description(), help.helpWidth ?? 80)}\n`,
    ...(isRoot ? [firstSteps] : []),
    ...Object.entries(sections).flatMap(([task, names]) => list(task, rowsOf(names))),
    ...list("Shortcuts", isRoot ? short : []),
    ...list("Options", options),
  ].join("\n");
}

/** The help of a command lists global options by name only, so that they do not bury its own. */
function formatHelp(command: Command, help: Help): string {
  const sections = tasks[pathOf(command)];
  if (sections !== undefined) return helpByTask(command, help, sections);
  const text = Help.prototype.formatHelp.call(help, command, help);
  let root = command;
  while (root.parent !== null) root = root.parent;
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
