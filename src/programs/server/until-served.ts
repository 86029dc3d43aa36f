/**
 * A bolt confirms a version once it is on disk, and serves it only after reading it back. A command that came in between
 * would see the version before, or be refused. So the server holds the confirmation until the reading is over.
 */
import type { Bolt } from "../../core/bolt/bolt.ts";
import type { AdminAnswer, AdminRequest } from "../../core/protocol/admin.ts";

const pauseMs = 5;
/** The order has succeeded, so a disk that hangs must not keep its caller from learning that. */
const timeoutMs = 5_000;

/** Waits, after an order that may change the live version, until the bolt has loaded the version to serve. */
export async function untilServed(
  bolt: Pick<Bolt, "isLoadingPolicy">,
  request: AdminRequest,
  answer: AdminAnswer,
  pause: (ms: number) => Promise<unknown>,
): Promise<void> {
  if (answer.type !== "published" && request.type !== "authors-reset") return;
  for (let waitedMs = 0; waitedMs < timeoutMs && bolt.isLoadingPolicy(); waitedMs += pauseMs) await pause(pauseMs);
}
