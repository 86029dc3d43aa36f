/**
 * What the rollbacks of a history mean: which versions they have withdrawn (PO-30), and whether machines are to be
 * pushed. A rollback withdraws the versions that it knew and that its target did not, and undoes earlier rollbacks
 * among them.
 */
import type { LivePolicy } from "../../../policy/live.ts";
import type { World } from "../../context.ts";
import type { PolicyWorld } from "../world.ts";
import { mayBeServed, isWhole } from "./authors.ts";
import { serve } from "./base.ts";
import { acceptedOf, historyOf, keptPolicies, type PolicyVersion } from "./history.ts";
import { upToFounding } from "./past-versions.ts";
import type { PolicyContext, PolicyRoom, Withdrawal } from "./state.ts";
import { knowledgeAmong } from "../side-by-side.ts";

/** The number of the version that a rollback went back to. Stored by 0.1.0: only in the comment. */
export function targetOf({ rollback, comment }: PolicyVersion): number | undefined {
  const [, said] = /^back to version (\d{1,15})$/u.exec(comment) ?? [];
  return rollback?.to ?? (said === undefined ? undefined : Number(said));
}

/** The versions that are withdrawn once all of these have been published, the oldest first. */
export function withdrawalsIn(versions: readonly PolicyVersion[], world: World): Withdrawal[] {
  // This walks back from the newest version. The walk passes over what a rollback withdraws.
  const withdrawals: Withdrawal[] = [];
  const knows = knowledgeAmong(versions, world);
  let left = [...versions];
  for (let rollback = left.pop(); rollback !== undefined; rollback = left.pop()) {
    const { tree } = rollback;
    const to = targetOf(rollback);
    if (to === undefined) continue;
    // During a network partition two versions may have got the same number, so the one with the same bytes is
    // preferred.
    const hasSame = left.some((one) => one.version === to && one.tree === tree);
    const target = left.findLastIndex((one) => (hasSame ? one.version === to && one.tree === tree : one.version <= to));
    const gone = new Set(unknownTo(target, left, knows).filter((one) => knows(rollback, one)));
    for (const version of [...gone].reverse()) withdrawals.push({ version, rollback });
    left = left.filter((one) => !gone.has(one));
  }
  return withdrawals.reverse().filter(({ version, rollback }) => version.tree !== rollback.tree);
}

/** The versions that the one at this position did not know: all later ones, and its rivals. */
export function unknownTo(
  at: number,
  versions: readonly PolicyVersion[],
  knows: ReturnType<typeof knowledgeAmong>,
): PolicyVersion[] {
  const target = versions[at];
  return versions.filter((one, place) => target === undefined || place > at || !knows(target, one));
}

/**
 * The live version and the earlier ones that could be served in their time. Unlike `countingVersions`, this keeps
 * signed versions that a newer release has superseded.
 */
export function servedVersions(
  room: PolicyRoom,
  world: World,
  history: readonly PolicyVersion[] = historyOf(world, room.standaloneHistory),
): readonly PolicyVersion[] {
  const accepted = acceptedOf(world, history);
  const whole = accepted.filter((one) => isWhole(room, one));
  return whole.slice(0, whole.findLastIndex((one) => mayBeServed(room, accepted, one)) + 1);
}

/** The newest served versions, also from before a founding, by default as far back as their bytes are in the database. */
export function recentVersions(room: PolicyRoom, world: World, count: number = keptPolicies): readonly PolicyVersion[] {
  const served = servedVersions(room, world);
  const alone = upToFounding(room, world);
  const carried = alone.at(-1);
  if (carried === undefined) return served.slice(-count);
  // The first row does not say that its version was a rollback, nor when the journal has the order for it.
  const { version, wallMs, rollback } = carried;
  const origin = { author: null, wallMs, ...(rollback && { rollback }) };
  const marked = served.map((one, at) => (at === 0 && one.version === version ? { ...one, ...origin } : one));
  return [...alone.slice(0, -1).filter((one) => isWhole(room, one)), ...marked].slice(-count);
}

/** The numbers of the withdrawn versions. Each reply with a catalog needs them, so only the newest are searched. */
export function withdrawnNumbers(room: PolicyRoom, world: World): readonly number[] {
  const newest = historyOf(world, room.standaloneHistory).slice(-keptPolicies);
  if (newest.every((one) => targetOf(one) === undefined)) return [];
  return withdrawalsIn(servedVersions(room, world, newest), world).map(({ version }) => version.version);
}

/** The newest rollback after the served version that is ready. It does not wait for the files of a later version. */
export function passedRollback(
  accepted: readonly PolicyVersion[],
  isReady: (tree: string) => boolean,
  { policy }: PolicyWorld,
): PolicyVersion | undefined {
  const at = accepted.findLastIndex(({ row, version }) => row === policy?.row && version === policy.version);
  return at < 0
    ? undefined
    : accepted.slice(at + 1).findLast((one) => targetOf(one) !== undefined && isReady(one.tree));
}

/** Serves a policy, and has machines pushed if it is a rollback, or if this bolt skipped one while it was away. */
export function serveLive(room: PolicyRoom, live: LivePolicy, ctx: PolicyContext): void {
  const before = ctx.world.policy;
  serve(room, live, ctx);
  if (before === null) return;
  const isPassed = ({ row, version }: PolicyVersion): boolean =>
    version <= live.version && (version > before.version || (row !== null && row === live.row));
  if (servedVersions(room, ctx.world).some((one) => one.rollback?.push === true && isPassed(one)))
    ctx.emit({ type: "rolled-back", before });
}
