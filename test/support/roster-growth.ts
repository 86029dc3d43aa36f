/** The histories of `vigosim fuzz --about convergence` as values of fast-check, which shrinks them by itself. */
import * as fc from "fast-check";
import type { History } from "../../sim/fuzz/convergence/history.ts";
import { historyBolts } from "../../sim/fuzz/convergence/steps.ts";
import type { RowId } from "../../src/core/kernel/id.ts";
import { closureOf } from "../../src/core/roster/ancestry.ts";
import { RowIndex } from "../../src/core/roster/row-index.ts";
import type { SignedRow } from "../../src/core/roster/row.ts";
import { deeds, growPicked, pickMax, type Deed, type PickedStep } from "./picked-steps.ts";

/** The deeds that a history may have more of: none, removals, admissions, or what decides the owners of hostnames. */
const emphases: readonly (readonly Deed[])[] = [
  deeds,
  ["tell", "tell", "remove", "remove", "recover", "leave", "claim", "claim"],
  ["tell", "tell", "invite", "invite-key", "admit", "admit", "revoke"],
  ["tell", "tell", "remove", "leave", "takeover", "takeover", "return", "return", "pin", "pin", "pin", "profile"],
];

/** How rows are placed, each as often as it is drawn. */
const lies: readonly PickedStep["lie"][] = [...Array.from({ length: 10 }, () => undefined), "fork", "backdate"];

/** The founder admits three bolts, and tells them. */
const peacefulStart: readonly PickedStep[] = [
  ...(["b", "c", "d"] as const).flatMap((bolt, pick): PickedStep[] => [
    { by: "a", do: "invite", bolt, pick },
    { by: "a", do: "admit", bolt, pick },
  ]),
  ...(["b", "c", "d"] as const).map((bolt): PickedStep => ({ by: "a", do: "tell", bolt, pick: 0 })),
];

/** Worlds of up to `maxSteps` steps, in which the founder begins alone. */
export function grownRosters(maxSteps: number): fc.Arbitrary<History> {
  return histories(deeds, maxSteps).map(grownBy);
}

/** Most of these worlds begin with four members, and have more of some deeds. */
export function busyRosters(maxSteps: number): fc.Arbitrary<History> {
  const busy = emphases.map((some) => histories(some, maxSteps).map((steps) => grownBy([...peacefulStart, ...steps])));
  return fc.oneof(grownRosters(maxSteps), ...busy);
}

function histories(emphasis: readonly Deed[], maxLength: number): fc.Arbitrary<PickedStep[]> {
  const bolt = fc.constantFrom(...historyBolts);
  const deed = fc.oneof(fc.constantFrom(...deeds), fc.constantFrom(...emphasis));
  const step = fc.record({ by: bolt, do: deed, bolt, pick: fc.nat({ max: pickMax }), lie: fc.constantFrom(...lies) });
  return fc.array(step, { maxLength, size: "max" });
}

/** fast-check prints it as its steps. */
function grownBy(steps: readonly PickedStep[]): History {
  return Object.assign(growPicked(steps), { [fc.toStringMethod]: () => `growPicked(${JSON.stringify(steps)})` });
}

/** The rows with all their ancestors: what a bolt that holds them holds. */
export function closedPart(grown: History, picked: readonly RowId[]): readonly SignedRow[] {
  const index = new RowIndex();
  for (const row of grown.rows) index.add(row);
  const part = closureOf(index, picked);
  return grown.rows.filter((row) => part.has(row.message.id));
}
