/** The known limitations of dry runs. */
import type { Limitation } from "./limitation.ts";

export const dryRuns = {
  "dry-run-asks-no-target": {
    title: "a dry run does not ask the receiving side",
    explanation:
      "A dry run of `join` does not contact the spanner, and a dry run of `reassign` does not contact the target " +
      "bolt. The real order may therefore still be refused.",
    shownBy: [],
    whyNotShown: "The answer to the order says it.",
    oracles: ["P1"],
  },
  "dry-run-unsigned": {
    title: "a dry run of an author's publish does not judge its signatures",
    explanation: "A plain dry run comes before the signing, so the publish may still be refused for its signatures.",
    shownBy: [],
    whyNotShown: "The answer to the order says it.",
    oracles: ["P1"],
    pages: ["docs/reference/authors.md"],
  },
  "dry-run-other-witnesses": {
    title: "a dry run of a takeover asks other bolts than the order",
    explanation:
      "Before a bolt is declared dead, two other bolts, chosen at random, are asked whether they still hear it. A " +
      "dry run may ask different bolts than the real order, so only one of the two may be refused with `NOT_DEAD`.",
    shownBy: [],
    whyNotShown: "The refusal names the bolt that still hears it.",
    oracles: ["P1"],
  },
  "dry-run-of-removal": {
    title: "a dry run of a removal does not collect the bolt's last rows",
    explanation:
      "A dry run of `spanner bolt remove` does not contact other bolts. The real removal may therefore use a later " +
      "cut or a different signer, or be refused. The number of machines left waiting may also differ. If the cut " +
      "undoes the removal of another bolt, the dry run still counts that bolt's machines as waiting. A dry run of " +
      "`removals-undo` assumes that the bolt is already removed. The real order is refused with `CUT_INVALID` until " +
      "you have removed the bolt.",
    shownBy: [],
    whyNotShown: "The answer to the order says it.",
    oracles: ["P1"],
  },
} as const satisfies Record<string, Limitation>;
