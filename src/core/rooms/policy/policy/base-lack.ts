/**
 * Finds what a bolt lacks of the base of a rollout. The status of the rollout, the history and the preview of a publish
 * all report this one result.
 */
import type { BaseLack, Staged } from "../../../fleet-model/rollout.ts";
import type { World } from "../../context.ts";
import { missingFiles } from "./kept-files.ts";
import type { PolicyRoom } from "./state.ts";

/** Null without a base, and if all of it is here. `supplied` has the digests of files that are about to be stored. */
export function baseLackOf(
  { held, unservable, missing, files }: PolicyRoom,
  base: Staged["base"],
  { storeFailed }: World,
  supplied: ReadonlySet<string> = new Set(),
): BaseLack | null {
  if (base === null) return null;
  const { version, tree } = base;
  // A bolt that cannot write fetches no policy.
  if (!held.has(tree)) return { version, file: null, isFetching: !missing.has(tree) && storeFailed === null };
  if (unservable.has(tree)) return { version, file: null, isFetching: false };
  const lacking = missingFiles(files, tree).filter(({ digest }) => !supplied.has(digest));
  const lost = lacking.find(({ digest }) => files.unavailable.has(digest));
  const named = lost ?? lacking[0];
  return named === undefined ? null : { version, file: named.path, isFetching: lost === undefined };
}
