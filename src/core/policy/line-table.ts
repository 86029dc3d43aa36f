/** The first line of a policy that matches a hostname (PO-2). Of very many lines most name one machine. */
import { parsePattern } from "../pattern/glob.ts";
import { isHostname, type Hostname } from "../pattern/hostname.ts";
import { buildTable, type Entry, type PatternTable } from "../pattern/table.ts";
import type { PolicyLine } from "./policy.ts";

export class LineTable<Line extends Pick<PolicyLine, "match"> = PolicyLine> {
  readonly #lines: readonly Line[];
  /** Places of lines. A plain hostname is not parsed as a pattern, which would take most of the time of a publish. */
  readonly #plain = new Map<string, number>();
  readonly #patterns: PatternTable<number>;

  constructor(lines: readonly Line[]) {
    this.#lines = lines;
    const entries: Entry<number>[] = [];
    for (const [at, { match }] of lines.entries()) {
      const pattern = isHostname(match) ? null : parsePattern(match);
      if (pattern === null && !this.#plain.has(match)) this.#plain.set(match, at);
      if (pattern?.ok === true) entries.push({ pattern: pattern.value, owner: at });
    }
    this.#patterns = buildTable(entries);
  }

  find(hostname: Hostname): Line | undefined {
    const none = this.#lines.length;
    return this.#lines[Math.min(this.#plain.get(hostname) ?? none, this.#patterns.find(hostname)?.owner ?? none)];
  }
}
