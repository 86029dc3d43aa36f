/** The histories of `vigosim fuzz --about convergence` as values of fast-check, which shrinks them by itself. */
import fc from "fast-check";
import {
  deeds,
  emphases,
  grow,
  historyBolts,
  lies,
  peacefulStart,
  pickMax,
  type Deed,
  type GrownRoster,
  type HistoryStep,
} from "../../sim/fuzz/convergence/history.ts";
import type { RowId } from "../../src/core/kernel/id.ts";
import { closureOf } from "../../src/core/roster/ancestry.ts";
import { RowIndex } from "../../src/core/roster/row-index.ts";
import type { SignedRow } from "../../src/core/roster/row.ts";

/** Worlds of up to `maxSteps` steps, in which the founder begins alone. */
export function grownRosters(maxSteps: number): fc.Arbitrary<GrownRoster> {
  return histories(deeds, maxSteps).map(grownBy);
}

/** Most of these worlds begin with four members, and have more of some deeds. */
export function busyRosters(maxSteps: number): fc.Arbitrary<GrownRoster> {
  const busy = emphases.map((some) => histories(some, maxSteps).map((steps) => grownBy([...peacefulStart, ...steps])));
  return fc.oneof(grownRosters(maxSteps), ...busy);
}

function histories(emphasis: readonly Deed[], maxLength: number): fc.Arbitrary<HistoryStep[]> {
  const bolt = fc.constantFrom(...historyBolts);
  const deed = fc.oneof(fc.constantFrom(...deeds), fc.constantFrom(...emphasis));
  const step = fc.record({ by: bolt, do: deed, bolt, pick: fc.nat({ max: pickMax }), lie: fc.constantFrom(...lies) });
  return fc.array(step, { maxLength, size: "max" });
}

/** fast-check prints it as its steps. */
function grownBy(steps: readonly HistoryStep[]): GrownRoster {
  return Object.assign(grow(steps), { [fc.toStringMethod]: () => `grow(${JSON.stringify(steps)})` });
}

/** The rows with all their ancestors: what a bolt that holds them holds. */
export function closedPart(grown: GrownRoster, picked: readonly RowId[]): readonly SignedRow[] {
  const index = new RowIndex();
  for (const row of grown.rows) index.add(row);
  const part = closureOf(index, picked);
  return grown.rows.filter((row) => part.has(row.message.id));
}
