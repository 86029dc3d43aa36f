/**
 * Says which machines may be canaries, and in which order they are taken:
 *
 *   1. those that an unfinished version has hurt, so that its successor strikes no new one (WV-125)
 *   2. healthy ones, from the earliest wave on; ephemeral ones last, since they may go during their bake
 *   3. those with a failing resource, likewise; their bolt judges them by their other resources (WV-108)
 */
import type { FleetRow } from "../../../fleet-model/fleet-row.ts";
import { isFailing } from "../../../fleet-model/run.ts";
import type { EnvoyId } from "../../../kernel/id.ts";
import type { Hostname } from "../../../pattern/hostname.ts";
import { planLimits } from "../../../policy/plan.ts";
import type { PolicyWorld } from "../world.ts";
import { ordersOf } from "../rollout-acts.ts";
import { nextBase } from "./base.ts";
import { acceptedOf, historyOf } from "./history.ts";
import type { PolicyRoom } from "./state.ts";
import { isEphemeral } from "../../../pattern/ephemeral.ts";

/** What the rollouts since the base have shown. */
export interface EarlierRollouts {
  readonly baseVersion: number;
  /** The newest of their versions with a halt that stands, and the machines of all such halts. */
  readonly halted: number | null;
  readonly halters: ReadonlySet<EnvoyId>;
  /** The canaries of the present candidate, and those of them that cannot test it. */
  readonly canaries: ReadonlySet<Hostname>;
  readonly unfit: ReadonlySet<Hostname>;
}

export const noEarlierRollouts: EarlierRollouts = {
  baseVersion: 0,
  halted: null,
  halters: new Set(),
  canaries: new Set(),
  unfit: new Set(),
};

export function earlierRollouts(room: PolicyRoom, world: PolicyWorld): EarlierRollouts {
  if (world.rollout === null) return noEarlierRollouts;
  const base = nextBase(room, world);
  const history = acceptedOf(world, historyOf(world, room.standaloneHistory));
  const since = history.slice(
    history.findLastIndex(({ row, version }) => row === base?.row && version === base.version) + 1,
  );
  const halts = since.flatMap((one) => ordersOf(one, world).halts.map(({ act }) => ({ version: one.version, act })));
  return {
    baseVersion: base?.version ?? 0,
    halted: halts.at(-1)?.version ?? null,
    halters: new Set(halts.flatMap(({ act }) => act.machines.map(({ envoy }) => envoy))),
    canaries: new Set(world.rollout.staged.candidate.stage.canaries),
    unfit: new Set(world.unfitCanaries()),
  };
}

/** The lowest rank is taken first. Null if the machine's bolt could not tell whether the version harms it. */
export function canaryRank(row: FleetRow, wave: number, earlier: EarlierRollouts): number | null {
  const { envoy, hostname, status, policyVersion } = row;
  const place = isEphemeral(row) ? planLimits.waves + wave : wave;
  if (!isFailing(status)) return earlier.halters.has(envoy) ? 0 : place;
  // A publish is how an operator gets past an unfit canary.
  if (earlier.unfit.has(hostname)) return null;
  if (earlier.halters.has(envoy) || (earlier.canaries.has(hostname) && policyVersion > earlier.baseVersion)) return 0;
  return status === "degraded" ? 2 * planLimits.waves + place : null;
}
