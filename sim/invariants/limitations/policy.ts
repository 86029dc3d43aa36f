/** The known limitations of policy versions and rollouts. */
import type { Limitation } from "./limitation.ts";

export const policy = {
  "base-lost": {
    title: "a machine waits for its wave without a base",
    explanation:
      "If a bolt cannot get the base of a rollout, a machine that waits for its wave keeps the policy that it has, " +
      "and a new machine gets none. The preview of a publish in waves warns if the bolt lacks the base " +
      "(`rollout.lacksBase` in JSON). If the version itself is missing, the bolt cannot tell what your publish " +
      "changes, so every machine counts as changed and every crate gets a canary. To keep the option of an abort, " +
      "first roll back to a version that `config history` shows as `kept`. That rollback becomes the base.",
    shownBy: ["policy"],
    oracles: ["P3"],
    pages: ["docs/reference/policies.md"],
  },
  "source-file-lost": {
    title: "a machine lacks a source file that no bolt has any more",
    explanation:
      "A bolt that cannot get a source file of a version serves the version anyway and keeps trying. Its machines " +
      "ask other bolts, and `doctor` names the file.",
    shownBy: ["policy"],
    oracles: ["P3"],
    pages: ["docs/reference/policies.md"],
  },
  "undone-version-served": {
    title: "a bolt serves a signed version that a cut has undone",
    explanation:
      "A bolt goes on serving a version that the cut has undone if authors have signed it, or if no other is left. " +
      "A rollout of that version goes on unless it is halted. Publish a new version to replace it.",
    shownBy: [],
    whyNotShown: "The publish that ends it is the last step after a theft.",
    oracles: ["P2"],
    pages: ["docs/incidents/stolen-server.md"],
  },
  "no-version-after-cut": {
    title: "a restarted bolt serves nothing in place of a signed version that a cut has undone",
    explanation:
      "A bolt never goes back from a signed version, so after a restart it may serve no policy at all until an " +
      "author publishes again. This happens if the version's rollout had not ended before the cut. The check " +
      "`policy` then fails, and that bolt refuses `config pull` and `config publish`. If no bolt serves a policy, " +
      "run `vigocli authors restore` on an author's machine, which publishes that author's own `stacks/`. If that " +
      "machine has never seen the undone version, the command first returns the bolt to the last signed version " +
      "that is left.",
    shownBy: ["policy coverage"],
    oracles: ["P2"],
    pages: ["docs/incidents/stolen-server.md"],
  },
  "hold-not-stored": {
    title: "a bolt that could not write forgets a machine's own hold",
    explanation:
      "A machine reports its own hold at a check-in. If its bolt cannot store that, or crashes during the write, " +
      "and restarts before the next check-in, a rollout may count the machine as silent. If that halts the rollout, " +
      "check the machine and run `vigocli rollout resume`.",
    shownBy: ["rollout"],
    oracles: ["R3"],
    pages: ["docs/reference/freezes.md"],
  },
  "earlier-failure-forgotten": {
    title: "a rollout that had finished is halted for a machine that was failing before",
    explanation:
      "If a rollout is halted after it had finished, the bolts may have forgotten which machines were failing " +
      "before it, and name them in a further halt. `vigocli rollout resume` ends both halts.",
    shownBy: ["rollout"],
    oracles: ["R3"],
    pages: ["docs/policy/rollouts.md"],
  },
  "skip-ignored": {
    title: "a bolt that has ignored a skip waits alone",
    explanation:
      "A bolt ignores `rollout skip` if its `policy.accept` does not list the bolt where you ran the command. It " +
      "may then still wait after the others have finished. Repeat the command on that bolt.",
    shownBy: ["rollout"],
    oracles: ["R2"],
    pages: ["docs/policy/rollouts.md"],
  },
  "served-another-version": {
    title: "a machine at a bolt with another version counts as silent",
    explanation:
      "If a machine moves during its bake to a bolt that serves another version, that bolt reports nothing about " +
      "the rollout, so the machine counts as silent. If that halts the rollout, check the machine and run `vigocli " +
      "rollout resume`.",
    shownBy: ["rollout"],
    oracles: ["R3"],
    pages: ["docs/policy/rollouts.md"],
  },
  "late-machine-not-baked": {
    title: "a rollout finishes without a machine that came after its bolt had closed the last wave",
    explanation:
      "The rollout does not wait for that machine's bake, because it could otherwise never finish in a fleet that " +
      "keeps growing.",
    shownBy: [],
    whyNotShown: "Nothing is wrong as long as the machine works. If it fails, the check `convergence` warns.",
    oracles: ["R1"],
    pages: ["docs/policy/rollouts.md"],
  },
} as const satisfies Record<string, Limitation>;
