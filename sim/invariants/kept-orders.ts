/** Checks that in the end every member holds each acknowledged row, and counts it or lists it as undone (I2). */
import type { RowId } from "../../src/core/kernel/id.ts";
import type { Roster } from "../../src/core/roster/roster.ts";
import type { SimProcess } from "../world/process.ts";
import type { Side } from "../world/sides.ts";
import { areSevered, isGone, membersAmong, type Confirmed, type Facts } from "./facts.ts";
import type { Oracle, Stage } from "./oracle.ts";

export function keptOrders(stage: Stage, facts: Facts): Oracle {
  const { judges, world } = stage;

  function checkMember(member: SimProcess, roster: Roster, side: Side): void {
    const view = roster.view();
    const undone = new Set(view.undone.map(({ row }) => row));
    for (const confirmed of facts.confirmed) {
      const { what, genesis, row, admits } = confirmed;
      if (genesis !== view.genesis) continue;
      const name = `${what} (${row.slice(0, 12)})`;
      const isListed = undone.has(row) || (admits !== null && view.orphans.has(admits));
      if (roster.get(row) === undefined) {
        if (mustHold(member, roster, confirmed, side)) stage.fail("I2", member, `lacks ${name}`);
      } else if (!view.counts(row) && !isListed)
        stage.fail("I2", member, `${name} does not count and is not listed as undone`, "safety");
    }
  }

  /** The preconditions for blaming a member that lacks a row. */
  function mustHold(member: SimProcess, roster: Roster, confirmed: Confirmed, side: Side): boolean {
    const { by, row } = confirmed;
    // Other bolts ignore one that left or was removed, so it cannot pass the row on.
    const all = world.processes.filter((one) => one.bolt()?.roster.get(row) !== undefined && !isGone(one));
    const holders = all.filter((one) => !side.apart.includes(one));
    const isHeld = holders.length > 0;
    const isBeyondCut = !isHeld && (all.length > 0 || side.apart.includes(by));
    const isUndone = [by, ...holders].some((one) => isUndoneBy(roster, one, row));
    const isSevered = isHeld && holders.every((one) => areSevered(one, member));
    return (
      judges("I2 a missing row is on this side of a lasting cut", !isBeyondCut) &&
      judges("I2 a missing row was not undone", !isUndone, "undone-order-not-listed", [member]) &&
      judges(
        "I2 a missing row was passed on",
        isHeld || facts.mustOutlast(confirmed, side) || !mayBeUnheard(confirmed, roster, side),
        confirmed.holders === null ? "order-not-passed-on" : "both-disks-lost",
        [by],
      ) &&
      judges("I2 a missing row is at a bolt that still dials", !isSevered, "sides-removed-each-other", [
        member,
        ...holders,
      ])
    );
  }

  /** Whether the writer of a row was restored since, has a clone, has departed, or is off with the row on its disk. */
  function mayBeUnheard({ by, row, atUs }: Confirmed, roster: Roster, side: Side): boolean {
    const isOff = !by.isUp() && by.disk.saved().rows.some(({ message }) => message.id === row);
    if (isGone(by) || roster.view().byId.get(by.id)?.standing.status === "removed") return true;
    return (isOff || facts.mayHaveForgotten(by, atUs)) && facts.mayHaveKeptToItself(by, atUs, side);
  }

  return {
    atEnd({ sides }) {
      for (const side of sides) {
        for (const member of membersAmong(side.servers)) {
          const roster = member.bolt()?.roster;
          if (roster !== undefined) checkMember(member, roster, side);
        }
      }
    },
  };
}

/** Whether the observer lists the row as undone, by a row that this roster has too. */
function isUndoneBy(roster: Roster, observer: SimProcess, row: RowId): boolean {
  const undone = observer.bolt()?.roster.view().undone ?? [];
  return undone.some((one) => one.row === row && roster.get(one.by) !== undefined);
}
