/**
 * Who could not read a policy that is about to be published, and would keep the one before (SK-7). Bolts are asked only
 * when it uses something newer than the first release.
 *
 *   each bolt --no answer--> unknown
 *             --reads less--> behind, with all that it serves
 *             --else--> asked for its older agents, page by page --last page--> done
 *   the last bolt is done --> published, or its operator told
 */
import type { BoltId } from "../../kernel/id.ts";
import { ofMs } from "../../kernel/time.ts";
import { LivePolicy } from "../../policy/live.ts";
import type { Policy } from "../../policy/policy.ts";
import type { LeftBehind } from "../../protocol/policy.ts";
import { oldAgentsLimits } from "../../protocol/policy.ts";
import { nameOf } from "../../roster/names.ts";
import type { CallId, CallOutcome } from "../context.ts";
import type { PendingReaders, PolicyContext, PolicyContinuation, PolicyRoom, PublishRequest } from "./state.ts";

const timeout = ofMs(3_000);

/** Asks all bolts what they and their agents read. Null: the answers are still to come. */
export function askReaders(
  room: PolicyRoom,
  call: CallId,
  request: PublishRequest,
  level: number,
  ctx: PolicyContext,
): PendingReaders | null {
  const { world } = ctx;
  const { members, fenced } = world.roster.view();
  const others = members.filter(({ id }) => id !== world.self && !fenced.has(id));
  const pending: PendingReaders = {
    request,
    level,
    open: others.length,
    bolts: [],
    unknown: [],
    agents: [],
    more: false,
  };
  for (let more = true; more && pending.agents.length < oldAgentsLimits.asked;) {
    const page = world.oldAgents(pending.agents.length);
    pending.agents.push(...page.agents);
    more = pending.more = page.more;
  }
  if (others.length === 0) return pending;
  room.readers.set(call, pending);
  for (const { id } of others) {
    ctx.call({ bolt: id }, { type: "peer-view" }, timeout, { type: "reader", call, bolt: id, from: 0 });
  }
  return null;
}

/** Takes one answer. With the last one the publish can go on: it is returned, and forgotten here. */
export function onReader(
  room: PolicyRoom,
  outcome: CallOutcome,
  { call, bolt, from }: Extract<PolicyContinuation, { type: "reader" }>,
  ctx: PolicyContext,
): PendingReaders | null {
  const pending = room.readers.get(call);
  if (pending === undefined) return null;
  const next = takeAnswer(pending, outcome, nameOf(ctx.world, bolt), from);
  if (next !== null) {
    askOldAgents(call, bolt, next, ctx);
    return null;
  }
  if (--pending.open > 0) return null;
  room.readers.delete(call);
  return pending;
}

/** The place of the next page to ask for; null when this bolt is done. */
function takeAnswer(pending: PendingReaders, outcome: CallOutcome, name: string, from: number): number | null {
  if (outcome.ok && outcome.reply.type === "peer-view") {
    if (outcome.reply.view.level >= pending.level) return 0;
    pending.bolts.push(name);
    return null;
  }
  if (!outcome.ok || outcome.reply.type !== "old-agents") {
    pending.unknown.push(name);
    return null;
  }
  const { agents, more } = outcome.reply;
  pending.agents.push(...agents);
  if (!more) return null;
  // The unheard agents of a bolt that has just started leave room for the old ones of others.
  const isUnheard = agents.at(-1)?.level === null;
  const alike = pending.agents.filter(({ level }) => (level === null) === isUnheard);
  if (agents.length > 0 && alike.length < oldAgentsLimits.asked) return from + agents.length;
  pending.more = true;
  return null;
}

function askOldAgents(call: CallId, bolt: BoltId, from: number, ctx: PolicyContext): void {
  ctx.call({ bolt }, { type: "old-agents", from }, timeout, { type: "reader", call, bolt, from });
}

/** The bolts that are behind, and the machines whose own line uses something that their agents do not know. */
export function leftBehind({ bolts, unknown, agents, more }: PendingReaders, policy: Policy): LeftBehind {
  const live = new LivePolicy(policy, 0, "");
  const machines = agents
    .filter(({ hostname, level }) => level !== null && live.levelFor(hostname) > level)
    .map(({ hostname }) => hostname);
  const unheard = agents
    .filter(({ hostname, level }) => level === null && live.levelFor(hostname) > 1)
    .map(({ hostname }) => hostname);
  return {
    bolts: bolts.toSorted(),
    machines: machines.toSorted().slice(0, oldAgentsLimits.named),
    ...(unheard.length === 0 ? {} : { unheard: unheard.toSorted().slice(0, oldAgentsLimits.named) }),
    more: more || Math.max(machines.length, unheard.length) > oldAgentsLimits.named,
    unknown: unknown.toSorted(),
  };
}
