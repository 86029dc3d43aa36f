/**
 * The facts of a machine: a small, fixed set of things that its agent finds out without being told. Policies use them
 * as `envoy.NAME`, which the agent fills in, and operators filter and count envoys by them.
 *
 * Every fact is kept as one text, so all facts are filled in, sent and stored alike. Its type says how to read that
 * text. No type admits a character that a shell, JSON or a path gives a meaning, so a fact is safe wherever it is
 * filled in (FA-101).
 */
import { compareText } from "../kernel/collections.ts";

/** `version` is a word that is ordered by its numbers. A `list` has words with one blank between them. */
export type FactType = "word" | "version" | "number" | "flag" | "list" | "address";

interface Fact {
  readonly type: FactType;
  /** The `softwareLevel` that introduced it. */
  readonly level: number;
  readonly about: string;
}

/** A new fact is added at the end, because the order is that of their encoding. */
export const facts = {
  system: { type: "word", level: 5, about: "The distribution, such as debian or ubuntu." },
  release: { type: "version", level: 5, about: "The version of the distribution, such as 12 or 24.04." },
  codename: { type: "word", level: 5, about: "The name of that version, such as bookworm." },
  kernel: { type: "version", level: 5, about: "The running kernel, such as 6.1.0-30-amd64." },
  architecture: { type: "word", level: 5, about: "The processor as Debian names it, such as amd64 or arm64." },
  processors: { type: "number", level: 5, about: "The number of processors that are online." },
  memory_mb: { type: "number", level: 5, about: "The usable memory in MiB." },
  addresses: { type: "list", level: 5, about: "The IP addresses of the machine, those of IPv4 first." },
  virtualization: { type: "word", level: 5, about: "The container or hypervisor, such as docker or kvm, or none." },
  reboot_due: { type: "flag", level: 5, about: "Whether an installed package asks for a reboot." },
  address: { type: "address", level: 6, about: "The IP address of the machine on its default route." },
  nodename: { type: "word", level: 6, about: "The hostname that the machine gives itself, as uname -n prints it." },
  family: { type: "word", level: 6, about: "The family of the distribution, such as debian or redhat." },
  major: { type: "version", level: 6, about: "The first number of the release, such as 9 for 9.4." },
} as const satisfies Readonly<Record<string, Fact>>;

export type FactName = keyof typeof facts;
export type Facts = Readonly<Record<FactName, string>>;
export const factNames = Object.keys(facts) as readonly FactName[];

export const factLimits = { wordCharacters: 64, numberDigits: 9, listItems: 16 } as const;

/** The word for what a machine does not tell. It is not empty, so that `/srv/{{ envoy.codename }}` is never `/srv/`. */
export const unknownFact = "unknown";

const wordForm = `[A-Za-z0-9][A-Za-z0-9._+-]{0,${factLimits.wordCharacters - 1}}`;
const addressForm = "[0-9a-f:][0-9a-f:.]{1,44}";
const forms: Readonly<Record<FactType, RegExp>> = {
  word: new RegExp(`^${wordForm}$`, "u"),
  version: new RegExp(`^${wordForm}$`, "u"),
  number: new RegExp(`^(?:0|[1-9]\\d{0,${factLimits.numberDigits - 1}})$`, "u"),
  flag: /^(?:true|false)$/u,
  list: new RegExp(`^(?:${addressForm}(?: ${addressForm}){0,${factLimits.listItems - 1}})?$`, "u"),
  address: new RegExp(`^(?:${addressForm}|${unknownFact})$`, "u"),
};

export function isFactName(name: string): name is FactName {
  return Object.hasOwn(facts, name);
}

/** Whether the text is within the alphabet and the bounds of this fact. */
export function isFactText(name: FactName, text: string): boolean {
  return forms[facts[name].type].test(text);
}

/** Any text as a word: cut to its bound, and with `_` for each character that a word cannot have. */
export function asFactWord(text: string): string {
  const word = text.replace(/^[^A-Za-z0-9]+/u, "").replace(/[^A-Za-z0-9._+-]/gu, "_");
  return word === "" ? unknownFact : word.slice(0, factLimits.wordCharacters);
}

/** The facts that a function gives by their names. */
export function factsFrom(textOf: (name: FactName, at: number) => string): Facts {
  return Object.fromEntries(factNames.map((name, at) => [name, textOf(name, at)])) as Facts;
}

export type FactValue = string | number | boolean | readonly string[];

/** The text of a fact as its type reads it. A version stays a text, since 24.10 is not 24.1. */
export function factValue(name: FactName, text: string): FactValue {
  const { type } = facts[name];
  if (type === "number") return Number(text);
  if (type === "flag") return text === "true";
  if (type === "list") return text === "" ? [] : text.split(" ");
  return text;
}

/** The name by which a policy uses a fact. */
export type FactVariable = `envoy.${FactName}`;
export const factVariables: readonly FactVariable[] = factNames.map((name) => `envoy.${name}` as const);
const factsByVariable = new Map<string, FactName>(factNames.map((name) => [`envoy.${name}`, name]));

/** The variables of the facts that 0.2.0 lacks. In its policies, such a name can be a key of a map called `envoy`. */
export const laterFactVariables: readonly string[] = factNames.flatMap((name) =>
  facts[name].level > facts.system.level ? `envoy.${name}` : [],
);

/** The fact that a variable such as `envoy.kernel` stands for; undefined for any other variable. */
export function factOfVariable(variable: string): FactName | undefined {
  return factsByVariable.get(variable);
}

/** Whether the variable is a fact that a machine may fail to tell. The agent always knows its own architecture. */
export function mayBeUnknown(variable: string): boolean {
  const fact = factOfVariable(variable);
  return fact !== undefined && fact !== "architecture" && isFactText(fact, unknownFact);
}

/**
 * Orders versions by their runs of digits and of letters, from the left: 6.1.0-9 is below 6.1.0-30, and 6.1 is below
 * 6.1.0. What stands between the runs does not count, and letters are below digits.
 */
export function compareVersions(a: string, b: string): number {
  const left = versionParts(a);
  const right = versionParts(b);
  for (const [at, one] of left.entries()) {
    const other = right[at];
    if (other === undefined) return 1;
    const order = digitsIn(one) - digitsIn(other) || compareText(one, other);
    if (order !== 0) return order;
  }
  return left.length - right.length;
}

/** Compares a version, or a number, with a bound, in as many parts as that has. */
export function compareUpTo(version: string, bound: string): number {
  return compareVersions(versionParts(version).slice(0, versionParts(bound).length).join("."), bound);
}

/** The runs of digits, without leading zeros, and of letters. */
function versionParts(version: string): readonly string[] {
  return (version.match(/\d+|[A-Za-z]+/gu) ?? []).map((part) => part.replace(/^0+(?=\d)/u, ""));
}

function digitsIn(part: string): number {
  return /^\d/u.test(part) ? part.length : 0;
}

/** A usual machine. A publish tries templates on it, and simulated machines are like it unless a scenario says more. */
export const sampleFacts: Facts = {
  system: "debian",
  release: "12",
  codename: "bookworm",
  kernel: "6.1.0-30-amd64",
  architecture: "amd64",
  processors: "2",
  memory_mb: "3915",
  addresses: "192.0.2.10",
  virtualization: "kvm",
  reboot_due: "false",
  address: "192.0.2.10",
  nodename: "ip-192-0-2-10",
  family: "debian",
  major: "12",
};
