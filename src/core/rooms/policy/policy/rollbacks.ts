/**
 * What the rollbacks of a history mean: which versions they have withdrawn (PO-30), and whether machines are to be
 * pushed. A rollback withdraws the versions after the one that it goes back to, and undoes earlier rollbacks
 * among them.
 */
import type { LivePolicy } from "../../../policy/live.ts";
import type { World } from "../../context.ts";
import type { PolicyWorld } from "../world.ts";
import { mayBeServed } from "./authors.ts";
import { serve } from "./base.ts";
import { acceptedOf, historyOf, keptPolicies, type PolicyVersion } from "./history.ts";
import { upToFounding } from "./past-versions.ts";
import type { PolicyContext, PolicyRoom, Withdrawal } from "./state.ts";

/** The number of the version that a rollback went back to. Stored by 0.1.0: only in the comment. */
export function targetOf({ rollback, comment }: PolicyVersion): number | undefined {
  const [, said] = /^back to version (\d{1,15})$/u.exec(comment) ?? [];
  return rollback?.to ?? (said === undefined ? undefined : Number(said));
}

/** The versions that are withdrawn once all of these have been published, the oldest first. */
export function withdrawalsIn(versions: readonly PolicyVersion[]): Withdrawal[] {
  // This walks back from the newest version. A rollback withdraws all versions after its target, where the walk goes on.
  // An ordinary version is treated like a rollback to the version just before it.
  const withdrawals: Withdrawal[] = [];
  const left = [...versions];
  const firstAt = new Map(versions.map(({ version, tree }, at) => [`${version} ${tree}`, at] as const).reverse());
  for (let rollback = left.pop(); rollback !== undefined; rollback = left.pop()) {
    const { tree } = rollback;
    const to = targetOf(rollback) ?? Infinity;
    // During a network partition two versions may have got the same number, so the one with the same bytes is
    // preferred.
    const hasSame = (firstAt.get(`${to} ${tree}`) ?? Infinity) < left.length;
    const target = left.findLastIndex((one) => (hasSame ? one.version === to && one.tree === tree : one.version <= to));
    for (const version of left.splice(target + 1).reverse()) withdrawals.push({ version, rollback });
  }
  return withdrawals.reverse().filter(({ version, rollback }) => version.tree !== rollback.tree);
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

function isWhole({ unservable, authors }: PolicyRoom, { tree }: PolicyVersion): boolean {
  return !unservable.has(tree) && (authors.versions.get(tree)?.missing ?? 0) === 0;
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
  return withdrawalsIn(servedVersions(room, world, newest)).map(({ version }) => version.version);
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
  if (before === null || before.digest === live.digest) return;
  const isPassed = ({ row, version }: PolicyVersion): boolean =>
    version <= live.version && (version > before.version || (row !== null && row === live.row));
  if (servedVersions(room, ctx.world).some((one) => one.rollback?.push === true && isPassed(one)))
    ctx.emit({ type: "rolled-back", before });
}
