/**
 * Follows an operator's order through the steps of all bolts: from a step to the outcomes of its disk operations and
 * calls, and from a call to the step of the bolt that gets it. It ends at whatever lasts, and notes that.
 */
import type { Effect, Input } from "../../../src/core/bolt/machine.ts";
import { upgradeJob } from "../../../src/core/fleet-model/upgrade.ts";
import type { Write } from "../../../src/core/protocol/durable.ts";
import type { Loop } from "../../loop/loop.ts";
import type { SimProcess } from "../../world/process.ts";

/** What is told of the steps that follow from one order. */
export interface Trail {
  /** `number` counts all steps of that server. */
  onStep(server: SimProcess, number: number): void;
  onCall(type: Call["request"]["type"]): void;
  /** `isDone` is false when the bolt begins it, and true once it has happened. */
  onLasting(server: SimProcess, what: string, isDone: boolean): void;
}

/** An operation whose outcome is still to come. `lasting` is what a commit writes beside bookkeeping. */
interface Awaited {
  readonly trail: Trail;
  readonly lasting: string | null;
}

interface ServerSteps {
  count: number;
  readonly tickets: Map<number, Awaited>;
  readonly calls: Map<number, Trail>;
}

type Call = Extract<Effect, { type: "call" }>;

/** The writes by which a bolt keeps its journal, or what it has learned from others. All others carry out an order. */
const bookkeeping: ReadonlySet<Write["type"]> = new Set([
  "journal",
  "row",
  "profile",
  "high-water",
  "evidence",
  "fleet-copy",
]);

/** What lasts at a bolt that has taken the offer of an envoy. */
export const keptOffer = "an offer on record";

export class Consequences {
  readonly #loop: Pick<Loop, "event" | "parent">;
  readonly #servers: ServerSteps[] = [];
  /** A request that is passed by reference is known again as the same object. */
  readonly #byRequest = new WeakMap<object, Trail>();
  /** One that travels in bytes is known by the event that sent it. */
  readonly #byEvent = new Map<number, { readonly call: Call; readonly trail: Trail }[]>();

  constructor(loop: Pick<Loop, "event" | "parent">) {
    this.#loop = loop;
  }

  follow(request: object, trail: Trail): void {
    this.#byRequest.set(request, trail);
  }

  stepsOf(server: SimProcess): number {
    return this.#servers[server.index]?.count ?? 0;
  }

  onInput(server: SimProcess, input: Input, effects: readonly Effect[]): void {
    const steps = (this.#servers[server.index] ??= { count: 0, tickets: new Map(), calls: new Map() });
    steps.count++;
    if (input.type === "stored" || input.type === "store-failed") return onCommitted(server, input, steps);
    const trail = this.#trailOf(server, input, steps);
    if (trail === undefined) return;
    trail.onStep(server, steps.count);
    // The files of a refused publish may complete a version of another bolt. Serving that is no part of the order.
    const goesLive =
      input.type === "loaded" && effects.some((one) => one.type === "note" && one.note.what === "policy-live");
    const isOfServing = (effect: Effect): boolean =>
      effect.type === "store" && lastingIn(effect) === "a write of policy-history";
    for (const effect of effects) if (!goesLive || !isOfServing(effect)) this.#onEffect(server, effect, trail, steps);
  }

  #trailOf(server: SimProcess, input: Input, { tickets, calls }: ServerSteps): Trail | undefined {
    switch (input.type) {
      case "start":
        tickets.clear();
        return void calls.clear();
      case "request":
        if ("agent" in input.request) return undefined;
        if ("admin" in input.request) return this.#byRequest.get(input.request.admin);
        return this.#byRequest.get(input.request.peer) ?? this.#senderOf(server, input.request.peer.type);
      case "reply":
        return taken(calls, input.call);
      case "loaded":
      case "file-done":
      case "verified":
      case "computed":
      case "drawn":
        return taken(tickets, input.ticket)?.trail;
      default:
        return undefined;
    }
  }

  #senderOf({ id }: SimProcess, type: string): Trail | undefined {
    const fitting = this.#byEvent.get(this.#loop.parent())?.filter(({ call: { to, request } }) => {
      return (request.type === "join-order" ? "join" : request.type) === type && (!("bolt" in to) || to.bolt === id);
    });
    return fitting?.length === 1 ? fitting[0]?.trail : undefined;
  }

  #onEffect(server: SimProcess, effect: Effect, trail: Trail, { tickets, calls }: ServerSteps): void {
    if (effect.type === "call") {
      trail.onCall(effect.request.type);
      calls.set(effect.call, trail);
      this.#byRequest.set(effect.request, trail);
      const event = this.#loop.event();
      this.#byEvent.set(event, [...(this.#byEvent.get(event) ?? []), { call: effect, trail }]);
    } else if (effect.type === "push") {
      // Any other job is the dry run of a policy, in which the machine only looks.
      if (effect.dryRun === undefined || effect.dryRun === upgradeJob) trail.onLasting(server, "a push", true);
    } else if (effect.type === "store") {
      const lasting = lastingIn(effect);
      tickets.set(effect.ticket, { trail, lasting });
      if (lasting !== null) trail.onLasting(server, lasting, false);
    } else if ("ticket" in effect) {
      tickets.set(effect.ticket, { trail, lasting: null });
      if (effect.type === "file" && effect.operation.type === "import" && effect.operation.files.length > 0)
        trail.onLasting(server, "an import of files", false);
    }
  }
}

/** The trail ends at a commit: what a bolt does with its new state is no part of the order. */
function onCommitted(
  server: SimProcess,
  { type, ticket }: Extract<Input, { type: "stored" | "store-failed" }>,
  { tickets, count }: ServerSteps,
): void {
  const awaited = taken(tickets, ticket);
  if (awaited === undefined) return;
  awaited.trail.onStep(server, count);
  if (type === "stored" && awaited.lasting !== null) awaited.trail.onLasting(server, awaited.lasting, true);
}

function lastingIn({ writes, drafts: [draft] }: Extract<Effect, { type: "store" }>): string | null {
  if (draft?.type === "assignment" && draft.record.state.type === "granted") return keptOffer;
  // The target of a hand-over may prove that the agent has long been elsewhere, which the source then notes.
  if (draft?.type === "assignment" && "agent" in draft.record.state && draft.record.state.agent === "arrived")
    return null;
  if (draft !== undefined) return `a signed ${draft.type === "row" ? `${draft.draft.body.kind} row` : draft.type}`;
  const write = writes.find((one) => !bookkeeping.has(one.type) && !("name" in one && derivedSettings.has(one.name)));
  return write === undefined ? null : `a write of ${write.type === "setting" ? write.name : write.type}`;
}

/** Any order may be the step in which a bolt brings these up to date, as with a freeze that has run out. */
const derivedSettings: ReadonlySet<string> = new Set(["journal-head", "frozen-versions"]);

function taken<Value>(map: Map<number, Value>, key: number): Value | undefined {
  const value = map.size === 0 ? undefined : map.get(key);
  if (value !== undefined) map.delete(key);
  return value;
}
