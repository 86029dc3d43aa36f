/**
 * Tells why a rollout was halted. For the sake of earlier releases, a halt can have only the kinds (`why`) that those
 * know. So each of three later causes is written as one of these kinds, with a fixed text in its `detail`. The texts are
 * therefore a format: if one were reworded, a stored halt would turn into an ordinary one. Only `haltCauseOf` reads them.
 */
import type { Halt } from "../roster/rollout-rows.ts";

/**
 * `restore`: a bolt was restored from a backup during the rollout. `first-boot`: a new ephemeral machine failed at its
 * first boot. `sign-off`: ephemeral machines have signed off, and too few others of their role have baked.
 */
export type HaltCause = Halt["why"] | "restore" | "first-boot" | "sign-off";

/** The whole detail of a halt for `restore`, whose kind is `order`. */
export const restoreDetail = "after a restore, it cannot tell which machines it had given this version";
/** The beginning of the detail of a halt for `first-boot`, whose kind is `failed`. The machine's error follows. */
export const firstBootDetail = "at its first boot, ";
/** The whole detail of a halt for `sign-off`, whose kind is `silent`. */
export const signedOffDetail = "too few other machines of the role have baked to clear the version";

/** Decodes the cause of a halt, be it from a row, from the disk or from a server's answer. */
export function haltCauseOf({ why, detail }: Pick<Halt, "why" | "detail">): HaltCause {
  if (why === "order" && detail === restoreDetail) return "restore";
  if (why === "failed" && detail.startsWith(firstBootDetail)) return "first-boot";
  return why === "silent" && detail === signedOffDetail ? "sign-off" : why;
}
