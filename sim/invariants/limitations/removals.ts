/** The known limitations of removing machines, and of tokens. */
import type { Limitation } from "./limitation.ts";

export const removals = {
  "removal-lost": {
    title: "a removal, a revocation or a use of a token is lost with every disk that held it",
    explanation:
      "A removal is lost if, before it reaches another bolt, every disk that stores it is lost, or put back to " +
      "an earlier state. Repeat the removals and revocations that you ordered since the backup.",
    shownBy: [],
    whyNotShown:
      "No server has it any more. `backup restore` keeps the removals if it can read the data that it replaces, " +
      "and a server without peers then warns of the restore itself.",
    oracles: ["P2", "P6"],
    pages: ["docs/reference/removals.md"],
  },
  "removal-undone-by-cut": {
    title: "a cut with a time undoes a removal that was ordered elsewhere",
    explanation:
      "If you give a time in `--removals-since`, the cut also undoes removals that were signed only by the removed " +
      "bolt, regardless of who ordered them. Remove those machines again.",
    shownBy: [],
    whyNotShown: "The answer lists each machine, and so does its dry run.",
    oracles: ["P2"],
    pages: ["docs/reference/removals.md"],
  },
  "token-use-given-back": {
    title: "a large token gets back the use of a machine that enrolls again",
    explanation:
      "If a removed machine enrolls again with a different token, its original token regains one use. This applies " +
      "only to tokens for more than 100 machines.",
    shownBy: [],
    whyNotShown: "`envoys token list` shows the uses that count.",
    oracles: ["P6"],
    pages: ["docs/reference/removals.md"],
  },
  "pair-dead": {
    title: "a primary and its standby are both dead",
    explanation:
      "If only a primary and its standby know that a machine was removed, a third bolt can still adopt that machine " +
      "while both are declared dead. Remove the machine again at a running bolt.",
    shownBy: ["bolt NAME"],
    oracles: ["I16"],
  },
} as const satisfies Record<string, Limitation>;
