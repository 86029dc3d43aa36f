/**
 * Threats and tests belong together (TI-24): test/rules/THREATS.md explains every threat that the title of a test names,
 * beside rules whose tests name it too, and says which threats are still open.
 */
import { idsOf, titlesOf } from "./rule-pages.ts";
import type { Source } from "./source.ts";

/** A row of the page: | T1 | what happens | what stops it | AD-2, VI-4 | */
const threatRow = /^\| (T\d+) \| [^|]+ \| ([^|]+) \| ([^|]+) \|$/gm;

/** Threats that only a title or only the page names, open ones with a test, and rules that have none for a threat. */
export function threatFindings(page: Source, tests: readonly Source[]): string[] {
  const titles = tests.flatMap(titlesOf);
  const rulesOf = new Map<string, Set<string>>();
  for (const { text } of titles) {
    for (const threat of threatsOf(text)) {
      rulesOf.set(threat, new Set([...(rulesOf.get(threat) ?? []), ...idsOf(text)]));
    }
  }
  const explained = new Set<string>();
  const found: string[] = [];
  for (const [, threat = "", answer = "", rules = ""] of page.text.matchAll(threatRow)) {
    if (explained.has(threat)) found.push(`TI-24 a threat is explained once: ${threat} is in ${page.path} again`);
    explained.add(threat);
    const tested = rulesOf.get(threat);
    const isOpen = answer.startsWith("Open: ");
    if (tested === undefined) {
      if (!isOpen) found.push(`TI-24 a threat that no title names is said to be open: ${threat} is not`);
    } else if (isOpen) {
      found.push(`TI-24 a threat that a title names is not open: ${threat} is said to be`);
    } else {
      const others = rules.split(", ").filter((rule) => !tested.has(rule));
      found.push(...others.map((rule) => `TI-24 no title names both threat and rule: ${threat} and ${rule}`));
    }
  }
  for (const { text, at } of titles) {
    for (const threat of threatsOf(text)) {
      if (!explained.has(threat)) found.push(`TI-24 ${page.path} explains what titles name: not ${threat} of ${at}`);
    }
  }
  return found;
}

function threatsOf(title: string): string[] {
  return title.match(/\bT\d+\b/g) ?? [];
}
