/** Takes the place of timeout.ts in a browser, where nothing can interrupt code. Liquid's own clock is the only limit. */
import type * as InNode from "./timeout.ts";

export const runFor: typeof InNode.runFor = (_ms, work) => work();

/** A watched rendering has Liquid check its clock. */
export const isWatched: typeof InNode.isWatched = () => true;
