/**
 * Runs the `check` of a file resource, a shell command such as `visudo -cf %s`. With `%s` it has to accept the new file
 * before that replaces the old one (RS-28), as drawn below. Without `%s` it is a "whole check": it runs after the
 * change, which is taken back if it fails (RS-92; unchecked-files.ts).
 *
 *   new file, hidden beside the old one --> command --accepts--> the file is written as ever
 *                                             '------refuses--> CHECK_FAILED; the old file is as it was
 */
import { Refused } from "../../../../adapters/os/refused.ts";
import { quoted } from "../../../../core/kernel/text.ts";
import type { FileResource } from "../../../../core/policy/resource.ts";
import { runInFolder } from "../commands/command.ts";
import type { ResourceContext } from "../context.ts";
import { removeCandidate, writeCandidate, type Rights } from "./entry.ts";
import { foreignWordIn, type Shell } from "../commands/guard.ts";
import { requireSuccess } from "../commands/program-result.ts";
import type { NewContent } from "./unchecked-files.ts";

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
    await runCheck(command, "Its check does not accept the new file, so the old one stays", path, ctx);
  } finally {
    ctx.tree.within(path, removeCandidate);
  }
}

/**
 * Makes the change, and takes it back unless the whole check of the resource, if it has one, accepts it.
 */
export async function changeChecked(
  resource: Pick<FileResource, "path" | "wholeCheck" | "inPlace">,
  content: NewContent,
  change: () => void,
  ctx: ResourceContext,
): Promise<void> {
  const { path, wholeCheck } = resource;
  if (wholeCheck === undefined) return change();
  // The check of a link may have a `%s`, and a variable may bring one into that of a file.
  const command = wholeCheck.replaceAll("%s", () => quoted(`${ctx.tree.root ?? ""}${path}`));
  const message = "Its check does not accept the change, so that was taken back";
  await ctx.unchecked.attempt(resource, content, change, () => runCheck(command, message, path, ctx));
}

async function runCheck(command: string, message: string, path: string, ctx: ResourceContext): Promise<void> {
  const shell: Shell = (text) => runInFolder(text, { cwd: null, timeoutS }, ctx);
  // A check with syntax of bash, such as `&>` or `! [[`, would accept anything under another sh.
  const foreign = await foreignWordIn(command, shell);
  if (foreign === null) return void requireSuccess(await shell(command), "CHECK_FAILED", message, path);
  const next = "correct the check, then run vigocli config publish";
  throw new Refused({ code: "CHECK_FAILED", message: `${message}: it ${foreign}.`, value: path, next });
}
