/** The known limitations while a second copy of a server runs with the same key. */
import type { Limitation } from "./limitation.ts";

export const clones = {
  "key-used-twice": {
    title: "two servers run with one key",
    explanation:
      "While two servers run with the same key, and for eight heartbeats afterwards, the bolts may disagree about " +
      "members, fleets or policy. The machines of other bolts are served as usual. Stop one of the two servers. " +
      "A machine that only the stopped one knew is not counted until it checks in again.",
    shownBy: ["bolt NAME"],
    oracles: ["I8", "I19"],
    unjudged: "the final state except I1 at other bolts",
  },
  "agent-at-clone": {
    title: "an agent knows only the address of a clone",
    explanation:
      "If an agent was given the address of a clone, but not the present address and TLS key of any running member, " +
      "you must run `vigo enroll --again` on its machine once the clone is shut down.",
    shownBy: [],
    whyNotShown: "The agent reaches no server that could tell.",
    oracles: ["I1", "I8"],
  },
  "clone-passes-wave": {
    title: "a wave passes by the word of a bolt's clone",
    explanation:
      "The bolt's machines do not check in at its clone, so the clone leaves them out as offline, and can pass a " +
      "wave in the bolt's name. Halt the rollout until the clone is stopped.",
    shownBy: ["bolt NAME"],
    oracles: ["R1"],
    pages: ["docs/policy/rollouts.md"],
  },
} as const satisfies Record<string, Limitation>;
