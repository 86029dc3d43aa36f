/**
 * Reports the rivals of the live version. For a conflict it also finds out what each side has changed, and keeps the
 * newest rival in memory, whose machines may still be fetching its files.
 *
 *   all three policies are on disk --> the common one, the live one and the rival are loaded --> compared
 */
import { Malformed } from "../../../kernel/bytes.ts";
import { memoized } from "../../../kernel/collections.ts";
import { followedBy, type Sliced } from "../../../kernel/slices.ts";
import { decodeInSlices } from "../../../policy/codec.ts";
import { allChangesInSlices, type PolicyChange } from "../../../policy/difference.ts";
import { LivePolicy, type PolicyImage } from "../../../policy/live.ts";
import { policyLimits, type Policy } from "../../../policy/policy.ts";
import type { NamedVersion, RivalsReport } from "../../../protocol/rivals.ts";
import { splitComment } from "../../../protocol/version-comment.ts";
import { nameOf } from "../../../roster/names.ts";
import type { PolicyWorld } from "../world.ts";
import type { PolicyVersion } from "./history.ts";
import { conflictOf, liveOf, rivalsOf, sidesOf, type Conflict } from "./rivals.ts";
import type { ComparedSides, LoadingSides, PolicyContext, PolicyRoom } from "./state.ts";

const namedMax = 5;

/** Null if the live version has no rivals. */
export function rivalsReport(room: PolicyRoom, world: PolicyWorld): RivalsReport | null {
  const rivals = rivalsOf(room, world);
  const last = rivals.at(-1);
  const live = last && liveOf(room, world);
  if (live === undefined || last === undefined) return null;
  const conflict = conflictOf(room, world);
  const changes = conflict !== null && room.sides?.key === keyOf(conflict) ? room.sides.changes : [];
  const named = ({ version, row, author, comment }: PolicyVersion, changed?: readonly string[]): NamedVersion => {
    const bolt = author === null ? "this server" : nameOf(world, author);
    return { version, row, bolt, comment: splitComment(comment).comment, ...(changed && { changed }) };
  };
  const keptAt = world.keptRivals().bolts.map((bolt) => nameOf(world, bolt));
  return {
    live: named(live, changes[0]),
    newest: named(conflict?.newest ?? last, changes[1]),
    count: rivals.length,
    ...(conflict !== null && { isUndecided: true }),
    ...(keptAt.length > 0 && { keptAt: keptAt.toSorted() }),
  };
}

function keyOf({ live, newest }: Conflict): string {
  return `${live.row} ${newest.row}`;
}

/** Begins the comparison of a conflict that has not been compared. */
export function followConflict(room: PolicyRoom, ctx: PolicyContext): void {
  const conflict = conflictOf(room, ctx.world);
  if (conflict !== null && room.sides?.key === keyOf(conflict)) return;
  room.sides = null;
  if (conflict === null) return;
  const { common } = sidesOf(room, conflict, ctx.world);
  const trees = [conflict.newest, conflict.live, common].flatMap((one) => one?.tree ?? []);
  if (!trees.every((tree) => room.held.has(tree))) return;
  const key = keyOf(conflict);
  room.sides = { key, changes: [], rival: null };
  loadNext({ type: "sides", key, rival: conflict.newest, trees, policies: [] }, ctx);
}

function loadNext(loading: LoadingSides, ctx: PolicyContext): void {
  const { key, trees, policies } = loading;
  const digest = trees[policies.length];
  if (digest !== undefined) ctx.load({ type: "policy", digest, from: 0, limit: policyLimits.bytes }, loading);
  else ctx.compute(followedBy(changesIn(policies), (changes) => ({ type: "sides", key, changes }) as const));
}

export function onSideLoaded(
  room: PolicyRoom,
  bytes: Uint8Array | null,
  loading: LoadingSides,
  ctx: PolicyContext,
): void {
  const { key, rival, policies } = loading;
  if (bytes === null || room.sides?.key !== key) return;
  const image = { version: rival.version, digest: rival.tree, row: rival.row, bytes };
  if (policies.length === 0) room.sides = { ...room.sides, rival: image };
  loadNext({ ...loading, policies: [...policies, bytes] }, ctx);
}

export function onSidesCompared(room: PolicyRoom, { key, changes }: Omit<ComparedSides, "rival">): void {
  if (room.sides?.key === key) room.sides = { ...room.sides, changes };
}

/** What the live version and the rival have changed; nothing if a policy cannot be read. */
function* changesIn(policies: readonly Uint8Array[]): Sliced<ComparedSides["changes"]> {
  const read: Policy[] = [];
  for (const bytes of policies) {
    const policy = yield* decodeInSlices(bytes);
    if (policy instanceof Malformed) return [];
    read.push(policy);
  }
  const changes: string[][] = [];
  for (const side of read.slice(0, 2).reverse()) {
    const parts = [...new Set((yield* allChangesInSlices(read[2] ?? null, side)).map(partOf))];
    changes.push(parts.length > namedMax ? [...parts.slice(0, namedMax), "more"] : parts);
  }
  return changes;
}

/** Viewers read this too, so it names no more than the crate. */
function partOf({ of, name }: PolicyChange): string {
  if (of === "crate" || of === "resource") return `crate ${name.split(": ", 1).join()}`;
  return of === "line" ? "the lines for hostnames" : of === "file" ? "source files" : `the ${of}`;
}

const restored = memoized((image: PolicyImage) => LivePolicy.restore(image));

/** The newest rival of a conflict, once it has been read and compared. */
export function rivalPolicy({ sides }: PolicyRoom): LivePolicy | null {
  return sides?.rival && sides.changes.length > 0 ? restored(sides.rival) : null;
}
