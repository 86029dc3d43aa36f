/**
 * The machines of the whole spanner, for a publish that may take resources out of their policy (PO-23). The copy of
 * another bolt's fleet can be minutes old, which shows most in a small one; so bolts are asked unless they serve many.
 *
 *   each bolt --serves many, is dead, or no answer--> its copy counts; without one it is named
 *             --else--> asked for its envoys, page by page --last page--> done
 *   the last bolt is done --> the publish goes on
 */
import { isServedRow } from "../../fleet-model/fleet-row.ts";
import type { BoltId } from "../../kernel/id.ts";
import { ofMs } from "../../kernel/time.ts";
import type { Hostname } from "../../pattern/hostname.ts";
import { leavingOf } from "../../policy/leaving.ts";
import type { LivePolicy } from "../../policy/live.ts";
import type { Policy } from "../../policy/policy.ts";
import { composedLevel } from "../../policy/policy.ts";
import { allEnvoys, envoyPageMax } from "../../protocol/envoys.ts";
import type { EnvoyPosition } from "../../protocol/envoys.ts";
import type { LeavingReport } from "../../protocol/policy.ts";
import { nameOf } from "../../roster/names.ts";
import type { CallId, CallOutcome, World } from "../context.ts";
import type { Census, PolicyContext, PolicyContinuation, PolicyRoom, PublishRequest } from "./state.ts";

const timeout = ofMs(3_000);
/** A bolt with more envoys in its copy is not asked. */
const askedMax = 2_000;
const pagesMax = 20;

type Question = Extract<PolicyContinuation, { type: "census" }>;

/** Null: the answers are still to come. */
export function startCensus(
  room: PolicyRoom,
  call: CallId,
  request: PublishRequest,
  ctx: PolicyContext,
): Census | null {
  const { world } = ctx;
  const { members, fenced } = world.roster.view();
  const asked = members.filter(
    ({ id }) => id !== world.self && !fenced.has(id) && (world.fleetOf(id)?.size ?? 0) <= askedMax,
  );
  const census: Census = { open: asked.length, answered: new Set(), machines: new Map() };
  if (asked.length === 0) return census;
  room.censuses.set(call, { ...request, census });
  for (const { id } of asked) ask({ type: "census", call, bolt: id, page: 1 }, null, ctx);
  return null;
}

function ask(question: Question, after: EnvoyPosition | null, ctx: PolicyContext): void {
  const query = {
    filter: allEnvoys,
    sort: "hostname",
    descending: false,
    after,
    limit: envoyPageMax,
    at: null,
  } as const;
  ctx.call({ bolt: question.bolt }, { type: "envoys", query }, timeout, question);
}

/** Takes one answer. With the last one the publish can go on: it is returned, and forgotten here. */
export function onCensusPage(
  room: PolicyRoom,
  outcome: CallOutcome,
  question: Question,
  ctx: PolicyContext,
): PublishRequest | null {
  const request = room.censuses.get(question.call);
  const census = request?.census;
  if (request === undefined || census === undefined) return null;
  if (outcome.ok && outcome.reply.type === "envoys") {
    const { rows, more, agents } = outcome.reply;
    for (const { hostname, envoy } of rows)
      census.machines.set(hostname, (agents?.get(envoy)?.level ?? composedLevel) >= composedLevel);
    const last = rows.at(-1);
    if (!more) census.answered.add(question.bolt);
    else if (last !== undefined && question.page < pagesMax) {
      ask({ ...question, page: question.page + 1 }, { value: 0, hostname: last.hostname, envoy: last.envoy }, ctx);
      return null;
    }
  }
  if (--census.open > 0) return null;
  room.censuses.delete(question.call);
  return request;
}

/** What leaves the machines that were found; nothing when that is known to be nothing. */
export function leavingReport(
  census: Census,
  live: LivePolicy,
  next: Policy,
  world: World,
): { readonly leaving?: LeavingReport } {
  const machines = new Map<Hostname, boolean>(census.machines);
  const uncounted: BoltId[] = [];
  for (const { id } of world.roster.view().members) {
    if (census.answered.has(id)) continue;
    const fleet = world.fleetOf(id);
    if (fleet === null) uncounted.push(id);
    for (const { rows } of fleet?.chunks ?? [])
      for (const row of rows)
        if (isServedRow(row) && !census.machines.has(row.hostname)) machines.set(row.hostname, true);
  }
  for (let [from, more] = [0, true]; more;) {
    const page = world.oldAgents(from);
    for (const { hostname, level } of page.agents) if (level !== null) machines.set(hostname, level >= composedLevel);
    // The unheard ones come last.
    [from, more] = [from + page.agents.length, page.more && page.agents.at(-1)?.level !== null];
  }
  const { stays, jobs } = leavingOf(live, next, machines);
  if (stays.count + jobs.count + uncounted.length === 0) return {};
  return { leaving: { stays, jobs, uncounted: uncounted.map((id) => nameOf(world, id)).toSorted() } };
}
