/** Violations of oracles and expectations, and their texts. */
import { oracleTable } from "./oracle-table.ts";

/** A violated oracle or expectation. */
export interface Violation {
  /** `I1` to `I25`, `P1` to `P11`, `R1` to `R6`, `O1` to `O10`, `bug`, `expect`, `step`, `unjudged`, `strict`, `limitation` or `differs`. */
  readonly oracle: string;
  readonly atUs: number;
  /** The event in which it was found; 0 for a periodic check between two events. */
  readonly event: number;
  /** The bolt concerned; empty for the whole spanner. */
  readonly bolt: string;
  /** What is wrong. Details that differ between failures of one cause follow a semicolon. */
  readonly text: string;
}

/** The oracles in words. docs/reference/simulator.md lists the same. */
export const oracleNames: ReadonlyMap<string, string> = new Map(
  Object.entries(oracleTable).map(([id, [name]]) => [id, name]),
);

/** What an oracle expects; undefined for one whose id is a word, whose violations say that themselves. */
export function expectedBy(oracle: string): string | undefined {
  return oracleNames.has(oracle) ? oracleTable[oracle]?.[1] : undefined;
}

/** An oracle for people: `I8 counted-once`. One whose id is a word, such as `expect`, needs no more. */
export function oracleText(oracle: string): string {
  const name = oracleNames.get(oracle);
  return name === undefined ? oracle : `${oracle} ${name}`;
}

/** `I8 counted-once at 40 s on b2: ...`. */
export function violationText({ oracle, bolt, text }: Pick<Violation, "oracle" | "bolt" | "text">, at = ""): string {
  return `${oracleText(oracle)}${at === "" ? "" : ` at ${at}`}${bolt === "" ? "" : ` on ${bolt}`}: ${text}`;
}

/**
 * What a finding is about, where its oracle asserts things of several kinds. All but `records` are promises of safety,
 * which also hold while releases are mixed.
 */
export type Concern =
  /** Orders hold, refusals change nothing, what was withdrawn stays so, and nothing goes back by itself. */
  | "safety"
  /** Nothing is admitted, served or applied without the right to it. */
  | "authority"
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

  /** `reword` is called only for a violation that is kept. */
  add(violation: Violation, reword?: (text: string) => string): void {
    const key = `${violation.oracle} ${violation.bolt}`;
    const count = (this.#counts.get(key) ?? 0) + 1;
    this.#counts.set(key, count);
    if (count <= 3) this.#list.push({ ...violation, text: reword?.(violation.text) ?? violation.text });
  }

  list(): readonly Violation[] {
    return this.#list;
  }
}

/** Whether a finding is about what has to hold under any number of disasters (docs/reference/promises.md). */
export function survivesPileUps(oracle: string, concern: Concern | undefined): boolean {
  return (
    !oracleNames.has(oracle) ||
    ["I6", "I7", "I10", "I25", "P11"].includes(oracle) ||
    (oracle === "P3" && concern === "authority")
  );
}
