/** Finds the first line of a policy that matches a hostname (PO-2). In a large policy most lines name one machine. */
import { parsePattern } from "../pattern/glob.ts";
import { isHostname, type Hostname } from "../pattern/hostname.ts";
import { buildTable, type Entry, type PatternTable } from "../pattern/table.ts";
import type { PolicyLine } from "./policy.ts";

export class LineTable<Line extends Pick<PolicyLine, "match"> = PolicyLine> {
  readonly #lines: readonly Line[];
  /**
   * The index of each line that names one hostname. Parsing those as patterns would take most of the time of a publish.
   */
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
