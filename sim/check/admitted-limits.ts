/** The excuses of the oracles, and those that several judges share: each is a limit that the manual admits. */
import { declareExcuse } from "./excuse.ts";

export const orderUnheard = declareExcuse({
  name: "an order has reached no other bolt",
  of: "I2, I8",
  page: "reference/limits.md",
  says: "An order that has not reached any other bolt has no effect while its own bolt is off. It is lost if that bolt is restored, loses its database, is a clone, or is out of the spanner.",
  shownBy: { none: "No running member has the order." },
});

export const sidesSevered = declareExcuse({
  name: "the sides of a split have removed each other",
  of: "I2, I12, I13, P2",
  page: "reference/limits.md",
  says: "If each side of a split removes all bolts of the other, no bolt dials the other side again, and the two stay apart.",
  shownBy: { none: "Each side takes the other for removed, as was ordered." },
});

export const removerUnknown = declareExcuse({
  name: "a removed bolt runs on, and does not believe its remover",
  of: "the final state of that bolt and its machines, and the audit",
  page: "reference/limits.md",
  says: "A bolt does not believe that it was removed if it has not heard of the successor or recovery key that signed the removal, or if it regards the signer as removed.",
  shownBy: ["peer NAME", "isolation"],
});

export const cutUnknown = declareExcuse({
  name: "a bolt that a removed one has admitted lacks the row of the cut",
  of: "the final state of that bolt and its machines, and the audit",
  page: "reference/limits.md",
  says: "A bolt is out of the spanner if a cut undoes its admission. It does not learn that while it lacks the row that the cut names, which can happen if the removed bolt had been restored.",
  shownBy: ["peer NAME"],
});

export const restoredToStandalone = declareExcuse({
  name: "a bolt is restored to when it was standalone",
  of: "the final state of that bolt and its machines, and the audit",
  page: "reference/backups.md",
  says: "The server is in no spanner again, and may refuse the machines that it has got since.",
  shownBy: ["peer NAME"],
});

export const countedTwice = declareExcuse({
  name: "a bolt has not heard that a machine moved",
  of: "I8, P2",
  page: "reference/limits.md",
  says: "A machine can be counted at two bolts after a failover, a removal, a clone, or the restore of a server or machine. That lasts until its former bolt hears of the move.",
  shownBy: { none: "The bolt cannot know yet, and it passes when it does." },
});

export const enrollmentForgotten = declareExcuse({
  name: "a machine was restored to before it enrolled",
  of: "I8",
  page: "reference/limits.md",
  says: "A machine that is restored from a backup made before it enrolled counts as offline until it enrolls again or you remove it.",
  shownBy: ["fleet"],
});

export const silentMachineForgotten = declareExcuse({
  name: "a restored bolt does not count a machine that is off",
  of: "I8",
  page: "reference/limits.md",
  says: "A restored bolt does not count a machine that came after its backup until that machine checks in. Meanwhile it reserves the hostname only if the machine is in the list that it fetches at its first start, from the first peer that answers. That peer must have heard the bolt since its last start before the restore.",
  shownBy: { none: "It passes when the machine checks in. Without a peer's copy, no server can know." },
});

export const agentStranded = declareExcuse({
  name: "an agent knows no member",
  of: "I1",
  page: "reference/limits.md",
  says: "Agents are not given the addresses of bolts that are declared dead or removed, although a return or a cut may bring those back. An agent that knows none of the remaining members needs `vigo enroll --again`.",
  shownBy: { none: "The agent reaches no server that could tell." },
});

export const addressesOutdated = declareExcuse({
  name: "all members have changed their addresses",
  of: "I1",
  page: "operating/network.md",
  says: "An agent that knows no present address of any server cannot learn the new one.",
  shownBy: ["fleet"],
});

export const agentAtClone = declareExcuse({
  name: "an agent knows only the address of a clone",
  of: "I1, I8",
  page: "reference/limits.md",
  says: "An agent that was told the address of a clone, and that of no running member, needs `vigo enroll --again` once the clone is off.",
  shownBy: { none: "The agent reaches no server that could tell." },
});

export const agentUnconfirmed = declareExcuse({
  name: "a machine of a removed bolt waits to be admitted",
  of: "I1, I8",
  page: "operating/taking-a-server-away.md",
  says: "A machine that the other bolts had never heard of is listed as `unconfirmed`, and waits for `vigocli envoys admit KEY`.",
  shownBy: ["unconfirmed"],
});

export const hostnameTaken = declareExcuse({
  name: "a machine of a former bolt finds its hostname taken",
  of: "I1, I8",
  page: "reference/limits.md",
  says: "If two machines have one hostname, and the bolt of the first is out of the spanner, the first is refused until you remove the second.",
  shownBy: ["unconfirmed"],
});

export const keyUsedTwice = declareExcuse({
  name: "two servers run with one key",
  of: "I19, and the final state except I1 at other bolts",
  page: "reference/limits.md",
  says: "While two servers run with one key, and for eight heartbeats after, the bolts need not agree on members, fleets or policy.",
  shownBy: ["bolt NAME"],
});

export const heartbeatDelayed = declareExcuse({
  name: "a heartbeat was long under way",
  of: "I11",
  page: "reference/limits.md",
  says: "The age of a heartbeat leaves out the time that it spent in the network, or waiting for a suspended server.",
  shownBy: { none: "No server can know how long a message was under way." },
});

export const clockSlow = declareExcuse({
  name: "a server's clock runs slow",
  of: "I11",
  page: "reference/limits.md",
  says: "A server whose clock runs slow shows ages that are too small in the same proportion.",
  shownBy: ["clock", "clock of NAME"],
});

export const revocationUnheard = declareExcuse({
  name: "a bolt has not heard that an invite was revoked",
  of: "I3, P6",
  page: "start/first-spanner.md",
  says: "A member that has not heard of the revocation still redeems a key-bound invite.",
  shownBy: { none: "The bolt cannot know. `spanner status` lists the new member." },
});

export const pairDead = declareExcuse({
  name: "a primary and its standby are both dead",
  of: "I16",
  page: "reference/limits.md",
  says: "While a primary and its standby are both declared dead, a third bolt can adopt a machine whose removal only those two have heard of.",
  shownBy: ["bolt NAME"],
});

export const keptAhead = declareExcuse({
  name: "a machine keeps a later version than its bolt has",
  of: "I17, P3",
  page: "concepts/versions.md",
  says: "A machine keeps a version that its bolt does not have, or cannot serve yet.",
  shownBy: ["policy of machines"],
});

export const policyOutOfReach = declareExcuse({
  name: "no running bolt has the content of the newest version",
  of: "I17",
  page: "reference/limits.md",
  says: "If no running bolt has the content of a version of the policy, that version is not served, and an earlier one stays live.",
  shownBy: ["policy"],
});

export const offerLeft = declareExcuse({
  name: "a refused reassign leaves its offer",
  of: "P1, P2",
  page: "reference/scripting.md",
  says: "After a refused `reassign`, the target bolt may still expect the machine, without serving it. If the machine later cannot reach its own bolt, it may move there after all.",
  shownBy: { none: "Nothing is to be done: one bolt serves the machine either way." },
});

export const undoneRowUnspread = declareExcuse({
  name: "an order that a cut has undone is not passed on",
  of: "I2",
  page: "reference/limits.md",
  says: "If a cut undoes an order, only the servers that already knew the order list it as `undone`.",
  shownBy: { none: "A server without the row cannot know of it, and the order has no effect." },
});
