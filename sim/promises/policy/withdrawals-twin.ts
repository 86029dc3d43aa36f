/** Works out from the answers to operators which versions their rollbacks have withdrawn. */
import type { SimProcess } from "../../world/process.ts";
import { keptVersions, type Publication, type Publications } from "./publications.ts";

/**
 * The kept versions, the live one first, as far back as each was published with knowledge of all before it. Empty
 * unless `live` is the last of `all`.
 */
export function lineUpTo(
  publications: Publications,
  live: Publication,
  all: readonly Publication[],
  server: SimProcess,
): Publication[] {
  if (all.at(-1) !== live || server.config.policyAccept !== null || !publications.areAllKnown()) return [];
  const isInLine = (one: Publication, at: number): boolean =>
    one.follows.size >= at &&
    one.genesis === server.genesis() &&
    (one.answer?.row === null) === (live.answer?.row === null) &&
    publications.contentOf(one.tree) !== null &&
    !publications.mayBeCut(one);
  const broken = all.findLastIndex((one, at) => !isInLine(one, at));
  return all
    .slice(broken + 1)
    .slice(-keptVersions)
    .reverse();
}

/** A rollback withdraws the versions after its target that differ from it, and so also the rollbacks among them. */
export function withdrawnIn(line: readonly Publication[]): Publication[] {
  const withdrawn: Publication[] = [];
  let kept: Publication | undefined;
  for (const one of line) {
    if ((one.answer?.version ?? 0) <= (kept?.answer?.rollback?.to ?? Infinity)) kept = one;
    else if (one.tree !== kept?.tree) withdrawn.push(one);
  }
  return withdrawn;
}
