/** What the judges of enrollments share. */
import { outcomeOf } from "../history.ts";
import type { SimProcess } from "../../world/process.ts";
import type { Scene } from "../judge.ts";
import type { Clocks } from "./clocks.ts";
import type { Machines } from "./machines.ts";
import type { Grapevine } from "./news.ts";

export interface Facts {
  readonly scene: Scene;
  readonly machines: Machines;
  readonly grapevine: Grapevine;
  readonly clocks: Clocks;
}

/**
 * Whether a removal with a cut may have undone something. A cut also undoes admissions of bolts,
 * so it may strike what any bolt has signed.
 */
export function mayBeCut({ history }: Scene): boolean {
  return history.requests.some((sent) => {
    const { request } = sent;
    return request.type === "remove" && request.cut !== null && !request.dryRun && outcomeOf(sent) !== "refused";
  });
}

/** Whether the server has lost anything that it stored since this moment, or shares its key with another. */
export function mayHaveForgotten({ history, world }: Scene, server: SimProcess, sinceUs: number): boolean {
  if (world.processes.some((other) => other !== server && other.id === server.id)) return true;
  return history.rewinds.some((rewind) => rewind.server === server && rewind.atUs >= sinceUs);
}
