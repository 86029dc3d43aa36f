/**
 * Keeps the replicas of other bolts' fleets on disk, chunk by chunk (FT-9). A change of which envoys a fleet has is
 * written at once. Widespread changes of status alone are written once per tier-2 interval, because they would
 * otherwise rewrite most of a large fleet in every interval.
 */
import { FleetHistory } from "../../../fleet-model/fleet-history.ts";
import { compareKeys, type FleetRow } from "../../../fleet-model/fleet-row.ts";
import { Chunk, FleetTree } from "../../../fleet-model/fleet-tree.ts";
import type { BoltId } from "../../../kernel/id.ts";
import { toMs } from "../../../kernel/time.ts";
import type { FleetCopyWrite, SavedFleetCopy } from "../../../protocol/fleet.ts";
import { limitOf } from "../../../protocol/tiny-limits.ts";
import type { World } from "../../context.ts";
import { beaconVersion, momentOf } from "./replicas.ts";
import type { LastFleets, QueryContext, QueryRoom, Replica, StoredReplica } from "./state.ts";
import { savedInherited } from "./unserved/inherited.ts";

/** Changes of status that touch at most this many chunks are written at once. */
const fewChunks = 16;
/** Once a commit has this many chunks, the other fleets wait for the next one. */
const commitChunks = 256;

export function lastFleetsOf(saved: readonly SavedFleetCopy[], settings: ReadonlyMap<string, string>): LastFleets {
  return {
    saved,
    stored: new Map(),
    isStoring: false,
    unconfirmed: new Set(),
    shownAt: new Map(),
    silent: [],
    answered: [],
    movedOn: [],
    expired: [],
    inherited: savedInherited(settings),
    searches: new Map(),
  };
}

/** Restores the replicas from disk. One whose rows do not match its signed root hash is dropped and fetched again. */
export function restoreReplicas({ replicas, lastFleets }: QueryRoom, world: World): void {
  for (const { proof, seenMs, chunks: saved } of lastFleets.saved) {
    const { author, genesis, fleet } = proof.message;
    const chunks = saved.map((rows) => new Chunk(rows)).sort((a, b) => compareKeys(a.first(), b.first()));
    lastFleets.stored.set(author, { proof, chunks: byDigest(chunks), at: null });
    const tree = FleetTree.ofChunks(chunks);
    if (tree?.root() !== fleet.root || genesis !== world.roster.view().genesis) continue;
    const history = FleetHistory.begin(beaconVersion(proof), tree);
    replicas.set(author, { history, proof, confirmedAt: momentOf(seenMs, world) });
    lastFleets.unconfirmed.add(author);
  }
  lastFleets.saved = [];
}

/** Writes the replicas that are due, one commit at a time. */
export function storeReplicas({ replicas, lastFleets }: QueryRoom, ctx: QueryContext): void {
  const { world } = ctx;
  const { stored } = lastFleets;
  if (lastFleets.isStoring || world.storeFailed !== null) return;
  const writes: FleetCopyWrite[] = [];
  for (const author of stored.keys()) {
    if (replicas.has(author)) continue;
    stored.delete(author);
    writes.push({ type: "fleet-copy", author, head: null, added: [], dropped: [] });
  }
  let left = limitOf(world.config, "fleet-commit", commitChunks);
  for (const [author, replica] of replicas) {
    const write = author === world.self ? null : dueWrite(author, replica, stored.get(author), world);
    if (write === null) continue;
    stored.set(author, { proof: replica.proof, chunks: byDigest(replica.history.tree.chunks), at: world.now });
    writes.push(write);
    if ((left -= write.added.length) <= 0) break;
  }
  if (writes.length === 0) return;
  lastFleets.isStoring = true;
  ctx.store(writes, [], { type: "replicas" });
}

/** Starts the next commit. After a failed one nothing is written until the bolt restarts from its disk. */
export function onReplicasWritten(room: QueryRoom, ctx: QueryContext): void {
  room.lastFleets.isStoring = false;
  storeReplicas(room, ctx);
}

/**
 * The write that brings the stored replica up to date, or null if none is needed yet. Within a tier-2 interval of the
 * last write, two changes wait: a newer proof for the same rows, and changes to many chunks that leave the envoys and
 * their placements as they are.
 */
function dueWrite(
  author: BoltId,
  { history: { tree }, proof, confirmedAt }: Replica,
  stored: StoredReplica | undefined,
  { now, wallMs, config }: World,
): FleetCopyWrite | null {
  // Proofs are compared by their numbers, because a bolt that is restored from its image has each one twice (BO-6).
  const held = stored?.proof.message;
  if (held?.incarnation === proof.message.incarnation && held.number === proof.message.number) return null;
  const isRecent = stored !== undefined && stored.at !== null && now - stored.at < config.tier2Us;
  const isSame = held?.fleet.root === proof.message.fleet.root;
  if (isSame && isRecent) return null;
  const chunks = byDigest(tree.chunks);
  const before = stored?.chunks ?? byDigest([]);
  const added = [...chunks].filter(([digest]) => !before.has(digest)).map(([digest, rows]) => ({ digest, rows }));
  const dropped = [...before.keys()].filter((digest) => !chunks.has(digest));
  const mayWait = isRecent && added.length > fewChunks && added.length === dropped.length;
  if (mayWait && added.every(({ rows }, at) => areSameEnvoys(rows, before.get(dropped[at] ?? "") ?? []))) return null;
  const seenMs = Math.round(wallMs - toMs(now) + toMs(confirmedAt));
  return { type: "fleet-copy", author, head: { proof, seenMs }, added, dropped };
}

function byDigest(chunks: readonly Chunk[]): StoredReplica["chunks"] {
  const rows = new Map<string, readonly FleetRow[]>();
  for (const chunk of chunks) rows.set(chunk.digest(), chunk.rows);
  return rows;
}

function areSameEnvoys(rows: readonly FleetRow[], others: readonly FleetRow[]): boolean {
  const isSame = ({ envoy, fence, generation }: FleetRow, other?: FleetRow): boolean =>
    envoy === other?.envoy && fence === other.fence && generation === other.generation;
  return rows.length === others.length && rows.every((row, at) => isSame(row, others[at]));
}
