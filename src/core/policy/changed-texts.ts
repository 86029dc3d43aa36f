/** Gives the old and the new text of each changed line, crate and resource, for a diff. Secrets are hidden in both. */
import { memoized } from "../kernel/collections.ts";
import { decodeUtf8 } from "../kernel/utf8.ts";
import { atOnce, eachInSlices, type Sliced } from "../kernel/slices.ts";
import { allChangesInSlices, changesWithPlan, changesMax, type PolicyChange } from "./difference.ts";
import { editionName } from "./edition.ts";
import { listedResources } from "./expansion.ts";
import { sourcesIn, filesOf } from "./file-source.ts";
import { unescapeBraces } from "./fill.ts";
import type { Policy, Variables } from "./policy.ts";
import { hidePrivateKeys, holdsPrivateKey, namesOfKeysIn } from "./private-keys.ts";
import { keyOf, resourceId, type FileResource, type Resource } from "./resource.ts";
import { planPath } from "./plan.ts";
import { planText } from "./plan-review.ts";
import { secrecyOf, shownName, type Secrecy } from "./secrecy.ts";
import { hiddenText } from "./secrets.ts";
import { isNotationName, notationName, shownValue } from "./variable-value.ts";
import { isMadeName, noteText } from "./crate-notes.ts";
import { rulesIn } from "./strict-rules.ts";

/** A text is empty if the part does not exist on that side. For a file it is the digest, a space and the size. */
export interface ChangedText extends PolicyChange {
  readonly before: string;
  readonly after: string;
  /**
   * Set for a file whose lines a diff omits: its mode is not world-readable, or it is a template, which its resource
   * shows.
   */
  readonly isPrivate?: boolean;
}

/** The most changes, and the most characters of all their texts together. */
type Bounds = Readonly<Record<"changes" | "characters", number>>;

const unbounded: Bounds = { changes: Infinity, characters: Infinity };
/** The bounds of an answer. */
export const previewBounds: Bounds = { changes: changesMax, characters: 1_048_576 };

/** The changes from `before` to `after`, each with its old and new text. */
export function changedTexts(before: Policy | null, after: Policy, bounds: Bounds = unbounded): ChangedText[] {
  return atOnce(changedTextsInSlices(before, after, bounds));
}

export function* changedTextsInSlices(before: Policy | null, after: Policy, bounds: Bounds): Sliced<ChangedText[]> {
  const both = before === null ? [after] : [before, after];
  const secrecy = secrecyOf(both);
  return shownTexts(yield* rawTexts(before, after, secrecy, bounds.changes), both, secrecy, bounds);
}

/** All changes; the `first` ones have their texts, which still have to pass `shownTexts`. */
export function* rawTexts(
  before: Policy | null,
  after: Policy,
  { isSecret }: Secrecy,
  first: number = changesMax,
): Sliced<ChangedText[]> {
  yield* allChangesInSlices(before, after);
  const changes = changesWithPlan(before, after);
  const wanted = new Set(changes.slice(0, first).map(({ of, name }) => `${of} ${name}`));
  const old = yield* partsOf(before, wanted);
  const next = yield* partsOf(after, wanted);
  return changes.map((change, at) => {
    if (at >= first) return { ...change, before: "", after: "" };
    const key = `${change.of} ${change.name}`;
    const was = old.get(key) ?? [];
    const is = next.get(key) ?? [];
    const known = new Map(was.flatMap(({ variables = [] }) => variables));
    // Only one edition may keep the quotes of a value, which is no edit.
    const ofEditions = change.edition === undefined ? [] : [...was, ...is].flatMap(({ variables = [] }) => variables);
    const shown = ([name, value]: Variables[number], all: ReadonlyMap<string, string>): string =>
      isMadeName(name)
        ? field(name.slice(name.indexOf(".") + 1), noteText(name, value))
        : isSecret(name)
          ? `${name}: ${hiddenText}${(known.get(name) ?? value) === value ? "" : ", another value"}\n`
          : field(name, shownValue(value, all.get(notationName(name))));
    const textOf = (parts: readonly Part[]): string =>
      parts
        .map(({ text, variables = [] }) => {
          const all = new Map([...ofEditions, ...variables]);
          return text() + variables.map((one) => (isNotationName(one[0]) ? "" : shown(one, all))).join("");
        })
        .join("");
    const [had = [], has = []] =
      change.what === "changed" ? [was, is].map((parts) => parts.flatMap(({ rules }) => rules?.() ?? [])) : [];
    return { ...change, before: textOf(was) + rulesText(had, has), after: textOf(is) + rulesText(has, had) };
  });
}

/** Hides what is secret in changes between these policies. A change that does not fit any more gets a placeholder. */
export function shownTexts(
  changes: readonly ChangedText[],
  policies: readonly Policy[],
  { mask }: Secrecy,
  bounds: Bounds,
): ChangedText[] {
  const closed = privateFiles(policies);
  let left = bounds.characters;
  return changes.slice(0, bounds.changes).map((change) => {
    const { before, after } = change;
    if (change.of === "file") return { ...change, isPrivate: closed.has(change.name) };
    const size = before.length + after.length;
    const named = { ...change, name: shownName(change.name, mask) };
    if (size > left) return { ...named, before: "", after: "(too much to show)\n" };
    left -= size;
    return { ...named, ...maskedSides(before, after, mask) };
  });
}

/** Both sides of a change without their secrets, and with a remark if they then look the same. */
export function maskedSides(
  before: string,
  after: string,
  mask: Secrecy["mask"],
): Pick<ChangedText, "before" | "after"> {
  const from = mask(before);
  const to = mask(after);
  const isHidden = from === to && before !== after;
  return { before: from, after: isHidden ? `${to}(what is hidden here has changed)\n` : to };
}

/** The content of a file; only its size and digest if it is not given, is binary, or has a key. `side`: "DIGEST SIZE". */
export function fileText(side: string, bytes: Uint8Array | null): string {
  const [digest = "", size = ""] = side.split(" ");
  const measures = `${size} bytes, SHA-256 ${digest.slice(0, 10)}`;
  if (bytes !== null && holdsPrivateKey(bytes)) return `${measures}, with a private key\n`;
  return (bytes === null || bytes.includes(0) ? undefined : decodeUtf8(bytes)) ?? `${measures}\n`;
}

/** The paths of source files that are templates, or whose mode does not let others read (last digit below 4). */
function privateFiles(policies: readonly Policy[]): ReadonlySet<string | undefined> {
  const resources = policies.flatMap(({ crates }) => crates).flatMap((crate) => crate.resources);
  const files = resources.filter((one) => one.kind === "file");
  const closed = files.filter(({ mode, template }) => template !== undefined || !/[4-7]$/u.test(mode ?? "4"));
  return new Set(closed.map(({ source }) => source?.path));
}

interface Part {
  readonly text: () => string;
  readonly variables?: Variables;
  readonly rules?: () => readonly string[];
}

/** The strict rules that bind one side of a changed resource alone. Those of both sides are no news. */
export function rulesText(own: readonly string[], others: readonly string[]): string {
  return [...new Set(own)].map((rule) => (others.includes(rule) ? "" : `(${rule})\n`)).join("");
}

/** The `wanted` parts of a policy, keyed by the `of` and `name` of a change. A resource may be declared several times. */
function* partsOf(policy: Policy | null, wanted: ReadonlySet<string>): Sliced<ReadonlyMap<string, readonly Part[]>> {
  const parts = new Map<string, Part[]>();
  if (policy === null) return parts;
  const add = (key: string, part: Part): unknown =>
    wanted.has(key) && (parts.get(key)?.push(part) ?? parts.set(key, [part]));
  add("line order", { text: () => policy.lines.map(({ match }) => `${match}\n`).join("") });
  yield* eachInSlices(policy.lines, ({ match, crates, variables }) =>
    add(`line ${match}`, { text: () => field("crates", crates.join(", ")), variables }),
  );
  for (const crate of policy.crates) {
    const { name, variables } = crate;
    const listed = listedResources(crate);
    add(`crate ${name}`, { text: () => listed.map((one) => `${one.name}\n`).join(""), variables });
    for (const { name: listedAs, audience, resource: one } of listed) {
      const text = (): string => (audience === "" ? "" : field("for", audience)) + resourceText(one) + boundText(one);
      add(`resource ${name}: ${listedAs}`, { text, rules: () => rulesIn(policy, crate, one) });
      if (one.kind === "file" && one.template !== undefined)
        add(`rendering ${name}: ${resourceId(one)}`, { text: () => renderingText(one) });
    }
    yield;
  }
  for (const { path, digest, size } of filesOf(policy)) add(`file ${path}`, { text: () => `${digest} ${size}` });
  const { plan } = policy;
  if (plan !== undefined) add(`plan ${planPath}`, { text: () => planText(plan) });
  return parts;
}

/** The values that the publish has put beside a template or condition, such as its item. No other part may show them. */
function boundText(resource: Resource): string {
  const isBound = (name: string, value: string): boolean => name !== editionName && value !== `{{ ${name} }}`;
  const tested = (resource.whenValues ?? []).map((entry) => {
    const [name = ""] = entry.split("=", 1);
    const value = entry.slice(name.length + 1);
    return isBound(name, value) ? valueText(resource, name, value) : "";
  });
  return templateValuesText(resource, isBound) + tested.join("");
}

/** Those values of a template that `isListed` accepts, as fields. */
export function templateValuesText(resource: Resource, isListed: (name: string, value: string) => boolean): string {
  const { template = [], values = [], notations } = resource.kind === "file" ? resource : {};
  return template
    .map((name, at) =>
      isListed(name, values[at] ?? "") ? valueText(resource, name, values[at] ?? "", notations?.[at]) : "",
    )
    .join("");
}

const keysIn = memoized((one: Resource) => {
  const content = one.kind === "file" ? unescapeBraces(one.content) : one.kind === "line" ? one.line : "";
  return { content, hidden: hidePrivateKeys(content), names: namesOfKeysIn(content) };
});

/** A value is hidden as a whole if a part of it stands in the place of a private key. */
function valueText(resource: Resource, name: string, value: string, notation?: string): string {
  const { content, hidden, names } = keysIn(resource);
  const isKey =
    names.some((one) => `${one}.`.startsWith(`${name}.`)) || (content.includes(value) && !hidden.includes(value));
  return field(`{{ ${name} }}`, isKey ? hiddenText : unescapeBraces(shownValue(value, notation)));
}

function renderingText({ notations }: FileResource): string {
  if (notations === undefined) return "as by version 0.1.0\n";
  return "exact: quotes, the order of keys and numbers count as written, so the file may come out differently\n";
}

/** The fields that the id of a resource already shows, and those that nobody wrote. */
const unshown: ReadonlySet<string> = new Set([
  "kind",
  "path",
  "name",
  "notations",
  "values",
  "whenValues",
  "usesFacts",
  "testsPaths",
  "usesLaterFacts",
  "usesLaterValues",
]);

export function isUnwritten(fieldName: string): boolean {
  return unshown.has(fieldName);
}

export function resourceText(resource: Resource): string {
  const [source] = sourcesIn([resource]);
  const { template, content } = resource.kind === "file" ? resource : {};
  const rendered = template === undefined ? {} : { template: true, content: unescapeBraces(content ?? "") };
  const fields = Object.entries({ ...resource, source: source?.path, ...rendered }).map(([name, value]) => {
    const text = Array.isArray(value) ? value.join("\n") : String(value ?? "");
    return unshown.has(name) || text === "" ? "" : field(keyOf(resource, name), text);
  });
  return fields.sort().join("");
}

/** Lines of a value are indented, so that none can pass for a field. */
export function field(name: string, value: string): string {
  if (!value.includes("\n")) return `${name}: ${value}\n`;
  const lines = value.replace(/\n$/u, "").split("\n");
  return `${name}: ${value.endsWith("\n") ? "|" : "|-"}\n${lines.map((line) => `  ${line}\n`).join("")}`;
}
