/** The ids that oracles may cite, read from the page of known limitations. */
import { readFileSync } from "node:fs";

export const limitationsFile = "sim/invariants/gen/limitations.ts";

export interface Limitation {
  readonly id: string;
  readonly title: string;
  /** The checks of `doctor` that show an operator that it has struck. */
  readonly shownBy: readonly string[];
}

/** An entry is a heading with its id, and a text that begins with its title in bold. */
export function knownLimitations(): Limitation[] {
  const [, ...entries] = readFileSync("docs/reference/known-limitations.md", "utf8").split(/^### /mu);
  return entries.map((entry) => {
    const [, id, title] = /^([a-z\d-]+)\n\n\*\*(.+?)\.\*\*/u.exec(entry) ?? [];
    if (id === undefined || title === undefined)
      throw new Error(`A known limitation lacks its id or its title in bold: ${entry.slice(0, 60)}`);
    const checks = /^Shown by (.*?)\. /mu.exec(entry)?.[1] ?? "";
    const shownBy = Array.from(checks.matchAll(/`(.+?)`/gu), ([, check = ""]) => check);
    return { id, title: title.charAt(0).toLowerCase() + title.slice(1), shownBy };
  });
}

export function limitationsSource(): string {
  return [
    "/** The titles of docs/reference/known-limitations.md, by id. `npm run generate` writes this file. */",
    "export const limitations = {",
    ...knownLimitations().map(({ id, title }) => `  "${id}": ${JSON.stringify(title)},`),
    "} as const;\n",
    "export type LimitationId = keyof typeof limitations;\n",
  ].join("\n");
}
