/**
 * `completion` prints a script for the shell, and the hidden `complete` answers that script at each key press (CL-8).
 * Both come from @bomb.sh/tab, which reads the tree of commands. This file adds values with a fixed choice, global
 * options after any command, live bolt names, and places where the shell completes names of files.
 */
import tab from "@bomb.sh/tab/commander";
import { ShellCompDirective } from "@bomb.sh/tab";
import type { RootCommand } from "@bomb.sh/tab";
import type { Command } from "commander";
import { boltNameForm } from "../../adapters/config/value-types.ts";
import { colorModes } from "../../adapters/terminal/colors.ts";
import { formatTexts } from "../../adapters/terminal/output-formats.ts";
import { statusText } from "../../adapters/terminal/status-listing.ts";
import { required } from "../../core/kernel/assert.ts";
import { attach, withExample } from "./actions.ts";
import { targetOf } from "./target.ts";
import type { LocalServerOptions } from "./local-server.ts";
import type { CliHost } from "./host.ts";

/** How long a key press waits for the server. */
const namesMs = 1_500;
const about = "A script that completes commands, options, their values, and live bolt names.";

/** Adds both commands. Call it last: commands that are added later get no completion. */
export function addCompletion(root: Command, host: CliHost): void {
  const known = tab(root, { completionCommandName: "completion" });
  addValues(known);
  addGlobals(known);
  const script = commandOf(root, "completion").description(about);
  required(known.commands.get("completion"), "the completion command is missing").description = about;
  attach(script, host, (_session, _options, [shell = ""]) => printScript(known, shell, host));
  withExample(
    script,
    "vigocli completion bash > /etc/bash_completion.d/vigocli",
    "vigocli completion zsh > /usr/local/share/zsh/site-functions/_vigocli",
    "vigocli completion fish > ~/.config/fish/completions/vigocli.fish",
  );
  const answer = commandOf(root, "complete").description("Used by the completion script at each key press.");
  answer.action((words: readonly string[]) => complete(known, root, words, host));
  withExample(answer, "vigocli complete -- spanner bo");
}

function addValues(known: RootCommand): void {
  for (const [name, meanings] of Object.entries({ output: formatTexts, color: colorModes })) {
    required(known.options.get(name), `the option ${name} is missing`).handler = (offer) => {
      for (const [value, meaning] of Object.entries(meanings)) offer(value, meaning);
    };
  }
}

function addGlobals(known: RootCommand): void {
  for (const command of known.commands.values()) {
    for (const [name, option] of known.options) {
      if (!command.options.has(name)) command.options.set(name, option);
    }
  }
}

/** In bash the library leans on the package bash-completion, and without `default` files could never be completed. */
function printScript(known: RootCommand, shell: string, host: CliHost): void {
  const isBash = shell === "bash";
  const library = "/usr/share/bash-completion/bash_completion";
  if (isBash) host.out(`declare -F _get_comp_words_by_ref > /dev/null || . ${library}\n`);
  known.setup("vigocli", "vigocli", shell);
  if (isBash) host.out("complete -o default -F __vigocli_complete vigocli\n");
}

/** Prints the candidates for the last word, one on each line, and a directive for the shell. */
async function complete(known: RootCommand, root: Command, words: readonly string[], host: CliHost): Promise<void> {
  const wanted = wantedAt(root, words);
  if (wanted === "file") return host.out(`:${ShellCompDirective.ShellCompDirectiveDefault}\n`);
  if (wanted === "dir") return host.out(`:${ShellCompDirective.ShellCompDirectiveFilterDirs}\n`);
  const bolts = wanted === "bolt" ? await liveBolts(root, words, host) : [];
  for (const command of known.commands.values()) {
    const argument = command.arguments.get("bolt");
    if (argument === undefined) continue;
    argument.handler = (offer) => bolts.forEach(({ name, about }) => offer(name, about));
  }
  known.parse([...words]);
}

/** The placeholder of the last word in the help: the value of the option before it, else the command's argument. */
function wantedAt(root: Command, words: readonly string[]): string | undefined {
  const typed = words.slice(0, -1);
  let command = root;
  for (const word of typed) command = command.commands.find((child) => child.name() === word) ?? command;
  const before = typed.at(-1) ?? "";
  const option = [...command.options, ...root.options].find(
    (one) => one.required && [one.short, one.long].includes(before),
  );
  if (option !== undefined) return /<(\w+)>/u.exec(option.flags)?.[1];
  if (words.at(-1)?.startsWith("-") === true) return undefined;
  return command.registeredArguments[0]?.name();
}

/**
 * The bolts that the server knows; none when it does not answer, because a key press must not print errors. Names of
 * another form are left out: the scripts of some shells would execute code in them.
 */
async function liveBolts(
  root: Command,
  words: readonly string[],
  host: CliHost,
): Promise<readonly { readonly name: string; readonly about: string }[]> {
  try {
    root.parseOptions([...words]);
    const answer = await host.connect(targetOf(root.opts<LocalServerOptions>(), host), namesMs)("status", {});
    if (answer.answer !== "status") return [];
    const bolts = answer.status.bolts.filter(({ name }) => boltNameForm.test(name));
    return bolts.map((bolt) => ({ name: bolt.name, about: statusText(bolt) }));
  } catch {
    return [];
  }
}

function commandOf(root: Command, name: string): Command {
  return required(
    root.commands.find((command) => command.name() === name),
    `the command ${name} is missing`,
  );
}
