/**
 * Reads the values on the command line of any program before its command runs. The placeholder in the help says what a
 * value is, so a new `--out <file>` or `--to <url>` is read like all others.
 */
import { existsSync } from "node:fs";
import { resolve } from "node:path";
import { InvalidArgumentError, type Argument, type Command, type Option } from "commander";
import { unquoted } from "../../core/kernel/pasted-text.ts";
import { quoted, sanitizeForTerminal } from "../../core/kernel/text.ts";
import { lintAddress } from "./address.ts";
import { lintPath } from "./path.ts";

interface Place {
  readonly root: Command;
  readonly workingFolder: string;
  /** The option, or the name of the argument. */
  readonly name: string;
}

type Reader = (text: string, place: Place) => string;

const readers: ReadonlyMap<string, Reader> = new Map([
  ...["file", "dir", "folder", "path", "recording"].map((word) => [word, readPath] as const),
  ...["url", "address"].map((word) => [word, readAddress] as const),
  ...["key", "row", "hex", "pin", "id", "bolt", "envoy", "invite", "token"].map((word) => [word, unquoted] as const),
  ["sha256", readPin],
  ["form", (text) => text.toLowerCase()],
]);

/** Installs the readers on a program. A value that cannot be meant as typed becomes a usage error. */
export function readTypedValues(root: Command, workingFolder = "."): void {
  const read = (value: unknown, placeholder: string, name: string): unknown => {
    if (Array.isArray(value)) return value.map((one) => read(one, placeholder, name));
    const reader = readers.get(placeholder);
    return reader === undefined || typeof value !== "string" ? value : reader(value, { root, workingFolder, name });
  };
  root.hook("preSubcommand", (_root, command) => takeChoicesInAnyCase(command));
  root.hook("preAction", (_root, command) => {
    for (let owner: Command | null = command; owner !== null; owner = owner.parent) {
      for (const option of owner.options) {
        const key = option.attributeName();
        if (owner.getOptionValueSource(key) !== "cli") continue;
        const placeholder = /<(\w+)(?:\.\.\.)?>/u.exec(option.flags)?.[1] ?? "";
        owner.setOptionValueWithSource(key, read(owner.getOptionValue(key), placeholder, `--${option.name()}`), "cli");
      }
    }
    command.args = command.args.map((text, at) => {
      const name = (command.registeredArguments[at] ?? command.registeredArguments.at(-1))?.name() ?? "";
      return String(read(text, name, name));
    });
  });
}

/** Commander checks a choice while it parses, before any reader has seen it. */
function takeChoicesInAnyCase(command: Command): void {
  const takers: readonly (Option | Argument)[] = [...command.options, ...command.registeredArguments];
  for (const taker of takers) {
    const { argChoices, parseArg } = taker;
    if (argChoices === undefined || parseArg === undefined) continue;
    const choiceOf = (text: string): string => argChoices.find((word) => word === text.toLowerCase()) ?? text;
    taker.argParser((text: string, before: unknown) => parseArg(choiceOf(text), before));
  }
  command.commands.forEach(takeChoicesInAnyCase);
}

/**
 * Refuses an option of this command or one below it that is given twice, unless its values add up. Otherwise the second would replace
 * the first without a word, and a freeze of two patterns would freeze one.
 */
export function refuseReplacedValues(command: Command): void {
  for (const option of command.options) {
    if (option.isBoolean() || option.negate || option.variadic) continue;
    const parse = option.parseArg ?? ((text: string): unknown => text);
    option.argParser((text: string, before: unknown) => {
      const value = parse(text, before);
      const isSecond = command.getOptionValueSource(option.attributeName()) === "cli" && value !== before;
      if (isSecond && !Array.isArray(value) && value === parse(text, undefined))
        throw new InvalidArgumentError("This option can be given only once.");
      return value;
    });
  }
  command.commands.forEach(refuseReplacedValues);
}

/** Collects the values of an option that may be repeated. */
export function repeated(value: string, before: readonly string[] = []): readonly string[] {
  return [...before, value];
}

/** Collects the values of an option that may be repeated, and may have several with commas between. */
export function commaSeparated(value: string, before: readonly string[] = []): readonly string[] {
  const values = value.split(",").map((one) => one.trim());
  return [...before, ...values.filter((one) => one !== "")];
}

/** A mistyped path that exists only causes a warning: it may be in use by a service that was always started so. */
function readPath(text: string, place: Place): string {
  const mistake = lintPath(text);
  if (mistake === undefined) return text;
  const path = resolve(place.workingFolder, text);
  if (!existsSync(path)) return refuse(mistake, text, place);
  const warning = `Warning: ${place.name} means ${quoted(path)}. ${mistake}`;
  place.root.configureOutput().writeErr?.(`${sanitizeForTerminal(warning)}\n`);
  return text;
}

function readAddress(text: string, place: Place): string {
  const address = unquoted(text).replace(/^[a-z]+:\/\//iu, (scheme) => scheme.toLowerCase());
  const mistake = lintAddress(address);
  return mistake === undefined ? address : refuse(mistake, text, place);
}

/** Also accepts curl's form `sha256//BASE64`, which is how the command that installs agents shows a pin. */
function readPin(text: string): string {
  const pin = unquoted(text);
  const base64 = /^sha256\/\/([A-Za-z0-9+/]{43})=?$/u.exec(pin)?.[1];
  return base64 === undefined ? pin : Buffer.from(base64, "base64").toString("hex");
}

function refuse(mistake: string, text: string, { root, name }: Place): never {
  return root.error(`${name} ${quoted(text)}: ${mistake}`);
}
