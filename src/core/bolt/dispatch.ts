/**
 * Finds and calls a room's handler for a request, an outcome or an event. A room (one feature of a bolt) declares its
 * handlers in tables keyed by `type`. A continuation is the plain value that a room attaches to an operation, and gets
 * back with the outcome.
 */
import { required } from "../kernel/assert.ts";
import type { Refusal } from "../kernel/refusal.ts";
import type { Continuations, Tagged } from "../rooms/context.ts";
import type { Handlers } from "../rooms/room.ts";
import type { PolicyEvent } from "../rooms/policy/events.ts";
import type { PolicyRoomContext } from "../rooms/policy/world.ts";
import type { Input } from "./machine.ts";

/** The tables of any room. The types can be this loose because a continuation only returns to the room that made it. */
export type AnyHandlers = { readonly [Name in keyof Required<AllHandlers>]: AllHandlers[Name] | undefined };
type AllHandlers = Handlers<Required<Continuations>, PolicyEvent>;

/**
 * Gives the handlers of every room the same fields in the same order. Every input looks into the tables of several
 * rooms, and the JavaScript engine does that quickly only if the objects have one shape.
 */
export function inOneShape(own: Partial<AllHandlers>): AnyHandlers {
  return {
    admin: own.admin,
    adminRefusal: own.adminRefusal,
    member: own.member,
    strangerRefusal: own.strangerRefusal,
    peer: own.peer,
    start: own.start,
    stop: own.stop,
    due: own.due,
    events: own.events,
    afterEach: own.afterEach,
    stored: own.stored,
    notStored: own.notStored,
    replied: own.replied,
    loaded: own.loaded,
    drawn: own.drawn,
    verified: own.verified,
    computed: own.computed,
    fileDone: own.fileDone,
    gathered: own.gathered,
    followUp: own.followUp,
  };
}

type AnyTable<Rest extends unknown[], Result> = Readonly<
  Record<string, ((value: never, ...rest: Rest) => Result) | undefined>
>;

/**
 * The handler for this value's `type`. The cast is needed because the compiler cannot see that the key fits the value.
 */
export function handlerOf<Value extends Tagged, Rest extends unknown[], Result>(
  table: AnyTable<Rest, Result> | undefined,
  { type }: Value,
): ((value: Value, ...rest: Rest) => Result) | undefined {
  return table?.[type] as ((value: Value, ...rest: Rest) => Result) | undefined;
}

/** Hands an outcome to the handler of its continuation. */
export function resume<Rest extends unknown[]>(
  table: AnyTable<Rest, void> | undefined,
  continuation: Tagged,
  ...outcome: Rest
): void {
  required(handlerOf(table, continuation), "a continuation has no handler")(continuation, ...outcome);
}

export function dispatchEvent({ events, afterEach }: AnyHandlers, event: PolicyEvent): void {
  const handler = handlerOf<PolicyEvent, [], void>(events, event);
  if (handler === undefined) return;
  handler(event);
  afterEach?.();
}

const notAMember: Refusal = { code: "NOT_A_MEMBER", message: "Only members of this spanner may ask that." };

/** Hands the request of an operator or a peer to the room; false when the room does not handle it. */
export function offerRequest(
  handlers: AnyHandlers,
  { call, request, from, timeout }: Extract<Input, { type: "request" }>,
  ctx: Pick<PolicyRoomContext<Continuations>, "world" | "refuse">,
): boolean {
  if ("admin" in request) {
    const handler = from.type === "admin" ? handlerOf(handlers.admin, request.admin) : undefined;
    if (handler === undefined) return false;
    const refusal = handlers.adminRefusal?.(request.admin) ?? null;
    if (refusal === null) handler(request.admin, call);
    else ctx.refuse(call, refusal);
    return true;
  }
  if (!("peer" in request) || from.type === "admin" || from.type === "envoy") return false;
  const forAnyone = handlerOf(handlers.peer, request.peer);
  const forMembers = handlerOf(handlers.member, request.peer);
  if (forAnyone !== undefined) forAnyone(request.peer, call, from, timeout);
  else if (forMembers === undefined) return false;
  else if (from.type === "bolt" && ctx.world.roster.view().byId.get(from.bolt)?.standing.status === "member") {
    forMembers(request.peer, call, from.bolt);
  } else ctx.refuse(call, handlers.strangerRefusal ?? notAMember);
  return true;
}
