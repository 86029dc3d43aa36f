/**
 * Makes the resources of one entry of a crate for the values of one line: one resource, or with `each` one for each
 * item. The variables are put into the entry as YAML has it, and the result passes the schema of its kind, so a value
 * is held to the same checks as one that is written in place.
 */
import { valueAt, isWanted } from "../../core/policy/conditions/selection.ts";
import { escapeBraces, namesIn, unescapeBraces } from "../../core/policy/fill.ts";
import type { Form } from "../../core/policy/kinds/value.ts";
import type { Resource } from "../../core/policy/resource.ts";
import { packValue, type Notation, type VariableValue } from "../../core/policy/variable-value.ts";
import { validateValue } from "../yaml/complaints.ts";
import type { Complaint, Path } from "../yaml/problem.ts";
import {
  assertionEntry,
  isAssertion,
  hasBraces,
  takesVariables,
  namesOfCondition,
  type UsedNames,
  type Written,
} from "./entries.ts";
import type { StacksFiles } from "./files.ts";
import { writtenKindOf, formSchema, resourceOf, standInFor, type WrittenKind } from "./resources.ts";
import {
  hasFilter,
  isItemName,
  isOfMachine,
  notText,
  referencesIn,
  textValue,
  ValueFault,
  withoutPlaces,
  type Origin,
  type Packed,
  type Place,
  type Scope,
  type Value,
} from "./values.ts";
import { TemplateValues } from "./machine-values.ts";
import { hasLogic } from "./logic.ts";
import { editionEntry } from "../../core/policy/edition.ts";
import { casesMax, NoKey } from "./fact-cases.ts";
import { required } from "../../core/kernel/assert.ts";
import { ConditionFault, parseCondition, testsIn } from "../../core/policy/conditions/grammar.ts";

/** An entry of a crate's `resources`, and what is known about it before any line. */
export interface Entry extends UsedNames {
  readonly written: Written;
  readonly kind: WrittenKind;
  /** The place of a path within the entry. */
  readonly placeOf: (path: Path) => string;
  readonly notationOfEach: () => Notation;
}

/** One resource that was made from an entry. */
export interface Made {
  readonly resource: Resource;
  /** For a template, the values that no bolt could give it: its item, and variables that use others. */
  readonly bound: ReadonlyMap<string, Packed>;
  /** What was put before the text of a template, to work out variables on the machine. */
  readonly prelude?: string;
  readonly itemPlace?: Place;
  /** The condition on facts for which its logic was worked out (fact-cases.ts). */
  readonly factCase?: string;
}

/** What is needed of the rest of the policy in order to make the resources of an entry. */
export interface Making {
  readonly scope: Scope;
  readonly files: StacksFiles;
  /** Charges the limit on characters for work that has led to no resource. */
  readonly spend: (characters: number) => void;
  /** The names that a template uses. */
  readonly namesOfTemplate: (resource: Resource) => readonly string[];
  /**
   * Given the id of another entry as it is written, such as `package {{ item }}`, returns the ids of all its resources.
   */
  readonly idsOfAll: (written: string) => readonly string[] | undefined;
}

/** What is wrong at a path within an entry. */
export interface Fault extends Complaint {
  readonly path: Path;
}

const nothingBound: ReadonlyMap<string, Packed> = new Map();

/** The items of an entry. One without `each` has a single one, undefined. */
export function itemsOf(entry: Entry, scope: Scope): readonly (Value | undefined)[] | Fault {
  const { each } = entry.written;
  if (each === undefined) return [undefined];
  const items = attempt(["each"], (): readonly Value[] => {
    const value = scope.evaluate(each as VariableValue, originOf(entry, "each"));
    if (value === undefined || value.type === "list") return value?.items ?? [];
    if (value.type === "map") return [...value.entries].map(([key, inner]) => pairOf(key, inner));
    refuseFacts(value.text);
    // An unknown name is the better complaint.
    refuseFacts(scope.filled(value.text));
    if (hasFilter(value.text)) {
      const message =
        "`each` takes a list or a map as it is, with no filter but default; `when` picks some items, and `edition: 2` has all filters.";
      throw new ValueFault({ message, value: each });
    }
    throw new ValueFault({
      message: `This needs a list or a map, and the value at ${value.place()} is a text; write it as [a, b].`,
      value: each,
    });
  });
  return "path" in items && isLeftOut(entry.written, undefined, scope) ? [] : items;
}

function pairOf(key: string, value: Value): Value {
  const { place } = value;
  const entries = new Map([
    ["key", textValue(key.replaceAll("{{", "{{{{"), place)],
    ["value", value],
  ]);
  return { type: "map", entries, size: key.length + value.size, place };
}

function originOf({ placeOf, notationOfEach }: Entry, key: string): Origin {
  return {
    placeOf: (path) => placeOf([key, ...path]),
    notation: key === "each" ? notationOfEach : () => 0,
    isInResource: true,
  };
}

/**
 * Makes the resource for one item, or returns all that is wrong with it. Wrong values are tolerated where the entry's
 * condition leaves the resource out; a placeholder is then made in its place.
 */
export function make(entry: Entry, item: Value | undefined, making: Making): Made | readonly Fault[] {
  const { written, kind } = entry;
  const { filled, faults } = filledEntry(entry, item, making);
  const checked = faults.length > 0 ? faults : resourceFor(entry, filled, item, making);
  const isSound = "kind" in checked;
  if (!isSound) making.spend(JSON.stringify(filled).length);
  if (!isSound && !isLeftOut(written, item, making.scope)) return checked;
  const resource = isSound ? checked : standInFor({ ...filled, template: false, content: "" }, kind);
  if (resource === undefined) return [];
  // A stand-in may lack a guard or its content, so it carries the very values by which it is left out.
  const whenValues = attempt(["when"], () => testedValues(written, item, making.scope, !isSound));
  if ("path" in whenValues) return [whenValues];
  const given = attempt([written["source"] === undefined ? "content" : "source"], () =>
    withValues(resource, item, making),
  );
  if ("path" in given) return [given];
  const marked: Resource =
    isAssertion(written) && resource.kind === "command" ? { ...resource, stopsRun: true } : given.resource;
  const factCase = making.scope.cases.condition;
  const made = {
    ...given,
    resource: whenValues.length === 0 ? marked : { ...marked, whenValues },
    ...(factCase === undefined ? {} : { factCase }),
  };
  return item === undefined ? made : { ...made, itemPlace: item.place };
}

/**
 * Does the work on an entry, or on one item of it, for each case of facts. Where a map has no key for a case, `take` gets
 * an assertion that stops those machines, unless the entry's condition leaves them out.
 */
export function inEachCase(
  entry: Entry,
  within: { readonly item: Value | undefined } | null,
  making: Making,
  take: (made: Made | readonly Fault[]) => void,
  work: () => void,
): void {
  const areFew = making.scope.cases.forEach(within === null ? "all" : "present", () => {
    try {
      work();
    } catch (caught) {
      if (!(caught instanceof NoKey)) throw caught;
      const { when } = entry.written;
      const isAsked = typeof when === "string" && (within !== null || !namesOfCondition({ when }).some(isItemName));
      if (isAsked && isLeftOut(entry.written, within?.item, making.scope)) return;
      const written = entryForNoKey(caught.message, isAsked ? when : undefined, isAssertion(entry.written));
      const kind = required(writtenKindOf(written), "an assertion has no kind");
      take(make({ ...entry, written, kind }, within?.item, making));
    }
  });
  const message = `Facts make more than ${casesMax} cases of this; use a file with \`template: true\`, or lines of envoys.vgo.`;
  if (!areFew) take([{ path: [], message }]);
}

/**
 * The entry that stops the machines for which a map has no key. If `isAsserted`, the condition `when` is that of an
 * assertion, and so describes the machines that are not stopped.
 */
function entryForNoKey(message: string, when: string | undefined, isAsserted: boolean): Written {
  if (when === undefined) return assertionEntry(message, {});
  if (isAsserted) return assertionEntry(message, { when });
  const condition = parseCondition(when);
  const testsPath = !(condition instanceof ConditionFault) && testsIn(condition).some(({ type }) => type === "exists");
  // Only the run knows of a path, so a command fails there in the place of the resource.
  if (testsPath) return { command: message, run: "false", unless: "false", when };
  return assertionEntry(message, { when: `not (${when})` });
}

/** The entry as it would be written without `each` and variables. A field with a fault is missing from it. */
function filledEntry(entry: Entry, item: Value | undefined, making: Making): { filled: Written; faults: Fault[] } {
  const { each: _each, ...filled }: Record<string, unknown> = entry.written;
  const faults: Fault[] = [];
  // Whether the content is filled depends on `template`, so it comes last.
  const fields = entry.kind.fields.filter(({ key }) => hasBraces(filled[key]));
  for (const { key, form } of fields.sort((a, b) => Number(a.key === "content") - Number(b.key === "content"))) {
    if (!takesVariables(filled, key)) continue;
    const found = attempt([key], () => ({ value: fieldValue(entry, key, form, item, making) }));
    if ("path" in found) faults.push(found);
    filled[key] = "path" in found ? undefined : found.value;
  }
  return { filled, faults };
}

function resourceFor(entry: Entry, filled: Written, item: Value | undefined, making: Making): Resource | Fault[] {
  const withPlaces = (fault: Fault): Fault => ({
    ...fault,
    message: fault.message + placesText(entry, fault.path, item, making.scope),
  });
  const checked = validateValue(entry.kind.schema, filled);
  if (!checked.ok) return checked.complaints.map(withPlaces);
  const key = entry.kind.kind.fields.get("source")?.key ?? "source";
  const resource = making.files.withSource(resourceOf(checked.value), filled[key]);
  return "kind" in resource ? resource : [withPlaces({ ...resource, path: [key] })];
}

/**
 * The `whenValues` for an entry's condition. Unless `all` is set, these are only the values that a bolt could not fill
 * in: the item, and variables that use others.
 */
function testedValues(written: Written, item: Value | undefined, scope: Scope, all: boolean): string[] {
  return [...new Set(namesOfCondition(written))].flatMap((name) => {
    const variable = scope.variableOf(name);
    const isBound =
      (item !== undefined && isItemName(name)) || (variable !== undefined && (all || scope.isComposed(variable)));
    const value = isBound ? testedValue(name, item, scope) : undefined;
    return isBound ? `${name}=${value === undefined ? "" : packValue(value)}` : [];
  });
}

/** In a condition a missing key is empty, also one that a fact names. */
function testedValue(name: string, item: Value | undefined, scope: Scope): VariableValue | undefined {
  try {
    const value = scope.find(name, item);
    const at = name.search(/\.(?:size|first|last)\b/u);
    if (value !== undefined || at < 0) return value && withoutPlaces(value);
    const owner = scope.find(name.slice(0, at), item);
    if (scope.edition === 1) return undefined;
    if (owner?.type === "text") refuseFacts(scope.filled(owner.text));
    const whole = owner?.type === "text" ? scope.filled(owner.text) : owner && withoutPlaces(owner);
    return whole === undefined ? undefined : valueAt(whole, name.slice(at + 1).split("."), true);
  } catch (caught) {
    if (caught instanceof NoKey) return undefined;
    throw caught;
  }
}

/** Whether the variables of the line make the condition of an entry false. */
function isLeftOut(written: Written, item: Value | undefined, scope: Scope): boolean {
  const { when } = written;
  const whenValues = attempt([], () => testedValues(written, item, scope, true).map((one) => scope.filled(one)));
  if (typeof when !== "string" || "path" in whenValues || isAssertion(written)) return false;
  if (scope.edition === 1) return isWanted({ when, whenValues }) === false;
  return !scope.cases.allows({ when, whenValues: [...whenValues, editionEntry] });
}

/** Runs `work`, and turns a `ValueFault` that it throws into a fault at this path. */
function attempt<T>(path: Path, work: () => T): T | Fault {
  try {
    return work();
  } catch (caught) {
    if (caught instanceof ValueFault) return { ...caught.complaint, path };
    throw caught;
  }
}

/** The value of a field as YAML would have it; undefined if it is omitted. */
function fieldValue(
  entry: Entry,
  key: string,
  form: Form,
  item: Value | undefined,
  { scope, idsOfAll }: Making,
): unknown {
  const written = entry.written[key] as VariableValue;
  const namesOthers = item === undefined && (key === "depends_on" || key === "notify") && Array.isArray(written);
  const given = namesOthers
    ? written.flatMap<VariableValue>((id: VariableValue) => (typeof id === "string" ? idsOfAll(id) : undefined) ?? [id])
    : written;
  const isRelation = scope.edition === 2 && (key === "depends_on" || key === "notify") && Array.isArray(given);
  const origin = originOf(entry, key);
  const value = scope.evaluate(
    isRelation ? given.flatMap((id: VariableValue) => idsOfList(id, origin, item, scope)) : given,
    origin,
    item,
  );
  return value && inForm(form, value, entry.keysNeedingValues.has(key), scope, written);
}

/** `package {{ names }}` stands for one id for each of the names. */
function idsOfList(id: VariableValue, origin: Origin, item: Value | undefined, scope: Scope): VariableValue[] {
  const [, kind = "", name] = (typeof id === "string" ? /^(\w+) (\{[{%].*\})$/su.exec(id) : null) ?? [];
  const value = name === undefined ? undefined : scope.evaluate(name, origin, item);
  return value?.type === "list" ? value.items.map((one) => (one.type === "text" ? `${kind} ${one.text}` : id)) : [id];
}

const flagWords: ReadonlyMap<string, boolean> = new Map([
  ...["true", "yes", "on"].map((word) => [word, true] as const),
  ...["false", "no", "off"].map((word) => [word, false] as const),
]);

/**
 * Reads a value as a field of this form. What does not fit is passed on for the schema to refuse. Plain variables are
 * filled in only where the form needs it, and only in a field that `needsValues`: for others, lines share the result.
 */
function inForm(form: Form, value: Value, needsValues: boolean, scope: Scope, written: VariableValue): unknown {
  if (form.type === "list" && value.type === "list")
    return value.items.map((one) => inForm(form.item, one, needsValues, scope, written));
  if (value.type !== "text") {
    if (form.type === "text")
      throw new ValueFault(notText(value, typeof written === "string" ? written : JSON.stringify(written)));
    return withoutPlaces(value);
  }
  const passes = (text: string): boolean => form.type === "text" && formSchema(form).safeParse(text).success;
  if (value.text.includes("{{") && (!needsValues || passes(value.text))) return value.text;
  const text = scope.filled(value.text);
  if (text.includes("{{") && !passes(text)) refuseFacts(text);
  if (form.type === "flag") return flagWords.get(text.toLowerCase()) ?? text;
  return form.type === "integer" && /^-?\d+$/u.test(text) ? Number(text) : text;
}

/** Throws if the text uses a value that only the machine knows. */
function refuseFacts(text: string): void {
  const name = namesIn(text).find(isOfMachine);
  if (name === undefined) return;
  const message =
    "This is settled at the publish, and only the machine knows this value. Write one resource for each case, with " +
    "`when`, use a template, or give the value as a variable of the line.";
  throw new ValueFault({ message, value: `{{ ${name} }}` });
}

/** A sentence that says where the values of a refused field were written. */
function placesText(entry: Entry, [key = "", index]: Path, item: Value | undefined, scope: Scope): string {
  const written = entry.written[key];
  const places = new Set<string>();
  const add = (text: string): void => {
    for (const { name } of referencesIn(text)) {
      const found = scope.find(name, item);
      const value =
        found?.type === "list" && typeof index === "number" && text === written ? found.items[index] : found;
      if (value === undefined || isOfMachine(name) || places.has(value.place())) continue;
      places.add(value.place());
      if (value.type === "text" && places.size < 4) add(value.text);
    }
  };
  if (takesVariables(entry.written, String(key)))
    for (const text of [written].flat())
      if (typeof text === "string" && !(scope.edition === 2 && hasLogic(text))) add(text);
  if (places.size > 0) return ` The value comes from ${[...places].slice(0, 3).join(" and ")}.`;
  return item === undefined ? "" : itemText(item.place);
}

export function itemText(place: Place): string {
  return ` It is made for the item at ${place()}.`;
}

/** A template with the values that no bolt could give it. */
function withValues(
  resource: Resource,
  item: Value | undefined,
  { scope, namesOfTemplate }: Making,
): Pick<Made, "resource" | "bound" | "prelude"> {
  const names = namesOfTemplate(resource);
  if (names.length === 0 || resource.kind !== "file") return { resource, bound: nothingBound };
  const values = new TemplateValues(scope);
  for (const name of names) values.provide(name, item);
  const { bound, prelude } = values;
  if (prelude === "") return { resource, bound };
  const content = escapeBraces(prelude + values.redirected(unescapeBraces(resource.content)));
  return { resource: { ...resource, content }, bound, prelude };
}
