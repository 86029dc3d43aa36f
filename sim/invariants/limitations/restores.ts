/** The known limitations after a restore or a loss of data. */
import type { Limitation } from "./limitation.ts";

export const restores = {
  "both-disks-lost": {
    title: "a confirmed order is lost with its bolt and the one that confirmed it",
    explanation:
      "An order is confirmed when a second disk has it, and reaches the other bolts a moment later. It is lost if " +
      "both bolts lose their disks before that. After the loss of several bolts, check your last orders.",
    shownBy: [],
    whyNotShown: "No running member has the order.",
    oracles: ["I2", "I8", "I17"],
  },
  "leave-forgotten": {
    title: "all bolts that knew of a leave were restored",
    explanation:
      "If all bolts that knew that a bolt had left are restored from earlier backups, they list that bolt as a " +
      "silent member again. Remove it with `vigocli spanner bolt remove`.",
    shownBy: ["peer NAME"],
    oracles: ["I12"],
  },
  "restored-to-standalone": {
    title: "a bolt is restored to when it was standalone",
    explanation:
      "A bolt that is restored from a backup of its time as a standalone server is in no spanner again, and may " +
      "refuse the machines that it has got since.",
    shownBy: ["peer NAME"],
    oracles: [],
    unjudged: "the final state of that bolt and its machines, and the final lists of machines and versions",
    pages: ["docs/reference/data-directory.md"],
  },
  "silent-machine-forgotten": {
    title: "a restored bolt does not count a machine that is off, unless it gets it back from a peer",
    explanation:
      "A restored bolt fetches its later list of machines from the first peer that answers, and counts those that " +
      "are new to it as offline. It does not count a machine that was still expected or had moved away at the time " +
      "of the backup, or that is on no such list, until that machine checks in. " +
      "A standalone server gets no list, and a " +
      "peer has one only if it has heard from the bolt since the bolt's last start before the restore.",
    shownBy: [],
    whyNotShown: "It passes when the machine checks in. Without a peer's copy, no server can know.",
    oracles: ["I8", "P6", "P11"],
  },
  "drain-misses-forgotten": {
    title: "a bolt that has lost its records is drained of those that it knows",
    explanation:
      "A bolt that was restored, or has lost its database, cannot drain a forgotten machine until it has got it " +
      "back from a peer or the machine checks in. Only after `backup restore` does a new drain wait for the peers.",
    shownBy: [],
    whyNotShown: "The bolt cannot know of machines that it has forgotten.",
    oracles: ["P7"],
    pages: ["docs/operating/moving-envoys.md"],
  },
  "invite-listed-void": {
    title: "a server remembers an invite's maker from before its restore",
    explanation:
      "A server that last heard from a bolt before that bolt was restored may list the bolt's new invites as " +
      "`void`.",
    shownBy: [],
    whyNotShown: "The bolt that created the invite lists its true state.",
    oracles: ["P6"],
  },
  "version-of-other-spanner": {
    title: "a machine goes back when a restored server is in another spanner than its version",
    explanation:
      "A machine does not keep a policy version from a different spanner. For that reason a restored standalone " +
      "server refuses to found a spanner, join one or get a standby while its machines have a later version. It " +
      "cannot tell after a snapshot, or if the machine is not in its backup and has not checked in. Nor does it " +
      "refuse for a version that was published in a spanner, or carried into one by its founding. Publish before " +
      "you found or join.",
    shownBy: ["policy of machines"],
    oracles: ["P3"],
    pages: ["docs/reference/policies.md"],
  },
  "wave-forgotten": {
    title: "a wave passes without a machine whose bolt has gone back to a snapshot since it gave the version",
    explanation:
      "A bolt that starts on a snapshot of its disk may have forgotten which machines it gave the version. It halts " +
      "the rollout only if its standby has more, or a peer brings it a later row of its own. So run `vigocli " +
      "rollout halt` before you start such a bolt.",
    shownBy: [],
    whyNotShown:
      "The machine looks switched off. `envoys list --reachability offline` lists it, and the check `fleet` " +
      "warns only above `checks.offline_share`.",
    oracles: ["R1"],
    pages: ["docs/policy/rollouts.md"],
  },
  "journal-entries-lost": {
    title: "a restore takes entries that no other bolt has",
    explanation:
      "If a database is restored or emptied, it loses the journal entries that no other bolt (keeper) has copied.",
    shownBy: [],
    whyNotShown: "No server has the entries. `events --verb restored` lists each `backup restore`.",
    oracles: ["P9"],
    pages: ["docs/reference/audit.md"],
  },
  "damaged-run-left-out": {
    title: "a damaged run is left out",
    explanation: "A server starts although stored runs are damaged, and leaves them out of its lists.",
    shownBy: ["run history", "database"],
    oracles: ["P4"],
    pages: ["docs/incidents/disks.md"],
  },
  "enrollment-forgotten": {
    title: "a machine was restored to before it enrolled",
    explanation:
      "If you restore a machine from a backup made before it enrolled, the machine counts as offline until it " +
      "enrolls again or you remove it.",
    shownBy: [],
    whyNotShown:
      "The machine looks switched off. `envoys list --reachability offline` lists it, and the check `fleet` " +
      "warns only above `checks.offline_share`.",
    oracles: ["I8"],
  },
  "run-reported-again": {
    title: "a restored or cloned agent reports a run again",
    explanation:
      "If an agent was cloned or restored from a backup, it may report a run a second time under a new number. If " +
      "that agent returns to an earlier bolt, or to one that has forgotten it, it may also overwrite the run with " +
      "the same number there.",
    shownBy: [],
    whyNotShown: "Nothing is to be done, and the next run is reported as usual.",
    oracles: ["P4"],
    pages: ["docs/reference/agent.md"],
  },
} as const satisfies Record<string, Limitation>;
