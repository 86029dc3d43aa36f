/**
 * The judges of outcomes (O1 to O10 in docs/reference/promises.md). Each holds the fleet to one sentence that an
 * operator would say. It goes by what has happened in the simulated world, and knows nothing of how a bolt decides. So
 * it also objects where a rule is wrong, and the judge of that rule agrees with the product.
 */
import type { Judge, Scene } from "../judge.ts";
import type { Publications } from "../policy/publications.ts";
import { badVersions } from "./bad-versions.ts";
import { groupsGrow } from "./groups-grow.ts";
import { licenseHolds } from "./license-holds.ts";
import { machinesAreServed } from "./machines-are-served.ts";
import { newcomersGetAPolicy } from "./newcomers-get-a-policy.ts";
import { witnessesCount } from "./witnesses-count.ts";

export function outcomeJudges(scene: Scene, publications: Publications): Judge[] {
  const all = [badVersions, groupsGrow, licenseHolds, witnessesCount, newcomersGetAPolicy, machinesAreServed];
  return all.map((judgeOf) => judgeOf(scene, publications));
}
