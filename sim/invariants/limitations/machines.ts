/** The known limitations of placing, moving and listing machines. */
import type { Limitation } from "./limitation.ts";

export const machines = {
  "listed-twice": {
    title: "a bolt that has not heard of a move still lists the machine",
    explanation:
      "A machine may appear twice in a list if it moves or is renamed between two pages. It may also appear twice " +
      "in a list that asks the other bolts or is read with `--at`, while its former bolt has not heard of the move. " +
      "A single page from the copies of one bolt has each machine once. Read the list again.",
    shownBy: [],
    whyNotShown: "The bolt cannot know yet, and it passes when it does.",
    oracles: ["P5"],
  },
  "agent-knows-no-member": {
    title: "an agent knows no member",
    explanation:
      "Agents are not given the addresses of bolts that are declared dead or removed, even though a return or a cut " +
      "may bring those bolts back. If an agent knows none of the remaining members, you must run `vigo enroll " +
      "--again` on its machine.",
    shownBy: [],
    whyNotShown:
      "The agent reaches no server that could tell, and the preview names only machines that were last heard before " +
      "the remaining bolts joined.",
    oracles: ["I1"],
  },
  "machine-unconfirmed": {
    title: "a machine of a removed bolt waits to be admitted",
    explanation:
      "After a bolt was removed, a machine of it that the other bolts had never heard of is listed as " +
      "`unconfirmed`, and waits for `vigocli envoys admit KEY`.",
    shownBy: ["unconfirmed"],
    oracles: ["I1", "I8"],
    pages: ["docs/operating/moving-envoys.md"],
  },
  "hostname-taken": {
    title: "a machine of a former bolt finds its hostname taken",
    explanation:
      "If two machines have the same hostname and the first machine's bolt is no longer in the spanner, the first " +
      "machine is refused until you remove the second.",
    shownBy: ["unconfirmed"],
    oracles: ["I1", "I8"],
  },
  "offer-left": {
    title: "a refused reassign leaves its offer",
    explanation:
      "After a refused `reassign`, the target bolt may still expect the machine, without serving it. If the machine " +
      "later cannot reach its own bolt, it may move there after all. It then stays as if the `reassign` had worked.",
    shownBy: [],
    whyNotShown: "Nothing is to be done: one bolt serves the machine either way.",
    oracles: ["P1", "P2"],
  },
  "drain-misses-arrivals": {
    title: "a drain does not wait for a machine that may never come",
    explanation:
      "A machine can be sent to a bolt by a failover, by a rename, or by another bolt that is now unreachable. In " +
      "these cases, draining the receiving bolt does not wait for the machine if it has not checked in there yet. " +
      "If the drained server is off by the time the machine tries to check in, declare it dead.",
    shownBy: [],
    whyNotShown: "The bolt cannot know whether the machine has taken the placement.",
    oracles: ["P7"],
  },
  "misplaced-by-own-roster": {
    title: "bolts with different rosters differ on who is misplaced",
    explanation:
      "Each bolt uses the pins and patterns that it currently knows to decide which machines are misplaced, even if " +
      "you pass `--at`.",
    shownBy: [],
    whyNotShown: "It passes as soon as the rosters agree.",
    oracles: ["I13"],
  },
  "machines-never-announced": {
    title: "bolts differ on machines that a dead bolt never announced",
    explanation:
      "A dead bolt may have machines that are known only from its standby's copy or from a move. They belong to no " +
      "version of its list, so one bolt may show them before another does, and a 0.1 bolt never shows them.",
    shownBy: ["unserved"],
    oracles: ["I13"],
  },
  "machine-in-no-copy": {
    title: "a machine of a lost bolt is in no copy",
    explanation:
      "A machine of a lost bolt is missing from the lists if no remaining bolt knew about it and it is not in any " +
      "standby's copy.",
    shownBy: [],
    whyNotShown: "No server knows of it. When it asks, it is served, or the check `unconfirmed` names it.",
    oracles: ["P5"],
    pages: ["docs/reference/removals.md"],
  },
} as const satisfies Record<string, Limitation>;
