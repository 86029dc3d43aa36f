/** The parts of a journal's entry in words, for terminal and pages. */
import { spanText } from "../../core/policy/plan-review.ts";
import type { EnvoyMatch } from "../../core/protocol/journal-search.ts";
import { shortId } from "./amount-text.ts";

/** The fields of orders that are durations. An entry has them in seconds. */
export const spanFields: ReadonlySet<string> = new Set(["ttl", "grace", "for"]);

/** The input of an order with each duration in its largest whole unit: `90d` for `7776000s`. */
export function readableInput(input: Readonly<Record<string, string>>): (readonly [name: string, text: string])[] {
  return Object.entries(input).map(([name, text]) => {
    const seconds = spanFields.has(name) && /^\d+s$/u.test(text) ? Number.parseInt(text) : 0;
    return [name, seconds > 0 ? spanText(seconds * 1_000) : text];
  });
}

/** Shortens each key or digest in a text, and puts the name of its bolt or machine before it. */
export function withNames(
  text: string,
  names: readonly { readonly key: string; readonly name: string }[] = [],
): string {
  return text.replace(/\b[\da-f]{64}\b/gu, (id) => {
    const name = names.find(({ key }) => key === id)?.name;
    return name === undefined ? shortId(id) : `${name} (${shortId(id)})`;
  });
}

const matchTexts: Partial<Readonly<Record<EnvoyMatch, string>>> = {
  "earlier name": "under its earlier name",
  pattern: "the pattern matches it",
  bolt: "for all machines of its present bolt",
  "cut list": "perhaps: not all names were written down",
  "any freeze": "perhaps: the order does not say which machines were frozen",
};

/** Why an entry that does not name a machine is listed for it; empty where that is plain. */
export function matchText(matchedBy: EnvoyMatch | undefined): string {
  return (matchedBy && matchTexts[matchedBy]) ?? "";
}
