/**
 * Recognizes and parses the "logic" in a field or variable: any Liquid that is more than a variable with a default,
 * such as filters, tags, comparisons and look-ups. In a crate of edition 2 the publish evaluates it (compute.ts), so
 * bolts and agents get plain resources.
 */
import { memoizedByText } from "../../core/kernel/collections.ts";
import { restOfTag, Template, TemplateFault } from "../template/template.ts";

/** `{{ db.port }}` or `{{ item.shell | default: '/bin/sh' }}`, or with `default('/bin/sh')`; it also matches the escape `{{{{`. */
export const reference: RegExp =
  /\{\{\{\{|\{\{\s*([a-z][\w.-]*)\s*(?:\|\s*default[:(]\s*("[^"]*"|'[^']*'|\{\}|[^\s{}"'|()]+)\s*(?:\)\s*)?)?\}\}/gu;

/** Neither `${x%}` of the shell nor `%{%d}t` of Apache begins a tag. */
const tagStart = String.raw`-?\s*(?:#|[a-z]{2,}[\s%-])`;
const anyLogic = new RegExp(String.raw`\{\{|\{%${tagStart}`, "u");
/**
 * Matches the braces that are plain text: the escape `{{{{`, Go templates such as `{{.Name}}`, and a `{%` that begins
 * no tag.
 */
const otherBraces = new RegExp(String.raw`\{\{\{\{|\{\{(?=-?\s*[.$])|\{%(?!${tagStart})`, "gu");
/** Hides from Liquid a `{%` that begins no tag. `withPercents` puts it back. */
export const hiddenPercent = "{\ufdd6";

export function hasLogic(text: string): boolean {
  if (!text.includes("{")) return false;
  const isMoreThanVariable = (whole: string): boolean =>
    /\.(?:size|first|last)\b|\w\[|^\{\{\s*(?:true|false|omit)\s*\}/u.test(whole);
  return anyLogic.test(text.replace(reference, (whole) => (isMoreThanVariable(whole) ? whole : " ")));
}

/** The value of `omit`, which leaves a field or an item out. */
export const omitted = "\ufdd7";

/** The values that Liquid has no literal for, by the names under which it is given them. */
export const ownValues: Readonly<Record<string, unknown>> = { omit: omitted, _list: [], _map: {} };

export interface Logic {
  /** The text as Liquid gets it. */
  readonly liquid: string;
  readonly template: Template;
  /** The names that it uses, with their keys. */
  readonly names: readonly string[];
  /** Those that must have a value: it does not set them itself, and gives them no default. */
  readonly needed: ReadonlySet<string>;
}

export const logicOf: (text: string) => Logic | TemplateFault = memoizedByText(1_000, (text) => {
  const liquid = text
    .replace(otherBraces, (braces) => (braces === "{%" ? hiddenPercent : "{{{{"))
    .replace(/(?<=\|\s{0,9}default:\s{0,9})(?:\[\]|\{\})/gu, (empty) => (empty === "[]" ? "_list" : "_map"));
  try {
    const template = new Template(liquid, "second");
    const uses = template.uses().filter(({ path: [first = ""] }) => !Object.hasOwn(ownValues, first));
    const needed = uses.filter(
      (use) => !use.isOwn && !/^(?!envoy\.)[^\s|]+\s*\|\s*default\b/u.test(restOfTag(liquid, use)),
    );
    const namesOf = (some: typeof uses): Set<string> => new Set(some.map(({ path }) => path.join(".")));
    return { liquid, template, names: [...namesOf(uses)], needed: namesOf(needed) };
  } catch (caught) {
    if (caught instanceof TemplateFault) return caught;
    throw caught;
  }
});

export function withPercents(text: string): string {
  return text.replaceAll(hiddenPercent, "{%");
}
