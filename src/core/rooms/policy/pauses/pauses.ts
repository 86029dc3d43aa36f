/**
 * The pauses room: freezes, under which machines get no new version, and holds, under which a machine makes no run
 * (docs/operating/every-day.md). Without any the room does nothing.
 *
 *   an order --orders.ts--> a PAUSE row --standing.ts--> a check-in is answered with no version, and told why
 *   an agent shows its holds --shown.ts--> all bolts --in-force.ts--> lists, checks and rollouts
 *
 * This file routes requests, events and outcomes, and decides about check-ins.
 */
import { parsePin } from "../../../authors/release.ts";
import type { FleetKey } from "../../../fleet-model/fleet-row.ts";
import type { Paused } from "../../../fleet-model/pauses.ts";
import type { CheckInDetails, OwnMachines } from "../../../fleet-model/rollout.ts";
import { clonePlain } from "../../../kernel/collections.ts";
import { after, earliest, ofMs, type Deadline } from "../../../kernel/time.ts";
import type { PauseOrder, PausePeerRequest } from "../../../protocol/pauses.ts";
import { byClock, isFreeze, isInForce, longest, type PauseRow } from "../../../roster/pause-rows.ts";
import type { CallId } from "../../context.ts";
import type { PolicyWorld } from "../world.ts";
import type { Handlers, Room } from "../../room.ts";
import { failedWrite } from "../../storage.ts";
import type { MadeInFuture } from "../../../protocol/future.ts";
import type { PolicyEvent } from "../events.ts";
import { futurePauses, renewFuturePauses } from "./future-pauses.ts";
import { InForce, reportOf, versionUnder } from "./in-force.ts";
import { carryOver } from "./local.ts";
import { onWritten, takeOrder } from "./orders.ts";
import * as refusals from "./refusals.ts";
import { noteShown, takeShown, tell, tellIfNew, tellSoon } from "./shown.ts";
import { StandingPauses, standingOf } from "./standing.ts";
import type { Fleets, PausesContext, PausesContinuations, PausesRoom, PausesState } from "./state.ts";
import { fieldsOf, type SelfCheck } from "../../self-check.ts";

/** How long another bolt's question waits for its row, which is less than that bolt waits; and how many may. */
const questionWait = ofMs(2_000);
const questionsMax = 256;
const pushTimeout = ofMs(2_000);
const listedMax = 2_000;

export class Pauses implements Room<PausesContinuations, PausesState> {
  readonly #room: PausesRoom;

  constructor(state: PausesState, machines: OwnMachines, fleets: Fleets) {
    this.#room = { state: clonePlain(state), machines, fleets };
  }

  handlers(ctx: PausesContext): Handlers<PausesContinuations, PolicyEvent> {
    const room = this.#room;
    const { state } = room;
    const { world } = ctx;
    const order = (request: PauseOrder, call: CallId): void => takeOrder(room, call, request, ctx);
    return {
      start: () => {
        if (state.shown.size > 0) tellSoon(state, world);
        carryOver(state, ctx);
      },
      due: () => {
        this.#answerQuestions(ctx);
        if (state.tellAt !== null && state.tellAt <= world.now) tellIfNew(room, ctx);
      },
      admin: {
        pauses: (_, call) => {
          const inForce = this.inForce(world);
          const all = [...inForce.freezes(), ...inForce.holds()];
          const pauses = all.slice(0, listedMax);
          ctx.respond(call, { type: "pauses", pauses, more: all.length - pauses.length });
        },
        freeze: order,
        unfreeze: order,
        hold: order,
        release: order,
      },
      member: {
        "pause-heard": (request, call) => this.#onQuestion(request, call, ctx),
        "shown-holds": ({ holds }, call, from) => {
          takeShown(state, from, holds, world);
          ctx.respond(call, { type: "accepted" });
        },
      },
      stored: {
        local: ({ call, local }) => {
          state.local = local;
          const body = call === null ? undefined : state.orders.get(call)?.body;
          if (body !== undefined) this.#pushHeld([body], ctx);
          if (call !== null) onWritten(room, call, null, ctx);
          carryOver(state, ctx);
        },
      },
      notStored: {
        local: ({ call }, why) => (call === null ? undefined : onWritten(room, call, failedWrite(why), ctx)),
      },
      events: {
        merged: ({ rows }) => {
          const bodies = rows.flatMap(({ message: { body } }) => (body.kind === "pause" ? body : []));
          if (bodies.length > 0) this.#pushHeld(bodies, ctx);
          this.#answerQuestions(ctx);
          carryOver(state, ctx);
        },
        "clock-trusted": ({ beforeMs }) => renewFuturePauses(state, beforeMs, ctx),
        phase: () => carryOver(state, ctx),
        appended: ({ call, kind, outcome }) => {
          if (kind !== "pause") return;
          const refusal = outcome.ok ? null : outcome.refusal;
          if (call !== null) return onWritten(room, call, refusal, ctx);
          state.isCarrying = false;
          // After a refusal the next row brings another try; at once it would only fail again.
          if (refusal === null) carryOver(state, ctx);
        },
        "paused-check-in": ({ machine, details }) => noteShown(state, machine, details, ctx),
        moved: () => (state.shown.size > 0 ? tellSoon(state, world) : undefined),
        // A bolt with nothing to say says nothing, so what it said on an earlier stream is void.
        linked: ({ bolt }) => void state.shownElsewhere.delete(bolt),
        untold: ({ bolt }) => (state.told.length > 0 ? tell(state, bolt, ctx) : undefined),
      },
    };
  }

  /** Null for a machine that is neither frozen nor held, and was not held at its last check-in. */
  pausedAt(
    { envoy, hostname }: FleetKey,
    { holds, fingerprint, software }: CheckInDetails,
    world: PolicyWorld,
  ): Paused | null {
    const { state } = this.#room;
    const standing = standingOf(state, world);
    const isKnown = holds !== undefined || (state.shown.size > 0 && state.shown.has(envoy));
    if (standing === StandingPauses.none && !isKnown) return null;
    const freezes = standing.freezesOf(hostname);
    const ordered = standing.holds.get(envoy) ?? [];
    if (freezes.length + ordered.length === 0 && !isKnown) return null;
    const pauses = [longest(freezes) ?? [], longest(ordered) ?? []].flat().map((one) => byClock(one, world.wallMs, 0));
    const released = (holds ?? []).flatMap(({ id, kind }) => (kind === "hold" && standing.ended.has(id) ? id : []));
    const isHeld = ordered.length > 0 || (holds?.length ?? 0) > released.length;
    // With authors, a machine cannot use its catalog without a release for its hostname, as after a rename.
    const lacksRelease = parsePin(software?.authors ?? "")?.number === 0;
    const frozen = isHeld || (fingerprint !== "" && !lacksRelease) ? null : versionUnder(freezes, world);
    const but = fingerprint === "" || frozen?.fingerprintFor(hostname) === fingerprint ? frozen : null;
    return { told: { pauses, released }, keeps: isHeld || freezes.length > 0, but };
  }

  /** Good for one step of the bolt. */
  inForce(world: PolicyWorld): InForce {
    return new InForce(this.#room, world);
  }

  /** The freezes and holds in force that were begun here after `clockMs`. */
  futurePauses(world: PolicyWorld, clockMs: number): MadeInFuture[] {
    return futurePauses(this.#room.state, world, world.wallMs, clockMs)
      .filter(({ pause }) => isInForce(pause, world.wallMs))
      .map(({ pause }) => ({
        kind: isFreeze(pause) ? "freeze" : "hold",
        id: pause.id,
        name: reportOf(pause).machines,
      }));
  }

  deadline(): Deadline | undefined {
    const { tellAt, questions } = this.#room.state;
    const at = earliest(tellAt ?? undefined, questions[0]?.until);
    return at === undefined ? undefined : { at, why: "look after freezes and holds" };
  }

  selfCheck(): SelfCheck<PausesState> {
    const { state } = this.#room;
    return {
      stored: (atStart) => fieldsOf(state, atStart, "local"),
      written: (atStart) => fieldsOf(state, atStart, "written", "stored"),
      underWay: { orders: state.orders, questions: state.questions, isCarrying: state.isCarrying },
    };
  }

  image(): PausesState {
    return clonePlain(this.#room.state);
  }

  /** Has the machines check in that these rows hold or release. */
  #pushHeld(bodies: readonly PauseRow[], ctx: PausesContext): void {
    const { state, machines } = this.#room;
    const { holds } = standingOf(state, ctx.world);
    const ids = new Set(bodies.flatMap(({ begins, ends }) => [begins?.id, ...ends]));
    const named = [...holds.values(), ...state.shown.values()].flat().filter(({ id }) => ids.has(id));
    for (const envoy of new Set(named.map((hold) => hold.envoy)))
      if (machines.get(envoy) !== undefined) ctx.push(envoy, pushTimeout, null);
  }

  #onQuestion(
    { id, isEnd }: Extract<PausePeerRequest, { type: "pause-heard" }>,
    call: CallId,
    ctx: PausesContext,
  ): void {
    const { state } = this.#room;
    if (state.questions.length === questionsMax) return ctx.refuse(call, refusals.busy);
    state.questions = [...state.questions, { call, id, isEnd, until: after(ctx.world.now, questionWait) }];
    this.#answerQuestions(ctx);
  }

  #answerQuestions(ctx: PausesContext): void {
    const { state } = this.#room;
    if (state.questions.length === 0) return;
    const { begun, ended, freezes, holds } = standingOf(state, ctx.world);
    const inForce = new Set([...freezes, ...[...holds.values()].flat()].map(({ id }) => id));
    state.questions = state.questions.filter(({ call, id, isEnd, until }) => {
      if (ended.has(id) || (!isEnd && inForce.has(id))) ctx.respond(call, { type: "accepted" });
      else if (!isEnd && begun.has(id)) ctx.refuse(call, refusals.overHere);
      else if (until <= ctx.world.now) ctx.refuse(call, refusals.notHeard);
      else return true;
      return false;
    });
  }
}
