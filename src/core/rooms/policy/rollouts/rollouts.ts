/**
 * The rollouts room: takes a version to this bolt's machines wave by wave, without a leader (test/rules/ROLLOUTS.md).
 * Each bolt judges its own machines, reports how far it has come, and opens a wave once all bolts have passed the one
 * before. Without a rollout the room only waits to hear the machines that an aborted one has left (leftovers.ts).
 *
 *   a check-in --offer.ts--> the candidate, the base or nothing --judging.ts--> a watch, on disk before the answer
 *   a round (round.ts) --> the wave is closed --reports.ts--> all bolts --gate.ts--> the next wave is open
 *                      --> a halt, a lapse or the finish (acts.ts)
 *
 * The words of this folder, such as watch, waiter and suspect, are explained at the top of those rules.
 * This file routes requests, events and outcomes, and follows the served version from one rollout to the next.
 */
import type {
  CheckInDetails,
  RolloutMachine,
  Offer,
  OwnMachines,
  RecordedAct,
  Version,
  VersionFor,
} from "../../../fleet-model/rollout.ts";
import { required } from "../../../kernel/assert.ts";
import { clonePlain } from "../../../kernel/collections.ts";
import type { EnvoyId, RowId } from "../../../kernel/id.ts";
import type { Refusal } from "../../../kernel/refusal.ts";
import type { Deadline } from "../../../kernel/time.ts";
import type { Hostname } from "../../../pattern/hostname.ts";
import { isStuck, type RolloutBrief, type RolloutStatus } from "../../../protocol/rollouts.ts";
import { accepts } from "../../accepted-bolts.ts";
import type { CallId, World } from "../../context.ts";
import type { PolicyWorld } from "../world.ts";
import { keyOf, ordersOf } from "../rollout-acts.ts";
import type { Handlers, Room } from "../../room.ts";
import { failedWrite } from "../../storage.ts";
import type { Paused } from "../../../fleet-model/pauses.ts";
import type { ListedFleet, ReportedFleetOf } from "../../../protocol/machines.ts";
import { silencedIn } from "./acts.ts";
import { onSaved, save, savedState } from "./disk.ts";
import { isFetching, onDownloading } from "./downloading.ts";
import { noteEarlyRun, onFirstBoot } from "./first-boots.ts";
import { heededBolts } from "./gate.ts";
import { noteUnheard } from "./hurt.ts";
import { carryOver, isHeld, letsWavePass, onCheckIn, onRun } from "./judging.ts";
import { isSuspect, onForgotten, onSignedOff } from "./leavers.ts";
import { boltsToAsk, listMissing, missingHere, missingInFleet, takeLists } from "./left-out.ts";
import { inheritLeftovers, keepLeftovers, onLeftoverHeard, pruneLeftovers } from "./leftovers.ts";
import { cannotRead, isNewcomer, offerFor, startsOnCandidate } from "./offer.ts";
import { takeOrder } from "./orders.ts";
import { onSigned, ownRoles, reportsOf, takeReports, takeRoles, tellOwn } from "./reports.ts";
import { rolesOutcome } from "./roles.ts";
import { sceneOf, type Scene } from "./rollout.ts";
import { addWaiter, makeRound, roundSoon } from "./round.ts";
import {
  noRoles,
  noSuspects,
  type RolloutsContext,
  type RolloutsContinuations,
  type RolloutsRoom,
  type RolloutsState,
} from "./state.ts";
import { briefOf, endedStatus, isBlocked, statusOf, summed, versionFor } from "./status.ts";
import { appoint, vacancyFor } from "./substitutes.ts";
import { markNewcomer, putInWave } from "./marks.ts";
import { failureOf, troubleOf } from "./watch-state.ts";
import { waveOfWatch } from "./watch.ts";
import { offerOf } from "../../confirming.ts";
import type { PolicyEvent } from "../events.ts";
import type { AwaitedBy, SelfCheck } from "../../self-check.ts";
import { checkRollouts } from "./self-check.ts";

/** What this room reads of the policy room. */
export interface History {
  /** The last versions that could be served here in their time, the oldest first. */
  recent(world: World): readonly Version[];
}

export class Rollouts implements Room<RolloutsContinuations, RolloutsState> {
  readonly #room: RolloutsRoom;
  readonly #history: History;

  constructor(state: RolloutsState, machines: OwnMachines, reportedBy: ReportedFleetOf, history: History) {
    this.#room = {
      state: clonePlain(state),
      machines,
      reportedBy,
      derived: { orders: null, silenced: null, open: null },
    };
    this.#history = history;
  }

  static initial(settings: ReadonlyMap<string, string>): RolloutsState {
    return savedState(settings);
  }

  handlers(ctx: RolloutsContext): Handlers<RolloutsContinuations, PolicyEvent> {
    const room = this.#room;
    const { state } = room;
    const { world } = ctx;
    const order = (request: Parameters<typeof takeOrder>[2], call: CallId): void =>
      takeOrder(sceneOf(room, world), call, request, ctx, this.#unserved(world).unserved);
    return {
      start: () => {
        if (state.hasUnreadWatch) ctx.emit({ type: "memory-lost" });
        // A forgotten machine's record leaves the disk one commit before its watch.
        pruneLeftovers(room);
        // The served version is known to be a candidate only after the start, so watches that are left over wait for that.
        if (state.pages.length > 0) roundSoon(state, world);
      },
      due: () => this.#onDue(ctx),
      admin: {
        "rollout-status": (_, call) => this.#onStatus(call, ctx),
        "rollout-halt": order,
        "rollout-resume": order,
        "rollout-skip": order,
      },
      gathered: {
        missing: ({ of }, call, replies) => {
          if (of === this.#finished(world)) takeLists(state, replies, world);
          this.#answerStatus(call, ctx);
        },
      },
      member: {
        "rollout-missing": ({ of }, call) =>
          ctx.respond(call, { type: "rollout-missing", list: missingHere(room, of, world) }),
        "rollout-reports": ({ reports, wanted, roles }, call, from) => {
          takeRoles(state, from, roles);
          if (takeReports(room, reports, from, world)) this.#reconsider(world);
          ctx.respond(call, {
            type: "rollout-reports",
            reports: reportsOf(state, wanted),
            acceptsCaller: accepts(world, from),
            ...ownRoles(state),
            ...(world.rollout === null && { isIdle: true }),
            ...(isBlocked(state, world) && { isBlocked: true }),
            ...(isFetching(state, world) && { isFetching: true }),
          });
        },
      },
      replied: {
        reports: ({ bolt }, outcome) => {
          const reply = outcome.ok ? outcome.reply : null;
          if (reply?.type !== "rollout-reports") return;
          if (reply.isFetching === true) state.fetching.add(bolt);
          else state.fetching.delete(bolt);
          takeRoles(state, bolt, reply.roles);
          if (takeReports(room, reply.reports, bolt, world)) this.#reconsider(world);
          const held = state.reports.get(bolt);
          if (held !== undefined)
            Object.assign(held, { isIdle: reply.isIdle === true, isBlocked: reply.isBlocked === true });
        },
      },
      stored: {
        saved: ({ checkIns, given, report }, [signed]) => {
          if (report !== null && signed?.type === "rollout-report") onSigned(state, report, signed.report, ctx);
          onSaved(state, checkIns, given, ctx);
        },
        act: ({ call, acts }) => {
          state.standaloneActs = acts;
          this.#forget(world);
          ctx.emit({ type: "acted", call, refusal: null });
        },
      },
      notStored: {
        saved: ({ checkIns }) => onSaved(state, checkIns, [], ctx),
        act: ({ call }, why) => ctx.emit({ type: "acted", call, refusal: failedWrite(why) }),
      },
      events: {
        policy: () => this.#follow(ctx),
        merged: ({ rows }) => (rows.length > 0 ? this.#forget(world) : undefined),
        linked: ({ bolt }) => (world.rollout === null ? undefined : tellOwn(state, bolt, ctx)),
        "orders-released": () => this.#reconsider(world),
        "checked-in": (event) => this.#onCheckIn(event, ctx),
        heard: (event) => onLeftoverHeard(state, event, world),
        "signed-off": ({ envoy }) => onSignedOff(room, envoy, world),
        forgotten: ({ envoys }) => onForgotten(room, envoys, world),
        reported: (event) => this.#onRun(event, world),
        downloading: ({ envoy }) => onDownloading(state, envoy, world),
        acted: ({ call, refusal }) => this.#onActed(call, refusal, ctx),
        appended: ({ call, kind, outcome }) => {
          if (kind === "rollout") this.#onActed(call, outcome.ok ? null : outcome.refusal, ctx);
        },
      },
    };
  }

  offerFor(
    machine: RolloutMachine,
    details: CheckInDetails,
    isAhead: boolean,
    paused: Paused | null,
    world: PolicyWorld,
  ): Offer {
    return offerFor(
      required(sceneOf(this.#room, world), "an offer is made without a rollout"),
      machine,
      details,
      isAhead,
      paused,
    );
  }

  isWatched(envoy: EnvoyId): boolean {
    return this.#room.state.watches.has(envoy);
  }

  isSuspect(envoy: EnvoyId, world: PolicyWorld): boolean {
    return isSuspect(this.#room, envoy, world);
  }

  versionFor(hostname: Hostname, world: PolicyWorld, fleets?: readonly ListedFleet[]): VersionFor {
    const scene = sceneOf(this.#room, world);
    return scene === null ? { policy: world.policy } : versionFor(scene, hostname, fleets ?? world.machines.fleets());
  }

  /** Null unless a rollout is under way. */
  brief(world: PolicyWorld): RolloutBrief | null {
    const scene = sceneOf(this.#room, world);
    return scene === null ? null : briefOf(scene);
  }

  isStuck(world: PolicyWorld): boolean {
    const brief = this.brief(world);
    return brief !== null && isStuck(brief);
  }

  standaloneActs(): readonly RecordedAct[] {
    return this.#room.state.standaloneActs;
  }

  deadline(): Deadline | undefined {
    const at = this.#room.state.roundAt;
    return at === null ? undefined : { at, why: "look after the rollout" };
  }

  selfCheck(awaited: AwaitedBy<RolloutsContinuations>, world: PolicyWorld): SelfCheck<RolloutsState> {
    return checkRollouts(this.#room, awaited, world);
  }

  image(): RolloutsState {
    return clonePlain(this.#room.state);
  }

  status(world: PolicyWorld): RolloutStatus | null {
    const scene = sceneOf(this.#room, world);
    return scene === null ? endedStatus(this.#room.state, this.#history.recent(world), world) : statusOf(scene);
  }

  #onStatus(call: CallId, ctx: RolloutsContext): void {
    const of = this.#finished(ctx.world);
    const bolts = of === null ? [] : boltsToAsk(this.#room.state, ctx.world);
    if (of === null || bolts.length === 0) return this.#answerStatus(call, ctx);
    ctx.gather(call, { kind: "envoys", bolts, request: { type: "rollout-missing", of } }, { type: "missing", of });
  }

  #answerStatus(call: CallId, ctx: RolloutsContext): void {
    const { world } = ctx;
    const of = this.#finished(world);
    const status = this.status(world);
    const rollout = status === null || of === null ? status : { ...status, ...missingInFleet(this.#room, of, world) };
    ctx.respond(call, { type: "rollout", rollout, ...this.#unserved(world) });
  }

  /** The key of the newest version, if it is served and its rollout has finished. */
  #finished(world: PolicyWorld): RowId | null {
    const newest = world.rollout === null ? this.#history.recent(world).at(-1) : undefined;
    const isServed = newest?.stage !== undefined && newest.tree === world.policy?.digest;
    return isServed && ordersOf(newest, world).isFinished ? keyOf(newest) : null;
  }

  /** The newest version, if it goes in waves and its content is still on its way to this bolt, or lost. */
  #unserved(world: PolicyWorld): { readonly unserved?: number } {
    const newest = this.#history.recent(world).at(-1);
    return newest?.stage === undefined || newest.tree === world.policy?.digest ? {} : { unserved: newest.version };
  }

  /** Drops what followed from the rows. */
  #forget(world: PolicyWorld): void {
    Object.assign(this.#room.derived, { orders: null, silenced: null, open: null });
    this.#reconsider(world);
  }

  #reconsider(world: PolicyWorld): void {
    if (world.rollout !== null) roundSoon(this.#room.state, world);
  }

  #onDue(ctx: RolloutsContext): void {
    const scene = sceneOf(this.#room, ctx.world);
    this.#room.state.roundAt = null;
    if (scene === null) this.#end(ctx);
    else makeRound(scene, ctx);
    save(this.#room.state, ctx);
  }

  /** Called for each newly served version, and when its base changes. */
  #follow(ctx: RolloutsContext): void {
    const { state, machines } = this.#room;
    this.#forget(ctx.world);
    state.missingLists.clear();
    const scene = sceneOf(this.#room, ctx.world);
    if (scene === null) return this.#end(ctx);
    const { rollout } = scene;
    const followed = `${rollout.key} ${rollout.base?.digest ?? ""}`;
    if (followed === state.followed) return;
    const last = state.progress?.of;
    const isNew = last !== rollout.key;
    inheritLeftovers(this.#room);
    if (isNew) state.progress = { of: rollout.key, passed: 0, witnessed: [], passedMs: [], isHalted: false };
    // Under the progress of the predecessor, a start would carry the watches of this rollout over once more.
    state.isProgressDirty ||= isNew;
    for (const watch of state.watches.values()) {
      if (isNew && last !== undefined) noteUnheard(scene, watch, last);
      putInWave(watch, waveOfWatch(rollout, watch));
      if (isNew) carryOver(scene, watch);
    }
    // With another base, all machines are sorted anew. Only the waiters tell which of them came during this rollout.
    const newcomers = isNew ? [] : [...state.waiters].filter(([, waiter]) => waiter.isNewcomer === true);
    state.waiters.clear();
    for (const [envoy, { hostname }] of newcomers) {
      addWaiter(scene, envoy, hostname);
      const waiter = state.waiters.get(envoy);
      if (waiter !== undefined) waiter.isNewcomer = true;
    }
    state.oldAgents.clear();
    state.recovered.clear();
    state.fetching.clear();
    state.downloads.clear();
    state.followedAt = ctx.world.now;
    Object.assign(state, {
      followed,
      unsorted: machines.all(),
      own: null,
      ownSuspects: noSuspects,
      roles: noRoles(),
      tooSilentSince: null,
      ramp: null,
      passedAllAt: null,
    });
  }

  /** The served version is finished or immediate. */
  #end(ctx: RolloutsContext): void {
    const { state } = this.#room;
    const { progress, own } = state;
    if (state.followed === "" && (state.pages.length === 0 || progress?.hasLeftovers === true)) return;
    const { world } = ctx;
    const version = this.#history.recent(world).find((one) => keyOf(one) === progress?.of);
    const orders = version === undefined ? undefined : ordersOf(version, world);
    if (progress !== null && own !== null) {
      const bolts = orders === undefined ? [...state.reports.keys()] : heededBolts({ room: this.#room, orders, world });
      const others = bolts.flatMap((bolt) => (bolt === world.self ? [] : (state.reports.get(bolt)?.report ?? [])));
      progress.final = summed([own, ...others.filter(({ of }) => of === own.of)], own.waves.length);
      progress.finalRoles = rolesOutcome(state);
      const missing = orders?.isFinished === true ? listMissing(this.#room, world) : null;
      if (missing !== null) progress.missing = missing;
      state.isProgressDirty = true;
    }
    if (version !== undefined && orders?.isFinished === true)
      ctx.note({ what: "rollout-finished", detail: `version ${version.version}` });
    keepLeftovers(this.#room, world);
    state.waiters.clear();
    state.oldAgents.clear();
    state.downloads.clear();
    state.roles = { ...noRoles(), report: state.roles.report };
    Object.assign(state, { followed: "", unsorted: [], own: null, ramp: null, roundAt: null });
    save(state, ctx);
  }

  #onCheckIn(
    { call, envoy, details, offer }: Extract<PolicyEvent, { type: "checked-in" }>,
    ctx: RolloutsContext,
  ): void {
    const { state, machines } = this.#room;
    const scene = sceneOf(this.#room, ctx.world);
    const machine = machines.get(envoy);
    if (scene !== null && machine !== undefined && !scene.rollout.isLoading)
      noteCheckIn(scene, machine, details, offer);
    if (offer.step !== "record") return;
    state.parked.push({ call, envoy, details });
    save(state, ctx);
  }

  #onRun({ envoy, run, before }: Extract<PolicyEvent, { type: "reported" }>, world: PolicyWorld): void {
    const { state, machines } = this.#room;
    const machine = machines.get(envoy);
    state.downloads.delete(envoy);
    if (machine !== undefined) noteEarlyRun(state, machine, run, world);
    const scene = sceneOf(this.#room, world);
    if (scene === null) return;
    const watch = state.watches.get(envoy);
    const wasJudged = watch !== undefined && watch.wave !== null;
    onRun(scene, envoy, run, before);
    if (wasJudged && state.watches.get(envoy)?.wave === null) addWaiter(scene, envoy, watch.hostname);
    const waiter = state.waiters.get(envoy);
    if (waiter !== undefined) waiter.pushedAt = null;
    // Nobody is given the candidate before the round has counted this failure.
    const isUnwell = watch !== undefined && (troubleOf(watch) !== null || failureOf(watch) !== null);
    if (state.ramp !== null && isUnwell) state.ramp.allowance = 0;
    roundSoon(state, world);
  }

  #onActed(call: CallId | null, refusal: Refusal | null, ctx: RolloutsContext): void {
    const { state } = this.#room;
    if (call === null) {
      state.isActing = false;
      return;
    }
    const { rollout: asOrdered, needs } = required(state.ordered.get(call), "an act was written for no order");
    state.ordered.delete(call);
    if (refusal !== null) return ctx.refuse(call, refusal);
    const status = this.status(ctx.world);
    const rollout = status?.version === asOrdered.version ? status : asOrdered;
    const answer = { type: "rollout-ordered", rollout, isNew: true, dryRun: false } as const;
    ctx.confirm(call, answer, { needs, requests: offerOf(ctx.world) });
  }
}

/** Moves a machine among the waiters and the watches, by what it has shown and is given. */
function noteCheckIn(scene: Scene, machine: RolloutMachine, details: CheckInDetails, offer: Offer): void {
  const { room, world } = scene;
  const { state } = room;
  const { envoy, hostname } = machine;
  const wasHealthy = state.watches.get(envoy)?.phase.is === "healthy";
  const isNew = isNewcomer(scene, machine, details);
  const isBoot = offer.step === "record" && startsOnCandidate(scene, machine, details);
  const lost = offer.step === "record" ? vacancyFor(scene, machine) : undefined;
  const watch = onCheckIn(scene, machine, details, offer);
  const isWaiting = offer.step === "wait" || offer.step === "defer";
  if (watch === null && isWaiting) addWaiter(scene, envoy, hostname);
  const waiter = state.waiters.get(envoy);
  if (waiter !== undefined) waiter.isHeard = true;
  if (isNew && watch !== null) markNewcomer(watch);
  else if (isNew && waiter !== undefined) waiter.isNewcomer = true;
  if (watch !== null && lost !== undefined) appoint(scene, watch, lost);
  else if (watch !== null && isBoot) onFirstBoot(scene, watch);
  if (waiter !== undefined && offer.step === "record" && state.ramp !== null) {
    state.ramp.given++;
    state.ramp.allowance--;
  }
  if (watch !== null || !isWaiting) state.waiters.delete(envoy);
  else if (waiter !== undefined && offer.step === "defer") waiter.deferredAt ??= world.now;
  else if (waiter !== undefined) waiter.pushedAt = null;
  if (offer.step === "apart" && cannotRead({ scene, machine, details }) && scene.rollout.changes(hostname))
    state.oldAgents.add(envoy);
  else state.oldAgents.delete(envoy);
  const isRecovered =
    silencedIn(scene).has(envoy) && !isHeld(scene, envoy, details) && (watch === null || letsWavePass(watch, scene));
  if (isRecovered) state.recovered.add(envoy);
  if (isRecovered || (watch?.phase.is === "healthy" && !wasHealthy)) roundSoon(state, world);
}
