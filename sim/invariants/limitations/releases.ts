/** The known limitations of a spanner in which a server or agent runs an earlier release. */
import type { Limitation } from "./limitation.ts";

export const releases = {
  "old-bolt-ignores-rest": {
    title: "a bolt before 0.5.0 finds no owner for the rest",
    explanation:
      "The rest are the hostnames that no pattern matches. If such a bolt joins, or is downgraded, after another " +
      "bolt has taken the rest, it refuses new machines with those names. Upgrade it, or give the rest up.",
    shownBy: ["bolt NAME"],
    oracles: ["I7"],
    pages: ["docs/operating/growing.md", "docs/reference/compatibility.md"],
  },
  "downgraded-server-founds": {
    title: "a machine goes back when a server of 0.1.0 is in another spanner than its staged version",
    explanation:
      "A machine does not keep a policy version from a different spanner. If you have downgraded a standalone " +
      "server, upgrade it again before it founds a spanner, joins one, or gets a standby.",
    shownBy: [],
    oracles: ["R4"],
    pages: ["docs/reference/compatibility.md"],
  },
  "old-release-goes-back": {
    title: "a machine or a bolt goes back to an older version beside 0.1.0",
    explanation:
      "A 0.1.0 bolt serves the newest version that it can read, and a 0.1.0 agent applies it however old it is. " +
      "Neither protects a machine that is ahead of its bolt. A publish at such a bolt may undo a rollback or the " +
      "versions of other bolts.",
    shownBy: [],
    oracles: ["P2", "P3", "R4"],
    pages: ["docs/reference/compatibility.md"],
  },
  "old-refusal-uncertain": {
    title: "a 0.1.0 bolt calls an order refused that was carried out",
    explanation:
      "This happens when the reply to a forwarded order is lost, or a disk fails during a join or a revocation. " +
      "Check the effect before you repeat the order.",
    shownBy: [],
    oracles: ["P1", "P2"],
    pages: ["docs/reference/compatibility.md"],
  },
  "old-bolt-readmits": {
    title: "a 0.1.0 bolt lets in what was removed, revoked or used up",
    explanation:
      "It keeps no removal log. So it may miss a removal, a revocation or the use of a token, and cannot give these " +
      "back to a restored bolt. It also redeems a void invite.",
    shownBy: [],
    oracles: ["P2", "P6"],
    pages: ["docs/reference/compatibility.md"],
  },
  "old-bolt-shares-hostname": {
    title: "a 0.1.0 bolt gives a hostname to a second machine",
    explanation:
      "It does so while another bolt serves the first machine, or after that machine's bolt was removed or declared " +
      "dead.",
    shownBy: [],
    oracles: ["P6"],
    pages: ["docs/reference/compatibility.md"],
  },
  "old-drain-untrue": {
    title: "a drain that involves a 0.1.0 bolt shows a wrong state",
    explanation:
      "It may say `drained` before all machines have arrived. A 0.1.0 bolt may also mix up drain orders that follow " +
      "each other quickly.",
    shownBy: [],
    oracles: ["P2", "P7"],
    pages: ["docs/reference/compatibility.md"],
  },
  "old-bolt-misreads-removal": {
    title: "a 0.1.0 bolt draws wrong conclusions from the removal of a bolt",
    explanation:
      "It drops the pins that a successor has inherited, does not list a void removal as undone, and may give a " +
      "machine that enrolls again a lower placement number.",
    shownBy: [],
    oracles: ["I2", "I5", "I7", "P8"],
    pages: ["docs/reference/compatibility.md"],
  },
  "old-records-incomplete": {
    title: "records from the time of 0.1.0 stay incomplete",
    explanation:
      "Lists of runs, the trend, journals, the uses of tokens and the policy's history lack what that release did " +
      "not keep. Its agent does not note what a staged version has added, or that it was failing before.",
    shownBy: [],
    oracles: ["P2", "P3", "P4", "P5", "P6", "P9", "R3"],
    pages: ["docs/reference/compatibility.md"],
  },
} as const satisfies Record<string, Limitation>;
