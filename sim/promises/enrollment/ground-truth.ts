/** What the judges of enrollments share. */
import { outcomeOf, type SentRequest } from "../history.ts";
import type { SimProcess } from "../../world/process.ts";
import type { Scene } from "../judge.ts";
import { areInTouch } from "../members/sights.ts";
import type { Clocks } from "./clocks.ts";
import type { Machines } from "./machines.ts";
import { spreadUs, type Knowledge } from "./news.ts";

export type Question = Pick<SentRequest, "to" | "sentUs">;

export interface GroundTruth {
  readonly scene: Scene;
  readonly machines: Machines;
  readonly knowledge: Knowledge;
  readonly clocks: Clocks;
}

/**
 * Whether a removal with a cut may have undone something. A cut also undoes admissions of bolts,
 * so it may strike what any bolt has signed.
 */
export function mayBeCut({ history }: Scene): boolean {
  return history.requests.some((sent) => {
    const { request } = sent;
    return (
      (request.type === "remove" || request.type === "removals-undo") &&
      request.cut !== null &&
      !request.dryRun &&
      outcomeOf(sent) !== "refused"
    );
  });
}

/** Whether the server has lost anything that it stored since this moment, or shares its key with another. */
export function mayHaveForgotten({ history, world }: Scene, server: SimProcess, sinceUs: number): boolean {
  if (world.processes.some((other) => other !== server && other.id === server.id)) return true;
  return history.hasRewoundSince(sinceUs, [server]);
}

/** The bolts whose heartbeats this one has had for a while before that moment, and ever since. None unless all is calm. */
export function heardBy({ world, history }: Scene, server: SimProcess, sinceUs: number): SimProcess[] {
  return world.processes.filter((other) => {
    const span = { fromUs: sinceUs - spreadUs(server, other), toUs: world.loop.nowUs };
    const isNew = ({ request, sentUs, answeredUs }: SentRequest): boolean =>
      (request.type === "join" || request.type === "repoint") && (answeredUs ?? sentUs) > span.fromUs;
    return areInTouch(world, server, other) && world.calm.holds(span, "links") && !history.requests.some(isNew);
  });
}

/** The bolts that have answered a question to all bolts, if its answer names these as missing. */
export function askedBy(scene: Scene, { to, sentUs }: Question, missing: readonly string[]): SimProcess[] {
  const joins = scene.history.requests.filter(({ request }) => request.type === "join");
  return (to.status()?.bolts ?? []).flatMap(({ id, name, marks, linkUp }) => {
    const server = scene.world.byId(id);
    if (server === undefined || missing.includes(name) || marks.includes("orphaned") || linkUp === false) return [];
    // A bolt that has joined meanwhile was not asked.
    const isNew = joins.some((sent) => sent.to === server && (sent.answeredUs ?? Infinity) > sentUs);
    return isNew || mayHaveForgotten(scene, server, sentUs) || server.status()?.phase !== "member" ? [] : [server];
  });
}
