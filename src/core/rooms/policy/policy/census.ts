/**
 * A publish that may drop resources tells the operator how many machines lose each. For that, this file lists the
 * machines of the whole spanner (the "census"). The local copy of another bolt's fleet can be minutes old, which
 * matters most in a small fleet, so bolts with few envoys are asked for them, page by page.
 *
 * For a bolt that has many envoys, is dead or does not answer, the local copy is used. Without a copy, the report names
 * the bolt as uncounted. Each machine is listed with whether its agent removes dropped cron jobs by itself, which
 * agents do from the software level `composedLevel` on.
 */
import { tokenPatternOf } from "../../../pattern/ephemeral.ts";
import type { FleetTree } from "../../../fleet-model/fleet-tree.ts";
import { append, firstTexts } from "../../../kernel/collections.ts";
import { eachInSlices, type Sliced } from "../../../kernel/slices.ts";
import type { Hostname } from "../../../pattern/hostname.ts";
import { changingMachinesInSlices } from "../../../policy/change-groups.ts";
import { allChangesInSlices } from "../../../policy/difference.ts";
import { leavingInSlices } from "../../../policy/leaving.ts";
import { tableOf } from "../../../policy/line-table.ts";
import { LivePolicy } from "../../../policy/live.ts";
import { composedLevel, type Policy } from "../../../policy/policy.ts";
import { allEnvoys, envoyPageMax, type EnvoyPosition } from "../../../protocol/envoys.ts";
import type { PeerRequest } from "../../../protocol/peer.ts";
import type { LeavingReport, MachinesReport, UnmatchedMachines } from "../../../protocol/policy.ts";
import { nameOf } from "../../../roster/names.ts";
import type { CallId } from "../../context.ts";
import type { MemberReply } from "../../gather.ts";
import type { Kept, PolicyWorld } from "../world.ts";
import type { Census, PolicyContext, PolicyRoom, PublishRequest } from "./state.ts";
import { peersInService } from "../../who-counts.ts";
import type { ListedFleet } from "../../../protocol/machines.ts";
import type { FleetRow } from "../../../fleet-model/fleet-row.ts";

/** A bolt with more envoys in its copy is not asked. */
const askedMax = 2_000;
const pagesMax = 20;

/** Returns null when other bolts have to be asked: the publish is then resumed with their answers, or refused. */
export function startCensus(
  room: PolicyRoom,
  call: CallId,
  request: PublishRequest,
  ctx: PolicyContext,
): Census | null {
  const { world } = ctx;
  const bolts = peersInService(world).filter((bolt) => (world.machines.at(bolt)?.size ?? 0) <= askedMax);
  const census: Census = { answered: new Set(), machines: new Map(), rows: new Map() };
  if (bolts.length === 0) return census;
  const question = { kind: "publish", bolts, request: pageAfter(null) } as const;
  if (ctx.gather(call, question, { type: "census" })) room.censuses.set(call, { ...request, census });
  return null;
}

function pageAfter(after: EnvoyPosition | null): PeerRequest {
  const query = {
    filter: allEnvoys,
    sort: "hostname",
    descending: false,
    after,
    limit: envoyPageMax,
    at: null,
  } as const;
  return { type: "envoys", query };
}

/** Takes one page of a bolt; true when it is asked for the next. */
export function takeCensusPage(
  room: PolicyRoom,
  call: CallId,
  { bolt, reply }: MemberReply,
  page: number,
  ctx: PolicyContext,
): boolean {
  const census = room.censuses.get(call)?.census;
  if (census === undefined || reply?.type !== "envoys") return false;
  const { rows, more, agents } = reply;
  for (const { hostname, envoy } of rows)
    census.machines.set(hostname, (agents?.get(envoy)?.level ?? composedLevel) >= composedLevel);
  for (const row of rows) append(census.rows, bolt, row);
  const last = rows.at(-1);
  if (!more) census.answered.add(bolt);
  if (!more || last === undefined || page >= pagesMax) return false;
  ctx.askAgain(call, bolt, pageAfter({ value: 0, hostname: last.hostname, envoy: last.envoy }));
  return true;
}

/** The machines of all bolts: by the answers of those that have named all of theirs, and else by the copies here. */
export function listedBy(census: Census | undefined, { machines }: PolicyWorld): readonly ListedFleet[] {
  return machines.fleets(census && new Map([...census.answered].map((bolt) => [bolt, census.rows.get(bolt) ?? []])));
}

/** The machines and policies of one moment. Nothing in it changes, so a report may read it for many slices. */
export interface Fleets extends Pick<PolicyWorld, "policy" | "rollout"> {
  readonly census: Census | undefined;
  readonly bolts: readonly { readonly name: string; readonly fleet: FleetTree | null }[];
  /** Rows of a fleet do not show the level of an agent, so a new one is assumed. This bolt knows its own old ones. */
  readonly oldAgents: ReadonlyMap<Hostname, number>;
  readonly ahead: Kept;
  readonly rivals: Kept;
}

export function fleetsOf(census: Census | undefined, world: PolicyWorld): Fleets {
  const oldAgents = census === undefined ? new Map<Hostname, number>() : oldAgentsOf(world);
  const bolts = listedBy(census, world).map(({ bolt, tree }) => ({ name: nameOf(world, bolt), fleet: tree }));
  return {
    census,
    bolts,
    oldAgents,
    ahead: world.ahead(),
    rivals: world.keptRivals(),
    policy: world.policy,
    rollout: world.rollout,
  };
}

function oldAgentsOf(world: PolicyWorld): ReadonlyMap<Hostname, number> {
  const levels = new Map<Hostname, number>();
  for (let from = 0; ;) {
    const page = world.oldAgents(composedLevel, from);
    for (const { hostname, level } of page.agents) if (level !== null) levels.set(hostname, level);
    // Agents of unknown level come last, and are not needed here.
    if (!page.more || page.agents.at(-1)?.level === null) return levels;
    from += page.agents.length;
  }
}

/** The machines of the bolts that answered, and of the copies of all others. */
export interface Counted {
  readonly fleets: Fleets;
  readonly hostnames: readonly Hostname[];
  /** The names of the bolts without either. */
  readonly uncounted: readonly string[];
}

export function* machinesOf(fleets: Fleets): Sliced<Counted> {
  const hostnames = new Set<Hostname>();
  for (const { rows } of fleets.bolts.flatMap(({ fleet }) => fleet?.chunks ?? [])) {
    for (const row of rows) hostnames.add(row.hostname);
    yield;
  }
  const uncounted = fleets.bolts.flatMap(({ name, fleet }) => (fleet === null ? [name] : []));
  return { fleets, hostnames: [...hostnames], uncounted: uncounted.toSorted() };
}

/** Reports the resources that leave the machines' policy; the field is absent when it is certain that none do. */
export function* leavingReport(
  { fleets, hostnames, uncounted }: Counted,
  next: Policy,
  isRollback: boolean,
): Sliced<{ readonly leaving?: LeavingReport }> {
  const { census, oldAgents, policy: live, rollout } = fleets;
  if (live === null) return {};
  // Going back to the base of a rollout takes nothing from the machines that have kept it.
  const base = rollout?.base?.policy;
  const isBack = base !== undefined && (yield* allChangesInSlices(base, next)).length === 0;
  const keepsBase = isBack ? yield* keepingBase(fleets) : () => false;
  const machines = new Map<Hostname, boolean>();
  yield* eachInSlices(hostnames, (one) => keepsBase(one) || machines.set(one, census?.machines.get(one) ?? true));
  for (const [hostname, level] of oldAgents) if (!keepsBase(hostname)) machines.set(hostname, level >= composedLevel);
  // A rollback makes the guards of the others revert. An ephemeral machine has none if it has booted on the candidate.
  const reverts = (hostname: Hostname): boolean => isBack && isRollback && tokenPatternOf(hostname) === null;
  const { stays, jobs } = yield* leavingInSlices(live, next, machines, reverts);
  return stays.count + jobs.count + uncounted.length === 0 ? {} : { leaving: { stays, jobs, uncounted } };
}

/** Reports which machines a policy changes. */
export function* machinesReport({ fleets, hostnames, uncounted }: Counted, next: Policy): Sliced<MachinesReport> {
  const keepsBase = yield* keepingBase(fleets);
  const onLive = { policy: fleets.policy?.policy ?? null, hostnames: [] as Hostname[] };
  const onBase = { policy: fleets.rollout?.base?.policy ?? null, hostnames: [] as Hostname[] };
  const { changing, equal } = yield* aheadOf(fleets, next);
  const ahead = new Set([...changing, ...equal]);
  yield* eachInSlices(hostnames, (one) => ahead.has(one) || (keepsBase(one) ? onBase : onLive).hostnames.push(one));
  const others = [onBase, { policy: next, hostnames: equal }, { policy: null, isAhead: true, hostnames: changing }];
  const holdings = [onLive, ...others.filter((one) => one.hostnames.length > 0)];
  return { ...(yield* changingMachinesInSlices(holdings, next)), uncounted };
}

/**
 * The machines that keep a later version or a rival, by whether the next policy gives them another catalog.
 * The own ones have shown theirs at a check-in. For those of other bolts, the last run tells.
 */
export function* aheadOf(
  { ahead, rivals, bolts, policy }: Fleets,
  next: Policy,
): Sliced<Readonly<Record<"changing" | "equal", Hostname[]>>> {
  const found = { changing: [] as Hostname[], equal: [] as Hostname[] };
  if (ahead.versions.length + rivals.versions.length === 0) return found;
  const keeps = ({ hostname, policyVersion, fingerprint }: FleetRow): boolean =>
    policyVersion > (policy?.version ?? 0) ||
    (rivals.versions.some(({ version }) => version === policyVersion) &&
      fingerprint !== policy?.fingerprintFor(hostname));
  const held = new Map<Hostname, string>();
  for (const { rows } of bolts.flatMap(({ fleet }) => fleet?.chunks ?? [])) {
    for (const row of rows) if (keeps(row)) held.set(row.hostname, row.fingerprint);
    yield;
  }
  for (const { hostname, fingerprint } of [...ahead.machines, ...rivals.machines]) held.set(hostname, fingerprint);
  const given = new LivePolicy(next, 0, "");
  for (const [hostname, fingerprint] of held) {
    (given.fingerprintFor(hostname) === fingerprint ? found.equal : found.changing).push(hostname);
    yield;
  }
  return found;
}

/** The test of whether a machine has run nothing later than the base of a rollout; false without one. */
function* keepingBase(fleets: Fleets): Sliced<(hostname: Hostname) => boolean> {
  if (fleets.rollout === null) return () => false;
  const past = new Set<Hostname>();
  for (const { rows } of fleets.bolts.flatMap(({ fleet }) => fleet?.chunks ?? [])) {
    for (const row of rows) if (isPastBase(row, fleets)) past.add(row.hostname);
    yield;
  }
  return (hostname) => !past.has(hostname);
}

function isPastBase(
  { policyVersion }: { readonly policyVersion: number },
  { rollout }: Pick<PolicyWorld, "rollout">,
): boolean {
  return rollout !== null && policyVersion > (rollout.staged.base?.version ?? 0);
}

/** A publish names so many machines without a line. */
const unmatchedNamed = 5;

/** Reports the machines that no line of a policy matches, first those that lose their line; absent without any. */
export function* unmatchedReport(
  { fleets, hostnames }: Counted,
  next: Policy,
): Sliced<{ readonly unmatched?: UnmatchedMachines }> {
  const lines = tableOf(next.lines);
  const all: Hostname[] = [];
  const losing: Hostname[] = [];
  yield* eachInSlices(hostnames, (name) => {
    if (lines.find(name) !== undefined) return;
    all.push(name);
    if (fleets.policy?.lineFor(name) !== undefined) losing.push(name);
  });
  if (all.length === 0) return {};
  const first = new Set([...firstTexts(losing, unmatchedNamed), ...firstTexts(all, unmatchedNamed)]);
  return { unmatched: { count: all.length, losing: losing.length, hostnames: [...first].slice(0, unmatchedNamed) } };
}
