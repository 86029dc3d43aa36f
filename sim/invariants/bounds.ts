/**
 * Oracle I9: no queue, map, log or message exceeds its bound. The numbers are repeated here on purpose, so that raising
 * a bound in a room takes a second, deliberate change.
 */
import type { Bolt } from "../../src/core/bolt/bolt.ts";
import type { BoltId, RowId } from "../../src/core/kernel/id.ts";
import type { Roster } from "../../src/core/roster/roster.ts";
import type { SignedRow } from "../../src/core/roster/row.ts";
import type { Finding } from "./roster-checks.ts";

const ticketsMax = 65_536;
const callsMax = 131_072;
const openMax = 4_096;
const rowsWaitingMax = 16_384;
/** The most entries of any list or map in a bolt's state, except rows and envoys, which have bounds of their own. */
const entriesMax = 65_536;

/** Finds pending work that exceeds its bounds. It is cheap enough for every periodic check. */
export function loadFindings(bolt: Bolt): Finding[] {
  const load = bolt.load();
  const found: Finding[] = [];
  if (load.tickets > ticketsMax)
    found.push(["I9", `${load.tickets} disk operations are under way, and ${ticketsMax} are allowed`]);
  if (load.calls > callsMax) found.push(["I9", `${load.calls} calls are under way, and ${callsMax} are allowed`]);
  if (load.open > openMax) found.push(["I9", `${load.open} requests are unanswered, and ${openMax} are allowed`]);
  const waiting = bolt.roster.waitingCount();
  if (waiting > rowsWaitingMax)
    found.push(["I9", `${waiting} rows wait for earlier ones, and ${rowsWaitingMax} are allowed`]);
  return found;
}

/** Finds a bolt that follows its finish of a rollout with another. Nothing would stop it, and rows are kept for good. */
export function repeatFindings(roster: Roster, self: BoltId): Finding[] {
  const finishedBy = (id: RowId | null): RowId | null => {
    const body = id === null ? undefined : roster.get(id)?.message.body;
    return body?.kind === "rollout" && body.act.type === "finish" ? body.of : null;
  };
  const isRepeat = ({ message: { id, prev } }: SignedRow): boolean =>
    finishedBy(id) !== null && finishedBy(id) === finishedBy(prev);
  return roster.ofAuthor(self).some(isRepeat) ? [["I9", "has written the finish of one rollout twice in a row"]] : [];
}

/** Finds oversized lists, maps and sets in the rooms' state. An image is a copy, so this runs only at the end. */
export function stateFindings({ pending: desk, rooms }: ReturnType<Bolt["image"]>): Finding[] {
  const { entries: envoys, ...fleet } = rooms.envoys;
  const found: Finding[] = envoys.length > 200_000 ? [["I9", `${envoys.length} envoys on record`]] : [];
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
