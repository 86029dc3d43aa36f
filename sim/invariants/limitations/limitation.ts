/** What is declared about a known limitation. `vigosim explain` prints it. */

export interface Limitation {
  /** A clause in lower case. Verdicts print it, and the files of shards use it as a key, so it must not change. */
  readonly title: string;
  /** What happens, and what an operator can do. */
  readonly explanation: string;
  /** The checks of `vigocli doctor` that show it. test/unit/sim/limitations.medium.test.ts has a scenario for each. */
  readonly shownBy: readonly string[];
  /** Why no check shows it, or what does instead. */
  readonly whyNotShown?: string;
  /** The ids of the oracles that make an exception for it. */
  readonly oracles: readonly string[];
  /** What else is left unjudged in a run that meets it. */
  readonly unjudged?: string;
  /** Pages of the manual about its subject. */
  readonly pages?: readonly string[];
}
