/** The old and new text of each changed line, crate and resource, for a diff. Secrets are hidden in both. */
import { hasSecrets } from "./codec.ts";
import { allChanges, type PolicyChange } from "./difference.ts";
import { filesOf } from "./file-source.ts";
import { fillAll, namesIn, unescapeBraces } from "./fill.ts";
import type { Policy, Variables } from "./policy.ts";
import { hidePrivateKeys, namesOfKeysIn } from "./private-keys.ts";
import { resourceId, type FileResource, type Resource } from "./resource.ts";
import { hiddenText, maskOf, secretsOf } from "./secrets.ts";
import { isNotationName, notationName, shownValue } from "./variable-value.ts";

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

const unbounded = { changes: Infinity, characters: Infinity };

/**
 * The changes from `before` to `after`, each with its old and new text. `bounds` limits the number of changes and the
 * characters of all texts together; a change that does not fit any more gets a placeholder.
 */
export function changedTexts(
  before: Policy | null,
  after: Policy,
  bounds: Readonly<Record<"changes" | "characters", number>> = unbounded,
): ChangedText[] {
  const both = before === null ? [after] : [before, after];
  const { isSecret, mask } = secrecyOf(both);
  const closed = privateFiles(both);
  const old = partsOf(before);
  const next = partsOf(after);
  let left = bounds.characters;
  return allChanges(before, after)
    .slice(0, bounds.changes)
    .map((change) => {
      const key = `${change.of} ${change.name}`;
      const was = old.get(key) ?? [];
      const is = next.get(key) ?? [];
      const known = new Map(was.flatMap(({ variables = [] }) => variables));
      const shown = ([name, value]: Variables[number], all: ReadonlyMap<string, string>): string =>
        isSecret(name)
          ? `${name}: ${hiddenText}${(known.get(name) ?? value) === value ? "" : ", another value"}\n`
          : field(name, shownValue(value, all.get(notationName(name))));
      const textOf = (parts: readonly Part[]): string =>
        parts
          .map(({ text, variables = [] }) => {
            const all = new Map(variables);
            return text() + variables.map((one) => (isNotationName(one[0]) ? "" : shown(one, all))).join("");
          })
          .join("");
      const texts = { before: textOf(was), after: textOf(is) };
      if (change.of === "file") return { ...change, ...texts, isPrivate: closed.has(change.name) };
      const size = texts.before.length + texts.after.length;
      // The id of a `line` resource contains its text, which may be a key.
      const named = { ...change, name: hidePrivateKeys(change.name) };
      if (size > left) return { ...named, before: "", after: "(too much to show)\n" };
      left -= size;
      const from = mask(texts.before);
      const to = mask(texts.after);
      const isHidden = from === to && texts.before !== texts.after;
      return { ...named, before: from, after: isHidden ? `${to}(what is hidden here has changed)\n` : to };
    });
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
}

/** The parts of a policy, keyed by the `of` and `name` of a change. A resource may be declared several times. */
function partsOf(policy: Policy | null): ReadonlyMap<string, readonly Part[]> {
  const parts = new Map<string, Part[]>();
  if (policy === null) return parts;
  const add = (key: string, part: Part): unknown => parts.get(key)?.push(part) ?? parts.set(key, [part]);
  add("line order", { text: () => policy.lines.map(({ match }) => `${match}\n`).join("") });
  for (const { match, crates, variables } of policy.lines)
    add(`line ${match}`, { text: () => field("crates", crates.join(", ")), variables });
  for (const { name, variables, resources } of policy.crates) {
    add(`crate ${name}`, { text: () => resources.map((one) => `${resourceId(one)}\n`).join(""), variables });
    for (const one of resources) {
      add(`resource ${name}: ${resourceId(one)}`, { text: () => resourceText(one) });
      if (one.kind === "file" && one.template !== undefined)
        add(`rendering ${name}: ${resourceId(one)}`, { text: () => renderingText(one) });
    }
  }
  for (const { path, digest, size } of filesOf(policy)) add(`file ${path}`, { text: () => `${digest} ${size}` });
  return parts;
}

function renderingText({ notations }: FileResource): string {
  if (notations === undefined) return "as before level 5\n";
  return "exact: quotes, the order of keys and numbers count as written, so the file may come out differently\n";
}

/** The fields that the id of a resource already shows. */
const inId: ReadonlySet<string> = new Set(["kind", "path", "name"]);

function resourceText(resource: Resource): string {
  const { source, template, content } = resource.kind === "file" ? resource : {};
  const rendered = template === undefined ? {} : { template: true, content: unescapeBraces(content ?? "") };
  const fields = Object.entries({ ...resource, source: source?.path, notations: "", ...rendered }).map(
    ([name, value]) => {
      const text = Array.isArray(value) ? value.join("\n") : String(value ?? "");
      return inId.has(name) || text === "" ? "" : field(name.replace(/[A-Z]/gu, "_$&").toLowerCase(), text);
    },
  );
  return fields.sort().join("");
}

/** Lines of a value are indented, so that none can pass for a field. */
function field(name: string, value: string): string {
  if (!value.includes("\n")) return `${name}: ${value}\n`;
  const lines = value.replace(/\n$/u, "").split("\n");
  return `${name}: ${value.endsWith("\n") ? "|" : "|-"}\n${lines.map((line) => `  ${line}\n`).join("")}`;
}

/**
 * Finds what a diff must hide. `isSecret` tests the name of a variable, and `mask` hides secret values and private keys
 * in a text. A policy marks a secret only where a resource uses it, so in a policy with secrets every unused variable
 * counts as secret too. So does a variable that stands in the place of a private key.
 */
function secrecyOf(policies: readonly Policy[]): {
  readonly isSecret: (name: string) => boolean;
  readonly mask: (text: string) => string;
} {
  const names = new Set<string>();
  const values = [] as string[];
  for (const { lines, crates } of policies.filter(hasSecrets)) {
    const resources = crates.flatMap((crate) => crate.resources);
    const marked = new Set(resources.flatMap(secretsOf).flatMap(namesIn));
    const used = new Set<string>();
    fillAll(resources, (text) => {
      for (const name of namesIn(text)) used.add(name);
      return text;
    });
    for (const [name, value] of [...lines, ...crates].flatMap(({ variables }) => variables)) {
      if (marked.has(name)) values.push(value);
      if (marked.has(name) || !used.has(name)) names.add(name);
    }
  }
  for (const one of policies.flatMap(({ crates }) => crates).flatMap(({ resources }) => resources)) {
    const text = one.kind === "file" ? unescapeBraces(one.content) : one.kind === "line" ? one.line : "";
    for (const name of namesOfKeysIn(text)) names.add(name);
  }
  const hideValues = maskOf(values);
  return { isSecret: (name) => names.has(name), mask: (text) => hideValues(hidePrivateKeys(text)) };
}
