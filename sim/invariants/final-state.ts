/** Checks at the end that no list or map of a bolt exceeds its bound (I9). That needs an image, an expensive copy. */
import type { Bolt } from "../../src/core/bolt/bolt.ts";
import { report, type Finding, type Oracle, type Stage } from "./oracle.ts";

/** The most entries of any list or map in a bolt's state, except rows and envoys, which have bounds of their own. */
const entriesMax = 65_536;
const envoysMax = 200_000;

export function finalState(stage: Stage): Oracle {
  return {
    atEnd() {
      for (const server of stage.world.processes) {
        const bolt = server.bolt();
        if (bolt !== null) report(stage, server, stateFindings(bolt.image()));
      }
    },
  };
}

/** Finds oversized lists, maps and sets in the rooms' state. */
export function stateFindings({ pending: desk, rooms }: ReturnType<Bolt["image"]>): Finding[] {
  const { entries: envoys, ...fleet } = rooms.envoys;
  const found: Finding[] = envoys.length > envoysMax ? [["I9", `${envoys.length} envoys on record`]] : [];
  for (const [room, state] of Object.entries({ desk, ...rooms, fleet })) {
    addOversized(state, [room], found);
  }
  return found;
}

function addOversized(value: object, path: unknown[], found: Finding[]): void {
  let size = 0;
  const visit = (child: unknown, name: unknown): void => {
    size++;
    if (!mayGrow(child)) return;
    path.push(name);
    addOversized(child, path, found);
    path.pop();
  };
  if (Array.isArray(value) || value instanceof Map || value instanceof Set) {
    value.forEach(visit);
    if (size > entriesMax) found.push(["I9", `${path.map(String).join(".")} has ${size} entries`]);
  } else for (const name of Object.keys(value)) visit((value as Record<string, unknown>)[name], name);
}

/** Frozen values, such as the rows of fleets, cannot grow; there may be millions of them. */
function mayGrow(value: unknown): value is object {
  return typeof value === "object" && value !== null && !(value instanceof Uint8Array) && !Object.isFrozen(value);
}
