/** The known limitations of the history of runs and the audit journals. */
import type { Limitation } from "./limitation.ts";

export const records = {
  "runs-lost-with-bolt": {
    title: "runs go with the disk or the bolt that kept them",
    explanation:
      "If a run has not been transferred to its machine's new bolt, it is lost when the bolt that stores it loses " +
      "its disk. The run also disappears from all lists once that bolt has left or been removed. Neither happens if " +
      "a standby has a copy.",
    shownBy: [],
    whyNotShown:
      "`leave` and `remove` name the machines beforehand. No server has the runs, and nothing brings them back.",
    oracles: ["P4"],
    pages: ["docs/reference/agent.md"],
  },
  "run-expires-early": {
    title: "wrong clocks make a run look old",
    explanation:
      "A run expires early if the bolt's clock was behind when the run was reported. It also expires early if two " +
      "clocks are both ahead: the bolt's, and that of a machine that reports to the bolt. If only one of the two is " +
      "ahead, no run is deleted early. Keep the clocks of the servers synchronized.",
    shownBy: ["clock", "clock of NAME"],
    oracles: ["P4"],
    pages: ["docs/reference/agent.md"],
  },
  "run-aged-by-other-clock": {
    title: "the age of a standby's copy rests on two clocks",
    explanation:
      "The age shown for runs from a standby's copy may be wrong by as much as the clocks of the primary, the " +
      "standby and the answering bolt differ.",
    shownBy: ["clock", "clock of NAME"],
    oracles: ["P4"],
    pages: ["docs/reference/agent.md"],
  },
  "witnesses-dead": {
    title: "dead witnesses are not heard",
    explanation:
      "A witness that was declared dead and does not answer is left out, so a journal whose witnesses are all dead " +
      "is only checked against itself.",
    shownBy: [],
    whyNotShown: "The answer lists no witness for that journal.",
    oracles: ["P9"],
    pages: ["docs/reference/audit.md"],
  },
} as const satisfies Record<string, Limitation>;
