/** A violated oracle or expectation. */
export interface Violation {
  /** `I1` to `I23`, `P1` to `P10`, `R1` to `R5`, `bug`, `expect`, `strict` or `differs`. */
  readonly oracle: string;
  readonly atUs: number;
  /** The event in which it was found; 0 for a periodic check between two events. */
  readonly event: number;
  /** The bolt concerned; empty for the whole spanner. */
  readonly bolt: string;
  readonly text: string;
}

/**
 * A list of violations. It keeps the first few of each oracle and bolt, because later ones usually follow from them.
 */
export class Violations {
  readonly #list: Violation[] = [];
  readonly #counts = new Map<string, number>();

  add(violation: Violation): void {
    const key = `${violation.oracle} ${violation.bolt}`;
    const count = (this.#counts.get(key) ?? 0) + 1;
    this.#counts.set(key, count);
    if (count <= 3) this.#list.push(violation);
  }

  list(): readonly Violation[] {
    return this.#list;
  }
}
