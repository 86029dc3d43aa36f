/** The parts of a journal's entry in words, for terminal and pages. */
import type { EnvoyMatch } from "../../core/protocol/journal-search.ts";
import { shortId } from "./amount-text.ts";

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
};

/** Why an entry that does not name a machine is listed for it; empty where that is plain. */
export function matchText(matchedBy: EnvoyMatch | undefined): string {
  return (matchedBy && matchTexts[matchedBy]) ?? "";
}
