/**
 * Finds the bolts and agents whose software is too old to read a policy that is about to be published, and which would
 * keep the one before (SK-7). The level of a program says which features it can read; a policy of level 1 needs no
 * check.
 *
 *   each bolt --no answer--> unknown
 *             --has a lower level--> behind, with all its envoys
 *             --else--> asked for its older agents, page by page --last page--> done, or for a policy with a plan:
 *                       asked whether it accepts this bolt --> done
 *   the last bolt is done --> published, or its operator told
 */
import type { BoltId } from "../../../kernel/id.ts";
import { policyLevel } from "../../../policy/codec.ts";
import { LivePolicy } from "../../../policy/live.ts";
import type { Policy } from "../../../policy/policy.ts";
import { oldAgentsLimits, type LeftBehind } from "../../../protocol/policy.ts";
import { nameOf } from "../../../roster/names.ts";
import type { CallId } from "../../context.ts";
import type { MemberReply } from "../../gather.ts";
import { isAwayAndVacant, isVacant, livingPeers } from "../../who-counts.ts";
import type { PendingReaders, PolicyContext, PolicyRoom, PublishRequest } from "./state.ts";

/** Returns null when other bolts have to be asked: the publish is then resumed with their answers, or refused. */
export function askReaders(
  room: PolicyRoom,
  call: CallId,
  request: PublishRequest,
  policy: Policy,
  ctx: PolicyContext,
): PendingReaders | null {
  const { world } = ctx;
  const bolts = livingPeers(world).filter((bolt) => !isAwayAndVacant(bolt, world));
  const pending: PendingReaders = {
    request,
    level: policyLevel(policy),
    takers: policy.plan === undefined ? null : [],
    bolts: [],
    unknown: [],
    agents: [],
    more: false,
  };
  for (let more = true; more && pending.agents.length < oldAgentsLimits.asked;) {
    const page = world.oldAgents(pending.level, pending.agents.length);
    pending.agents.push(...page.agents);
    more = pending.more = page.more;
  }
  if (bolts.length === 0) return pending;
  const question = { kind: "publish", bolts, request: { type: "peer-view" } } as const;
  if (ctx.gather(call, question, { type: "readers", from: new Map() })) room.readers.set(call, pending);
  return null;
}

/**
 * Takes one answer of a bolt; true when it is asked for more. `from` has no entry for a bolt that is asked for its
 * level, then the offset of the page of its old agents, and then null while it is asked whether it accepts this bolt.
 */
export function takeReader(
  room: PolicyRoom,
  call: CallId,
  from: Map<BoltId, number | null>,
  { bolt, reply: given }: MemberReply,
  ctx: PolicyContext,
): boolean {
  const pending = room.readers.get(call);
  if (pending === undefined) return false;
  const awaited = !from.has(bolt) ? "peer-view" : from.get(bolt) === null ? "rollout-reports" : "old-agents";
  // A reply out of turn counts as none. Otherwise a bolt that repeats itself would be asked forever.
  const reply = given?.type === awaited ? given : null;
  if (reply?.type === "rollout-reports") {
    if (reply.acceptsCaller) pending.takers?.push(bolt);
    return false;
  }
  if (reply === null && isVacant(bolt, ctx.world)) return false;
  const next = takeAnswer(pending, reply, nameOf(ctx.world, bolt), from.get(bolt) ?? 0);
  if (next !== null) {
    from.set(bolt, next);
    ctx.askAgain(call, bolt, { type: "agents-below", level: pending.level, from: next });
    return true;
  }
  if (reply?.type !== "old-agents" || pending.takers === null) return false;
  from.set(bolt, null);
  ctx.askAgain(call, bolt, { type: "rollout-reports", reports: [], wanted: [] });
  return true;
}

/**
 * Records one reply in `pending`. A bolt first replies with its own level (`peer-view`), and then with pages of its old
 * agents. Returns the offset of the next page to ask for; null when this bolt is done.
 */
function takeAnswer(pending: PendingReaders, reply: MemberReply["reply"], name: string, from: number): number | null {
  if (reply?.type === "peer-view") {
    if (reply.view.level >= pending.level) return 0;
    pending.bolts.push(name);
    return null;
  }
  if (reply?.type !== "old-agents") {
    pending.unknown.push(name);
    return null;
  }
  const { agents, more } = reply;
  pending.agents.push(...agents);
  if (!more) return null;
  // A bolt that has just started knows no agent's level. Those are counted apart, so that they crowd out no old agents.
  const isUnheard = agents.at(-1)?.level === null;
  const alike = pending.agents.filter(({ level }) => (level === null) === isUnheard);
  if (agents.length > 0 && alike.length < oldAgentsLimits.asked) return from + agents.length;
  pending.more = true;
  return null;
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
