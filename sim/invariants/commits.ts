/**
 * The history of a primary's disk, for the oracles of standbys: every logged commit that the disk ever held. The
 * commits form a tree, because restoring the disk begins a new branch. Ancestry is taken from the disks, not from
 * digests or timelines.
 */
import type { StoredState } from "../../src/adapters/store/stored-state.ts";
import { required } from "../../src/core/kernel/assert.ts";
import { copiedTables, type CopiedTable, type Position } from "../../src/core/protocol/copy.ts";
import type { LoadPage, Write } from "../../src/core/protocol/durable.ts";
import { encodeWrites } from "../../src/core/wire/writes.ts";
import type { DiskImage } from "../world/disk.ts";
import { areEqual } from "../world/equality.ts";

export interface Commit {
  readonly position: Position;
  readonly atUs: number;
  readonly parent: Commit | null;
  readonly writes: readonly Write[];
  /** The content of the disk after this commit; null where that follows from the parent and the writes. */
  readonly image: DiskImage | null;
}

/** The position that these writes lead to, if they are logged. */
export function positionIn(writes: readonly Write[]): Position | undefined {
  const last = writes.at(-1);
  return last?.type === "log" ? last.entry.position : undefined;
}

/** Whether the history up to `head` has this commit. Null is the empty history. */
export function includes(head: Commit | null, commit: Commit | null): boolean {
  if (commit === null) return true;
  let at = head;
  while (at !== null && at.position.number > commit.position.number) at = at.parent;
  return at === commit;
}

/** The tables in which a copy differs from its primary's disk after this commit. */
export function differingTables(copy: StoredState, commit: Commit): CopiedTable[] {
  const batches: (readonly Write[])[] = [];
  let base = commit;
  for (; base.image === null; base = required(base.parent, "a first commit has no image")) batches.push(base.writes);
  const original = base.image.copy();
  const writes = batches.reverse().flat();
  original.apply(writes);
  // Each side deletes runs past their retention in an order of its own.
  const heldSinceMs = writes.reduce((most, one) => (one.type === "run" ? Math.max(most, one.forgetMs) : most), 0);
  const read = (state: StoredState, table: CopiedTable): LoadPage | Uint8Array => {
    const page = state.load({ type: "scan", table, after: "", heldSinceMs, limit: Infinity });
    // A standby of an earlier release keeps the bytes of rows that it cannot read. And no copy has room for a sign-off.
    return (table === "rows" || table === "presence") && page.type === "scan" ? encodeWrites(page.writes) : page;
  };
  return copiedTables.filter((table) => !areEqual(read(copy, table), read(original, table)));
}
