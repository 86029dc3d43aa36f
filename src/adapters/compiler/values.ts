/**
 * Evaluates the variables of one crate for one line (an entry of envoys.vgo), during a publish.
 *
 * A variable is "plain" if it is a text that uses no other variable. Bolts fill those in, so a plain variable stays
 * `{{ name }}` here for as long as possible: lines that differ only in it then share their resources, and a secret,
 * which is always plain, is still known by its name wherever it ends up. All other variables are put in at once.
 */
import { textsOf, closestWord } from "../../core/kernel/text.ts";
import { expansionLimits } from "../../core/policy/expansion.ts";
import { escapeBraces, unescapeBraces, fillText, namesIn } from "../../core/policy/fill.ts";
import { resourceLimits } from "../../core/policy/resource-limits.ts";
import {
  isSameSwitch,
  typedValue,
  unpackValue,
  isCollection,
  packValue,
  plainValue,
  type Notation,
  type VariableValue,
} from "../../core/policy/variable-value.ts";
import type { Complaint, Path } from "../yaml/problem.ts";
import { meantVariable, unknownFact } from "./habits.ts";
import type { Edition } from "../../core/policy/edition.ts";
import { memoized, memoizedByText } from "../../core/kernel/collections.ts";
import { hasLogic, logicOf, omitted, reference } from "./logic.ts";
import { compute } from "./compute.ts";
import { FactCases } from "./fact-cases.ts";
import { standIn } from "./logic-stand-ins.ts";
import { isScalar } from "../template/template-values.ts";
import { originOfSecret } from "../../core/policy/crate-notes.ts";
import { required } from "../../core/kernel/assert.ts";
import { mayBeUnknown } from "../../core/policy/facts.ts";

/**
 * Gives the place of a value as `FILE:LINE:COLUMN`. It is called only for a problem, since it parses the file again.
 */
export type Place = () => string;

/** An evaluated text, list or map. `size` is roughly its length as JSON. */
export type Value = { readonly size: number; readonly place: Place } & (
  | { readonly type: "text"; readonly text: string; readonly isQuoted: () => boolean }
  | { readonly type: "list"; readonly items: readonly Value[] }
  | { readonly type: "map"; readonly entries: ReadonlyMap<string, Value> }
);

/** Something that defines variables: a crate or a line. */
export interface Owner {
  /** A crate's variables grow during the work, because a filter on a secret makes a new secret. */
  readonly variables: Map<string, string>;
  readonly placeOf: (path: Path) => string;
  readonly notationOf: (name: string) => Notation;
}

/** Where a value was written, and how. */
export interface Origin {
  readonly placeOf: (path: Path) => string;
  readonly notation: () => Notation;
  /** It stands in a resource, where a variable may have a default. */
  readonly isInResource?: true | undefined;
}

/** Thrown when a value cannot be evaluated. */
export class ValueFault extends Error {
  override readonly name: string = "ValueFault";
  readonly complaint: Complaint;

  constructor(complaint: Complaint) {
    super(complaint.message);
    this.complaint = complaint;
  }
}

/** In the value of a variable, braces that begin no name are text. */
const referenceInValue = /\{\{\{\{|\{\{\s*([a-z][a-z0-9_.]*)\s*\}\}|\{\{(?!\{)/gu;
const plainName = /^[a-z][a-z0-9_.]*$/u;
/** As a default, this word leaves a field or an item of a list out. */
const omit = "omit";
const sizeMax = resourceLimits.contentBytes;
/** The most parts between dots that the name of a variable can have, since it has fewer characters than this. */
const stepsMax = 64;

/** One use of a variable in a text. `whole` includes the braces, and `fallback` is what follows `| default:`. */
export interface Reference {
  readonly whole: string;
  readonly name: string;
  readonly fallback: string | undefined;
}

export function referencesIn(text: string, pattern: RegExp = reference): Reference[] {
  if (!text.includes("{{")) return [];
  return [...text.matchAll(pattern)].flatMap(([whole, name, fallback]) =>
    name === undefined ? [] : { whole, name, fallback },
  );
}

/** Whether a text has a variable with a filter, as in `{{ name | upper }}`. */
export function hasFilter(text: string): boolean {
  return text.includes("|") && /\{\{\s*[a-z][\w.-]*\s*\|/u.test(text.replaceAll("{{{{", ""));
}

/** Whether a bolt could fill this in, if it names a plain variable. */
export function isSimple({ name, fallback }: Reference): boolean {
  return fallback === undefined && plainName.test(name);
}

/** Whether only the machine knows the value of this name. */
export function isOfMachine(name: string): boolean {
  return name.startsWith("envoy.");
}

/** The names that a text of a resource uses, or in edition 2 any text. */
export function namesInText(text: string, edition: Edition): readonly string[] {
  const logic = edition === 2 && hasLogic(text) ? logicOf(text) : null;
  if (logic !== null) return "names" in logic ? logic.names : [];
  return referencesIn(text).flatMap(({ name, fallback = "" }) => (isNameOfDefault(fallback) ? [name, fallback] : name));
}

/** How a crate reads the value of a variable. */
export interface Reading {
  /** The other variables that it uses. */
  readonly names: readonly string[];
  /** Whether it needs their values at the publish, because it has logic or a default. */
  readonly isComputed: boolean;
  /** Whether it is computed or uses other variables, so that a bolt could not pass it on as it is. */
  readonly isComposed: boolean;
  readonly isPlain: boolean;
}

export type Reader = (name: string, value: string) => Reading;

/** Makes the `Reader` for a crate of this edition. A secret is never read as logic, whatever characters it has. */
export function readerOf(edition: Edition, secrets: ReadonlySet<string>): Reader {
  const second = memoizedByText(1_000, (value) => {
    const texts = textsOf(plainValue(value));
    const isComputed = texts.some((text) => hasLogic(text) || !referencesIn(text).every(isSimple));
    return readingOf(
      value,
      texts.flatMap((text) => namesInText(text, 2)),
      isComputed,
    );
  });
  return (name, value) =>
    edition === 2 && !secrets.has(name) && /\{[{%]/u.test(value)
      ? second(value)
      : readingOf(value, namesIn(value), false);
}

function readingOf(value: string, used: readonly string[], isComputed: boolean): Reading {
  const names = used.filter((name) => !isOfMachine(name));
  const isComposed = isComputed || names.length > 0;
  return { names, isComputed, isComposed, isPlain: !isComposed && !isCollection(value) };
}

/** The variables that a name may stand for, the longest first: `db.port` may be a key of `db`. */
export function beginningsOf(name: string): string[] {
  const steps = name.split(".", stepsMax);
  return steps.map((_, at) => steps.slice(0, steps.length - at).join("."));
}

export function isItemName(name: string): boolean {
  return name === "item" || name.startsWith("item.");
}

/** A name without a value; `fault` says why. */
interface Missing {
  readonly type: "missing";
  readonly fault: (() => Complaint) | null;
}

/**
 * The value of a variable that is not plain. `chain` is the length of the longest chain of such variables behind it.
 */
interface Evaluated {
  readonly value: Value | undefined;
  readonly chain: number;
}

/** What the scopes of all lines of one crate share. */
export interface CrateValues {
  readonly edition: Edition;
  readonly read: Reader;
  /** Makes a secret of what a filter has made of another, and gives its name. */
  readonly derive: (from: string, value: string) => string;
  readonly secrets: ReadonlySet<string>;
  /** The variables that the value of this one may lead to, and itself. */
  readonly reachOf: (name: string) => ReadonlySet<string>;
  /** A cache of the values that depend on no variable of their line, and so are the same for many lines. */
  readonly usual: Map<string, Evaluated>;
  /** Counts the characters or steps of a value that was worked out, and throws when they are too many. */
  readonly spend: (count: number, what?: "steps") => void;
  /** Ends the whole expansion with this problem. */
  readonly stop: (message: string) => never;
}

/**
 * Evaluates names and texts with the variables of one line and one crate. The line's variables override the crate's.
 */
export class Scope {
  /** Whether a variable that is not plain has been put in. */
  hasExpanded = false;
  readonly cases: FactCases = new FactCases();
  readonly #owners: readonly Owner[];
  readonly #crateValues: CrateValues;
  readonly #values = new Map<string, Evaluated>();
  /** The longest `chain` among what the last of the pending variables has used so far. */
  #chain = 0;
  /** The variables whose values are being worked out, each of which uses the next. */
  readonly #pending: string[] = [];

  /** `owners`: the line, if there is one, and then the crate. */
  constructor(owners: readonly Owner[], crateValues: CrateValues) {
    this.#owners = owners;
    this.#crateValues = crateValues;
  }

  get edition(): Edition {
    return this.#crateValues.edition;
  }

  /** The variable that a name such as `db.port` begins with. */
  variableOf(name: string): string | undefined {
    return beginningsOf(name).find((one) => this.#ownerOf(one) !== undefined);
  }

  /** Whether the value of this variable uses others, so that a bolt could not pass it on as it is. */
  isComposed(variable: string): boolean {
    return this.#crateValues.read(variable, this.#written(variable)).isComposed;
  }

  /** The value of a variable as it was written, and where. */
  definitionOf(variable: string): { readonly written: VariableValue; readonly origin: Origin } {
    const owner = required(this.#ownerOf(variable), "a variable has no value");
    const placeOf = (path: Path): string => owner.placeOf(["variables", variable, ...path]);
    return {
      written: plainValue(this.#written(variable)),
      origin: { placeOf, notation: () => owner.notationOf(variable) },
    };
  }

  /** The value of a name; undefined without one. */
  find(name: string, item?: Value): Value | undefined {
    const found = this.#find(name, item);
    return found.type === "missing" ? undefined : found;
  }

  /**
   * The value of a text, list or map as it was written. A text that is nothing but one variable has the value of that
   * variable, which may be a list or a map; in a list, such a list gives its items. Undefined if it is omitted.
   */
  evaluate(written: VariableValue | number | boolean | null, origin: Origin, item?: Value): Value | undefined {
    const place = (): string => origin.placeOf([]);
    if (typeof written === "string") return this.#text(written, origin, item);
    // No schema has seen the other items of a list or map that has a variable.
    if (written === null)
      throw new ValueFault({ message: `The value at ${place()} is missing; take it out or give one.` });
    if (typeof written !== "object")
      throw new ValueFault({ message: `The value at ${place()} must be a text; put it in quotes.`, value: written });
    let size = 0;
    const inner = (key: string | number, notation: () => Notation): Origin => ({
      isInResource: origin.isInResource,
      placeOf: (path) => origin.placeOf([key, ...path]),
      notation,
    });
    if (isList(written)) {
      const items: Value[] = [];
      for (const [at, one] of written.entries()) {
        const value = this.evaluate(
          one,
          inner(at, () => partsOf(origin.notation())[at] ?? 0),
          item,
        );
        if (value === undefined) continue;
        const isJoined = value.type === "list" && typeof one === "string";
        this.#requireRoom((size += value.size + (isJoined ? 0 : 3)), origin);
        for (const part of isJoined ? value.items : [value]) items.push(part);
      }
      return { type: "list", items, size, place };
    }
    const keys = Object.keys(written);
    let notations: ReadonlyMap<number, Notation> | undefined;
    const byPlace = (): ReadonlyMap<number, Notation> =>
      (notations ??= new Map(partsOf(origin.notation()) as readonly (readonly [number, Notation])[]));
    // An object lists its whole numbers first, so only with such keys does the order have to be looked up.
    const isMoved = keys.some((key) => /^\d+$/u.test(key)) && byPlace().size === keys.length;
    const entries = new Map<string, Value>();
    for (const at of isMoved ? byPlace().keys() : keys.keys()) {
      const key = keys[at] ?? "";
      const value = this.evaluate(
        written[key] ?? null,
        inner(key, () => byPlace().get(at) ?? 0),
        item,
      );
      if (value !== undefined) entries.set(key, value);
      this.#requireRoom((size += key.length + (value?.size ?? 0) + 6), origin);
    }
    return { type: "map", entries, size, place };
  }

  /** The text with its plain variables filled in too. Only those of the machine are left. */
  filled(text: string): string {
    let size = text.length;
    return fillText(text, (name) => {
      if (isOfMachine(name)) return undefined;
      const value = this.#ownerOf(name)?.variables.get(name);
      if (value === undefined) throw new ValueFault(this.#unknown(name));
      if (this.#crateValues.secrets.has(name))
        throw new ValueFault({
          message: "Runs would show this secret here; use a variable.",
          value: `{{ ${originOfSecret(name)} }}`,
        });
      if ((size += value.length) > sizeMax) throw new ValueFault({ message: tooLarge("This") });
      return value;
    });
  }

  #ownerOf(name: string): Owner | undefined {
    return this.#owners.find(({ variables }) => variables.has(name));
  }

  #text(written: string, origin: Origin, item: Value | undefined): Value | undefined {
    const place = (): string => origin.placeOf([]);
    if (this.edition === 2 && hasLogic(written)) return this.#computed(written, origin, item);
    if (!written.includes("{{")) return textValue(written, place, () => origin.notation() === 1);
    const pattern = origin.isInResource || this.edition === 2 ? reference : referenceInValue;
    const [first] = referencesIn(written, pattern);
    if (first?.whole === written) return this.#referred(first, place, item);
    let size = written.length;
    const text = written.replace(pattern, (whole, name: string | undefined, second: unknown) => {
      if (name === undefined) return "{{{{";
      const value = this.#referred(
        { whole, name, fallback: typeof second === "string" ? second : undefined },
        place,
        item,
      );
      if (value === undefined)
        throw new ValueFault({ message: "Only a whole field can be omitted; write `default: ''` here.", value: whole });
      if (value.type !== "text") throw new ValueFault(notText(value, whole));
      if ((size += value.size) > sizeMax + whole.length) throw this.#tooLarge(origin);
      size -= whole.length;
      return value.text;
    });
    return textValue(text, place, () => namesIn(text).some((name) => this.#crateValues.secrets.has(name)));
  }

  #written(name: string): string {
    return this.#ownerOf(name)?.variables.get(name) ?? "";
  }

  #computed(written: string, origin: Origin, item: Value | undefined): Value | undefined {
    const place = (): string => origin.placeOf([]);
    const found = compute(written, {
      cases: this.cases,
      variableOf: (name) => (item !== undefined && isItemName(name) ? "item" : this.variableOf(name)),
      read: (variable) => {
        const value = this.find(variable, item);
        const typed = value && this.#forLiquid(value);
        // The value of a plain variable is shared by all lines, and so does not have the quotes of this one.
        const isQuoted = isScalar(typed) && value !== item && this.#ownerOf(variable)?.notationOf(variable) === 1;
        return isQuoted ? String(typed) : typed;
      },
      entriesOf: (variable) => (item !== undefined && isItemName(variable) ? undefined : this.#entriesOf(variable)),
      valueOf: (secret) => unescapeBraces(this.#written(secret)),
      derive: (from, value) => this.#crateValues.derive(from, escapeBraces(value)),
      unknown: (name) => this.#unknown(name),
      stop: this.#crateValues.stop,
      spend: (steps) => this.#crateValues.spend(steps, "steps"),
    });
    if (!("result" in found))
      throw new ValueFault(
        origin.isInResource ? found : { ...found, message: `${found.message} It stands at ${place()}.` },
      );
    const value = valueOfResult(origin.isInResource ? found.result : withoutLayout(found.result, written), place);
    this.#requireRoom(value?.size ?? 0, origin);
    return value;
  }

  /**
   * The entries of a map that has logic on facts, each to be worked out alone. A look-up within the entry for Debian
   * must neither stop a machine of Red Hat nor multiply its cases.
   */
  #entriesOf(name: string): (readonly [string, () => unknown])[] | undefined {
    const owner = this.#ownerOf(name);
    if (owner === undefined || this.#values.has(name) || !this.#mayTestFacts(name)) return undefined;
    const map = plainValue(this.#written(name));
    if (typeof map === "string" || isList(map)) return undefined;
    this.hasExpanded = true;
    this.#crateValues.spend(this.#written(name).length);
    const entry = (key: string, inner: VariableValue, at: number): unknown => {
      const notations = new Map(partsOf(owner.notationOf(name)) as readonly (readonly [number, Notation])[]);
      const { value, chain } = this.#workOut(name, packValue({ [key]: inner }), {
        placeOf: (path) => owner.placeOf(["variables", name, ...path]),
        notation: () => [[0, notations.get(at) ?? 0]],
      });
      this.#chain = Math.max(this.#chain, chain);
      return value && (this.#forLiquid(value) as Readonly<Record<string, unknown>>)[key];
    };
    return Object.entries(map).map(([key, inner], at) => [key, () => entry(key, inner, at)]);
  }

  #mayTestFacts(name: string): boolean {
    const reached = new Set([name]);
    for (const one of reached) {
      const { names, isComputed } = this.#crateValues.read(one, this.#written(one));
      if (isComputed && /envoy\.\w+\b(?!\s*\}\})/u.test(this.#written(one))) return true;
      for (const used of names) reached.add(this.variableOf(used) ?? name);
    }
    return false;
  }

  /** Each item of a long list may look into one large map, which is converted once. */
  readonly #forLiquid = memoized((value: Value): unknown => {
    const { value: text, notation } = packed(value);
    const open = (name: string): string => {
      if (this.#ownerOf(name) === undefined && !isOfMachine(name)) throw new ValueFault(this.#unknown(name));
      const isHidden = isOfMachine(name) || (this.#crateValues.secrets.has(name) && this.#written(name) !== "");
      return isHidden ? standIn(name) : fillText(this.#written(name), standIn);
    };
    return unpackValue(unescapeBraces(fillText(text, open)), notation);
  });

  #referred(referred: Reference, place: Place, item: Value | undefined): Value | undefined {
    const { whole, name, fallback } = referred;
    const found = this.#find(name, item);
    if (fallback === undefined) {
      // A plain variable keeps its spelling, since the bytes of a policy must not depend on whether it came this way.
      if (found.type === "text" && found.text === `{{ ${name} }}`) return { ...found, text: whole };
      if (found.type !== "missing") return found;
      // The value of the variable is `omit`.
      if (this.#ownerOf(name) !== undefined && !isItemName(name)) return undefined;
      // Lines may still give it a value. check.ts reports those that do not.
      if (found.fault === null && isSimple(referred)) return textValue(whole, place);
      throw new ValueFault(found.fault?.() ?? this.#unknown(name));
    }
    if (isOfMachine(name) && (this.edition === 1 || !mayBeUnknown(name)))
      throw new ValueFault({
        message: "A fact takes a default only in `edition: 2`, if it can be unknown.",
        value: whole,
      });
    if (isItemName(name) && item === undefined && found.type === "missing") throw new ValueFault(this.#unknown(name));
    if (found.type !== "missing" && !this.#takesDefault(found, fallback)) return found;
    if (fallback === omit) return undefined;
    if (fallback === "[]") return { type: "list", items: [], size: 0, place };
    if (fallback === "{}") return { type: "map", entries: new Map(), size: 0, place };
    if (/^["']/u.test(fallback)) return textValue(fallback.slice(1, -1), place);
    if (!isNameOfDefault(fallback)) return textValue(fallback, place);
    const other = this.#find(fallback, item);
    if (other.type !== "missing") return other;
    throw new ValueFault(other.fault?.() ?? { message: noDefaultText, value: whole });
  }

  /** Whether the value is empty, or is a fact that is unknown in the present case. A longer text is not given up. */
  #takesDefault(value: Value, fallback: string): boolean {
    if (value.type !== "text") return this.edition === 2 && fallback !== omit && value.size === 0;
    const text = fillText(value.text, (name) => this.#ownerOf(name)?.variables.get(name));
    return text === "" || (this.edition === 2 && this.cases.lacks(/^\{\{\s*(\S+)\s*\}\}$/u.exec(text)?.[1] ?? ""));
  }

  #find(name: string, item: Value | undefined): Value | Missing {
    if (item !== undefined && isItemName(name)) return keyOf(item, "item", name);
    const variable = isOfMachine(name) ? undefined : this.variableOf(name);
    const value = variable === undefined ? undefined : this.#valueOf(variable);
    if (variable === undefined || value === undefined)
      return isOfMachine(name) ? textValue(`{{ ${name} }}`, () => "") : { type: "missing", fault: null };
    // `db.port` may be a variable of some lines, beside a text `db`.
    return value.type === "text" && variable !== name ? { type: "missing", fault: null } : keyOf(value, variable, name);
  }

  #valueOf(name: string): Value | undefined {
    const owner = this.#ownerOf(name);
    const written = owner?.variables.get(name);
    if (owner === undefined || written === undefined) return undefined;
    const placeOf = (path: Path): string =>
      owner.placeOf([this.#crateValues.secrets.has(name) ? "secrets" : "variables", name, ...path]);
    if (this.#crateValues.read(name, written).isPlain)
      return textValue(
        `{{ ${name} }}`,
        () => placeOf([]),
        () => this.#crateValues.secrets.has(name),
      );
    this.hasExpanded = true;
    let notation: Notation | undefined;
    const origin = { placeOf, notation: (): Notation => (notation ??= owner.notationOf(name)) };
    const kept = this.#values.has(name) || this.#isOfLine(name) ? this.#values : this.#crateValues.usual;
    const { asked } = this.cases;
    const worked = kept.get(name) ?? this.#workOut(name, written, origin);
    for (const values of asked === this.cases.asked ? [kept, this.#values] : []) values.set(name, worked);
    this.#requireShort(worked.chain, name, origin);
    this.#chain = Math.max(this.#chain, worked.chain);
    return worked.value;
  }

  /** Whether a variable of the line may have a part in the value of this one. */
  #isOfLine(name: string): boolean {
    const reached = this.#crateValues.reachOf(name);
    return this.#owners.slice(0, -1).some(({ variables }) => [...variables.keys()].some((one) => reached.has(one)));
  }

  #workOut(name: string, written: string, origin: Origin): Evaluated {
    if (this.#pending.includes(name)) throw this.#ring(name, origin.placeOf([]));
    this.#requireShort(1, name, origin);
    this.#crateValues.spend(written.length);
    this.#crateValues.spend(written.match(/\{\{|["\]}],|\[/gu)?.length ?? 0, "steps");
    const outer = this.#chain;
    this.#chain = 0;
    this.#pending.push(name);
    try {
      const value = this.evaluate(plainValue(written), origin);
      // A value that only names a list or map is that one, and no copy of it.
      if (value?.type === "text" || isCollection(written))
        this.#crateValues.spend(Math.max(0, (value?.size ?? 0) - written.length));
      return { value, chain: this.#chain + 1 };
    } finally {
      this.#pending.pop();
      this.#chain = outer;
    }
  }

  /** Values are worked out and walked by recursion, so a long chain would end the stack. */
  #requireShort(chain: number, name: string, { placeOf }: Origin): void {
    if (this.#pending.length + chain <= expansionLimits.chain) return;
    const names = `${this.#pending.slice(0, 3).join(" -> ")} -> ... -> ${name}, at ${placeOf([])}`;
    const message = `More than ${expansionLimits.chain} variables use each other in a row or a ring: ${names}. Write one of them out.`;
    throw new ValueFault({ message });
  }

  #ring(name: string, place: string): ValueFault {
    const ring = [...this.#pending.slice(this.#pending.indexOf(name)), name];
    const named = ring.length > 12 ? [...ring.slice(0, 6), "...", ...ring.slice(-5)] : ring;
    const advice =
      ring.length > 2 ? "Write one of them out." : "A value replaces its default, so give the two different names.";
    return new ValueFault({ message: `These variables use each other: ${named.join(" -> ")}, at ${place}. ${advice}` });
  }

  #requireRoom(size: number, origin: Origin): void {
    // What is written out in a resource is bounded by its file.
    const most = origin.isInResource ? 16 * sizeMax : resourceLimits.valueBytes;
    if (size > most) throw this.#tooLarge(origin, most);
  }

  #tooLarge({ placeOf }: Origin, most: number = sizeMax): ValueFault {
    const name = this.#pending.at(-1);
    return new ValueFault({
      message: tooLarge(name === undefined ? "This" : `The value of ${name} at ${placeOf([])}`, most),
    });
  }

  #unknown(name: string): Complaint {
    const names = this.#owners.flatMap(({ variables }) => [...variables.keys()]);
    const [line, crate] = this.#owners;
    const complaint = noValue(name, names, crate === undefined || line === undefined ? undefined : line.placeOf([]));
    const variable = this.variableOf(name) ?? "";
    if (this.edition === 2 || !hasLogic(this.#written(variable))) return complaint;
    return {
      ...complaint,
      message: `${noValueText}, since the logic in ${variable} stays text; give the crate \`edition: 2\`.`,
    };
  }
}

/** A checkout lacks the files that are kept out of git. */
export const sharedAdvice = "If it is a shared variable, its file is missing from secrets/ or variables/.";

const noValueText = "This variable has no value";
const noDefaultText = "No variable has the name of this default; put it in quotes if it is a text.";

/** Whether a line could mend this by giving a variable. That is no mistake of a crate that no line has. */
export function awaitsValue({ message }: Pick<Complaint, "message">): boolean {
  return message.startsWith(noValueText) || message === noDefaultText;
}

/** `linePlace`: where the line stands that gives it none. */
export function noValue(name: string, known: readonly string[], linePlace?: string): Complaint {
  const value = `{{ ${name} }}`;
  if (isItemName(name))
    return { message: "Only a resource with `each` has an item, and only in its own fields.", value };
  if (isOfMachine(name)) return { ...unknownFact(name), value };
  const suggestion = meantVariable(name, known);
  const line = linePlace === undefined ? "of envoys.vgo" : `at ${linePlace}`;
  const message = `${noValueText}, neither in the crate nor in the line ${line}. ${sharedAdvice}`;
  return { message, value, ...(suggestion === undefined ? {} : { suggestion }) };
}

/** Whether a default without quotes names a variable. */
function isNameOfDefault(fallback: string): boolean {
  return /^[a-z][\w.-]*$/u.test(fallback) && !["true", "false", omit].includes(fallback);
}

function tooLarge(what: string, most: number = sizeMax): string {
  return `${what} grows to more than ${most} characters with the variables that it uses; put a large content into files/.`;
}

export function notText(value: Value, written: string): Complaint {
  const [what, advice] =
    value.type === "list"
      ? ["a list", "Go through it with `each`, or use it in a file with `template: true`."]
      : ["a map", "Name one of its keys, go through it with `each`, or use it in a file with `template: true`."];
  const keys = value.type === "map" ? { allowed: [...value.entries.keys()].slice(0, 20).join(", ") } : {};
  return {
    message: `A text belongs here, and the value at ${value.place()} is ${what}. ${advice}`,
    value: written,
    ...keys,
  };
}

export function textValue(text: string, place: Place, isQuoted: () => boolean = () => false): Value {
  return { type: "text", text, size: text.length, place, isQuoted };
}

/**
 * Trims a computed boolean. A block of YAML leaves blanks and line breaks around it, and with those `false` would be
 * true.
 */
function withoutLayout(result: unknown, written: string): unknown {
  if (typeof result !== "string" || result === result.trim()) return result;
  const word = result.trim();
  const isTruth = word === "" ? /[\n ]$|%\}\s+\{%/u.test(written) : isSameSwitch(word, word);
  return isTruth ? typedValue(word) : result;
}

/** Undefined if it is omitted. */
function valueOfResult(result: unknown, place: Place): Value | undefined {
  if (result === omitted || result === null || result === undefined) return undefined;
  if (isScalar(result))
    return textValue(
      String(result),
      place,
      () => typeof result === "string" && (typedValue(result) !== result || !namesIn(result).every(isOfMachine)),
    );
  const entries = Object.entries(result).flatMap(([key, inner]) => {
    const value = valueOfResult(inner, place);
    return value === undefined ? [] : [[key, value] as const];
  });
  const size = entries.reduce((sum, [key, value]) => sum + key.length + value.size + 6, 0);
  if (Array.isArray(result)) return { type: "list", items: entries.map(([, value]) => value), size, place };
  return { type: "map", entries: new Map(entries), size, place };
}

/** Follows the keys that `name` has after `variable`. A key may have dots itself, as those of sysctl have. */
function keyOf(value: Value, variable: string, name: string): Value | Missing {
  if (name === variable) return value;
  const rest = name.slice(variable.length + 1);
  for (const key of beginningsOf(rest)) {
    const inner =
      value.type === "map"
        ? value.entries.get(key)
        : value.type === "list" && /^\d+$/u.test(key)
          ? value.items[Number(key)]
          : undefined;
    if (inner !== undefined) return keyOf(inner, `${variable}.${key}`, name);
  }
  const fault = (): Complaint => {
    const [key = ""] = rest.split(".");
    const suggestion = value.type === "map" ? closestWord(key, [...value.entries.keys()]) : undefined;
    const message =
      `The ${value.type} at ${value.place()} has no key ${key}. If that may be missing, write ` +
      `{{ ${name} | default: 'a value' }}, or \`default: omit\` to leave the field out.`;
    return {
      message,
      value: `{{ ${name} }}`,
      ...(suggestion === undefined ? {} : { suggestion: `${variable}.${suggestion}` }),
    };
  };
  return { type: "missing", fault };
}

/** A value as a policy stores it, with its `Notation` as JSON. */
export interface Packed {
  readonly value: string;
  readonly notation: string;
}

export function packed(value: Value): Packed {
  return { value: packValue(withoutPlaces(value)), notation: JSON.stringify(notationOf(value)) };
}

export function withoutPlaces(value: Value): VariableValue {
  if (value.type === "text") return value.text;
  if (value.type === "list") return value.items.map(withoutPlaces);
  return Object.fromEntries([...value.entries].map(([key, inner]) => [key, withoutPlaces(inner)]));
}

function notationOf(value: Value): Notation {
  if (value.type === "text") return value.isQuoted() ? 1 : 0;
  if (value.type === "list") {
    const items = value.items.map(notationOf);
    return items.every((one) => one === 0) ? 0 : items;
  }
  const places = new Map(Object.keys(Object.fromEntries(value.entries)).map((key, at) => [key, at]));
  const pairs = [...value.entries].map(([key, inner]) => [places.get(key) ?? 0, notationOf(inner)] as const);
  return pairs.every(([place, inner], at) => place === at && inner === 0) ? 0 : pairs;
}

function partsOf(notation: Notation): readonly Notation[] {
  return typeof notation === "number" ? [] : notation;
}

export function isList(value: VariableValue): value is readonly VariableValue[] {
  return Array.isArray(value);
}
