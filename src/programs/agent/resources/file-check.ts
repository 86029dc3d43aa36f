/**
 * The `check` of a file: a shell command that has to accept the new file before it replaces the old one (RS-28).
 *
 *   new file, hidden beside the old one --> command --accepts--> the file is written as ever
 *                                             '------refuses--> CHECK_FAILED; the old file is as it was
 */
import { quoted } from "../../../core/kernel/text.ts";
import { runInFolder } from "./command.ts";
import type { ResourceContext } from "./context.ts";
import { removeCandidate, writeCandidate } from "./entry.ts";
import type { Rights } from "./entry.ts";
import { requireSuccess } from "./program-result.ts";

const timeoutS = 60;

/** Throws `Refused` (CHECK_FAILED) unless the command accepts the file that is to be at `path`. */
export async function requireAccepted(
  check: string,
  path: string,
  { content, rights }: { readonly content: Uint8Array; readonly rights: Rights },
  ctx: ResourceContext,
): Promise<void> {
  const candidate = ctx.tree.within(path, (at) => writeCandidate(at, content, rights));
  try {
    const command = check.replaceAll("%s", () => quoted(candidate));
    const result = await runInFolder(command, { cwd: null, timeoutS }, ctx, false);
    requireSuccess(result, "CHECK_FAILED", "Its check does not accept the new file, so the old one stays", path);
  } finally {
    ctx.tree.within(path, removeCandidate);
  }
}
