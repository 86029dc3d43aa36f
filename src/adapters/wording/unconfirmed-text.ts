/** What it means that other bolts have not confirmed an order, in the words of vigocli and the pages. */
import type { Unheard } from "../../core/protocol/confirmation.ts";
import { declareDeadCommand } from "../../core/protocol/bolt-advice.ts";
import { countText } from "./amount-text.ts";

export type NamedBolt = Omit<Unheard, "bolt">;

const reasons: Readonly<Record<Unheard["why"], string>> = {
  unreachable: "cannot be reached",
  behind: "has not got it yet",
  clock: "considers it expired, so its clock or that of this server is wrong",
};

/** `west-1 cannot be reached` */
export function unheardText({ name, why, detail, machines }: NamedBolt): string {
  const who = machines === undefined ? name : `${name}, with ${countText(machines, "machine")},`;
  return `${who} ${reasons[why]}${detail === undefined ? "" : ` (${detail})`}`;
}

const served = "Such a bolt may go on serving the machine.";
const withdrawn = "Machines served there keep the withdrawn version, or may still get it.";
const trusted = "Such a bolt may go on trusting the removed bolt.";

/** The verbs whose orders have to reach every member, each with what may happen at one that lacks the order. */
const risks: Readonly<Record<string, string>> = {
  "token-revoke": "The token may still work there.",
  "invite-revoke": "An invite that names a key may still work there.",
  "recovery-replace": "The former recovery key may still work there.",
  "envoy-remove": served,
  "envoys-remove": served,
  "envoy-replace": served,
  "envoy-ban": served,
  "removals-undo": "Such a bolt goes on refusing these machines.",
  remove: trusted,
  "remove-signed": trusted,
  "rollout-halt": "Machines served there may still get the version.",
  "config-freeze": "Machines served there may still get new versions.",
  "config-unfreeze": "Machines served there stay frozen until the order arrives.",
  "envoy-hold": "A machine served there may still make runs.",
  "envoy-release": "A machine served there stays held until the order arrives.",
};

const namedMax = 10;

export function unconfirmedText(verb: string, bolts: readonly NamedBolt[]): { message: string; next: string } {
  const more = bolts.length > namedMax ? `; and ${bolts.length - namedMax} more` : "";
  const who = bolts.slice(0, namedMax).map(unheardText).join("; ") + more;
  const gone = (bolts.length === 1 ? bolts[0]?.name : undefined) ?? "NAME";
  // A bolt that has left can declare nobody dead.
  const ifGone = verb === "leave" ? "" : `. If a bolt is gone for good, run ${declareDeadCommand(gone)}`;
  // A signed rollback has the verb of any release.
  const risk = bolts.some(({ machines }) => machines !== undefined) ? withdrawn : risks[verb];
  // Only the bolt that made an invite can revoke it.
  const meanwhile =
    verb === "invite-revoke" ? "such a bolt" : "if such a bolt is running, give the order there too. Otherwise it";
  if (risk !== undefined)
    return {
      message: `The order is in force here, but not every bolt has confirmed it: ${who}. ${risk}`,
      next: `${meanwhile} gets the order when it is back${ifGone}`,
    };
  return {
    message: `The order is in force here, but no other bolt has confirmed it: ${who}. It would be lost with this server's disk.`,
    next: `keep this server running, so that it passes the order on once it can. For the cause, run vigocli doctor${ifGone}`,
  };
}
