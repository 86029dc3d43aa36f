/**
 * Oracle I20: what a server has recorded since the step `record` replays without a difference (HO-6). Each segment of
 * a recording begins with the image of the bolt, so this also shows that a bolt is the same after a restore (BO-6).
 */
import { Bolt, type BoltImage } from "../../src/core/bolt/bolt.ts";
import { replay } from "../../src/core/driver/replay.ts";
import type { Verifier } from "../../src/core/wire/signatures.ts";
import type { Finding } from "./roster-checks.ts";

export function replayFindings(lines: readonly string[], verifier: Verifier): Finding[] {
  // The lines come from a bolt of this build, so each image has the type of one.
  const result = replay(lines, (image) => Bolt.restore(image as BoltImage), verifier);
  if (result.type === "same") return [];
  if (result.type === "unreadable") return [["I20", `has a recording that cannot be read: ${result.why}`]];
  if (result.type === "parted") return [["I20", `replays to another state at ${result.path}`]];
  return [["I20", `replays [${result.replayed.join(" ")}] in place of [${result.recorded.join(" ")}]`]];
}
