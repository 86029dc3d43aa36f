/**
 * `completion` prints a script for the shell, and the hidden `complete` answers that script at each key press.
 * Both come from @bomb.sh/tab, which reads the tree of commands. This file adds values with a fixed choice, global
 * options after any command, names of bolts and envoys, and places where the shell completes names of files.
 */
import tab from "@bomb.sh/tab/commander";
import { ShellCompDirective, type RootCommand } from "@bomb.sh/tab";
import type { Command } from "commander";
import { colorModes } from "../../adapters/terminal/colors.ts";
import { formatTexts } from "../../adapters/terminal/output-formats.ts";
import { statusText } from "../../adapters/terminal/status-listing.ts";
import { required } from "../../core/kernel/assert.ts";
import { isHostname } from "../../core/pattern/hostname.ts";
import { sanitizeForTerminal } from "../../core/kernel/text.ts";
import { attach, withExample } from "./actions.ts";
import { fieldsOf } from "./session.ts";
import { targetOf } from "./target.ts";
import type { LocalServerOptions } from "./server/local-server.ts";
import type { CliHost, Ask } from "./host.ts";
import { writtenOut } from "./help.ts";
import { shortcuts } from "./tasks.ts";

/** How long a key press waits for the server. */
const namesMs = 1_500;
const joinedOption = /^(--[\w-]+)=/u;
const about = "A script that completes commands, options, their values, and names of bolts and envoys.";

/** Adds both commands. Call it last: commands that are added later get no completion. */
export function addCompletion(root: Command, host: CliHost): void {
  const known = tab(root, { completionCommandName: "completion" });
  addValues(known);
  addGlobals(known);
  for (const [word, words] of shortcuts) known.command(word, `Short for ${words.join(" ")}.`);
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
  answer.action((words: readonly string[]) =>
    complete(known, root, [...writtenOut(words.slice(0, -1), root), ...words.slice(-1)], host),
  );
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

/** For bash, the library's script needs the package bash-completion, and `complete -o default` to complete files. */
function printScript(known: RootCommand, shell: string, host: CliHost): void {
  const isBash = shell === "bash";
  const library = "/usr/share/bash-completion/bash_completion";
  if (isBash) host.out(`declare -F _get_comp_words_by_ref > /dev/null || . ${library}\n`);
  known.setup("vigocli", "vigocli", shell);
  if (isBash) host.out(bashEnding);
}

/** Appended for bash. The library's script compares values with the whole of `--output=j`, and so finds none. */
const bashEnding = `__vigocli_values() {
    local cur words cword lead=
    _get_comp_words_by_ref -n "=:" cur words cword
    [[ $cur == --*=* ]] || { __vigocli_complete; return; }
    [[ $COMP_WORDBREAKS == *=* ]] || lead=\${cur%%=*}=
    mapfile -t COMPREPLY < <(vigocli complete -- "\${words[@]:1:cword}" 2> /dev/null | grep -v '^:' | cut -f1)
    COMPREPLY=("\${COMPREPLY[@]/#/$lead}")
}
complete -o default -F __vigocli_values vigocli
`;

/** Prints the candidates for the last word, one on each line, and a directive for the shell. */
async function complete(known: RootCommand, root: Command, words: readonly string[], host: CliHost): Promise<void> {
  const wanted = wantedAt(root, words);
  if (wanted === "file" || wanted === "path") return host.out(`:${ShellCompDirective.ShellCompDirectiveDefault}\n`);
  if (wanted === "dir") return host.out(`:${ShellCompDirective.ShellCompDirectiveFilterDirs}\n`);
  if (wanted !== "bolt" && wanted !== "envoy") return known.parse([...words]);
  const beginning = (words.at(-1) ?? "").replace(joinedOption, "");
  const offers = await askQuietly(root, words, host, (ask) =>
    wanted === "bolt" ? bolts(ask) : envoys(ask, beginning),
  );
  for (const [name, meaning] of offers) {
    // The names come from the server. Any that is not a plain hostname is left out, because the scripts of some shells
    // would execute code in it.
    if (isHostname(name) && name.startsWith(beginning)) host.out(`${name}\t${sanitizeForTerminal(meaning)}\n`);
  }
  host.out(`:${ShellCompDirective.ShellCompDirectiveNoFileComp}\n`);
}

/**
 * What kind of value is being typed, as the help calls it: "bolt" for `--to <bolt>`, or "file" for `<file>`. It is the
 * placeholder of the option before the last word, or else that of the command's first argument.
 */
function wantedAt(root: Command, words: readonly string[]): string | undefined {
  const typed = words.slice(0, -1);
  let command = root;
  for (const word of typed) command = command.commands.find((child) => child.name() === word) ?? command;
  const before = joinedOption.exec(words.at(-1) ?? "")?.[1] ?? typed.at(-1) ?? "";
  const option = [...command.options, ...root.options].find(
    (one) => one.required && [one.short, one.long].includes(before),
  );
  if (option !== undefined) return /<(\w+)>/u.exec(option.flags)?.[1];
  if (words.at(-1)?.startsWith("-") === true) return undefined;
  return command.registeredArguments[0]?.name();
}

type Offers = readonly (readonly [name: string, meaning: string])[];

/** Offers nothing when the server does not answer, because a key press must not print errors. */
async function askQuietly(
  root: Command,
  words: readonly string[],
  host: CliHost,
  offersOf: (ask: Ask) => Promise<Offers>,
): Promise<Offers> {
  try {
    root.parseOptions([...words]);
    return await offersOf(host.connect(targetOf(root.opts<LocalServerOptions>(), host), namesMs));
  } catch {
    return [];
  }
}

async function bolts(ask: Ask): Promise<Offers> {
  return fieldsOf("status", await ask("status", {})).status.bolts.map((bolt) => [bolt.name, statusText(bolt)]);
}

/**
 * The first page of matching envoys, and the very last match. Without that one, the shell would fill in a prefix that
 * only the first page shares.
 */
async function envoys(ask: Ask, beginning: string): Promise<Offers> {
  const input = { hostname: `${beginning}*`, source: "local" } as const;
  const pages = await Promise.all([ask("envoys", input), ask("envoys", { ...input, falling: "true", limit: 1 })]);
  const rows = pages.flatMap((page) => fieldsOf("envoys", page).envoys);
  return [...new Map(rows.map(({ hostname, status, reachability }) => [hostname, `${status}, ${reachability}`]))];
}

function commandOf(root: Command, name: string): Command {
  return required(
    root.commands.find((command) => command.name() === name),
    `the command ${name} is missing`,
  );
}
