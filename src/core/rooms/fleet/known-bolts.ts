/**
 * Says which bolts an agent can know. It learns of a bolt at a check-in, from its fallback list. So one that was last
 * heard before a bolt was admitted cannot know that bolt. Any other agent is taken to know it.
 */
import type { BoltId } from "../../kernel/id.ts";
import type { World } from "../context.ts";

export interface Sighting {
  readonly generation: number;
  /** The bolt that has the machine, or from which it is on its way. */
  readonly bolt: BoltId;
  /** 0 if it is not known. */
  readonly seenMs: number;
}

/** The bolts that remain, and the one that goes. Without one that goes, the question is about the present. */
export interface Remaining {
  readonly staying: ReadonlySet<BoltId>;
  readonly going: BoltId | null;
}

/** The generation of a machine that has moved once since it enrolled. */
const firstMove = 2;

/** Returns the test whether a machine knows no bolt that stays. With a bolt that goes, it also has to know that one. */
export function strandedBy({ staying, going }: Remaining, world: World): (sighting: Sighting) => boolean {
  const knowsStaying = knowsOneOf(staying, world);
  const knowsGoing = going === null ? () => true : knowsOneOf(new Set([going]), world);
  return (one) => one.seenMs > 0 && !knowsStaying(one) && knowsGoing(one);
}

function knowsOneOf(bolts: ReadonlySet<BoltId>, world: World): (sighting: Sighting) => boolean {
  const firstMs = Math.min(...[...bolts].map((bolt) => admittedMs(bolt, world)));
  return ({ generation, bolt, seenMs }) => {
    if (seenMs >= admittedMs(bolt, world)) return bolts.has(bolt) || seenMs >= firstMs;
    // That bolt has brought the machine into the spanner, unless it was handed the machine and has handed it on.
    return generation <= firstMove ? bolts.has(bolt) : seenMs >= firstMs;
  };
}

/** No agent can know a bolt from before this time. Those of the founder knew it before there was a spanner. */
function admittedMs(bolt: BoltId, { roster }: World): number {
  const { byId, founder } = roster.view();
  const row = bolt === founder ? undefined : byId.get(bolt)?.admittedBy;
  return row === undefined ? 0 : (roster.get(row)?.message.wallMs ?? 0);
}
