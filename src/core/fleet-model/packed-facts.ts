/**
 * The facts of a machine as they travel and as bolts keep them: in three texts. Two have what each machine has for
 * itself. The third has all the rest, which thousands of machines have in common, so that it is in memory once.
 */
import { memoizedByText } from "../kernel/collections.ts";
import {
  factLimits,
  factNames,
  type facts,
  factValue,
  isFactText,
  unknownFact,
  type FactName,
  type Facts,
  type FactType,
} from "../policy/facts.ts";

export interface PackedFacts {
  /** The `commonFacts` in their order, with one blank between them. */
  readonly common: string;
  readonly addresses: string;
  /** The `hostFacts`, like `common`. Absent if the agent is of 0.2.0. */
  readonly host?: string;
}

/** The facts that 0.2.0 lacks, which travel apart from the texts that it reads. */
const hostFacts = ["address", "nodename", "family", "major"] as const;
export type HostFact = (typeof hostFacts)[number];
export type CommonFact = Exclude<FactName, "addresses" | HostFact>;

export function isHostFact(name: FactName): name is HostFact {
  return hostFacts.some((one) => one === name);
}

export function isCommonFact(name: FactName): name is CommonFact {
  return name !== "addresses" && !isHostFact(name);
}

export const commonFacts: readonly CommonFact[] = factNames.filter(isCommonFact);

/** The bound of each of the texts. It leaves room for facts that later versions add at the end. */
export const factsBytesMax: number = 32 * factLimits.wordCharacters;

/** What filters and counts take for a machine that has told no facts. */
export const untold: PackedFacts = { common: commonFacts.map(() => unknownFact).join(" "), addresses: unknownFact };

export function packFacts(given: Facts): PackedFacts {
  const textOf = (names: readonly FactName[]): string => names.map((name) => given[name]).join(" ");
  return { common: textOf(commonFacts), addresses: given.addresses, host: textOf(hostFacts) };
}

/** A text without the facts of later versions; null if one of these facts is missing or out of bounds. */
function knownWords(names: readonly FactName[], text: string): string | null {
  const words = text.split(" ", names.length);
  return names.every((name, at) => isFactText(name, words[at] ?? "")) ? words.join(" ") : null;
}

/** The one copy of a common text. */
const sharedCommon = memoizedByText(16_384, (text) => knownWords(commonFacts, text));

/** Checks untrusted texts. Undefined unless every fact is within its alphabet and bounds. */
export function parseFacts(text: string, addresses: string): PackedFacts | undefined {
  const common = text.length > factsBytesMax ? null : sharedCommon(text);
  return common !== null && isFactText("addresses", addresses) ? { common, addresses } : undefined;
}

/** Adds an untrusted text of the `hostFacts`. One that is empty or out of bounds leaves the other facts as they are. */
export function withHost({ common, addresses }: PackedFacts, text: string): PackedFacts {
  const host = knownWords(hostFacts, text);
  return host === null ? { common, addresses } : { common, addresses, host };
}

export function isSameFacts(a: PackedFacts | undefined, b: PackedFacts | undefined): boolean {
  return a === b || (a?.common === b?.common && a?.addresses === b?.addresses && a?.host === b?.host);
}

/** The address of the default route, or else the only one. Of several others, any may be that of a bridge. */
export function mainAddressAmong(routed: string, all: readonly string[]): string {
  return routed === unknownFact && all.length === 1 && all[0] !== "" ? all.join() : routed;
}

/** Null if the machine has no main address. */
export function mainAddressOf(facts: PackedFacts = untold): string | null {
  const address = mainAddressAmong(ownFact(facts, "address"), facts.addresses.split(" "));
  return address === unknownFact || address === "" ? null : address;
}

/** The text of a fact that each machine has for itself. */
export function ownFact({ addresses, host }: PackedFacts, name: Exclude<FactName, CommonFact>): string {
  return name === "addresses" ? addresses : (host?.split(" ")[hostFacts.indexOf(name)] ?? unknownFact);
}

/** What a cloud and the machine itself call it. Either may be `unknown`. */
export interface OwnNames {
  readonly nodename: string;
  readonly address: string;
}

export function ownNamesOf(given: PackedFacts | null | undefined): OwnNames | undefined {
  if (given?.host === undefined) return undefined;
  return { nodename: ownFact(given, "nodename"), address: mainAddressOf(given) ?? unknownFact };
}

interface ValueOfType extends Record<FactType, unknown> {
  readonly word: string;
  readonly version: string;
  readonly address: string;
  readonly number: number;
  readonly flag: boolean;
  readonly list: readonly string[];
}

type ValuesOf<Names extends FactName> = { readonly [Name in Names]: ValueOfType[(typeof facts)[Name]["type"]] };

/** The facts in an answer to an operator, each as its type reads it. */
export type FactValues = ValuesOf<Exclude<FactName, HostFact>> & Partial<ValuesOf<HostFact>>;

export function factValues(packed: PackedFacts): FactValues {
  const words = packed.common.split(" ");
  const textOf = (name: FactName): string =>
    isCommonFact(name) ? (words[commonFacts.indexOf(name)] ?? unknownFact) : ownFact(packed, name);
  const told = packed.host === undefined ? factNames.filter((name) => !isHostFact(name)) : factNames;
  return Object.fromEntries(told.map((name) => [name, factValue(name, textOf(name))])) as FactValues;
}
