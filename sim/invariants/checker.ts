/**
 * Runs the oracles, the invariants I1 to I24 that every simulated run must keep (docs/reference/simulator.md lists them). After
 * every step it runs those whose inputs changed, periodically those that compare bolts, and at the end those that
 * expect a settled spanner.
 */
import { required } from "../../src/core/kernel/assert.ts";
import { toBase64 } from "../../src/core/kernel/base64.ts";
import { fromHex } from "../../src/core/kernel/hex.ts";
import type { BoltId, RowId } from "../../src/core/kernel/id.ts";

import type { Hostname } from "../../src/core/pattern/hostname.ts";
import type { Roster } from "../../src/core/roster/roster.ts";
import type { SimEnvoy } from "../world/envoy.ts";
import { fullLine } from "../world/calm.ts";
import type { SimProcess } from "../world/process.ts";
import type { Watch } from "../world/context.ts";
import type { SimWorld } from "../world/world.ts";
import { Addresses } from "./addresses.ts";
import { Ages } from "./ages.ts";
import { Inquiries } from "./inquiries.ts";
import { leaverFindings } from "./leavers.ts";
import { Counts } from "./counts.ts";
import { Excuses, type Excuse } from "./excuses.ts";
import { Fleets } from "./fleets.ts";
import { loadFindings, repeatFindings, stateFindings } from "./bounds.ts";
import { leaversOn, Logs } from "./logs.ts";
import { ownersOf, probesOf, scanFindings } from "./owners.ts";
import { hasLostItsName, isStranded, knowsOnlyClones, Placements, waitsByRule, type HandOver } from "./placements.ts";
import { policyFindings } from "./policies.ts";
import { Recoveries } from "./recoveries.ts";
import { replayFindings } from "./replays.ts";
import { Resting } from "./resting.ts";
import { IdleBolts, strandedFindings } from "./idle-bolts.ts";
import { Restarts } from "./restarts.ts";
import { RollbackPushes } from "./rollback-pushes.ts";
import { memberFindings, setName, tokenFindings, type Finding } from "./roster-checks.ts";
import { Spreading } from "./spreading.ts";
import { Violations, type Concern, type Violation } from "./violation.ts";
import { hasDeparted, type PublishedPolicy } from "../../src/core/roster/view.ts";
import { divergenceFindings } from "./agreement.ts";
import { fewOf, namerOf } from "../world/names.ts";
import { canLink, type Side } from "../world/sides.ts";

/** A row that a bolt acknowledged to its operator. */
export interface Acknowledged {
  readonly what: string;
  readonly by: SimProcess;
  readonly genesis: RowId | null;
  readonly row: RowId;
  /** The key that the row admits; null for other rows. */
  readonly admits: BoltId | null;
}

interface Confirmed extends Acknowledged {
  readonly atUs: number;
  /** The other members at that time. */
  readonly peers: readonly BoltId[];
}

/** The number of rows above which sets are compared at periodic checks only, not after every step. */
const largeRoster = 1_000;
/** The largest number of probed hostnames at the end, and at periodic checks. */
const probes = 10_000;
const periodicProbes = 200;
/** Every so many periodic checks, one is thorough: it also compares owners, and the whole status of one bolt. */
const thoroughEvery = 50;
/** The most servers of a world in which I19 is judged, whose cost grows with the square. */
const smallWorld = 24;

export class Checker {
  /** The known limitations that this run has met. */
  readonly excused = new Excuses();
  readonly excuse: Excuse = this.excused.add;
  /** For each assertion that holds only under a condition, how often it was judged and skipped. */
  readonly assertions = new Map<string, { judged: number; skipped: number }>();
  /** Sees every violation, also those that the list does not keep. */
  onViolation: ((violation: Violation) => void) | null = null;
  /** Where releases are mixed or disasters pile up, tells whether a finding is no violation there. */
  waives: ((oracle: string, concern: Concern | undefined, bolt: string) => boolean) | null = null;
  readonly #violations = new Violations();
  readonly #ages = new Ages(this.excuse);
  readonly #spreading = new Spreading(this.excuse, (name, isDue) => this.judges(name, isDue));
  readonly #addresses = new Addresses();
  readonly #resting = new Resting();
  readonly #inquiries = new Inquiries();
  readonly #logs = new Logs(this.excuse);
  readonly idle = new IdleBolts();
  readonly #restarts = new Restarts();
  readonly #recoveries = new Recoveries();
  readonly #rollbackPushes = new RollbackPushes();
  readonly #placements = new Placements();
  readonly #fleets = new Fleets();
  readonly #acknowledged: Confirmed[] = [];
  readonly #secrets: { readonly label: string; readonly forms: readonly string[] }[] = [];
  /** The digest of each set of rows that a roster has held, by `setName`, and the bolt that held it first. */
  readonly #digests = new Map<string, { readonly digest: string; readonly bolt: string }>();
  /** The roster of each bolt as it was after its last step. */
  readonly #seen = new Map<
    SimProcess,
    { readonly epoch: number; readonly genesis: RowId | null; readonly size: number; readonly digest: string }
  >();
  /** Bolts whose roster has changed since their last periodic check. */
  readonly #changed = new Set<SimProcess>();
  /** Whether a bolt has done anything since its last periodic check, by its index. */
  readonly #hasStepped: boolean[] = [];
  /** The routing table of each machine at the last thorough check. Only changed tables are compared again. */
  #routings: readonly unknown[] = [];
  /** When each machine was last cloned or restored. It may forget what it acknowledged to an operator. */
  readonly #exempt = new Map<SimProcess, number>();
  /** Machines that were removed at some time, even if the removal was undone. */
  readonly #removed = new Set<SimProcess>();
  /** The bolts whose LEAVE was on the disk of another one when that was restored. */
  readonly #forgottenLeavers = new Set<BoltId>();
  readonly #everFenced = new Set<BoltId>();
  #world: SimWorld | null = null;
  #checks = 0;

  /** Shows each input of a bolt, and its effects, to the oracles. The world gets this as its `watch` option. */
  readonly watch: Watch<SimProcess> = (process, input, now, effects) => {
    const world = required(this.#world, "the checker is not attached to a world");
    this.#report(process, this.#logs.watch(process, input, world));
    if (input.type === "start") {
      this.#report(process, this.#restarts.onStart(process, world));
      this.#recoveries.onStart(process, world);
    }
    if (world.envoys.length === 0) {
      this.#resting.watch(process, input, now, effects, world);
      this.#inquiries.watch(process, effects, world);
    }
    this.#report(process, this.idle.watch(process, input, effects, world.loop.nowUs));
    this.#ages.watch(process, world.loop.nowUs, input, effects);
    if (world.processes.length <= smallWorld)
      this.#report(process, this.#spreading.watch(process, input, effects, world));
    const bolt = process.bolt();
    if (bolt !== null)
      this.#report(
        process,
        this.#rollbackPushes.watch(bolt, world.envoys, now, effects, process.config.policyAccept === null),
      );
  };

  attach(world: SimWorld): void {
    this.#world = world;
    world.onServed = (envoy, by) => this.#onServed(envoy, by, world);
    world.onPlaceSaved = (envoy) => {
      for (const [oracle, text] of this.#placements.onSaved(envoy)) this.fail(oracle, "", text, "departures");
    };
    world.onStep = (touched) => {
      for (const process of touched) this.#afterStep(process);
    };
  }

  acknowledge(acknowledged: Acknowledged): void {
    const { by } = acknowledged;
    const peers = (by.bolt()?.roster.view().members ?? []).flatMap(({ id }) => (id === by.id ? [] : id));
    this.#acknowledged.push({ ...acknowledged, atUs: this.#world?.loop.nowUs ?? 0, peers });
  }

  /** Registers an acknowledged hand-over. The agent has to reach that placement, or a later one. */
  acknowledgeMove(by: SimProcess, move: HandOver): void {
    this.#placements.acknowledge(by, move, this.#world?.loop.nowUs ?? 0);
  }

  /** Registers the restore of an agent's disk. */
  agentRestored(envoy: SimEnvoy): void {
    this.#placements.onRestored(envoy);
  }

  /** Registers that captured datagrams are sent again. */
  datagramsReplayed(): void {
    this.#spreading.onReplay(required(this.#world, "the checker is not attached to a world"));
  }

  /** Registers a secret that must not appear in any text for people (I10). */
  addSecret(label: string, hex: string): void {
    this.#secrets.push({ label, forms: secretForms(hex) });
  }

  /** Excuses a machine from keeping what it acknowledged, because its disk was restored or its key was cloned. */
  exempt(process: SimProcess): void {
    this.#exempt.set(process, this.#world?.loop.nowUs ?? 0);
    for (const leaver of leaversOn(process)) if (leaver !== process.id) this.#forgottenLeavers.add(leaver);
  }

  /** Reports the registered secrets that appear in a text for people (I10). */
  checkText(process: SimProcess, text: string): void {
    for (const { label, forms } of this.#secrets) {
      if (forms.some((form) => text.includes(form))) this.#report(process, [["I10", `shows the secret ${label}`]]);
    }
  }

  /** The periodic check of beacon ages, bounds, rosters and fleets, and now and then of the owners of hostnames. */
  check(): void {
    const world = required(this.#world, "the checker is not attached to a world");
    const { nowUs } = world.loop;
    world.calm.look();
    this.#addresses.look(world);
    if (world.lines.isFull()) world.calm.disturb(fullLine);
    const late = world.processes.length > smallWorld ? [] : this.#checkGossip(world);
    for (const [process, finding] of [...late, ...this.#recoveries.check(world)]) this.#report(process, [finding]);
    const needless = this.idle.check(world);
    this.judges("I24 an idle fleet causes only periodic work", needless !== null);
    for (const [process, finding] of needless ?? []) this.#report(process, [finding]);
    const isThorough = this.#checks++ % thoroughEvery === 0;
    // Building a status is expensive, so the machines take turns. This is the index of the one whose turn it is.
    const inTurn = Math.floor(this.#checks / thoroughEvery) % world.processes.length;
    for (const process of world.processes) {
      const bolt = process.bolt();
      if (bolt === null) continue;
      if ((isThorough && process.index === inTurn) || this.#ages.isSuspect(process, nowUs))
        this.#report(process, this.#ages.findings(process, nowUs));
      if (this.#hasStepped[process.index] === false && !isThorough) continue;
      this.#hasStepped[process.index] = false;
      this.#report(process, loadFindings(bolt));
      if (this.#changed.delete(process)) {
        if (bolt.roster.size() > largeRoster) this.#compareSet(process, bolt.roster);
        this.#checkView(process, bolt.roster);
        this.#report(process, repeatFindings(bolt.roster, process.id));
      }
      this.#report(process, this.#fleets.check(process, nowUs));
    }
    if (!isThorough) return;
    const routings = world.processes.map((process) => process.bolt()?.roster.routing());
    const changed = world.processes.filter((_, at) => routings[at] !== this.#routings[at]);
    this.#compareOwners(changed, periodicProbes);
    this.#routings = routings;
  }

  /** The last check, after `quietUs` without scenario steps. `pending` names the requests that never got an answer. */
  finish(sides: readonly Side[], pending: readonly string[], quietUs = 0): readonly Violation[] {
    const world = required(this.#world, "the checker is not attached to a world");
    this.check();
    for (const side of sides) for (const process of side.servers) this.#checkAcknowledged(process, side);
    for (const what of pending) this.fail("I12", "", `${what} was never answered`);
    const mayLack = (holder: SimProcess, author: SimProcess): boolean => {
      const isSevered = areSevered(holder, author);
      if (isSevered) this.excuse("sides-removed-each-other", [holder, author]);
      return isSevered;
    };
    for (const { servers } of sides) {
      this.#checkSettled(servers);
      this.#compareOwners(servers, probes);
      for (const [process, finding] of this.#fleets.atEnd(servers, world.loop.nowUs, mayLack))
        this.#report(process, [finding]);
    }
    for (const process of world.processes) {
      const bolt = process.bolt();
      if (bolt === null) continue;
      const image = bolt.image();
      const isWorking = !process.isBefore050() && process.outline()?.storeFailed === null;
      if (isWorking) this.#report(process, strandedFindings(bolt, image));
      this.#report(process, [...stateFindings(image), ...this.#ages.findings(process, world.loop.nowUs)]);
      this.#compareSet(process, bolt.roster);
      this.#checkView(process, bolt.roster);
    }
    for (const side of sides) this.#checkAgents(world, side, quietUs);
    for (const process of world.processes) {
      this.checkText(process, JSON.stringify(process.status()));
      const recording = world.recordings.of(process.name);
      if (recording !== undefined) this.#report(process, replayFindings(recording, world.signatures));
    }
    this.reportBugs();
    return this.#violations.list();
  }

  /** Reports the failed assertions of bolts. */
  reportBugs(): void {
    for (const { process, bug, atUs, event } of this.#world?.bugs ?? [])
      this.#add({ oracle: "bug", atUs, event, bolt: process.name, text: bug.message });
  }

  /** I1 at the end of a run in which two servers run with one key: every other member serves its machines. */
  finishBesideClones(quietUs: number): void {
    const world = required(this.#world, "the checker is not attached to a world");
    const running = world.processes.filter((process) => process.isUp());
    const sole = running.filter((one) => one.status()?.phase === "member" && !this.#isClone(one, world));
    const due = world.envoys.filter((envoy) => sole.some(({ id }) => id === envoy.placement()?.owner));
    for (const [oracle, text] of Placements.atEnd(due, running, world.loop.nowUs, quietUs, world.processes))
      this.fail(oracle, "", text);
  }

  /** Counts an assertion as judged or skipped, and returns `isDue`. Its name begins with the id of its oracle. */
  judges(assertion: string, isDue: boolean): boolean {
    const counts = this.assertions.get(assertion) ?? { judged: 0, skipped: 0 };
    counts[isDue ? "judged" : "skipped"]++;
    this.assertions.set(assertion, counts);
    return isDue;
  }

  violations(): readonly Violation[] {
    return this.#violations.list();
  }

  fail(oracle: string, bolt: string, text: string, concern?: Concern): void {
    if (this.waives?.(oracle, concern, bolt) === true) return;
    const loop = this.#world?.loop;
    this.#add({ oracle, atUs: loop?.nowUs ?? 0, event: loop?.event() ?? 0, bolt, text });
  }

  #add(violation: Violation): void {
    this.onViolation?.(violation);
    this.#violations.add(violation, this.#world === null ? undefined : namerOf(this.#world));
  }

  /** I19. Machines cause further heartbeats, so those are judged only in a world without any. */
  #checkGossip(world: SimWorld): (readonly [SimProcess, Finding])[] {
    const late = this.#spreading.check(world);
    if (world.envoys.length > 0) return late;
    const atRest = this.#resting.check(world);
    this.judges("I19 gossip at rest keeps its intervals", atRest !== null);
    return [...late, ...this.#inquiries.check(world), ...(atRest ?? [])];
  }

  /** I1 at the end: each machine is served, unless the premise of a known limitation holds for it. */
  #checkServed(world: SimWorld, { servers, machines }: Side, quietUs: number): ReadonlySet<SimEnvoy> {
    const { envoys, loop, processes } = world;
    const wereOut = new Set([...this.#everFenced, ...Array.from(this.#removed, ({ id }) => id)]);
    const unreachable = new Set<SimEnvoy>();
    const others: SimEnvoy[] = [];
    const isUnserved = (envoy: SimEnvoy): boolean =>
      Placements.atEnd([envoy], servers, loop.nowUs, quietUs, processes).length > 0;
    for (const envoy of machines) {
      if (waitsByRule(envoy, envoys, servers)) this.excuse("machine-unconfirmed", [envoy]);
      if (hasLostItsName(envoy, servers)) this.excuse("hostname-taken", [envoy]);
      const limitation = isStranded(envoy, servers, wereOut)
        ? "agent-knows-no-member"
        : knowsOnlyClones(envoy, processes)
          ? "agent-at-clone"
          : this.#addresses.haveAllChanged(envoy, servers, world) && "all-addresses-changed";
      if (limitation === false) others.push(envoy);
      // A machine that knows no address has lost its servers, however soon the run ends.
      else if (limitation === "all-addresses-changed" ? envoy.isHealthy() : isUnserved(envoy))
        this.excuse(limitation, [envoy]);
      if (limitation !== false && limitation !== "all-addresses-changed") unreachable.add(envoy);
    }
    for (const [oracle, text] of Placements.atEnd(others, servers, loop.nowUs, quietUs, processes))
      this.fail(oracle, "", text);
    return unreachable;
  }

  /** I1, I2, I8 and I17 for the agents, at the end. */
  #checkAgents(world: SimWorld, side: Side, quietUs: number): void {
    const { envoys, processes } = world;
    const { servers, machines } = side;
    const unreachable = this.#checkServed(world, side, quietUs);
    const mayBeOutOfReach = ({ author, row }: PublishedPolicy): boolean => {
      const by = world.byId(author);
      const confirmed = this.#acknowledged.find((one) => one.row === row);
      return by === undefined || this.#mayHaveKeptToItself(by, confirmed?.atUs, side);
    };
    for (const [process, finding] of policyFindings(world, side, quietUs, this.excuse, mayBeOutOfReach))
      this.#report(process, [finding]);
    const counting = servers.filter((process) => !isGone(process) && !isShutOut(process, servers));
    const departed = servers.filter((process) => !counting.includes(process));
    const miscounting = departed.length === 0 ? [] : Counts.atEnd(envoys, departed).map(([process]) => process);
    if (miscounting.length > 0) this.excuse("counted-twice", miscounting);
    const judged = new Set(machines);
    const lost = new Set(envoys.filter((envoy) => unreachable.has(envoy) || !judged.has(envoy)));
    const hasOldDisk = processes.some((one) => one.disk.restores > 0 || this.#exempt.has(one));
    const premises = {
      mayHaveLostOrders: hasOldDisk || processes.some((one) => one.epoch() > 0 && !counting.includes(one)),
      mayHaveOldRecords:
        hasOldDisk || this.#placements.hasRestoredAny() || this.#removed.size > 0 || world.calm.had(/clone/u),
    };
    for (const [process, finding] of Counts.atEnd(envoys, counting, this.excuse, lost, premises))
      this.#report(process, [finding]);
    for (const { envoy, source, atUs } of this.#placements.lostHandOvers(machines, servers, processes)) {
      if (this.#mayHaveForgotten(source, atUs)) this.excuse("order-not-passed-on", [source, envoy]);
      else this.fail("I2", source.name, `handed ${envoy.hostname} over, and its agent never heard of it`);
    }
  }

  /**
   * Called when the bolt `by` serves a check-in. Checks that this bolt is the owner in the agent's placement (I1), and
   * that the previous owner has stopped counting the envoy (I8).
   */
  #onServed(envoy: SimEnvoy, by: SimProcess, world: SimWorld): void {
    if (Placements.isUnchanged(envoy, by)) return;
    const { processes } = world;
    this.#report(by, this.#recoveries.onServed(envoy, by, world));
    this.#report(by, Placements.served(envoy, by), "authority");
    const hadTwoOwners = this.#placements.hadTwoOwners(envoy, processes);
    // A bolt that was fenced, restored or removed learns of moved envoys later, from the other bolts.
    const view = by.bolt()?.roster.view();
    const isOut = (id: BoltId): boolean => view !== undefined && view.byId.get(id)?.standing.status !== "member";
    // An agent that was adopted from a fenced bolt may reach its new owner only after the fenced bolt has returned. So
    // for an adopted agent, a bolt that was fenced at any time is excused.
    const isAdopted = (envoy.placement()?.fence ?? 0) > (envoy.servedPlacement?.fence ?? 0);
    const isFenced = (id: BoltId): boolean => view?.fenced.has(id) === true || (isAdopted && this.#everFenced.has(id));
    const mayLag = (other: SimProcess): boolean => {
      const isBehind = this.#exempt.has(other) || this.#removed.has(other) || isFenced(other.id) || isOut(other.id);
      if (hadTwoOwners || isBehind) this.excuse("counted-twice", [other, envoy]);
      return hadTwoOwners || isBehind;
    };
    for (const [other, finding] of Counts.served(envoy, by, processes, mayLag)) this.#report(other, [finding]);
  }

  /**
   * Checks a bolt's roster after an event, if the roster has changed or the process has restarted. A new process has
   * another epoch.
   */
  #afterStep(process: SimProcess): void {
    this.#hasStepped[process.index] = true;
    const bolt = process.bolt();
    if (bolt === null) return;
    const { roster } = bolt;
    const seen = this.#seen.get(process);
    const epoch = process.epoch();
    if (seen?.epoch === epoch && seen.size === roster.size() && seen.digest === roster.digest()) return;
    const { genesis } = roster.view();
    // A server that moves to another spanner gives up the rows of its own.
    const hasMoved = seen !== undefined && genesis !== null && seen.genesis !== null && seen.genesis !== genesis;
    if (seen?.epoch === epoch && seen.size > roster.size() && !hasMoved) {
      this.#report(process, [["I6", `a roster shrank from ${seen.size} to ${roster.size()} rows`]]);
    }
    this.#seen.set(process, { epoch, genesis, size: roster.size(), digest: roster.digest() });
    this.#changed.add(process);
    if (roster.view().byId.get(process.id)?.standing.status === "removed") this.#removed.add(process);
    for (const fenced of roster.view().fenced.keys()) this.#everFenced.add(fenced);
    if (roster.size() <= largeRoster) {
      const isNewSet = this.#compareSet(process, roster);
      // A set that another bolt held first was checked there, and is checked here at the next periodic check.
      if (!isNewSet) return;
    }
    this.#checkView(process, roster);
  }

  /** Checks that no invite admits a key that it should not (I3), and that no departed bolt is a member (I4). */
  #checkView(process: SimProcess, roster: Roster): void {
    this.#report(process, tokenFindings(roster.view()));
    this.#report(process, memberFindings(roster));
  }

  /** Whether another machine has the same key. */
  #isClone(process: SimProcess, { processes }: SimWorld): boolean {
    return processes.some((other) => other !== process && other.id === process.id);
  }

  /** I6: equal sets of rows have equal digests. Returns true when no bolt had this set before. */
  #compareSet(process: SimProcess, roster: Roster): boolean {
    const name = setName(roster);
    const digest = roster.digest();
    const before = this.#digests.get(name);
    if (before === undefined) this.#digests.set(name, { digest, bolt: process.name });
    else if (before.digest !== digest)
      this.fail("I6", process.name, `one set of rows has two digests; ${before.bolt} had the other`);
    return before === undefined;
  }

  /** I2: acknowledged rows are held and count, or are listed as undone. */
  #checkAcknowledged(process: SimProcess, side: Side): void {
    const bolt = process.bolt();
    if (bolt === null || process.status()?.phase !== "member") return;
    const { roster } = bolt;
    const view = roster.view();
    const undone = new Set(view.undone.map(({ row }) => row));
    for (const confirmed of this.#acknowledged) {
      const { what, by, genesis, row, admits } = confirmed;
      if (genesis !== view.genesis) continue;
      const held = roster.get(row);
      const isListed = undone.has(row) || (admits !== null && view.orphans.has(admits));
      if (held === undefined) {
        const all = this.#holdersOf(row);
        const holders = all.filter((one) => !side.apart.includes(one));
        if (holders.length === 0 && (all.length > 0 || side.apart.includes(by))) continue;
        if ([by, ...holders].some((one) => isUndoneBy(roster, one, row)))
          this.excuse("undone-order-not-listed", [process]);
        else if (holders.length === 0 && this.#mayBeUnheard(confirmed, roster, side))
          this.excuse("order-not-passed-on", [by]);
        else if (holders.length > 0 && holders.every((one) => areSevered(one, process)))
          this.excuse("sides-removed-each-other", [process, ...holders]);
        else this.#report(process, [["I2", `lacks ${what} (${row.slice(0, 12)})`]]);
      } else if (!view.counts(row) && !isListed) {
        this.#report(
          process,
          [["I2", `${what} (${row.slice(0, 12)}) does not count and is not listed as undone`]],
          "departures",
        );
      }
    }
  }

  /** The running bolts that hold a row and can pass it on: other bolts ignore one that left or was removed. */
  #holdersOf(row: RowId): SimProcess[] {
    const world = required(this.#world, "the checker is not attached to a world");
    return world.processes.filter((process) => process.bolt()?.roster.get(row) !== undefined && !isGone(process));
  }

  /** Whether the writer of a row was restored since, has a clone, has departed, or is off with the row on its disk. */
  #mayBeUnheard({ by, row, atUs }: Confirmed, roster: Roster, side: Side): boolean {
    const isOff = !by.isUp() && by.disk.saved().rows.some(({ message }) => message.id === row);
    if (isGone(by) || roster.view().byId.get(by.id)?.standing.status === "removed") return true;
    return (isOff || this.#mayHaveForgotten(by, atUs)) && this.#mayHaveKeptToItself(by, atUs, side);
  }

  #mayHaveForgotten(server: SimProcess, sinceUs: number): boolean {
    const world = required(this.#world, "the checker is not attached to a world");
    return (this.#exempt.get(server) ?? -1) >= sinceUs || this.#isClone(server, world);
  }

  /**
   * Whether faults explain that no member of this side has what a server had: that server is lost to them, and either it
   * had no calm moment to pass it on, or so are all that it has passed it on to.
   */
  #mayHaveKeptToItself(by: SimProcess, atUs: number | undefined, { servers }: Side): boolean {
    const { processes, calm } = required(this.#world, "the checker is not attached to a world");
    const views = servers.flatMap((one) => one.bolt()?.roster.view() ?? []);
    const isLost = (one: SimProcess): boolean =>
      !servers.includes(one) ||
      isGone(one) ||
      one.disk.restores > 0 ||
      this.#exempt.has(one) ||
      views.some((view) => hasDeparted(view, one.id));
    if (!isLost(by)) return false;
    if (atUs === undefined || !calm.hadTimeToSpread(atUs)) return true;
    const peers = this.#acknowledged.find((one) => one.by === by && one.atUs === atUs)?.peers ?? [];
    return processes.every((one) => !peers.includes(one.id) || isLost(one) || one.config.policyAccept !== null);
  }

  /** I12: all members have equal rosters, and none sees another as stale. */
  #checkSettled(healthy: readonly SimProcess[]): void {
    const members = healthy.filter((process) => process.status()?.phase === "member");
    for (const process of healthy) this.#checkPhase(process, members);
    for (const process of healthy) this.#report(process, leaverFindings(process, members));
    // Each side of a spanner whose bolts have removed each other is compared with a member of its own. That one
    // runs 0.5.0 or later if any does, because more can be demanded of two such bolts.
    const firsts: SimProcess[] = [];
    const isOld = (one: SimProcess): number => Number(one.isBefore050());
    for (const process of members.toSorted((one, other) => isOld(one) - isOld(other))) {
      const others = firsts.filter((other) => other.genesis() === process.genesis());
      const first = others.find((other) => !areSevered(other, process));
      if (first === undefined) firsts.push(process);
      else this.#report(process, divergenceFindings(process, first));
      if (first === undefined && others.length > 0) this.excuse("sides-removed-each-other", [process, ...others]);
      this.#checkFreshness(process, members);
    }
  }

  /** No bolt is still founding or joining, and a bolt that all others list as a member considers itself one. */
  #checkPhase(process: SimProcess, members: readonly SimProcess[]): void {
    const { phase, genesis } = process.status() ?? { phase: "down", genesis: null };
    if (phase === "joining" || phase === "founding") this.#report(process, [["I12", `is still ${phase}`]]);
    // A joiner without an answer knows nothing until its operator retries.
    if (genesis === null) return;
    // A LEAVE counts only in the spanner in which it was written.
    const others = members.filter((other) => other !== process && (phase !== "left" || other.genesis() === genesis));
    const isListedByAll = others.every((other) => {
      return other.bolt()?.roster.view().byId.get(process.id)?.standing.status === "member";
    });
    if (phase === "member" || others.length === 0 || !isListedByAll) return;
    const isForgotten = this.#forgottenLeavers.has(process.id) && !others.flatMap(leaversOn).includes(process.id);
    if (phase === "left" && isForgotten) this.excuse("leave-forgotten", [process]);
    else this.#report(process, [["I12", `is ${phase}, and all others have it as a member`]]);
  }

  /** Beyond the bolts that can have a stream with each other, a heartbeat may rightly age on its way. */
  #checkFreshness(process: SimProcess, members: readonly SimProcess[]): void {
    const { conditions } = required(this.#world, "the checker is not attached to a world");
    const near = members.filter((other) => other === process || canLink(process, other, conditions));
    for (const report of process.status()?.bolts ?? []) {
      const isHealthyMember = near.some((other) => other.id === report.id && other.genesis() === process.genesis());
      const isStale = report.marks.includes("stale") || report.marks.includes("never heard");
      if (isHealthyMember && isStale)
        this.#report(process, [["I12", `still sees ${report.name} as ${report.marks.join(", ")}`]]);
    }
  }

  /** I7 among these bolts. At most `most` hostnames are probed for each distinct roster. */
  #compareOwners(processes: readonly SimProcess[], most: number): void {
    const first = new Map<
      string,
      {
        readonly process: SimProcess;
        readonly probes: readonly Hostname[];
        readonly owners: ReturnType<typeof ownersOf>;
      }
    >();
    for (const process of processes) {
      const roster = process.bolt()?.roster;
      if (roster === undefined || roster.view().genesis === null) continue;
      const before = first.get(roster.digest());
      if (before === undefined) {
        const asked = probesOf(roster, most);
        const owners = ownersOf(roster, asked);
        this.#report(process, scanFindings(roster, asked, owners));
        first.set(roster.digest(), { process, probes: asked, owners });
      } else {
        const owners = ownersOf(roster, before.probes);
        const differing = before.probes.filter((_, at) => {
          if (owners[at] === before.owners[at]) return false;
          const isRest =
            ignoresRest(process, owners[at], before.process) || ignoresRest(before.process, before.owners[at], process);
          if (isRest)
            this.excuse(
              "old-bolt-ignores-rest",
              [process, before.process].filter((one) => one.isBefore050()),
            );
          return !isRest;
        });
        if (differing.length === 0) continue;
        const which = differing.every((one) => roster.view().pins.has(one)) ? "pinned hostnames" : "hostnames";
        this.fail(
          "I7",
          process.name,
          `owns other ${which} than ${before.process.name} with an equal roster; ${fewOf(differing)}`,
        );
      }
    }
  }

  #report(process: SimProcess, findings: readonly Finding[], concern?: Concern): void {
    for (const [oracle, text] of findings) this.fail(oracle, process.name, text, concern);
  }
}

/** Whether the bolt left, was removed or lost its admission, so that no other informs it of its former envoys. */
function isGone(process: SimProcess): boolean {
  const phase = process.status()?.phase;
  return phase === "removed" || phase === "left" || phase === "orphaned";
}

/** Whether each of two bolts has all members that the other knows as departed, so that no bolt dials the other side. */
function areSevered(a: SimProcess, b: SimProcess): boolean {
  const ours = a.bolt()?.roster.view();
  const theirs = b.bolt()?.roster.view();
  if (ours === undefined || theirs === undefined) return false;
  return (
    ours.members.every(({ id }) => hasDeparted(theirs, id)) && theirs.members.every(({ id }) => hasDeparted(ours, id))
  );
}

/** Whether the bolt has departed and does not know it, because it has lost its disk since. */
function isShutOut(process: SimProcess, healthy: readonly SimProcess[]): boolean {
  const views = healthy.flatMap((other) => other.bolt()?.roster.view() ?? []);
  return views.some((view) => hasDeparted(view, process.id)) && process.status()?.phase === "unadmitted";
}

/** Whether the observer lists the row as undone, by a row that this roster has too. */
function isUndoneBy(roster: Roster, observer: SimProcess, row: RowId): boolean {
  const undone = observer.bolt()?.roster.view().undone ?? [];
  return undone.some((one) => one.row === row && roster.get(one.by) !== undefined);
}

/** The forms of secret bytes in a text: hex, and base64 of either alphabet at each of its three alignments. */
function secretForms(hex: string): string[] {
  const aligned = [0, 1, 2].map((offset) => {
    const text = toBase64(fromHex("00".repeat(offset) + hex));
    return text.slice(offset === 0 ? 0 : 4, -4);
  });
  return [hex, hex.toUpperCase(), ...aligned, ...aligned.map((text) => text.replaceAll("+", "-").replaceAll("/", "_"))];
}

/** Whether a bolt before 0.5.0 finds no owner, while the other knows of a bolt that takes the rest. */
function ignoresRest(one: SimProcess, owner: BoltId | undefined, other: SimProcess): boolean {
  const members = other.bolt()?.roster.view().members ?? [];
  const isTaken = !other.isBefore050() && members.some(({ rest }) => rest !== null);
  return owner === undefined && one.isBefore050() && isTaken;
}
