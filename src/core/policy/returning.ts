/**
 * Finds the changes of a withdrawn (rolled back) version that a new policy contains (PO-30). After a rollback, an
 * operator's files may still have the faulty change, and the next publish would bring it back. Policies are compared
 * part by part: resources, variables, lines, and the orders of lines and resources. A "line" of a policy gives crates
 * and variables to the hostnames that match its pattern.
 *
 * A change counts as back only when all of it is: every field and line of text that it added is there, and every one
 * that it took out is not. So an edit beside the change does not hide it, and an edit of the change itself counts as
 * its correction. A new crate with the lines that name it is one change, as is a resource with the changed variables
 * that it uses.
 */
import { append, memoized, sameTexts } from "../kernel/collections.ts";
import { decodeUtf8 } from "../kernel/utf8.ts";
import { eachInSlices, type Sliced } from "../kernel/slices.ts";
import { namesIn } from "./fill.ts";
import type { Hostname } from "../pattern/hostname.ts";
import { tableOf } from "./line-table.ts";
import { viewFrom } from "./machine-view.ts";
import type { Policy, Variables } from "./policy.ts";
import { resourceId, type FileSource, type Resource } from "./resource.ts";
import { isNotationName, notationName } from "./variable-value.ts";
import { lazyMaskOf, shownName } from "./secrecy.ts";
import { isMadeName } from "./crate-notes.ts";
import { carriersInSlices, rulesIn } from "./strict-rules.ts";

interface Part {
  /** `crate NAME` or `line PATTERN`; empty for the order of the lines. */
  readonly owner: string;
  /** `notation`: how a variable was written (quotes, order of keys). `crates`: the crates that a line names. */
  readonly kind: "resource" | "variable" | "notation" | "crates" | "order";
  readonly name: string;
  /** The declarations of a resource, or lines of text. */
  readonly items: (Resource | string)[];
  /** The strict rules that bind its first declaration. */
  readonly rules: readonly string[];
}

/** The parts of a policy, keyed by the names under which they are reported. */
type Parts = ReadonlyMap<string, Part>;

interface Change {
  readonly name: string;
  /** The keys of its parts. */
  readonly keys: readonly string[];
}

export interface Compared {
  /** What the rollback went back to. */
  readonly kept: Policy;
  readonly withdrawn: Policy;
  /** The policy that is about to be published. */
  readonly next: Policy;
  readonly live: Policy | null;
  /** The machines that the withdrawn version has harmed. If they are given, only the changes that they got count. */
  readonly victims?: readonly Hostname[] | undefined;
}

const lineOrder = "the order of the lines";

/** The most bytes of source files that are read for one comparison. */
const comparedBytesMax = 2_097_152;

/**
 * The names of the changes from `kept` to `withdrawn` that `next` has and `live` has not. `read`: the bytes of
 * `filesToCompare`, by digest. Other files are compared as a whole.
 */
export function* returningChanges(
  compared: Compared,
  read: ReadonlyMap<string, Uint8Array> = new Map(),
): Sliced<string[]> {
  const { kept, withdrawn, next, live } = compared;
  const texts = textsOf(compared, read);
  const before = yield* partsOf(kept, texts);
  const after = yield* partsOf(withdrawn, texts);
  const changesIn = function* (policy: Policy, changes: readonly Change[]): Sliced<ReadonlySet<Change>> {
    const has = isIn(yield* partsOf(policy, texts), before, after);
    const found = new Set<Change>();
    yield* eachInSlices(changes, (change) => has(change) && found.add(change));
    return found;
  };
  const inNext = [...(yield* changesIn(next, yield* changesBetween(before, after)))];
  const inLive = live === null || inNext.length === 0 ? null : yield* changesIn(live, inNext);
  const returning = inNext.filter((change) => inLive?.has(change) !== true);
  const got = returning.length === 0 ? null : yield* editsOfVictims(compared, texts);
  const suspected: Change[] = [];
  const wasGot = (key: string): boolean =>
    got === null || editsOf(key, before, after).some((edit) => got.edits.has(edit));
  yield* eachInSlices(returning, (change) => change.keys.some(wasGot) && suspected.push(change));
  return (suspected.length === 0 && got?.isRepeated === true ? returning : suspected).map(({ name }) => name);
}

/**
 * The names of the parts that a staged version has changed, and of whose change `next` has anything. Here an edit is no
 * correction: mending one line of a new crate must not take the others past their waves. The lines of source files are
 * not read, so one that is edited again counts.
 */
export function* carriedChanges(base: Policy | null, staged: Policy, next: Policy): Sliced<string[]> {
  const kept = base ?? { lines: [], crates: [], sources: [] };
  const before = yield* partsOf(kept, new Map());
  const after = yield* partsOf(staged, new Map());
  const parts = yield* partsOf(next, new Map());
  const hasWhole = isIn(parts, before, after);
  const edited = editedSources({ kept, withdrawn: staged, next, live: next });
  const hasSome = (key: string): boolean => {
    const part = parts.get(key);
    if (part === undefined || part.kind === "order") return false;
    if (part.items.some((one) => typeof one !== "string" && one.kind === "file" && edited.has(one.path))) return true;
    const was = factsOf(before.get(key));
    const is = factsOf(after.get(key));
    const found = factsOf(part);
    // A line that is still gone counts only if no new one can have taken its place.
    const isShorter = without(without(was, is), found).length > without(found, was).length;
    return isShorter || among(without(is, was), found).length > 0;
  };
  const mask = lazyMaskOf([kept, staged, next]);
  const carried: string[] = [];
  yield* eachInSlices(yield* changedParts(before, after), ([key, part]) => {
    if (needsResource(part, before.has(key), after.has(key))) return;
    if (hasWhole({ name: key, keys: [key] }) || hasSome(key)) carried.push(shownName(key, mask));
  });
  return carried;
}

/**
 * The edits that the victims got, and whether the next policy gives one of them all the same again. Null if no change can
 * be cleared, because there are no victims or one of them got no edit.
 */
function* editsOfVictims(
  { kept, withdrawn, next, victims = [] }: Compared,
  texts: ReadonlyMap<string, string>,
): Sliced<{ readonly edits: ReadonlySet<string>; readonly isRepeated: boolean } | null> {
  const edits = new Set<string>();
  const compared = new Set<string>();
  let isRepeated = false;
  for (const hostname of victims) {
    const [was, is, willBe] = [kept, withdrawn, next].map(({ lines }) => tableOf(lines).find(hostname));
    const matches = JSON.stringify([was?.match, is?.match, willBe?.match]);
    if (compared.has(matches)) continue;
    compared.add(matches);
    const before = yield* partsOf(viewFrom(kept, was), texts);
    const after = yield* partsOf(viewFrom(withdrawn, is), texts);
    const changed = yield* changedParts(before, after);
    if (changed.length === 0) return null;
    if (was?.match !== is?.match) edits.add(lineOrder);
    yield* eachInSlices(changed, ([key]) => editsOf(key, before, after).forEach((edit) => edits.add(edit)));
    isRepeated ||= (yield* changedParts(after, yield* partsOf(viewFrom(next, willBe), texts))).length === 0;
  }
  return victims.length === 0 ? null : { edits, isRepeated };
}

/**
 * The key of a changed part, and texts that the same edit has in any other crate or line. So a value that was set for two
 * roles is one edit, and taking it back for the role that has failed does not clear it for the other.
 */
function editsOf(key: string, before: Parts, after: Parts): string[] {
  const part = after.get(key) ?? before.get(key);
  if (part === undefined || part.kind === "order" || part.kind === "notation") return [key];
  const was = factsOf(before.get(key));
  const is = factsOf(after.get(key));
  const added = without(is, was).map((fact) => `${part.name} gains ${fact}`);
  const removed = without(was, is).map((fact) => `${part.name} loses ${fact}`);
  if (part.kind === "crates") return [key, ...added, ...removed];
  const facts = added.length > 0 ? added : removed;
  // Any two new resources share some fields, so those are compared as a whole.
  return part.kind === "resource" && was.length === 0 ? [key, facts.join("\n")] : [key, ...facts];
}

/** The source files whose content is needed, because only their lines show whether an edit is a correction. */
export function filesToCompare(compared: Compared): FileSource[] {
  const files = new Map<string, FileSource>();
  let left = comparedBytesMax;
  for (const versions of editedSources(compared).values()) {
    const size = versions.reduce((sum, one) => sum + (files.has(one.digest) ? 0 : one.size), 0);
    if (size > left) continue;
    left -= size;
    for (const one of versions) files.set(one.digest, one);
  }
  return [...files.values()];
}

/**
 * The versions of each source that the withdrawn policy changed and that has changed again since, by the file's path.
 */
function editedSources({ kept, withdrawn, next, live }: Compared): ReadonlyMap<string, readonly FileSource[]> {
  const edited = new Map<string, readonly FileSource[]>();
  const all = [kept, withdrawn, next, live].map(sourcesByPath);
  for (const path of all[1]?.keys() ?? []) {
    const [was, is, ...later] = all.map((sources) => sources.get(path) ?? []);
    const digests = (sources: readonly FileSource[] = []): string => sources.map(({ digest }) => digest).join();
    // A third content, in the next or the live policy, is neither the kept nor the withdrawn one. Digests cannot tell
    // whether it contains the withdrawn change.
    const isThird = later.some((one) => ![digests(was), digests(is)].includes(digests(one)));
    const versions = new Map([was ?? [], is ?? [], ...later].flat().map((one) => [one.digest, one]));
    if (isThird && digests(was) !== digests(is)) edited.set(path, [...versions.values()]);
  }
  return edited;
}

function sourcesByPath(policy: Policy | null): ReadonlyMap<string, readonly FileSource[]> {
  const sources = new Map<string, FileSource[]>();
  for (const one of policy?.crates.flatMap(({ resources }) => resources) ?? [])
    if (one.kind === "file" && one.source !== undefined && one.template === undefined)
      append(sources, one.path, one.source);
  return sources;
}

/**
 * The texts of sources by `PATH DIGEST`. A file is compared by lines only if all its versions were read and are text.
 */
function textsOf(compared: Compared, read: ReadonlyMap<string, Uint8Array>): ReadonlyMap<string, string> {
  const texts = new Map<string, string>();
  for (const [path, versions] of editedSources(compared)) {
    const found = versions.flatMap(({ digest }) => {
      const bytes = read.get(digest);
      const text = bytes === undefined || bytes.includes(0) ? undefined : decodeUtf8(bytes);
      return text === undefined ? [] : [[`${path} ${digest}`, text] as const];
    });
    if (found.length === versions.length) for (const [key, text] of found) texts.set(key, text);
  }
  return texts;
}

/** Replaces a source whose text is known by that text as `content`. A template has its text there already. */
function withText(resource: Resource, texts: ReadonlyMap<string, string>): Resource {
  if (resource.kind !== "file" || resource.source === undefined) return resource;
  const { source, ...inline } = resource;
  const content = resource.template === undefined ? texts.get(`${resource.path} ${source.digest}`) : resource.content;
  return content === undefined ? resource : { ...inline, content };
}

function* partsOf(policy: Policy, texts: ReadonlyMap<string, string>): Sliced<Parts> {
  const { lines, crates } = policy;
  yield* carriersInSlices(null, policy);
  const parts = new Map<string, Part>();
  const add = (
    owner: string,
    kind: Part["kind"],
    name: string,
    items: Part["items"],
    rules: Part["rules"] = [],
  ): void => {
    const key = owner === "" ? name : `${owner}: ${name}`;
    const known = parts.get(key);
    if (known === undefined) parts.set(key, { owner, kind, name, items, rules });
    else for (const item of items) known.items.push(item);
  };
  const addVariables = (owner: string, variables: Variables): void => {
    for (const [name, value] of variables.filter(([one]) => isNotationName(one) || !isMadeName(one)))
      add(owner, isNotationName(name) ? "notation" : "variable", variableName(name), value.split("\n"));
  };
  const patterns = lines.map(({ match }) => match);
  add("", "order", lineOrder, patterns);
  yield* eachInSlices(lines, (line) => {
    add(`line ${line.match}`, "crates", "its crates", [...line.crates]);
    addVariables(`line ${line.match}`, line.variables);
  });
  for (const crate of crates) {
    const { name, variables, resources } = crate;
    add(`crate ${name}`, "order", "the order of its resources", resources.map(resourceId));
    addVariables(`crate ${name}`, variables);
    for (const resource of resources)
      add(
        `crate ${name}`,
        "resource",
        resourceId(resource),
        [withText(resource, texts)],
        rulesIn(policy, crate, resource),
      );
    yield;
  }
  return parts;
}

function variableName(name: string): string {
  return isNotationName(name) ? `how variable ${name.slice(notationName("").length)} is written` : `variable ${name}`;
}

function* changedParts(before: Parts, after: Parts): Sliced<[string, Part][]> {
  const changed: [string, Part][] = [];
  yield* eachInSlices(
    before,
    ([key, part]) => differs(part, after.get(key)) && changed.push([key, after.get(key) ?? part]),
  );
  yield* eachInSlices(
    after,
    ([key, part]) => !before.has(key) && differs(undefined, part) && changed.push([key, part]),
  );
  return changed;
}

/**
 * Groups the parts that differ into changes. All parts of a new crate or line form one change, and a line that names a
 * new crate joins the change of that crate. Any other part is a change alone, a resource together with the changed
 * variables that it uses.
 */
function* changesBetween(before: Parts, after: Parts): Sliced<Change[]> {
  const changed = yield* changedParts(before, after);
  const owners = ownersOf(before);
  const ofNewOwners = new Map<string, string[]>();
  const variables = new Map<string, string[]>();
  for (const [key, { owner, kind, name }] of changed) {
    if (kind === "variable" || kind === "notation") append(variables, name, key);
    if (!owners.has(owner)) append(ofNewOwners, owner, key);
  }
  const alone: [string, Part][] = [];
  for (const [key, part] of changed) {
    const newCrates = part.kind === "crates" ? crateOwners(after.get(key)).filter((one) => !owners.has(one)) : [];
    const ownKeys = ofNewOwners.get(part.owner) ?? [key];
    for (const crate of newCrates) for (const own of ownKeys) append(ofNewOwners, crate, own);
    if (newCrates.length > 0) ofNewOwners.delete(part.owner);
    if (owners.has(part.owner) && isChangeAlone(part, before.get(key), after.get(key), newCrates))
      alone.push([key, part]);
  }
  const withVariables = ([key, { kind, items }]: [string, Part]): Change => {
    const used = kind === "resource" ? namesIn(JSON.stringify(items)) : [];
    return { name: key, keys: [key, ...used.flatMap((name) => variables.get(variableName(name)) ?? [])] };
  };
  return [...[...ofNewOwners].map(([name, keys]) => ({ name, keys })), ...alone.map(withVariables)];
}

/** The crates of a line are a change by themselves unless the line has only gained crates that are new. */
function isChangeAlone(
  part: Part,
  before: Part | undefined,
  after: Part | undefined,
  newCrates: readonly string[],
): boolean {
  if (newCrates.length > 0) return !sameTexts(crateOwners(before), without(crateOwners(after), newCrates));
  return !needsResource(part, before !== undefined, after !== undefined);
}

/**
 * Whether a changed part is no change by itself. A new variable of a crate does nothing until a resource uses it, and
 * notations come and go with the templates that need them.
 */
function needsResource({ kind, owner }: Part, isBefore: boolean, isAfter: boolean): boolean {
  if (kind === "notation") return isBefore !== isAfter;
  return kind === "variable" && !isBefore && owner.startsWith("crate ");
}

function crateOwners(line: Part | undefined): string[] {
  return factsOf(line).map((name) => `crate ${name}`);
}

const ownersOf = memoized(
  (parts: Parts): ReadonlySet<string> => new Set([...parts.values()].map(({ owner }) => owner)),
);

function differs(before: Part | undefined, after: Part | undefined): boolean {
  if (JSON.stringify([before?.items, before?.rules]) === JSON.stringify([after?.items, after?.rules])) return false;
  const was = factsOf(before);
  const is = factsOf(after);
  if ((before ?? after)?.kind === "order") return !sameTexts(among(was, is), among(is, was));
  return (
    before === undefined || after === undefined || !sameTexts(was, is) || renderingOf(before) !== renderingOf(after)
  );
}

/**
 * How the templates of a part are rendered, and which rules bind it. A publish chooses both, even without an edit, so they
 * are a separate change.
 */
function renderingOf({ items, rules }: Part): string {
  const notations = items.map((item) => (typeof item !== "string" && item.kind === "file" ? item.notations : null));
  return JSON.stringify([notations, rules]);
}

/** A test of whether a policy has a change. */
function isIn(parts: Parts, before: Parts, after: Parts): (change: Change) => boolean {
  const owners = ownersOf(parts);
  const formerOwners = ownersOf(after);
  const ofNewCrates = [...parts.values()].filter(({ owner }) => owner.startsWith("crate ") && !formerOwners.has(owner));
  const renamed = new Map(ofNewCrates.map((part) => [part.name, part]));
  const has = (key: string): boolean => {
    const was = before.get(key);
    const is = after.get(key);
    // A crate that got another name still has its resources.
    const isRenamed = is !== undefined && is.owner.startsWith("crate ") && !owners.has(is.owner);
    return hasChange(was, is, isRenamed ? renamed.get(is.name) : parts.get(key));
  };
  return ({ keys }) => keys.every(has);
}

/** Whether `part` contains the change that led from `before` to `after`. A missing part is undefined. */
function hasChange(before: Part | undefined, after: Part | undefined, part: Part | undefined): boolean {
  if (after === undefined || part === undefined) return after === part;
  const was = factsOf(before);
  const is = factsOf(after);
  const found = factsOf(part);
  // A new part must match exactly, because one more field, such as a guard, may be its correction.
  if (before === undefined && after.kind !== "crates") return hasNewPart(after, part);
  if (after.kind === "resource" && sameTexts(was, is))
    return sameTexts(is, found) && renderingOf(after) === renderingOf(part);
  const added = without(is, was);
  const removed = without(was, is);
  if (after.kind !== "order" && added.length + removed.length > 0)
    return without(added, found).length === 0 && among(removed, found).length === 0;
  // Nothing new was added and nothing vanished, so the change is in how often a line occurs, or in the order.
  const recounted = after.kind === "order" ? [] : recountedFacts(was, is);
  if (recounted.length > 0) return among(recountedFacts(is, found), recounted).length === 0;
  const common = among(among(is, was), found);
  return sameTexts(among(found, common), common) && !sameTexts(among(was, common), common);
}

/** A resource may have further declarations, since an expansion makes one for each line with other values. */
function hasNewPart(after: Part, part: Part): boolean {
  if (after.kind !== "resource") return sameTexts(factsOf(after), factsOf(part));
  const declarations = (one: Part): string[] => one.items.map((item) => factsOf({ ...one, items: [item] }).join("\n"));
  return without(declarations(after), declarations(part)).length === 0;
}

/** The facts that occur more often in one list than in the other. */
function recountedFacts(facts: readonly string[], others: readonly string[]): string[] {
  const surplus = new Map<string, number>();
  for (const fact of facts) surplus.set(fact, (surplus.get(fact) ?? 0) + 1);
  for (const fact of others) surplus.set(fact, (surplus.get(fact) ?? 0) - 1);
  return [...surplus].flatMap(([fact, count]) => (count === 0 ? [] : fact));
}

/**
 * Flattens a part into texts that can be compared ("facts"): the name of each field that is set, and each line of its
 * value. A source file counts by its digest, wherever it lies in stacks/.
 */
function factsOf(part: Part | undefined): string[] {
  return (part?.items ?? []).flatMap((item) => {
    if (typeof item === "string") return [item];
    const fields = { ...item, source: "source" in item ? item.source?.digest : undefined, notations: undefined };
    return Object.entries(fields).flatMap(([field, value]) => {
      const lines = linesOf(value);
      return lines.length === 0 ? [] : [field, ...lines.map((line) => `${field} ${line}`)];
    });
  });
}

function linesOf(value: unknown): string[] {
  if (value === undefined || value === null) return [];
  if (Array.isArray(value)) return value.flatMap(linesOf);
  return typeof value === "string" ? value.split("\n") : [JSON.stringify(value)];
}

function among(facts: readonly string[], others: readonly string[]): string[] {
  const known = new Set(others);
  return facts.filter((fact) => known.has(fact));
}

function without(facts: readonly string[], others: readonly string[]): string[] {
  const known = new Set(others);
  return facts.filter((fact) => !known.has(fact));
}
