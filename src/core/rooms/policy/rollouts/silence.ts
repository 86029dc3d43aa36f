/**
 * Applies the budget for silence to this bolt's machines (WV-121). While the fleet has more silent machines than that, the
 * rollout pauses (gate.ts). Once this has lasted they count against the tolerance, until few enough are left.
 */
import { cover } from "../../../kernel/coverage.ts";
import { silencedIn } from "./acts.ts";
import { budgetFor, countedAt, heededBolts, otherBolts, progressOf, suspectCount, suspectCountAt } from "./gate.ts";
import type { Scene } from "./rollout.ts";
import { hasLasted, hasSilenceBudget } from "./suspects.ts";
import type { Tally } from "./tally.ts";
import { becomeSilent, liftTrouble } from "./transitions.ts";
import { awaySince, type Watch } from "./watch-state.ts";

/** Returns whether the trouble of any machine has changed, so that the tally is out of date. */
export function applySilenceBudget(scene: Scene, tally: Tally): boolean {
  const { room, rollout, world } = scene;
  const { state } = room;
  if (!rollout.hasBudgets) return false;
  const excess = suspectCount(scene, "silent") - budgetFor(scene, "silent");
  state.tooSilentSince = excess > 0 ? (state.tooSilentSince ?? world.now) : null;
  if (!hasLasted(state.tooSilentSince, scene)) {
    const relieved = silentWithinBudget(scene, tally).filter(({ phase }) => phase.is === "silent");
    for (const watch of relieved) liftTrouble(state, watch);
    return relieved.length > 0;
  }
  const lasting = tally.suspects.silent.filter((watch) => hasLasted(awaySince(watch), scene));
  // A tolerance comes on top of the budget, so only the excess counts, first at the bolts with the lowest keys. Without
  // one, all count, so that the halt names them.
  const lower = heededBolts(scene).filter((bolt) => bolt < (world.self ?? ""));
  const most = rollout.plan.tolerate.amount > 0 ? excess - suspectCountAt(scene, lower, "silent") : Infinity;
  const counted = lasting.slice(0, Math.max(0, most));
  for (const watch of counted) becomeSilent(watch);
  if (counted.length > 0) cover("more machines stayed silent than the budget takes");
  return counted.length > 0;
}

/** This bolt's silent machines that have a budget, if it takes all those of the fleet. No halt stands for them then. */
export function silentWithinBudget(scene: Scene, { suspects, troubled }: Tally): readonly Watch[] {
  const own = [...suspects.silent, ...troubled.filter(({ phase }) => phase.is === "silent")];
  if (own.length === 0 || heededBolts(scene).some((bolt) => progressOf(scene, bolt) === undefined)) return [];
  // A bolt that has restarted finds its machines silent one by one, while the halts still name them all.
  const all = Math.max(own.length + countedAt(scene, otherBolts(scene), "silent"), silencedIn(scene).size);
  return all > budgetFor(scene, "silent") ? [] : own.filter((watch) => hasSilenceBudget(watch, scene));
}
