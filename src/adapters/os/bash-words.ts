/**
 * Finds bash-only syntax in a script for /bin/sh, which is dash on Debian. Both the agent and the review of a policy
 * before a publish use this. Dash parses most such syntax but gives it another meaning, so no syntax check finds it:
 * `[[` is a program that is not found, and `a &>b` puts `a` into the background and succeeds.
 */

export interface BashWord {
  /** The syntax, spelled as operators know it. */
  readonly word: string;
  /** What to write instead. */
  readonly instead: string;
  /** A command that succeeds in a shell that understands the word, and changes nothing in any. */
  readonly probe: string;
}

/** Matches up to a position where the name of a command is expected. */
const start = String.raw`(?:^|[;&|(\n\x60])[ \t]*(?:(?:[!{]|if|then|elif|else|while|until|do)[ \t]+){0,8}`;
/** Matches up to an argument of `[` or `test`. */
const inTest = String.raw`${start}(?:\[|test)[ \t](?:[^;&|()\n]{0,200}[ \t])?`;

const builtins = {
  "[[": "`[ ... ]`",
  source: "`.`",
  let: "`$(( ... ))`",
  declare: "`NAME=value`",
  typeset: "`NAME=value`",
  pushd: "`cd`",
  shopt: "`bash -c '...'`",
  mapfile: "`read`",
  readarray: "`read`",
  compgen: "`ls`",
};
const variables = { UID: "`$(id -u)`", EUID: "`$(id -u)`", HOSTNAME: "`$(hostname)`", OSTYPE: "`$(uname)`" };

const forms: readonly (BashWord & { readonly form: RegExp })[] = [
  ...Object.entries(builtins).map(([word, instead]) => ({
    word,
    instead,
    probe: `command -v '${word}'`,
    form: new RegExp(String.raw`${start}${word.replaceAll("[", "\\[")}[ \t]+[^\s|()]`, "u"),
  })),
  ...Object.entries(variables).map(([name, instead]) => ({
    word: `$${name}`,
    instead,
    probe: `[ -n "$${name}" ]`,
    // The lookahead skips a script that may set the variable itself, or that reads another file with `.`.
    form: new RegExp(String.raw`^(?![^]*(?:(?<![$\w{])${name}\b|${start}\.[ \t]))[^]*\$(?:${name}\b|\{${name}\})`, "u"),
  })),
  { word: "&>", instead: "`>FILE 2>&1`", probe: "! { false &>/dev/null; }", form: /(?<![&>])&>/u },
  {
    word: "((",
    instead: "`[ $(( ... )) -ne 0 ]`",
    probe: "((1))",
    form: new RegExp(String.raw`${start}\(\([^();]*\)\)`, "u"),
  },
  { word: "==", instead: "`=`", probe: "[ a == a ]", form: new RegExp(String.raw`${inTest}==[ \t]`, "u") },
  { word: "=~", instead: "`grep -E`", probe: "false", form: new RegExp(String.raw`${inTest}=~[ \t]`, "u") },
  {
    word: "-v",
    instead: '`[ -n "$NAME" ]`',
    probe: "[ -v PATH ]",
    form: new RegExp(String.raw`${start}(?:\[|test) (?:! )?-v \w`, "u"),
  },
  { word: "<<<", instead: "`printf ... |`", probe: ": <<<a", form: /<<</u },
  { word: "<(", instead: "a pipe", probe: ": <(:)", form: /[<>]\(/u },
  { word: "$'", instead: "`printf`", probe: "[ $'a' = a ]", form: /\$'/u },
  {
    word: "pipefail",
    instead: "`bash -c '...'`",
    probe: "set -o pipefail",
    form: new RegExp(String.raw`${start}set [-\w ]{1,40} pipefail`, "u"),
  },
  { word: `\${NAME/a/b}`, instead: "`sed` or `cut`", probe: `: "\${PATH/a/b}"`, form: /\$\{\w+(?:\/|:[\d ])/u },
  { word: `\${NAME[0]}`, instead: "`bash -c '...'`", probe: `: "\${PATH[0]}"`, form: /\$\{(?:!\w|#?\w+[[^,])/u },
  // Only in paths and as ranges: to grep, awk and curl such braces mean something of their own.
  {
    word: "{a,b}",
    instead: "each name",
    probe: 'set -- {a,b}; [ "$#" = 2 ]',
    form: /[ \t][\w.*-]*(?:\/[\w.*-]*)+\{[\w./*-]*,[\w.,/*-]*\}|[ \t]\{\d+\.\.\d+\}/u,
  },
];

/** The bash-only syntax in this script; none if the script tests BASH_VERSION, and so knows which shell runs it. */
export function bashWordsIn(text: string): readonly BashWord[] {
  if (text.includes("BASH_VERSION")) return [];
  const code = codeOf(text);
  return forms.filter(({ form }) => form.test(code));
}

/** Whether bash has a command of this name built in, and dash has none. */
export function isBashCommand(name: string): boolean {
  return Object.hasOwn(builtins, name);
}

const hereDocument = /<<-?[ \t]*["'\\]?(\w+)["']?([^\n]*)\n(?:[^\n]*\n)*?\t*\1(?=\n|$)/gu;
const outsideQuotes = /\\[^]|'[^']*'|(?<=^|[\s;&|(])#[^\n]*|[^]/uy;
const insideQuotes = /\\[^]|\$\(\(?|\$\{[^}"]*\}|\$\w+|[^]/uy;

/** The text without comments and what is quoted; variables and `$(...)` between double quotes stay. */
function codeOf(text: string): string {
  const rest = text.replace(hereDocument, "<<_$2");
  /** The quotes and parentheses that are open. */
  const open: string[] = [];
  let code = "";
  for (let at = 0; at < rest.length;) {
    const isQuoted = open.at(-1) === '"';
    const form = isQuoted ? insideQuotes : outsideQuotes;
    form.lastIndex = at;
    const token = form.exec(rest)?.[0] ?? " ";
    at += token.length;
    if (token === (isQuoted ? '"' : ")")) open.pop();
    else if (token === '"' || (token === "(" && !isQuoted)) open.push(token);
    else if (token.startsWith("$(")) open.push(...token.slice(1).split(""));
    if (isQuoted) code += token.length > 1 && token.startsWith("$") ? token : "'";
    else if (token === "\\\n") code += " ";
    else if (token.startsWith("\\")) code += "_";
    else if (token.startsWith("'")) code += "''";
    else code += token.startsWith("#") ? "#" : token;
  }
  return code;
}
