/** What is judged while releases are mixed. */
import type { Concern } from "../invariants/violation.ts";

/** The oracles that also assert progress, counts or warnings. Of these, only findings with a concern are about safety. */
const beyondSafety: ReadonlySet<string> = new Set(
  "I1 I8 I12 I13 I17 I18 I19 I21 I22 I23 I24 P1 P2 P3 P4 P5 P6 P9 P10 R2 R3 O1 O2 O6 O7 O8 O9 O10".split(" "),
);

export function isAboutSafety(oracle: string, concern: Concern | undefined): boolean {
  return concern === undefined ? !beyondSafety.has(oracle) : concern !== "records";
}
