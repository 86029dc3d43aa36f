/** Checks lists of envoys, their counts and single envoys (P4, P5). */
import { comparePlacements, isSamePlacement } from "../../../src/core/fleet-model/placement.ts";
import { policyStates } from "../../../src/core/fleet-model/policy-state.ts";
import { drifts, statuses } from "../../../src/core/fleet-model/run-codec.ts";
import { compareText } from "../../../src/core/kernel/collections.ts";
import type { BoltId, EnvoyId } from "../../../src/core/kernel/id.ts";
import { envoyPageMax, type EnvoyFilter, type EnvoyReport, type EnvoySort } from "../../../src/core/protocol/envoys.ts";
import type { Concern } from "../../invariants/violation.ts";
import type { SimProcess } from "../../world/process.ts";
import {
  factsOf,
  fitsFilter,
  healthAt,
  mayBeRemoved,
  mayLinger,
  whereaboutsOf,
  startUsOf,
  wasTakenOut,
  type Evidence,
  type FilterInputs,
  type Whereabouts,
} from "./fleet-truth.ts";
import type { KeyHistory } from "../machines/key-history.ts";
import { isShownAs, shownFacts } from "./machine-facts.ts";
import { judgePolicyState, policyStateBy } from "./policy-states.ts";
import { judgePresence } from "./presence.ts";
import { judgesInCalm, lastOf, readingsOf, walksOf, type Reading, type ReadingOf, type Walk } from "./readings.ts";
import { judgeAfterOrders, judgeCopies, judgeSources, knownUpTo, type Sourced } from "./sources.ts";
import type { Span } from "../../world/calm.ts";

/** What some answers claim to know: each bolt up to its own moment, and so all of them from `fromUs`. */
export interface View extends Span {
  readonly server: SimProcess;
  readonly known: ReadonlyMap<BoltId, number>;
  readonly names: ReadonlyMap<BoltId, string>;
  /** The policy by which all of them were made; null for none, undefined if there were several. */
  readonly policy: Reading["policy"];
}

export function viewOf(evidence: Evidence, readings: Walk<Sourced>): View {
  const known = knownUpTo(evidence, readings);
  const { server, toUs } = lastOf(readings);
  const names = new Map(readings.flatMap(({ answer }) => answer.bolts.map(({ bolt, name }) => [bolt, name] as const)));
  const policy = readings.every((one) => one.policy === readings[0].policy) ? readings[0].policy : undefined;
  return { server, known, names, policy, fromUs: Math.min(readings[0].fromUs, ...known.values()), toUs };
}

/** The standing of a machine since the moment up to which its bolt is known; null if the view lacks that bolt. */
export function standingIn(evidence: Evidence, machine: KeyHistory, { known, toUs }: View): Whereabouts | null {
  const bolt = machine.sessions.findLast(({ fromUs }) => fromUs < toUs)?.server.id;
  const fromUs = bolt === undefined ? undefined : known.get(bolt);
  if (fromUs === undefined) return null;
  return whereaboutsOf(evidence, machine, { fromUs, toUs });
}

function factsIn({ policy }: View, standing: Whereabouts): FilterInputs {
  const { session, run } = standing;
  return {
    ...factsOf(standing),
    policyState: policyStateBy(policy, session.hostname, run === null ? "" : run?.fingerprint),
  };
}

/** Whether no other bolt of the view can have a row of this machine. */
function isSettled(evidence: Evidence, { machine, session }: Whereabouts, view: View): boolean {
  const isNew = session.fromUs >= view.fromUs && session.placement.generation > 1;
  return !isNew && !mayLinger(evidence, machine, view);
}

/** The least and the most rows that a true answer can have of the machines that pass a test. */
export function boundsOf(
  evidence: Evidence,
  view: View,
): (passes: (standing: Whereabouts) => boolean | undefined) => { readonly least: number; readonly most: number } {
  const sure: Whereabouts[] = [];
  let unsure = evidence.scene.machines.hasAllMachines() ? 0 : Infinity;
  for (const machine of evidence.scene.machines.known.values()) {
    if (machine.knownUs > view.toUs + 60_000_000) continue;
    if (wasTakenOut(evidence, machine, view.fromUs) && !mayLinger(evidence, machine, view)) continue;
    const standing = standingIn(evidence, machine, view);
    if (standing !== null && isSettled(evidence, standing, view) && !mayBeRemoved(evidence, machine, view))
      sure.push(standing);
    else unsure += machine.sessions.length + 1;
  }
  return (passes) => {
    const verdicts = sure.map(passes);
    const least = verdicts.filter((one) => one === true).length;
    return { least, most: unsure + verdicts.filter((one) => one !== false).length };
  };
}

export function judgeEnvoyReadings(evidence: Evidence, readings: readonly Reading[]): void {
  const pages = readingsOf(readings, "envoys", "envoys");
  const counts = readingsOf(readings, "envoy-counts", "envoy-counts");
  /** An answer at a vector is as old as the one that gave the vector. */
  const viewAt = (walk: Walk<Sourced>): View | null => {
    const at = walk[0].request.at ?? null;
    if (at === null) return viewOf(evidence, walk);
    const origin = [...pages, ...counts].find(({ request, answer }) => request.at === null && answer.vector === at);
    if (origin === undefined) return null;
    const view = viewOf(evidence, [origin, ...walk]);
    judgeAtVector(evidence, origin, walk);
    return { ...view, toUs: Math.max(view.toUs, origin.toUs) };
  };
  for (const page of pages) {
    const { readPreference, offset, filter, at } = page.request;
    judgeSources(evidence, "P5", page);
    const { envoys, lastSeen, roughlySeen = [], agents } = page.answer;
    const known = knownUpTo(evidence, [page]);
    for (const row of envoys)
      judgePresence(evidence, page, known, row, {
        seenMs: lastSeen?.[row.envoy] ?? null,
        isRough: roughlySeen.includes(row.envoy),
        agent: agents?.get(row.envoy),
      });
    for (const row of envoys) judgePolicyState(evidence.scene, page, row);
    if (at === null) for (const row of envoys) judgeFacts(evidence, row, viewOf(evidence, [page]));
    judgeCopies(
      evidence,
      page,
      offset === null && filter.facts === undefined ? readPreference : { ...readPreference, source: "local" },
    );
  }
  for (const walk of walksOf(pages, ({ answer }) => answer.next)) {
    const view = viewAt(walk);
    if (view !== null) judgeWalk(evidence, walk, view);
  }
  for (const reading of counts) {
    judgeSources(evidence, "P5", reading);
    judgeAfterOrders(evidence, reading);
    const view = viewAt([reading]);
    for (const page of pages) if (page.fromUs === reading.fromUs) judgeAgreement(evidence, reading, page);
    if (view !== null) judgeCounts(evidence, reading, view);
  }
  for (const reading of readingsOf(readings, "envoy-show", "envoy")) judgeShown(evidence, reading);
  for (const reading of readingsOf(readings, "envoy-show", "refused")) judgeUnknown(evidence, reading);
}

/** The ten minutes for which a list is kept, less a margin for clocks that drift. */
const keptUs = 540_000_000;
/** A larger fleet may change so much that a bolt drops earlier versions of its list sooner. */
const smallFleet = 100;

/** Any bolt gives the same list again for ten minutes. A count or an offset needs the version in the bolt's own copies. */
function judgeAtVector({ scene, calm }: Evidence, origin: Sourced, walk: Walk<Sourced>): void {
  const isOfCopies = origin.answer.bolts.every(({ bolt, source }) => source !== "live" || bolt === origin.server.id);
  for (const { server, request, answer, toUs, areAllThere } of walk) {
    const fail = (text: string): void => scene.fail("P5", server, `an answer at a vector ${text}`);
    const isKept = toUs - origin.fromUs < keptUs && calm.holds({ fromUs: origin.fromUs, toUs }, "members");
    // The copies that gave the vector were a few heartbeats old already.
    const isAtAuthors = toUs - origin.fromUs < keptUs - 8 * calm.heartbeatUs && origin.areAllThere && areAllThere;
    const mayAsk = request.type === "envoys" && (request.offset ?? null) === null;
    const isAtHand = (server === origin.server && isOfCopies) || (mayAsk && isAtAuthors);
    const isDue = isAtHand && isKept && scene.world.envoys.length < smallFleet;
    if (scene.judges("P5 a list at a vector is still kept", isDue) && !answer.complete)
      fail("is partial within ten minutes");
    const given = new Map(origin.answer.bolts.map(({ bolt, version }) => [bolt, JSON.stringify(version)]));
    if (answer.bolts.some(({ bolt, version }) => version !== null && given.get(bolt) !== JSON.stringify(version)))
      fail("has another version");
    const isLater = ({ envoy, lastRunMs }: EnvoyReport): boolean => {
      const machine = scene.machines.known.get(envoy);
      return machine !== undefined && startUsOf(machine, { startedMs: lastRunMs }) > origin.toUs;
    };
    if (answer.envoys?.some(isLater)) fail("has a later run");
  }
}

interface Place {
  readonly value: number;
  readonly hostname: string;
  readonly envoy: EnvoyId;
}

function valueOf(sort: EnvoySort, facts: FilterInputs, lastRunMs: number | undefined): number | undefined {
  const { status, drift, reachability } = facts;
  switch (sort) {
    case "hostname":
      return 0;
    case "status":
      return status ? statuses.indexOf(status) : undefined;
    case "drift":
      return drift ? drifts.indexOf(drift) : undefined;
    case "reachability":
      return reachability ? Number(reachability === "offline") : undefined;
    case "policy":
      return facts.policyVersion ?? undefined;
    case "last-run":
      return lastRunMs;
  }
}

function judgeWalk(evidence: Evidence, walk: Walk<ReadingOf<"envoys", "envoys">>, view: View): void {
  const { filter, sort, descending, offset, limit } = walk[0].request;
  const fail = (text: string, concern?: Concern): void =>
    evidence.scene.fail("P5", view.server, `a list of envoys ${text}`, concern);
  const compare = (a: Place, b: Place): number =>
    (descending ? -1 : 1) * (a.value - b.value || compareText(a.hostname, b.hostname) || compareText(a.envoy, b.envoy));
  const placeOf = (standing: Whereabouts): Place | null => {
    const value = valueOf(sort, factsOf(standing), standing.run === null ? 0 : standing.run?.startedMs);
    return value === undefined
      ? null
      : { value, hostname: standing.session.hostname, envoy: standing.machine.agent.id };
  };
  const rows = walk.flatMap(({ answer }) => answer.envoys);
  const places = rows.map((row) => ({ ...row, value: valueOf(sort, row, row.lastRunMs) ?? 0 }));
  if (walk.some(({ answer }) => answer.envoys.length > Math.min(Math.max(1, limit), envoyPageMax)))
    fail("has a page beyond its limit");
  if (places.some((place, at) => at > 0 && compare(places[at - 1] ?? place, place) >= 0)) fail("is out of order");
  if (rows.some((row) => fitsFilter(filter, { ...row, machineFacts: shownFacts(row) }) === false))
    fail("has a row that its filter rules out");
  const listed = Map.groupBy(rows, ({ envoy }) => envoy);
  const isPlain = sort === "hostname" && Object.values(filter).every((value) => value === null);
  for (const row of rows) judgeRow(evidence, row, view, isPlain);
  // One page from the copies of one bolt is of one moment, at which that bolt can tell the highest row of each machine.
  const [{ request, answer: page }] = walk;
  const isOfCopies = page.bolts.every(({ bolt, source }) => bolt === view.server.id || source !== "live");
  const isRanked = walk.length === 1 && request.at === null && isOfCopies;
  if (isRanked && listed.size < rows.length) fail("from its own copies has a machine twice");
  const [first] = places;
  const last = lastOf(walk).answer.next === null ? null : places.at(-1);
  for (const machine of evidence.scene.machines.known.values()) {
    const standing = standingIn(evidence, machine, view);
    const place = standing && placeOf(standing);
    if (standing === null || place === null) continue;
    const times = listed.get(place.envoy)?.length ?? 0;
    if (times > 1 && (isPlain ? machine.hostnames.size === 1 : isSettled(evidence, standing, view)))
      fail(`has ${place.hostname} twice`);
    else evidence.scene.judges("P5 no move lists a machine twice", times <= 1, "listed-twice", [machine.agent]);
    const isAfterStart = (offset ?? 0) === 0 || (first !== undefined && compare(first, place) <= 0);
    const isBeforeEnd = last === null || (last !== undefined && compare(place, last) <= 0);
    const isDue = isAfterStart && isBeforeEnd && fitsFilter(filter, factsIn(view, standing)) === true;
    if (times === 0 && isDue && !isOutranked(standing) && !mayBeRemoved(evidence, machine, view))
      fail(`lacks ${place.hostname}`, "completeness");
  }
  if (isPlain && (offset ?? 0) === 0 && last === null) judgeMoving(evidence, walk, view, listed);
  if (offset === null) return;
  const { least, most } = boundsOf(
    evidence,
    view,
  )((standing) => {
    const fits = fitsFilter(filter, factsIn(view, standing));
    const place = placeOf(standing);
    return fits && (first === undefined || (place === null ? undefined : compare(place, first) < 0));
  });
  if (least > offset || (first !== undefined && most < offset)) fail("does not begin at its offset");
}

/** A whole list by hostname has each machine once, also one that was handed over meanwhile. */
function judgeMoving(
  evidence: Evidence,
  walk: Walk<Sourced>,
  view: View,
  listed: ReadonlyMap<EnvoyId, readonly EnvoyReport[]>,
): void {
  const { scene, calm } = evidence;
  const { bolt = null, at = null } = walk[0].request;
  const lately = { fromUs: view.fromUs - 8 * calm.heartbeatUs, toUs: view.toUs };
  if (bolt !== null || at !== null) return;
  const isDue = calm.isClear(lately, "servers") && walk.every(({ areAllThere }) => areAllThere);
  if (!scene.judges("P5 all bolts were sound during a list", isDue)) return;
  for (const machine of scene.machines.known.values()) {
    const before = machine.sessions.findLast(({ fromUs }) => fromUs < view.fromUs);
    const after = machine.sessions.find(({ toUs }) => toUs > view.toUs);
    if (before === undefined || after === undefined || machine.hostnames.size > 1 || machine.enrolledUs > before.fromUs)
      continue;
    const isKnown = view.known.has(before.server.id) && view.known.has(after.server.id);
    const isUndisturbed =
      isKnown &&
      !machine.agent.departures.hasAnySince(before.toUs) &&
      !mayLinger(evidence, machine, view) &&
      calm.isClear({ fromUs: before.toUs, toUs: view.toUs }, "servers");
    if (!scene.judges("P5 no fault has disturbed a listed machine's move", isUndisturbed)) continue;
    const times = listed.get(machine.agent.id)?.length ?? 0;
    if (times !== 1)
      scene.fail("P5", view.server, `a list of envoys has ${before.hostname} ${times} times while it moves`);
  }
}

/** Whether the agent was restored to a placement below one that it had, so that another bolt's row counts. */
function isOutranked({ machine, session }: Whereabouts): boolean {
  const earlier = machine.sessions.slice(0, machine.sessions.indexOf(session));
  return earlier.some(({ placement }) => comparePlacements(placement, session.placement) > 0);
}

/** `isMerged`: the answer had the rows of all bolts side by side, and so could tell which is the newest. */
function judgeRow(evidence: Evidence, row: EnvoyReport, view: View, isMerged: boolean): void {
  const { scene } = evidence;
  const fail = (promise: "P4" | "P5", text: string): void =>
    scene.fail(promise, view.server, `shows ${row.hostname} ${text}`);
  const machine = scene.machines.known.get(row.envoy);
  if (machine === undefined) return scene.machines.hasAllMachines() ? judgeStranger(evidence, row, view) : undefined;
  const fromUs = view.known.get(row.bolt) ?? 0;
  if (wasTakenOut(evidence, machine, fromUs) && !mayLinger(evidence, machine, view))
    fail("P5", "after it was taken out");
  if (
    row.lastRun > 0 &&
    scene.machines.hasAllRuns() &&
    !machine.made.some(
      (run) =>
        run.startedMs === row.lastRunMs &&
        run.fingerprint === row.fingerprint &&
        run.policyVersion === row.policyVersion,
    )
  )
    fail("P4", "with a run that it never made");
  const health = healthAt(evidence, machine, row);
  if (health !== null && (row.status !== health.status || row.drift !== (health.drift ?? row.drift)))
    fail("P4", `as ${row.status} with drift ${row.drift}, which its runs were not`);
  const standing = standingIn(evidence, machine, view);
  if (standing === null || isOutranked(standing)) return;
  const { session, run, status, drift, reachability } = standing;
  if (!isSamePlacement(session.placement, { ...row, owner: row.bolt })) {
    const hasSettled = isMerged ? machine.hostnames.size === 1 : isSettled(evidence, standing, view);
    if (scene.judges("P5 the placement of a machine has settled", hasSettled, "listed-twice", [machine.agent]))
      fail("P5", `at ${row.boltName}, under another placement than ${session.server.name} serves`);
    return;
  }
  if (row.hostname !== session.hostname || row.boltName !== view.names.get(row.bolt)) fail("P5", "under a wrong name");
  if (row.moving !== undefined) fail("P5", "as moving, although it has arrived");
  if (row.duplicate !== undefined && !machine.isShared && machine.restarts.length === 0) fail("P5", "as a duplicate");
  if (run !== undefined && (row.lastRun !== (run?.number ?? 0) || row.lastRunMs !== (run?.startedMs ?? 0)))
    fail("P4", "with another run than the last that it reported");
  else if (status !== undefined && row.status !== status) fail("P4", `as ${row.status}, and it is ${status}`);
  else if (drift !== undefined && row.drift !== drift) fail("P4", `with drift ${row.drift}, and it has ${drift}`);
  if (reachability !== undefined && row.reachability !== reachability)
    fail("P4", `as ${row.reachability}, and it is not`);
}

/** A bolt may have stored an enrollment and died before its answer, so a machine need not have had a reply. */
function judgeStranger({ scene }: Evidence, row: EnvoyReport, { server }: View): void {
  if (!scene.world.envoys.some(({ id }) => id === row.envoy))
    scene.fail("P5", server, "shows a machine that there is not");
}

function judgeFacts(evidence: Evidence, row: EnvoyReport, view: View): void {
  const machine = evidence.scene.machines.known.get(row.envoy);
  if (machine === undefined || !evidence.scene.judges("P4 one machine has a key", !machine.isShared)) return;
  const shown = shownFacts(row);
  const standing = standingIn(evidence, machine, view);
  const sure = standing?.session.server.id === row.bolt ? standing.machineFacts : undefined;
  if (sure !== undefined && !isShownAs(sure, shown))
    evidence.scene.fail("P4", view.server, `shows ${shown === null ? "no" : "outdated"} facts of ${row.hostname}`);
  if (shown !== null && !machine.agent.allFacts.some((facts) => isShownAs(facts, shown)))
    evidence.scene.fail("P4", view.server, `shows facts that ${row.hostname} never had`);
}

function judgeCounts(
  evidence: Evidence,
  { request, answer }: ReadingOf<"envoy-counts", "envoy-counts">,
  view: View,
): void {
  const bounds = boundsOf(evidence, view);
  const judge = (count: number, choice: Partial<EnvoyFilter>): void => {
    const { least, most } = bounds((standing) => fitsFilter({ ...request.filter, ...choice }, factsIn(view, standing)));
    const by = Object.keys(choice).map((field) => `, by ${field}`);
    if (count < least || count > most)
      evidence.scene.fail(
        "P5",
        view.server,
        `counts ${count} envoys where there are ${least} to ${most}${by.join("")}`,
      );
  };
  judge(answer.total, {});
  const { facts = [], groups = [], others = answer.total } = answer.by ?? {};
  for (const { values, count } of groups) {
    const { least, most } = bounds((standing) => {
      const own = standing.machineFacts;
      const isAlike = own && facts.every((fact, at) => own[fact] === values[at]);
      const fits = fitsFilter(request.filter, factsIn(view, standing));
      return isAlike === false || fits === false ? false : isAlike && fits;
    });
    if (count < least || count > most)
      evidence.scene.fail(
        "P5",
        view.server,
        `counts ${count} envoys with ${values.join(" ")} where there are ${least} to ${most}`,
      );
  }
  if (groups.reduce((sum, { count }) => sum + count, others) !== answer.total)
    evidence.scene.fail("P5", view.server, "counts by facts do not add up to the total");
  for (const status of statuses) judge(answer.status[status], { status });
  for (const drift of drifts) judge(answer.drift[drift], { drift });
  for (const reachability of ["online", "offline"] as const) judge(answer.reachability[reachability], { reachability });
  for (const policyState of policyStates) judge(answer.policyState[policyState] ?? 0, { policyState });
  for (const field of ["status", "drift", "reachability", "policyState"] as const) {
    const chosen = Object.entries(answer[field]).filter(([value]) =>
      [request.filter[field] ?? value].flat().includes(value),
    );
    if (chosen.reduce((sum, [, count]) => sum + count, 0) !== answer.total)
      evidence.scene.fail("P5", view.server, `counts by ${field} do not add up to the total`);
  }
}

/** A count may have a machine twice, but lacks none that a list from the same copies has. */
function judgeAgreement(
  { scene }: Evidence,
  counted: ReadingOf<"envoy-counts", "envoy-counts">,
  page: ReadingOf<"envoys", "envoys">,
): void {
  const choiceOf = ({ server, request, answer, toUs }: typeof counted | typeof page): string =>
    JSON.stringify([server.name, toUs, request.bolt, request.filter, request.at, answer.vector]);
  if (page.request.offset === null || choiceOf(counted) !== choiceOf(page)) return;
  const { total } = counted.answer;
  const { length } = page.answer.envoys;
  if (total < length) scene.fail("P5", page.server, `counts ${total} envoys, and lists ${length} from the same copies`);
}

function judgeShown(evidence: Evidence, reading: ReadingOf<"envoy-show", "envoy">): void {
  const { server, request, answer } = reading;
  const text = request.envoy.toLowerCase();
  judgeSources(evidence, "P5", reading);
  judgeCopies(evidence, reading, request.readPreference);
  judgePresence(evidence, reading, knownUpTo(evidence, [reading]), answer.envoy, {
    ...answer,
    isRough: answer.isRoughlySeen === true,
    agent: answer.agent,
  });
  const { source, maxAgeMs } = request.readPreference;
  const isOfCopy = answer.bolts.some((one) => one.bolt === answer.envoy.bolt && one.source !== "live" && !one.isFinal);
  if (
    source === null &&
    maxAgeMs === null &&
    judgesInCalm(evidence.scene, "P5 one machine is shown by its own bolt", reading) &&
    isOfCopy
  )
    evidence.scene.fail("P5", server, "shows one envoy from a copy, although its bolt would answer");
  judgePolicyState(evidence.scene, reading, answer.envoy);
  judgeFacts(evidence, answer.envoy, viewOf(evidence, [reading]));
  judgeRow(evidence, answer.envoy, viewOf(evidence, [reading]), true);
  if (answer.envoy.hostname !== text && !(text.length >= 10 && answer.envoy.envoy.startsWith(text)))
    evidence.scene.fail("P5", server, "shows another envoy than was asked for");
}

function judgeUnknown(evidence: Evidence, reading: ReadingOf<"envoy-show", "refused">): void {
  if (reading.answer.refusal.code !== "ENVOY_UNKNOWN") return;
  const text = reading.request.envoy.toLowerCase();
  for (const machine of evidence.scene.machines.known.values()) {
    const standing = whereaboutsOf(evidence, machine, reading);
    if (standing === null || !reading.members.includes(standing.session.server.id) || isOutranked(standing)) continue;
    if (!evidence.scene.judges("P5 an unknown machine is not removed", !mayBeRemoved(evidence, machine, reading)))
      continue;
    if (standing.session.hostname === text || (text.length >= 10 && machine.agent.id.startsWith(text)))
      evidence.scene.fail("P5", reading.server, `says that no bolt serves ${standing.session.hostname}, and one does`);
  }
}
