/**
 * Reads a crate's file, and says which variables each entry of its `resources` depends on. An entry is "open" if it is
 * no resource yet: it has `each`, or a field whose check needs the value of a variable, as `mode: "{{ mode }}"` does.
 * All this follows from the forms of the fields, so it holds for every kind.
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
import { assertionPrefix, type Edition } from "../../core/policy/edition.ts";
import { hasLogic, logicOf } from "./logic.ts";
import { logicComplaint } from "./compute.ts";
import { TemplateFault } from "../template/template.ts";

/** One entry of `resources`, as YAML has it. */
export type Written = Readonly<Record<string, unknown>>;

export interface WrittenCrate extends YamlFile<CrateFile> {
  /** Its resources, and then its assertions. */
  readonly entries: readonly Written[];
  readonly edition: Edition;
}

/** The value of the file has no resource in the place of an open entry. */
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
  const edition = file["edition"] === 2 ? 2 : 1;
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

/** The entry for an assertion (assertions.ts). */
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
  return kind?.fields.some(({ key, form }) => isFilled(entry, key) && needsValues(form, entry[key], edition)) === true;
}

/** False for the fields that have a language of their own, and get their variables beside their text. */
export function isFilled(entry: Written, key: string): boolean {
  return key !== "when" && (key !== "content" || entry["template"] === undefined || entry["template"] === false);
}

/** Whether a field can only be checked, or is only a resource's, once the values of its variables are known. */
function needsValues(form: Form, written: unknown, edition: Edition): boolean {
  if (edition === 2 && textsOf(written).some(hasLogic)) return true;
  const references = hasBraces(written) ? textsOf(written).flatMap((text) => referencesIn(text)) : [];
  return references.length > 0 && (!references.every(isSimple) || !formSchema(form).safeParse(written).success);
}

/** What is wrong with an open entry whatever its variables are, so that also an entry without any item is checked. */
function openComplaints({ each, ...entry }: Written, edition: Edition): PathComplaint[] {
  const found = validateValue(resourceEntry, entry);
  const ofEach = validateValue(eachItems.optional(), each);
  const waits = ({ path: [key = ""] }: PathComplaint): boolean =>
    textsOf(entry[key]).some((text) => referencesIn(text).length > 0 || (edition === 2 && hasLogic(text)));
  const fields =
    edition === 2 ? Object.keys(entry).filter((key) => isFilled(entry, key) && !hasBraces(entry["template"])) : [];
  const ofLogic = fields.flatMap((key) =>
    textsOf(entry[key])
      .filter(hasLogic)
      .flatMap((text) => {
        const logic = logicOf(text);
        return logic instanceof TemplateFault ? { ...logicComplaint(text, logic), path: [key], isKey: false } : [];
      }),
  );
  return [
    ...ofLogic,
    ...(found.ok ? [] : found.complaints.filter((one) => one.isKey || !waits(one))),
    ...(ofEach.ok ? [] : ofEach.complaints.map((one) => ({ ...one, path: ["each", ...one.path] }))),
  ];
}

/** The names that an entry mentions. It needs the very values of the `shaping` ones, and the others only by name. */
export interface Mentions {
  readonly all: readonly string[];
  readonly shaping: readonly string[];
  /** The keys of the fields that need values. */
  readonly shapedKeys: ReadonlySet<string>;
}

/** The names in the condition of an entry. conditions.ts reports one that cannot be parsed. */
export function namesOfCondition({ when }: Written): readonly string[] {
  const condition = typeof when === "string" ? parseCondition(when) : null;
  return condition === null || condition instanceof ConditionFault ? [] : usesIn(condition).map(({ name }) => name);
}

export function mentionsOf(entry: Written, { fields }: WrittenKind, edition: Edition): Mentions {
  // While `template` is a variable, the content may turn out to be a plain text.
  const filled = fields.filter(
    ({ key }) => key in entry && (isFilled(entry, key) || (key === "content" && entry["template"] !== true)),
  );
  const shapedKeys = new Set(filled.flatMap(({ key, form }) => (needsValues(form, entry[key], edition) ? key : [])));
  const namesAt = (key: string): string[] => textsOf(entry[key]).flatMap((text) => namesInText(text, edition));
  return {
    all: ["each", ...filled.map(({ key }) => key)].flatMap(namesAt),
    // The condition decides whether a wrong value matters.
    shaping: [...["each", ...shapedKeys].flatMap(namesAt), ...namesOfCondition(entry)],
    shapedKeys,
  };
}
