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
 * What a finding is about, where its oracle asserts things of several kinds. All but `records` are promises of safety,
 * which also hold while releases are mixed.
 */
export type Concern =
  /** A refused order changes nothing. */
  | "refusals"
  /** A confirmed order holds, and nothing happens without one. */
  | "orders"
  /** A drain is in the state that was ordered. */
  | "drains"
  /** What follows from a bolt's leaving or removal holds. */
  | "departures"
  /** Nothing is admitted, served or applied without the right to it. */
  | "authority"
  /** A token, invite or machine that was withdrawn or used up stays so. */
  | "withdrawals"
  /** A hostname has one machine. */
  | "hostnames"
  /** No machine and no publish goes back to an older version without an order. */
  | "versions"
  /** An answer that says `complete` is so. */
  | "completeness"
  /** Bolts and agents remember what has happened. */
  | "records";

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
