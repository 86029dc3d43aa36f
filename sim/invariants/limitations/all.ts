/** The cases in which a spanner does not keep a promise. An oracle cites one by its id, which never changes its meaning. */
import type { Limitation } from "./limitation.ts";
import { clones } from "./clones.ts";
import { dryRuns } from "./dry-runs.ts";
import { machines } from "./machines.ts";
import { members } from "./members.ts";
import { ordinary } from "./ordinary.ts";
import { policy } from "./policy.ts";
import { records } from "./records.ts";
import { removals } from "./removals.ts";
import { restores } from "./restores.ts";
import { standbys } from "./standbys.ts";

export const limitationsBySubject = {
  "after one ordinary fault": ordinary,
  "members and the roster": members,
  machines,
  "removals and tokens": removals,
  "policy and rollouts": policy,
  "dry runs": dryRuns,
  "runs and journals": records,
  standbys,
  "restores and lost data": restores,
  clones,
};

type KeysOfEach<Group> = Group extends unknown ? keyof Group : never;
export type LimitationId = KeysOfEach<(typeof limitationsBySubject)[keyof typeof limitationsBySubject]>;

export const limitations: Readonly<Record<LimitationId, Limitation>> = {
  ...ordinary,
  ...members,
  ...machines,
  ...removals,
  ...policy,
  ...dryRuns,
  ...records,
  ...standbys,
  ...restores,
  ...clones,
};

/** The title as a sentence. */
export function headlineOf({ title }: Limitation): string {
  return `${title.charAt(0).toUpperCase()}${title.slice(1)}.`;
}
