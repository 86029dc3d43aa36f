/**
 * In a busy autoscaling group some machines always go during their bake. Those that were running well and have signed
 * off are put down to that turnover, as long as they are no more than the machines of their token that have come through
 * the bake, and no more than those that have signed off outside a bake.
 */
import { append } from "../../kernel/collections.ts";
import { tokenPatternOf } from "../../pattern/ephemeral.ts";
import { silencedIn } from "./acts.ts";
import { dropWatch } from "./disk.ts";
import type { Scene } from "./rollout.ts";
import type { RolloutsState, Turnover } from "./state.ts";
import { hasSilenceBudget } from "./suspects.ts";
import { isHealthy, type Watch } from "./watch-state.ts";

function turnoverOf({ progress }: RolloutsState, pattern: string): Turnover {
  return progress?.turnover?.[pattern] ?? { untouched: 0, baked: 0, excused: 0 };
}

export function countLeaver(state: RolloutsState, hostname: string, kind: keyof Turnover): void {
  const { progress } = state;
  const pattern = tokenPatternOf(hostname);
  if (progress === null || pattern === null) return;
  const before = turnoverOf(state, pattern);
  progress.turnover = { ...progress.turnover, [pattern]: { ...before, [kind]: before[kind] + 1 } };
  state.isProgressDirty = true;
}

/** Drops the watches of the leavers that turnover explains. Returns those of them whose halt has to lapse first. */
export function excuseLeavers(scene: Scene): ReadonlySet<Watch> {
  const { state } = scene.room;
  const halted = new Set<Watch>();
  if (state.progress?.turnover === undefined) return halted;
  const byToken = new Map<string, Watch[]>();
  for (const watch of state.watches.values())
    if (watch.wave !== null) append(byToken, tokenPatternOf(watch.hostname) ?? "", watch);
  for (const [pattern, watches] of byToken) {
    const { untouched, baked, excused } = turnoverOf(state, pattern);
    const healthy = watches.filter((watch) => isHealthy(watch)).length;
    const leavers = watches.filter((watch) => watch.past.hasLeftWell && hasSilenceBudget(watch, scene));
    for (const watch of leavers.slice(0, Math.max(0, baked + Math.min(healthy, untouched) - excused))) {
      if (state.isActing || silencedIn(scene).has(watch.envoy)) halted.add(watch);
      else {
        countLeaver(state, watch.hostname, "excused");
        dropWatch(state, watch);
      }
    }
  }
  return halted;
}
