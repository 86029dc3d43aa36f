/**
 * Decides which of two streams to the same bolt stays, after the hello of the second (TR-4). Both sides see the same
 * two streams and decide alike, in whatever order they learn of them, so a pair never flaps.
 */
import type { BoltId } from "../../src/core/kernel/id.ts";
import type { StreamIdentity } from "./peer-stream.ts";

/**
 * `restarted`: the old one leads to a process that is gone; `repeated`: the same side dialled again, having lost the
 * old one; `newer-stays` and `older-stays`: both sides dialled at once, and the other stream may finish its calls.
 */
export type DuplicateOutcome = "restarted" | "repeated" | "newer-stays" | "older-stays";

export function resolveDuplicate(self: BoltId, older: StreamIdentity, newer: StreamIdentity): DuplicateOutcome {
  if (older.process !== newer.process) return "restarted";
  if (older.dialledByUs === newer.dialledByUs) return "repeated";
  const dialler = newer.dialledByUs ? self : newer.peer;
  const other = newer.dialledByUs ? newer.peer : self;
  return dialler < other ? "newer-stays" : "older-stays";
}

/** Whether this side ends the duplicate stream. Only the dialler of the stream that stays does, once it is idle. */
export function endsOlderStream(self: BoltId, peer: BoltId): boolean {
  return self < peer;
}
