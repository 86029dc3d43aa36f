/** The known limitations that one crash, network split, failover or killed machine can cause. The manual lists these too. */
import type { Limitation } from "./limitation.ts";

export const ordinary = {
  "order-not-passed-on": {
    title: "an order that was not confirmed has reached no other bolt",
    explanation:
      "An order is confirmed when a second disk has it. One that ended with exit code 3, or got no answer, may be " +
      "only at its own bolt. So may an invite, a promotion or a declaration of death, which never wait. If that bolt " +
      "crashes, the order has no effect until it runs again. If it never returns with that disk, the order is lost. " +
      "Check such an order at another bolt, and repeat it if it is missing.",
    shownBy: [],
    whyNotShown: "No running member has the order.",
    oracles: ["I2", "I8"],
  },
  "version-out-of-reach": {
    title: "no running bolt has the content of the newest version",
    explanation:
      "If a bolt crashes before a publish is confirmed, the others may know the number of the new version, but not " +
      "its content. They go on serving the version before it. Start that bolt, or publish again at another.",
    shownBy: ["policy"],
    oracles: ["I17"],
    pages: ["docs/reference/policies.md"],
  },
  "machine-ahead": {
    title: "a machine keeps a later version than its bolt has",
    explanation:
      "After a failover, the standby may lack the last version that its primary sent out. Machines that have that " +
      "version keep it, and do not go back. The same is true while a bolt cannot serve a version yet. The next " +
      "publish reaches them as usual.",
    shownBy: ["policy of machines"],
    oracles: ["I17", "P3"],
    pages: ["docs/reference/policies.md"],
  },
  "removal-unheard": {
    title: "during a split, the other side still accepts a machine or token that you have removed",
    explanation:
      "It does not learn that you have removed a machine, or that a token was revoked or used up. It may serve that " +
      "machine and accept that token until the split heals. If that cannot wait, give the order on both sides.",
    shownBy: ["removals", "peer NAME", "isolation", "standby NAME", "primary NAME"],
    oracles: ["P2", "P6"],
    pages: ["docs/reference/removals.md"],
  },
  "invite-revocation-unheard": {
    title: "a bolt has not heard that an invite was revoked",
    explanation:
      "An invite that names the key of the new server works at every bolt. During a network split, it still works " +
      "on the side that has not heard of its revocation. If that server has joined, remove it.",
    shownBy: [],
    whyNotShown: "The bolt cannot know. `spanner status` lists the new member.",
    oracles: ["I3", "P6"],
    pages: ["docs/start/first-spanner.md"],
  },
  "counted-twice": {
    title: "after a failover, a machine can count at the wrong bolt, or at two",
    explanation:
      "The bolt that had the machine goes on counting it until it hears where the machine is now. The same happens " +
      "after a removal or a restore, and beside a second copy of a server. Meanwhile the machine counts there in " +
      "the heartbeat, in `vigo_nodes`, in the uses of its token and against the license, and a push may go to the " +
      "wrong bolt. Lists, checks, previews and `vigo_fleet_nodes` count it once, at any bolt that has heard from " +
      "both. An ephemeral machine that ends meanwhile counts twice until it is evicted or forgotten.",
    shownBy: [],
    whyNotShown: "The bolt cannot know yet. It passes when the bolt hears of the machine, or forgets it.",
    oracles: ["I8", "P2", "P6"],
  },
  "push-lost": {
    title: "a stored push can be lost, as in a failover",
    explanation:
      "A push for a machine that is off is stored only at the machine's bolt. It is lost in a failover, with that " +
      "bolt's database, or if a second copy of the server or machine gets it. It also ends when the bolt forgets an " +
      "ephemeral machine. If a machine has missed a push, push again.",
    shownBy: [],
    whyNotShown: "No server has the push any more. The machine still runs at its interval.",
    oracles: ["P2"],
    pages: ["docs/operating/autoscaling.md", "docs/reference/agent.md"],
  },
  "all-addresses-changed": {
    title: "agents lose their servers if all of these change their addresses at once",
    explanation:
      "If your only server gets another address, or all servers do between two check-ins of a machine, its agent " +
      "goes on dialing the old ones, and nobody can tell it the new. Give servers DNS names, or change one at a " +
      "time and wait a check-in interval and a minute in between. Otherwise run `vigo enroll --again` on each " +
      "machine, with a new token.",
    shownBy: [],
    whyNotShown:
      "The machine looks switched off. `envoys list --reachability offline` lists it, and the check `fleet` " +
      "warns only above `checks.offline_share`.",
    oracles: ["I1"],
    pages: ["docs/operating/network.md"],
  },
  "dead-machine-keeps-place": {
    title: "an ephemeral machine that was killed can keep its replacement out",
    explanation:
      "A machine that your cloud kills cannot sign off. A new machine normally evicts it. But it keeps its place in " +
      "the token's `--count` and in the license for `envoys.forget_after` after its bolt was lost. In an " +
      "`aggregate` license, so can a machine whose bolt has crashed within seconds of its sign-off, or was lost " +
      "before the other bolts had fetched the list with that machine. While a rollout needs its record, its seat " +
      "goes only to a new machine of its own bolt. Make the token and the license large enough for twice the group.",
    shownBy: ["enrollments"],
    oracles: ["O2", "P6"],
  },
  "outage-blamed-on-version": {
    title: "an outage of the network can halt the rollout of a good version",
    explanation:
      "A machine that reaches no bolt after a new version takes the version back, to see whether that helps. If an " +
      "outage ends just then, it seems to have helped. If the machine's own bolt was down, it grants a retry. After " +
      "an outage of the network, a canary in its bake gets none, nor does any machine under a plan without budgets. " +
      "No machine gets a second one. The rollout then halts until you run `vigocli rollout resume`.",
    shownBy: ["rollout"],
    oracles: ["R3"],
    pages: ["docs/reference/rollouts.md"],
  },
} as const satisfies Record<string, Limitation>;
