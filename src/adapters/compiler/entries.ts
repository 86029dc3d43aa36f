/**
 * Reads a crate's file, and finds the variables that each entry of its `resources` uses.
 *
 * A "closed" entry is a resource as it stands. An "open" one becomes resources only once the variables have values,
 * which expand.ts sees to:
 *
 *   - {file: /etc/motd, content: "{{ greeting }}"}    closed: any text passes, so a bolt fills it in later
 *   - {file: /etc/motd, mode: "{{ mode }}"}           open: a mode cannot be checked without its value
 *   - {user: "{{ item }}", each: [ann, bob]}          open: it stands for one resource for each item
 *
 * Whether an entry is open follows from the forms of its fields, so nothing here depends on the kind of resource.
 */
import { z } from "zod";
import { textsOf } from "../../core/kernel/text.ts";
import { memoized } from "../../core/kernel/collections.ts";
import { ConditionFault, parseCondition, usesIn } from "../../core/policy/conditions/grammar.ts";
import type { Form } from "../../core/policy/kinds/value.ts";
import { keyOf, type Resource } from "../../core/policy/resource.ts";
import { validateValue, type PathComplaint } from "../yaml/complaints.ts";
import type { Path, Problem } from "../yaml/problem.ts";
import { readYamlAndPlain, type YamlFile, type YamlOptions } from "../yaml/read-yaml.ts";
import type { StacksFiles } from "./files.ts";
import { withAdvice } from "./habits.ts";
import { withComputedList, withListAsEach, writtenPath } from "./lists.ts";
import { eachItems, formSchema, resourceEntry, resourceOf, writtenKindOf, type WrittenKind } from "./resources.ts";
import { crateFile, type CrateFile } from "./schema.ts";
import { isSimple, namesInText, referencesIn } from "./values.ts";
import { assertionPrefix } from "../../core/policy/assertion.ts";
import type { Edition } from "../../core/policy/edition.ts";
import { hasLogic, logicOf } from "./logic.ts";
import { logicComplaint } from "./compute.ts";
import { TemplateFault } from "../template/template.ts";

/** One entry of `resources` as its author wrote it: a YAML map that may still have `each` and variables. */
export type Written = Readonly<Record<string, unknown>>;

export interface WrittenCrate extends YamlFile<CrateFile> {
  /** Its resources, and then its assertions. */
  readonly entries: readonly Written[];
  readonly edition: Edition;
}

/** Parses and checks a crate's file. In `value.resources` of the result, an open entry or an assertion is undefined. */
export function readCrate(
  text: string,
  options: Omit<YamlOptions<CrateFile>, "schema">,
): WrittenCrate | { readonly ok: false; readonly problems: readonly Problem[] } {
  const { read, plain } = readYamlAndPlain(text, {
    ...options,
    before: complaintsOfOpen,
    reword: withAdvice,
    schema: crateWithoutOpen,
  });
  if (!read.ok) return read;
  const { asWritten, entries, edition } = entriesIn(plain);
  const problemAt: WrittenCrate["problemAt"] = (path, complaint) =>
    read.problemAt(pathOfAssertion(path, entries.length) ?? writtenPath(path, asWritten), complaint);
  const assertions = read.value.assert.map(({ that, message, each }) =>
    assertionEntry(message, { when: that, ...(each === undefined ? {} : { each }) }),
  );
  const value = { ...read.value, resources: [...read.value.resources, ...assertions.map(() => undefined)] };
  return { ...read, value, edition, problemAt, entries: [...entries.filter(isMap), ...assertions] };
}

interface Entries {
  readonly edition: Edition;
  /** Complaints point into these, in which a list of names has not yet become `each`. */
  readonly asWritten: readonly unknown[];
  readonly entries: readonly unknown[];
  readonly open: ReadonlySet<unknown>;
}

/** The entries of a file that no schema has checked yet. */
function entriesIn(file: unknown): Entries {
  return entriesInMap(isMap(file) ? file : {});
}

const entriesInMap = memoized((file: Written): Entries => {
  const edition = file["edition"] === 1 ? 1 : 2;
  const resources: readonly unknown[] = Array.isArray(file["resources"]) ? file["resources"] : [];
  const asWritten = edition === 2 ? resources.map(withComputedList) : resources;
  const entries = asWritten.map((entry) => (isMap(entry) ? withListAsEach(entry) : entry));
  return { edition, asWritten, entries, open: new Set(entries.filter((one) => isMap(one) && isOpen(one, edition))) };
});

/** The schema would refuse `mode: "{{ mode }}"`, so it is not shown open entries. `complaintsOfOpen` checks those. */
const crateWithoutOpen = z.preprocess((file) => {
  const { entries, open } = entriesIn(file);
  if (open.size === 0 || !isMap(file)) return file;
  return { ...file, resources: entries.map((one) => (open.has(one) ? undefined : one)) };
}, crateFile);

function complaintsOfOpen(file: unknown): PathComplaint[] {
  const { asWritten, entries, open, edition } = entriesIn(file);
  return entries.flatMap((entry, at) => {
    if (!isMap(entry) || !open.has(entry)) return [];
    return openComplaints(entry, edition).map((one) => ({
      ...one,
      path: writtenPath(["resources", at, ...one.path], asWritten),
    }));
  });
}

const assertionEntries = new WeakSet<Written>();

/** Makes the entry that stands for an assertion: a command that always fails (core/policy/assertion.ts). */
export function assertionEntry(message: string, rest: Written): Written {
  const entry = {
    command: assertionPrefix + message.trim().replace(/\s+/gu, " "),
    run: "false",
    unless: "false",
    ...rest,
  };
  assertionEntries.add(entry);
  return entry;
}

export function isAssertion(entry: Written): boolean {
  return assertionEntries.has(entry);
}

/**
 * Assertions follow the resources among the entries. This turns a path into one of them into its place under `assert`.
 */
function pathOfAssertion([section, at, key, ...rest]: Path, resources: number): Path | undefined {
  if (section !== "resources" || typeof at !== "number" || at < resources) return undefined;
  return ["assert", at - resources, key === "when" ? "that" : key === "each" ? key : "message", ...rest];
}

/** For each entry its resource, and undefined for an open one. What is wrong with sources is added to `problems`. */
export function closedResources(
  { value, problemAt }: WrittenCrate,
  files: StacksFiles,
  problems: Problem[],
): (Resource | undefined)[] {
  return value.resources.map((entry, at) => {
    if (entry === undefined) return undefined;
    const resource = resourceOf(entry);
    const key = keyOf(resource, "source");
    const found = files.withSource(resource, entry[key]);
    if ("kind" in found) return found;
    problems.push(problemAt(["resources", at, key], found));
    return resource;
  });
}

function isMap(value: unknown): value is Written {
  return typeof value === "object" && value !== null && !Array.isArray(value);
}

export function hasBraces(value: unknown): boolean {
  if (typeof value === "string") return /\{[{%]/u.test(value);
  return typeof value === "object" && value !== null && Object.values(value).some(hasBraces);
}

function isOpen(entry: Written, edition: Edition): boolean {
  if ("each" in entry) return true;
  const kind = hasBraces(entry) ? writtenKindOf(entry) : undefined;
  return (
    kind?.fields.some(({ key, form }) => takesVariables(entry, key) && needsValues(form, entry[key], edition)) === true
  );
}

/**
 * Whether variables are put into the text of this field. They are not put into a condition or a template, which have
 * languages of their own and get the values beside their text.
 */
export function takesVariables(entry: Written, key: string): boolean {
  return key !== "when" && (key !== "content" || entry["template"] === undefined || entry["template"] === false);
}

/**
 * Whether a field needs the values of its variables at the publish. It does if it has logic, if it uses a variable in a
 * way that a bolt cannot fill in, or if it does not pass its check as it is written.
 */
function needsValues(form: Form, written: unknown, edition: Edition): boolean {
  if (edition === 2 && textsOf(written).some(hasLogic)) return true;
  const references = hasBraces(written) ? textsOf(written).flatMap((text) => referencesIn(text)) : [];
  return references.length > 0 && (!references.every(isSimple) || !formSchema(form).safeParse(written).success);
}

/** What is wrong with an open entry whatever its variables are, so that also an entry without any item is checked. */
function openComplaints({ each, ...entry }: Written, edition: Edition): PathComplaint[] {
  const found = validateValue(resourceEntry, entry);
  const checkedEach = validateValue(eachItems.optional(), each);
  const awaitsVariables = ({ path: [key = ""] }: PathComplaint): boolean =>
    textsOf(entry[key]).some((text) => referencesIn(text).length > 0 || (edition === 2 && hasLogic(text)));
  const fields =
    edition === 2
      ? Object.keys(entry).filter((key) => takesVariables(entry, key) && !hasBraces(entry["template"]))
      : [];
  const logicComplaints = fields.flatMap((key) =>
    textsOf(entry[key])
      .filter(hasLogic)
      .flatMap((text) => {
        const logic = logicOf(text);
        return logic instanceof TemplateFault ? { ...logicComplaint(text, logic), path: [key], isKey: false } : [];
      }),
  );
  return [
    ...logicComplaints,
    ...(found.ok ? [] : found.complaints.filter((one) => one.isKey || !awaitsVariables(one))),
    ...(checkedEach.ok ? [] : checkedEach.complaints.map((one) => ({ ...one, path: ["each", ...one.path] }))),
  ];
}

/** The names of the variables that an entry uses. */
export interface UsedNames {
  readonly all: readonly string[];
  /** The names whose values the publish needs. Any other can stay `{{ name }}`, for a bolt to fill in. */
  readonly neededByValue: readonly string[];
  /** The keys of the fields that need values at the publish. */
  readonly keysNeedingValues: ReadonlySet<string>;
}

/** The names in the condition of an entry. conditions.ts reports one that cannot be parsed. */
export function namesOfCondition({ when }: Written): readonly string[] {
  const condition = typeof when === "string" ? parseCondition(when) : null;
  return condition === null || condition instanceof ConditionFault ? [] : usesIn(condition).map(({ name }) => name);
}

export function usedNamesOf(entry: Written, { fields }: WrittenKind, edition: Edition): UsedNames {
  // While `template` is a variable, the content may turn out to be a plain text.
  const filled = fields.filter(
    ({ key }) => key in entry && (takesVariables(entry, key) || (key === "content" && entry["template"] !== true)),
  );
  const keysNeedingValues = new Set(
    filled.flatMap(({ key, form }) => (needsValues(form, entry[key], edition) ? key : [])),
  );
  const namesAt = (key: string): string[] => textsOf(entry[key]).flatMap((text) => namesInText(text, edition));
  return {
    all: ["each", ...filled.map(({ key }) => key)].flatMap(namesAt),
    // The condition decides whether a wrong value matters.
    neededByValue: [...["each", ...keysNeedingValues].flatMap(namesAt), ...namesOfCondition(entry)],
    keysNeedingValues,
  };
}
