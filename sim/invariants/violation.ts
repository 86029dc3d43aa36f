/** A violated oracle or expectation. */
export interface Violation {
  /** `I1` to `I24`, `P1` to `P11`, `R1` to `R6`, `O1` to `O10`, `bug`, `expect`, `strict`, `limitation` or `differs`. */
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
  Object.entries({
    I1: "one-owner",
    I2: "orders-kept",
    I3: "invite-admits-once",
    I4: "departed-stay-out",
    I5: "numbers-rise",
    I6: "equal-digests",
    I7: "equal-routing",
    I8: "counted-once",
    I9: "bounded-queues",
    I10: "no-secret-shown",
    I11: "honest-freshness",
    I12: "rosters-converge",
    I13: "fleets-converge",
    I14: "faithful-copy",
    I15: "synced-writes-kept",
    I16: "safe-takeover",
    I17: "policies-converge",
    I18: "rollback-pushed",
    I19: "rows-spread",
    I20: "exact-replay",
    I21: "fleet-recovered",
    I22: "overload-ends",
    I23: "leaver-falls-silent",
    I24: "work-ends",
    P1: "refusals-change-nothing",
    P2: "orders-take-effect",
    P3: "policy-applied",
    P4: "true-status",
    P5: "complete-lists",
    P6: "admission-limits",
    P7: "drained-means-empty",
    P8: "oldest-claim-wins",
    P9: "complete-journal",
    P10: "true-checks",
    P11: "works-after-repair",
    R1: "waves-contain-harm",
    R2: "rollout-advances",
    R3: "no-false-halt",
    R4: "no-going-back",
    R5: "no-unasked-waves",
    R6: "good-version-arrives",
    O1: "harm-is-told",
    O2: "groups-grow",
    O3: "license-holds",
    O4: "witnesses-count",
    O5: "harm-halts",
    O6: "new-machines-fall-back",
    O7: "new-machines-get-a-policy",
    O8: "served-beside-outages",
    O9: "served-after-takeover",
    O10: "served-through-changes",
  }),
);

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
    ["I6", "I7", "I10", "P11"].includes(oracle) ||
    (oracle === "P3" && concern === "authority")
  );
}
