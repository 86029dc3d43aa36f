/** The excuses of the oracles, and those that several judges share: each is a limit that the manual admits. */
import { declareExcuse, looksSwitchedOff } from "./excuse.ts";

export const orderUnheard = declareExcuse({
  name: "an order has reached no other bolt",
  of: "I2, I8",
  page: "reference/limits.md",
  says: "If a bolt goes down before it has passed an order to any other bolt, the order has no effect while that bolt is off. An order that has reached no other bolt is lost if its bolt is restored, loses its database, is a clone, or is no longer in the spanner.",
  shownBy: { none: "No running member has the order." },
});

export const leaveForgotten = declareExcuse({
  name: "all bolts that knew of a leave were restored",
  of: "I12",
  page: "reference/limits.md",
  says: "If all bolts that knew that a bolt had left are restored from earlier backups, they list that bolt as a silent member again.",
  shownBy: ["peer NAME"],
});

export const sidesSevered = declareExcuse({
  name: "the sides of a split have removed each other",
  of: "I2, I12, I13, P2",
  page: "reference/limits.md",
  says: "If, during a network split, each side removes all bolts of the other side, the two sides never try to reconnect and stay separate.",
  shownBy: { none: "Each side takes the other for removed, as was ordered." },
});

export const removerUnknown = declareExcuse({
  name: "a removed bolt runs on, and does not believe its remover",
  of: "the final state of that bolt and its machines, and the audit",
  page: "reference/limits.md",
  says: "A bolt ignores its own removal in two cases: it does not know the successor or recovery key that signed the removal, or it considers the signer to be removed.",
  shownBy: ["peer NAME", "isolation"],
});

export const cutUnknown = declareExcuse({
  name: "a bolt that a removed one has admitted lacks the row of the cut",
  of: "the final state of that bolt and its machines, and the audit",
  page: "reference/limits.md",
  says: "A bolt loses its membership if a cut undoes its admission. The bolt does not notice this as long as it lacks the row named in the cut. That row can be missing if the removed bolt had been restored from a backup.",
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
  says: "A machine can be counted at two bolts after a failover, a removal, a clone, or the restore of a server or machine. The double count lasts until the machine's former bolt learns of the move.",
  shownBy: { none: "The bolt cannot know yet, and it passes when it does." },
});

export const enrollmentForgotten = declareExcuse({
  name: "a machine was restored to before it enrolled",
  of: "I8",
  page: "reference/limits.md",
  says: "If you restore a machine from a backup made before it enrolled, the machine counts as offline until it enrolls again or you remove it.",
  shownBy: looksSwitchedOff,
});

export const silentMachineForgotten = declareExcuse({
  name: "a restored bolt does not count a machine that is off",
  of: "I8",
  page: "reference/limits.md",
  says: "If a machine came to a bolt after a backup was made and you restore that backup, the bolt does not count the machine until it checks in. At its first start, the restored bolt fetches a list of its machines from the first peer that answers. Until the machine checks in, its hostname is reserved only if it is on that list. This works only if the peer has heard from the bolt since the bolt's last start before the restore.",
  shownBy: { none: "It passes when the machine checks in. Without a peer's copy, no server can know." },
});

export const agentStranded = declareExcuse({
  name: "an agent knows no member",
  of: "I1",
  page: "reference/limits.md",
  says: "Agents are not given the addresses of bolts that are declared dead or removed, even though a return or a cut may bring those bolts back. If an agent knows none of the remaining members, you must run `vigo enroll --again` on its machine.",
  shownBy: { none: "The agent reaches no server that could tell." },
});

export const addressesOutdated = declareExcuse({
  name: "all members have changed their addresses",
  of: "I1",
  page: "operating/network.md",
  says: "An agent that knows no present address of any server cannot learn the new one.",
  shownBy: looksSwitchedOff,
});

export const agentAtClone = declareExcuse({
  name: "an agent knows only the address of a clone",
  of: "I1, I8",
  page: "reference/limits.md",
  says: "If an agent was given the address of a clone, but not the present address and TLS key of any running member, you must run `vigo enroll --again` on its machine once the clone is shut down.",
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
  says: "If two machines have the same hostname and the first machine's bolt is no longer in the spanner, the first machine is refused until you remove the second.",
  shownBy: ["unconfirmed"],
});

export const keyUsedTwice = declareExcuse({
  name: "two servers run with one key",
  of: "I19, and the final state except I1 at other bolts",
  page: "reference/limits.md",
  says: "While two servers run with the same key, and for eight heartbeats afterwards, the bolts may disagree about members, fleets or policy.",
  shownBy: ["bolt NAME"],
});

export const heartbeatDelayed = declareExcuse({
  name: "a heartbeat was long under way",
  of: "I11",
  page: "reference/limits.md",
  says: "The age shown for a heartbeat does not include time that the heartbeat spent in transit, or waiting for a suspended server.",
  shownBy: { none: "No server can know how long a message was under way." },
});

export const clockSlow = declareExcuse({
  name: "a server's clock runs slow",
  of: "I11",
  page: "reference/limits.md",
  says: "If a server's clock runs slow, the server understates ages by the same proportion.",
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
  says: "If only a primary and its standby know that a machine was removed, a third bolt can still adopt that machine while both are declared dead.",
  shownBy: ["bolt NAME"],
});

export const keptAhead = declareExcuse({
  name: "a machine keeps a later version than its bolt has",
  of: "I17, P3",
  page: "concepts/versions.md",
  says: "If the bolt does not have the machine's version, or cannot serve it yet, the machine keeps that version.",
  shownBy: ["policy of machines"],
});

export const policyOutOfReach = declareExcuse({
  name: "no running bolt has the content of the newest version",
  of: "I17",
  page: "reference/limits.md",
  says: "If no running bolt has the content of a policy version, that version is not served, and an earlier version stays live.",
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

export const baseLost = declareExcuse({
  name: "a machine waits for its wave without a base",
  of: "P3",
  page: "concepts/versions.md",
  says: "a machine keeps the policy that it has, and a new machine gets none",
  shownBy: ["policy"],
});
