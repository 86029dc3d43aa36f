/**
 * What really happened in a run, against which the judges of enrollments check the answers of bolts. The functions tell
 * what a bolt must have known, and what it may have lost.
 */
import type { SentRequest } from "../../invariants/oracle.ts";
import { outcomeOf } from "../history.ts";
import type { SimProcess } from "../../world/process.ts";
import type { Scene } from "../judge.ts";
import { areInTouch } from "../members/bolt-views.ts";
import type { Clocks } from "./clocks.ts";
import type { Applicants } from "./applicants.ts";
import { spreadUs, type Knowledge } from "./news.ts";

export type Question = Pick<SentRequest, "to" | "sentUs">;

export interface GroundTruth {
  readonly scene: Scene;
  readonly applicants: Applicants;
  readonly knowledge: Knowledge;
  readonly clocks: Clocks;
}

/**
 * Whether a removal with a cut may have undone something. A cut voids the rows that the removed bolt wrote after a
 * given one. These may have admitted other bolts, so it may void what any bolt has signed.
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

/**
 * The bolts whose heartbeats this one has had for a while before that moment, and ever since. There are none if a
 * fault, a join or a repoint has disturbed that time.
 */
export function heardBy({ world, history }: Scene, server: SimProcess, sinceUs: number): SimProcess[] {
  return world.processes.filter((other) => {
    const span = { fromUs: sinceUs - spreadUs(server, other), toUs: world.loop.nowUs };
    const changesLinks = ({ request, sentUs, answeredUs }: SentRequest): boolean =>
      (request.type === "join" || request.type === "repoint") && (answeredUs ?? sentUs) > span.fromUs;
    return areInTouch(world, server, other) && world.calm.holds(span, "links") && !history.requests.some(changesLinks);
  });
}

/**
 * The bolts whose data must be in the answer to a question that the bolt `to` has passed on to all others. `missing`
 * has the names of those that the answer itself reports as not heard.
 */
export function askedBy(scene: Scene, { to, sentUs }: Question, missing: readonly string[]): SimProcess[] {
  const joins = scene.history.requests.filter(({ request }) => request.type === "join");
  return (to.status()?.bolts ?? []).flatMap(({ id, name, marks, linkUp }) => {
    const server = scene.world.byId(id);
    if (server === undefined || missing.includes(name) || marks.includes("orphaned") || linkUp === false) return [];
    // A bolt that has joined meanwhile was not asked.
    const isLate = joins.some((sent) => sent.to === server && (sent.answeredUs ?? Infinity) > sentUs);
    return isLate || mayHaveForgotten(scene, server, sentUs) || server.status()?.phase !== "member" ? [] : [server];
  });
}
