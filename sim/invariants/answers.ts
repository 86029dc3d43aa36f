/**
 * Checks that a bolt answers every request of an operator, a peer or an agent within a stated time (I24). The time
 * starts anew whenever the bolt cannot go on: while it is slow, or waits long for its disk, for a transfer from or to
 * it, or for the silent agents of a push.
 */
import type { AnyRequest, Effect, Input } from "../../src/core/bolt/machine.ts";
import type { SimProcess } from "../world/process.ts";
import type { End, Oracle, Stage } from "./oracle.ts";

/** The time that the driver gives an operator's request. Peers and agents wait less. */
const answerWithinUs = 30_000_000;
/** A wait that takes longer holds the bolt up. */
const briefUs = 1_000_000;

/** What is open in one process. */
interface Open {
  readonly epoch: number;
  readonly requests: Map<number, { readonly request: AnyRequest; readonly atUs: number }>;
  /** When each began: tickets by their numbers, and calls by the negative of theirs. */
  readonly waits: Map<number, number>;
  /** The last moment at which the process was held up, and its number of pauses then. */
  heldUpUs: number;
  pauses: number;
}

/** A push to a large fleet gives the other bolts more time. */
function mayBeLong({ isTransfer, timeout }: Extract<Effect, { type: "call" }>): boolean {
  return isTransfer === true || timeout >= answerWithinUs;
}

export class Answers implements Oracle {
  readonly #stage: Stage;
  readonly #open = new Map<SimProcess, Open>();

  constructor(stage: Stage) {
    this.#stage = stage;
  }

  onInput(server: SimProcess, input: Input, effects: readonly Effect[]): void {
    const { nowUs } = this.#stage.world.loop;
    let open = this.#open.get(server);
    if (open?.epoch !== server.epoch()) {
      open = { epoch: server.epoch(), requests: new Map(), waits: new Map(), heldUpUs: 0, pauses: server.pauses };
      this.#open.set(server, open);
    }
    if (input.type === "request") {
      open.requests.set(input.call, { request: input.request, atUs: nowUs });
      // A publish is answered once a peer has fetched its files.
      if ("peer" in input.request && input.request.peer.type === "file-part") open.heldUpUs = nowUs;
    } else if (input.type === "reply" || "ticket" in input) {
      const wait = input.type === "reply" ? -input.call : input.ticket;
      if (nowUs - (open.waits.get(wait) ?? nowUs) > briefUs) open.heldUpUs = nowUs;
      open.waits.delete(wait);
    }
    for (const effect of effects) {
      if (effect.type === "respond") open.requests.delete(effect.call);
      else if (effect.type === "push" || (effect.type === "call" && mayBeLong(effect)))
        open.waits.set(-effect.call, nowUs);
      else if ("ticket" in effect) open.waits.set(effect.ticket, nowUs);
    }
  }

  check(): void {
    const { nowUs } = this.#stage.world.loop;
    for (const [server, open] of this.#open) {
      const [oldest] = open.requests;
      if (oldest === undefined || !server.isUp() || server.epoch() !== open.epoch) continue;
      const [waitingSinceUs = nowUs] = open.waits.values();
      const isHeldUp = server.isSlow() || server.pauses !== open.pauses || nowUs - waitingSinceUs > briefUs;
      open.pauses = server.pauses;
      const [call, { request, atUs }] = oldest;
      if (!this.#stage.judges("I24 a bolt with an open request can go on", !isHeldUp)) open.heldUpUs = nowUs;
      else if (nowUs - Math.max(atUs, open.heldUpUs) > answerWithinUs) {
        open.requests.delete(call);
        const { type } = "admin" in request ? request.admin : "peer" in request ? request.peer : request.agent;
        this.#stage.fail("I24", server, `has not answered the request ${type} for ${answerWithinUs / 1e6} s`);
      }
    }
  }

  atEnd({ pending }: End): void {
    for (const what of pending) this.#stage.fail("I24", null, `${what} was never answered`);
  }
}
