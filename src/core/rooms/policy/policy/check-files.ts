/** Tells a bolt that has published a version which of its files are sound on this disk (rooms/confirmation). */
import { fileLimits } from "../../../policy/file-source.ts";
import type { FileOutcome } from "../../../protocol/files.ts";
import { onFileLost } from "./kept-files.ts";
import type { FilesCheck, FilesState, PolicyContext } from "./state.ts";

/** An answer that names so many fetches is too small to wait behind the files on the bulk connection. */
const namedMax = 24;

/** Has the disk verify those of the files that it should hold. */
export function checkFiles(files: FilesState, check: FilesCheck, ctx: PolicyContext): void {
  const digests = check.digests.filter((digest) => files.held.has(digest));
  ctx.file({ type: "verify", digests }, { type: "file", step: "verified", check, verified: digests });
}

/** Answers the bolt. Returns whether the disk has lost or damaged a file, which is then fetched anew. */
export function onVerified(
  files: FilesState,
  { check, verified }: { readonly check: FilesCheck; readonly verified: readonly string[] },
  outcome: FileOutcome,
  ctx: PolicyContext,
): boolean {
  const lost = outcome.type === "done" ? (outcome.lost ?? []) : [];
  for (const digest of lost) onFileLost(files, digest, ctx);
  const sound = new Set(outcome.type === "done" ? verified.filter((digest) => files.held.has(digest)) : []);
  const held = check.digests.flatMap((digest, at) => (sound.has(digest) ? [at] : []));
  const lacking = check.digests.find((digest) => !sound.has(digest)) ?? "";
  const why = outcome.type === "failed" ? `its disk does not give it (${outcome.why})` : files.unavailable.get(lacking);
  const begun = [...files.fetches.values()].filter(({ bolts, written }) => bolts.length > 0 && written > 0);
  const fetching = begun
    .slice(-namedMax)
    .map(({ file, written }) => ({ digest: file.digest, bytes: written * fileLimits.partBytes }));
  ctx.respond(check.call, { type: "checked-files", held, fetching, why: why ?? "" });
  return lost.length > 0;
}
