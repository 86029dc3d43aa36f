/**
 * Checks that no queue, map or log exceeds its bound (I9). The numbers are repeated here on purpose, so that raising
 * a bound in a room takes a second, deliberate change.
 */
import type { Bolt } from "../../src/core/bolt/bolt.ts";
import type { BoltId, RowId } from "../../src/core/kernel/id.ts";
import type { Roster } from "../../src/core/roster/roster.ts";
import type { SignedRow } from "../../src/core/roster/row.ts";
import { report, type Finding, type Oracle, type Stage } from "./oracle.ts";

const ticketsMax = 65_536;
const callsMax = 131_072;
const openMax = 4_096;
const rowsWaitingMax = 16_384;

export function bounds(stage: Stage): Oracle {
  return {
    check({ active }) {
      for (const server of active) {
        const bolt = server.bolt();
        if (bolt !== null) report(stage, server, loadFindings(bolt));
      }
    },
  };
}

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
