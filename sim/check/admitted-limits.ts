/** The excuses of the oracles I1 to I20: each is a limit of the product that the manual admits. */
import { declareExcuse } from "./excuse.ts";

export const orderUnheard = declareExcuse({
  name: "an order has reached no other bolt",
  of: "I2, I8",
  page: "LIMITS.md",
  says: "An order that no other bolt has heard of is missing while its bolt is off, and is lost if that bolt is restored, loses its database, is a clone, or is out of the spanner.",
  check: null,
});

export const sidesSevered = declareExcuse({
  name: "the sides of a split have removed each other",
  of: "I2, I12, I13",
  page: "LIMITS.md",
  says: "If each side of a split removes all bolts of the other, no bolt dials the other side again, and the two stay apart.",
  check: null,
});

export const removerUnknown = declareExcuse({
  name: "a removed bolt runs on, and does not know its remover",
  of: "the final state",
  page: "LIMITS.md",
  says: "A bolt does not learn of its removal if a successor or a recovery key that it has not heard of signed it.",
  check: null,
});

export const countedTwice = declareExcuse({
  name: "a bolt has not heard that a machine moved",
  of: "I8",
  page: "LIMITS.md",
  says: "After a takeover, a removal, a clone, or the restore of a server or of a machine, the former bolt of a machine counts it too, until it hears of the move.",
  check: null,
});

export const enrollmentForgotten = declareExcuse({
  name: "a machine was restored to before it enrolled",
  of: "I8",
  page: "LIMITS.md",
  says: "A machine that is restored to before it enrolled counts as offline until it enrolls again or you remove it.",
  check: "fleet",
});

export const silentMachineForgotten = declareExcuse({
  name: "a restored bolt has forgotten a machine that is off",
  of: "I8",
  page: "LIMITS.md",
  says: "A restored bolt may lack a machine that came after its backup, until that machine checks in.",
  check: null,
});

export const agentStranded = declareExcuse({
  name: "an agent knows no member",
  of: "I1",
  page: "LIMITS.md",
  says: "Agents are not told of fenced bolts, and one that knows no remaining member needs `vigo enroll --again`.",
  check: null,
});

export const addressesOutdated = declareExcuse({
  name: "an agent knows only old addresses",
  of: "I1, I8",
  page: "NETWORK.md",
  says: "Agents that know only old addresses of all bolts need `vigo enroll --again`, so prefer DNS names.",
  check: null,
});

export const agentUnconfirmed = declareExcuse({
  name: "a machine of a removed bolt waits to be admitted",
  of: "I1, I8",
  page: "OPERATING.md",
  says: "A machine missing from its last known fleet waits for `envoys admit`.",
  check: "unconfirmed",
});

export const hostnameTaken = declareExcuse({
  name: "a machine of a former bolt finds its hostname taken",
  of: "I1",
  page: "LIMITS.md",
  says: "If two keys have one hostname and the bolt of one is out of the spanner, that machine is refused until you remove the other.",
  check: null,
});

export const keyUsedTwice = declareExcuse({
  name: "two servers run with one key",
  of: "I13, I19, and the final state",
  page: "LIMITS.md",
  says: "While two servers run with one key, the bolts need not agree on members, fleets or policy.",
  check: "bolt NAME",
});

export const heartbeatDelayed = declareExcuse({
  name: "a heartbeat was long under way",
  of: "I11",
  page: "LIMITS.md",
  says: "The age of a heartbeat leaves out the time that it spent in the network, or waiting for a suspended server.",
  check: null,
});

export const clockSlow = declareExcuse({
  name: "a server's clock runs slow",
  of: "I11",
  page: "LIMITS.md",
  says: "A server whose clock runs slow shows ages that are too small by as much.",
  check: null,
});

export const revocationUnheard = declareExcuse({
  name: "a bolt has not heard that an invite was revoked",
  of: "I3",
  page: "LIMITS.md",
  says: "A bolt that has not heard that an invite for a key was revoked can still answer that key's join with success.",
  check: null,
});

export const pairDead = declareExcuse({
  name: "a primary and its standby are both dead",
  of: "I16",
  page: "LIMITS.md",
  says: "While a primary and its standby are both declared dead, a third bolt can adopt a machine whose removal only those two have heard of.",
  check: null,
});

export const keptAhead = declareExcuse({
  name: "a machine keeps a later version than its bolt has",
  of: "I17, P3",
  page: "PUBLISHING.md",
  says: "A machine keeps a version that its bolt does not have, or cannot serve yet.",
  check: "policy of machines",
});

export const policyOutOfReach = declareExcuse({
  name: "no running bolt has the content of the newest version",
  of: "I17",
  page: "LIMITS.md",
  says: "A version of the policy whose content no running member has is not served, and an earlier one stays live.",
  check: "policy",
});
