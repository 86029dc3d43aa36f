/**
 * Checks which bolt serves an agent. An agent gets policies only from the owner in its placement, and at the end exactly
 * one bolt serves it (I1). The placement on an agent's disk never falls (I5). The checks look at the agents' disks, the
 * bolts' records and answers in transit, never at status reports. In the parameters, `healthy` are the bolts that run
 * at the end of the scenario, and `all` includes those that are off.
 */
import type { Bolt } from "../../src/core/bolt/bolt.ts";
import { adoptedBy, comparePlacements, isSamePlacement, type Placement } from "../../src/core/fleet-model/placement.ts";
import { placementOf, type EnvoyRecord } from "../../src/core/fleet-model/record.ts";
import type { BoltId } from "../../src/core/kernel/id.ts";
import { hasDeparted } from "../../src/core/roster/view.ts";
import type { SimEnvoy } from "../world/envoy.ts";
import type { SimProcess } from "../world/process.ts";
import { usualForgetAfter } from "../../src/core/protocol/ephemeral.ts";
import { membersAmong, type Facts } from "./facts.ts";
import { report, type End, type Finding, type Oracle, type Stage } from "./oracle.ts";
import { Addresses } from "./addresses.ts";
import type { Side } from "../world/sides.ts";

/** The number of check-in intervals within which a healthy agent is served again. */
const servedWithin = 3;
/** The time for which a running server that is no member has an agent wait. */
const outsiderWaitUs = 30_000_000;
/** An agent makes each wait up to a tenth longer. */
export const agentJitter = 1.1;

export class Placements implements Oracle {
  readonly #stage: Stage;
  readonly #facts: Facts;
  readonly #addresses = new Addresses();
  readonly #highest = new Map<SimEnvoy, Placement>();

  constructor(stage: Stage, facts: Facts) {
    this.#stage = stage;
    this.#facts = facts;
  }

  onPlaceSaved(envoy: SimEnvoy): void {
    const held = envoy.placement();
    if (held === null) return;
    const highest = this.#highest.get(envoy);
    this.#highest.set(envoy, held);
    if (highest !== undefined && comparePlacements(held, highest) < 0)
      this.#stage.fail("I5", null, `${envoy.hostname} has stored an earlier placement than it had`, "safety");
  }

  onAgentRestored(envoy: SimEnvoy): void {
    this.#highest.delete(envoy);
  }

  onServing(envoy: SimEnvoy, by: SimProcess): void {
    report(this.#stage, by, servingFindings(envoy, by), "authority");
  }

  check(): void {
    this.#addresses.look(this.#stage.world);
  }

  atEnd({ sides, quietUs, hasClones }: End): void {
    const { envoys, loop, processes } = this.#stage.world;
    for (const side of sides) {
      const due = this.#dueAmong(side, quietUs);
      report(this.#stage, null, unservedFindings(due, side.servers, loop.nowUs, quietUs, processes));
    }
    if (!hasClones) return;
    // While two servers run with one key, every other member still serves its machines.
    const running = processes.filter((server) => server.isUp());
    const sole = membersAmong(running).filter((member) => !this.#facts.hasClone(member));
    const due = envoys.filter((envoy) => sole.some(({ id }) => id === envoy.placement()?.owner));
    report(this.#stage, null, unservedFindings(due, running, loop.nowUs, quietUs, processes));
  }

  /** The machines that can find a bolt. A limitation is named only for a machine that it has really left unserved. */
  #dueAmong({ servers, machines }: Side, quietUs: number): SimEnvoy[] {
    const { judges, world } = this.#stage;
    const { envoys, loop, processes } = world;
    const wereOut = this.#facts.everOut();
    return machines.filter((envoy) => {
      // `unservedFindings` asks less for these two kinds of machines.
      judges("I1 a machine waits for no operator", !waitsByRule(envoy, envoys, servers), "machine-unconfirmed", [
        envoy,
      ]);
      judges("I1 a machine has kept its hostname", !hasLostItsName(envoy, servers), "hostname-taken", [envoy]);
      const knowsNoMember = isStranded(envoy, servers, wereOut);
      if (knowsNoMember || knowsOnlyClones(envoy, processes)) {
        const isUnserved = unservedFindings([envoy], servers, loop.nowUs, quietUs, processes).length > 0;
        const limitation = knowsNoMember ? "agent-knows-no-member" : "agent-at-clone";
        return judges("I1 a machine knows the way to a member", false, isUnserved ? limitation : undefined, [envoy]);
      }
      // A running machine that knows no address has lost its servers, however soon the run ends.
      const knowsAddress = !this.#addresses.haveAllChanged(envoy, servers, world);
      const limitation = envoy.isHealthy() ? "all-addresses-changed" : undefined;
      return judges("I1 a machine knows the way to a member", knowsAddress, limitation, [envoy]);
    });
  }
}

/** Checks a served check-in, before its answer leaves. */
export function servingFindings({ id, saved, hostname }: SimEnvoy, by: SimProcess): Finding[] {
  if (saved === null) return [["I1", `serves ${hostname}, which holds no placement`]];
  const held = saved.receipt.message.placement;
  const found: Finding[] = [];
  const record = by.bolt()?.ledger.get(id)?.record;
  if (held.owner !== by.id) found.push(["I1", `serves ${hostname}, whose placement names another bolt`]);
  if (record === undefined || !isSamePlacement(placementOf(record), held)) {
    found.push(["I1", `serves ${hostname} by another placement than the agent holds`]);
  }
  return found;
}

/** Checks all agents after `quietUs` without steps. */
export function unservedFindings(
  envoys: readonly SimEnvoy[],
  healthy: readonly SimProcess[],
  nowUs: number,
  quietUs: number,
  all: readonly SimProcess[] = healthy,
): Finding[] {
  return envoys.flatMap((envoy): Finding[] => {
    // An agent that never enrolled has no placement.
    if (envoy.saved === null || !envoy.isHealthy() || isTakenOut(envoy, healthy, all)) return [];
    if (hasLostItsName(envoy, healthy)) return [];
    if (waitsByRule(envoy, envoys, healthy)) {
      const [willing] = answersTo(envoy, envoys, healthy).willing;
      if (willing === undefined || quietUs <= roundUs(envoy, healthy)) return [];
      return [["I1", `${envoy.hostname} still waits to be admitted, and ${willing.name} would take it`]];
    }
    const by = servingBolts(envoy, healthy);
    const names = by.map(({ name }) => name).join(", ");
    if (by.length !== 1) return [["I1", `${envoy.hostname} is served by ${names === "" ? "nobody" : names}`]];
    const genesis = by[0]?.bolt()?.roster.view().genesis;
    if (genesis !== envoy.saved.receipt.message.genesis) {
      return [["I1", `${envoy.hostname} is enrolled in another spanner than ${names}, which serves it`]];
    }
    const dueUs = servedWithin * (envoy.interval ?? Infinity);
    const sinceUs = envoy.servedMs === null ? Infinity : nowUs - envoy.servedMs * 1_000;
    if (quietUs <= dueUs || sinceUs <= dueUs) return [];
    return [["I1", `${envoy.hostname} belongs to ${names} and has not been served for three intervals`]];
  });
}

/** Whether some bolt has to serve the agent. */
export function isOwedService(
  envoy: SimEnvoy,
  envoys: readonly SimEnvoy[],
  healthy: readonly SimProcess[],
  all: readonly SimProcess[],
): boolean {
  return (
    envoy.isHealthy() &&
    !isTakenOut(envoy, healthy, all) &&
    !waitsByRule(envoy, envoys, healthy) &&
    !hasLostItsName(envoy, healthy)
  );
}

/**
 * Whether the agent knows no bolt that is still a member, while one of those was fenced, was removed until a cut
 * undid that, or was admitted after the agent's fallback list was signed. Such bolts are on no list, so only
 * `vigo enroll --again` helps then. The same holds if its bolt was removed, and its spanner has no member left.
 */
export function isStranded({ saved }: SimEnvoy, healthy: readonly SimProcess[], wereOut: ReadonlySet<BoltId>): boolean {
  if (saved === null || saved.fallback === null) return false;
  const known = [saved.receipt.message.placement.owner, ...saved.fallback.message.endpoints.map(({ bolt }) => bolt)];
  const members = membersAmong(healthy);
  const { genesis, placement } = saved.receipt.message;
  // A spanner that is founded anew takes in only the machines that its founder had.
  if (members.length > 0 && members.every((one) => one.genesis() !== genesis && one.id !== placement.owner))
    return wereOut.has(placement.owner);
  const { rank } = saved.fallback.message;
  const isUnlisted = (member: SimProcess): boolean => wereOut.has(member.id) || admissionRank(member) > rank;
  return !members.some(({ id }) => known.includes(id)) && members.some(isUnlisted);
}

function admissionRank(member: SimProcess): number {
  const roster = member.bolt()?.roster;
  const row = roster?.view().byId.get(member.id)?.admittedBy;
  return row === undefined ? 0 : (roster?.get(row)?.message.rank ?? 0);
}

/**
 * The machines whose fate may hang on the servers `apart`: those of no healthy bolt, those that a healthy bolt has on
 * record as theirs, and all that share a key or a hostname with one of these.
 */
export function machinesApart(
  envoys: readonly SimEnvoy[],
  healthy: readonly SimProcess[],
  apart: readonly SimProcess[],
): ReadonlySet<SimEnvoy> {
  if (apart.length === 0) return new Set();
  const touched = envoys.filter((envoy) => {
    const records = healthy.flatMap((process) => process.bolt()?.ledger.get(envoy.id)?.record ?? []);
    const isSentAway = records.some((record) => apart.some(({ id }) => id === placementOf(record).owner));
    return isSentAway || !healthy.some(({ id }) => id === envoy.placement()?.owner);
  });
  const names = new Set<string>(touched.flatMap(({ id, hostname }) => [id, hostname]));
  return new Set(envoys.filter(({ id, hostname }) => names.has(id) || names.has(hostname)));
}

/** Whether the agent was told the address of a clone, and has the right address and pin of no running member. */
export function knowsOnlyClones({ saved }: SimEnvoy, all: readonly SimProcess[]): boolean {
  if (saved === null) return false;
  const { placement, addresses, tlsPin } = saved.assignment.message;
  const endpoints = [{ bolt: placement.owner, addresses, tlsPin }, ...(saved.fallback?.message.endpoints ?? [])];
  const known = all.filter(({ id, config }) =>
    endpoints.some(
      (one) =>
        one.bolt === id &&
        one.tlsPin === config.tlsPin &&
        one.addresses.some((at) => config.addresses.grpc.includes(at)),
    ),
  );
  const isClone = ({ id, index }: SimProcess): boolean => all.some((one) => one.id === id && one.index < index);
  return known.some(isClone) && !known.some((process) => process.status()?.phase === "member");
}

/**
 * Whether the agent is refused because a member has its hostname on record for another key, and the bolt that owns or
 * placed it is out of the spanner.
 */
export function hasLostItsName({ id, isNameRefused, saved }: SimEnvoy, healthy: readonly SimProcess[]): boolean {
  if (!isNameRefused || saved === null) return false;
  const { issuer, hostname, placement } = saved.assignment.message;
  const members = healthy.flatMap((process) => (process.status()?.phase === "member" ? (process.bolt() ?? []) : []));
  const holdsName = ({ ledger }: Bolt): boolean =>
    Array.from(ledger.entries()).some(
      ({ record }) => record.envoy !== id && record.hostname === hostname && record.state.type !== "removed",
    );
  const isOfFormerBolt = ({ roster }: Bolt): boolean =>
    [issuer, placement.owner].some((one) => hasDeparted(roster.view(), one));
  return members.some(isOfFormerBolt) && members.some(holdsName);
}

/** Whether the agent was told to wait for an operator, and a member that it asks is still right to say so. */
export function waitsByRule(envoy: SimEnvoy, envoys: readonly SimEnvoy[], healthy: readonly SimProcess[]): boolean {
  if (!envoy.isUnconfirmed || envoy.refusal === "IDENTITY_CONFLICT" || envoy.saved === null) return false;
  const { unwilling, willing } = answersTo(envoy, envoys, healthy);
  return unwilling.length > 0 || willing.length === 0;
}

/**
 * The members that an agent asks, by whether they would take it. While its owner is a member, it asks no other bolt.
 * A member holds it back if the bolt that placed it was removed, and either the member does not know it or another key
 * has its hostname (KE-4, EN-4).
 */
function answersTo(
  { saved, isEphemeral, unservedBeforeUs }: SimEnvoy,
  envoys: readonly SimEnvoy[],
  healthy: readonly SimProcess[],
): { readonly willing: readonly SimProcess[]; readonly unwilling: readonly SimProcess[] } {
  if (saved === null) return { willing: [], unwilling: [] };
  const { issuer, envoy, hostname, placement } = saved.assignment.message;
  const members = membersAmong(healthy);
  const owners = members.filter(({ id }) => id === placement.owner);
  const fallback = members.filter(({ id }) => saved.fallback?.message.endpoints.some(({ bolt }) => bolt === id));
  const isNameShared = envoys.some((other) => other.id !== envoy && other.saved?.receipt.message.hostname === hostname);
  const holdsBack = (process: SimProcess): boolean => {
    const bolt = process.bolt();
    if (bolt === null) return true;
    const view = bolt.roster.view();
    const record = bolt.ledger.get(envoy)?.record;
    const rows = view.admitted.flatMap(({ id }) => bolt.replicaOf(id)?.tree.get({ envoy, hostname }) ?? []);
    // The last fleet of a removed bolt loses its ephemeral machines in time.
    const isForgotten = isEphemeral && unservedBeforeUs >= (process.config.forgetAfterUs ?? usualForgetAfter);
    const isInFleet = !isForgotten && rows.length > 0 && rows.every(({ placedBy }) => placedBy !== "nobody");
    const isKnown = record === undefined ? isInFleet : record.hostname === hostname && record.state.type !== "removed";
    return view.byId.get(issuer)?.standing.status === "removed" && (isNameShared || !isKnown);
  };
  const asked = owners.length > 0 ? owners : fallback;
  return { willing: asked.filter((one) => !holdsBack(one)), unwilling: asked.filter(holdsBack) };
}

/** The time in which a waiting agent has asked each bolt of its fallback list, one in each interval, and is served. */
function roundUs({ saved, interval }: SimEnvoy, healthy: readonly SimProcess[]): number {
  const intervalUs = interval ?? Math.max(...healthy.map(({ config }) => config.checkinUs));
  const outsiders = healthy.filter((process) => process.status()?.phase !== "member");
  const others = saved?.fallback?.message.endpoints.filter(
    ({ bolt }) => bolt !== saved.receipt.message.placement.owner,
  );
  const waits = (others ?? []).map(({ addresses }) => {
    const isOutsider = outsiders.some(({ config }) => addresses.some((at) => config.addresses.grpc.includes(at)));
    return isOutsider ? Math.max(intervalUs, outsiderWaitUs) : intervalUs;
  });
  return agentJitter * waits.reduce((sum, waitUs) => sum + waitUs, intervalUs);
}

/**
 * Whether an operator has removed the envoy from the fleet, and the agent has got no higher placement since. Any of
 * these shows the removal: the answer to the operator, the record or the log of a healthy bolt, or the disk of an owner that is
 * off. The last matters because the answer may have been lost, and is used only if the agent knows of its removal.
 */
function isTakenOut(envoy: SimEnvoy, healthy: readonly SimProcess[], all: readonly SimProcess[]): boolean {
  const held = envoy.placement();
  if (held === null) return false;
  if (envoy.bannedUs < Infinity) return true;
  const removed = envoy.removedPlacement;
  if (removed !== null && comparePlacements(removed, held) >= 0) return true;
  // A bolt that had not heard of the removal may have sent the agent on to a standby, which then refused it.
  if (
    removed !== null &&
    envoy.saved?.isRemoved === true &&
    comparePlacements(adoptedBy(removed, held.owner), held) === 0
  )
    return true;
  const off = envoy.saved?.isRemoved === true ? all.filter((one) => one.id === held.owner && !one.isUp()) : [];
  const ends = (last: Placement): boolean => comparePlacements(last, held) >= 0;
  const isOut = (record: EnvoyRecord | undefined): boolean =>
    record?.envoy === envoy.id && record.state.type === "removed" && ends(record.state.last);
  return (
    healthy.some((process) => isOut(process.bolt()?.ledger.get(envoy.id)?.record)) ||
    healthy.some((process) =>
      process
        .bolt()
        ?.ledger.log.removalsOf(envoy.id)
        .some(({ last }) => ends(last)),
    ) ||
    off.some(({ disk }) => disk.saved().envoys.some(({ record }) => isOut(record)))
  );
}

/** The bolts that serve an envoy by the placement on its disk. */
export function servingBolts(envoy: SimEnvoy, processes: readonly SimProcess[]): SimProcess[] {
  const held = envoy.placement();
  if (held === null) return [];
  return processes.filter((process) => {
    const record = process.bolt()?.ledger.get(envoy.id)?.record;
    return record?.state.type === "held" && isSamePlacement(placementOf(record), held);
  });
}
