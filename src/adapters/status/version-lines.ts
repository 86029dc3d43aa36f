/** The state of each version of the policy, and what is wrong with them, in the words of the terminal and the pages. */
import { aheadAdvice, aheadText } from "../wording/version-text.ts";
import type { FilesProgress } from "../../core/protocol/status.ts";
import { progressText } from "../wording/amount-text.ts";
import { baseLackText, lackText, missingAdvice, missingText, refusedAbove, type VersionState } from "./trouble-text.ts";
import { rivalsAdvice, rivalsText, type RivalsReport } from "../../core/protocol/rivals.ts";

interface Listed extends VersionState {
  readonly row: string | null;
  readonly authorName: string | null;
  readonly isHeld: boolean;
  readonly isRival?: boolean;
}

type Line = readonly [label: string, text: string];

/** A version that lacks only files is stored. One that is not stored cannot be served. */
function liveWord({ isMissing, isHeld, lacks }: Listed): string {
  if (isMissing === true) return "missing";
  return isHeld || lacks !== undefined ? "live" : "not stored";
}

/** `fetching version 5: 2.5 of 6.0 MiB`, for a bolt in a list. */
export function fetchingWords({ version, heldBytes, totalBytes }: FilesProgress): string {
  return `fetching version ${version}: ${progressText(heldBytes, totalBytes)}`;
}

interface Served {
  readonly row: string | null;
  readonly tree: string;
}

/**
 * Whether a bolt serves the live version. `served` is what the asked bolt serves. The live version of its history is
 * ahead of that while the files are on their way, and counts too.
 */
export function servesLive(
  serves: Served | null,
  served: Served | null,
  versions: readonly (Served & { readonly isLive: boolean })[],
): boolean {
  const live = [served, versions.find(({ isLive }) => isLive)];
  return serves !== null && live.some((one) => serves.row === one?.row && serves.tree === one.tree);
}

/** The state of a version in the history, such as `live`, `missing` or `kept`. */
export function versionWord(version: Listed): string {
  const { isLive, isRival, isHeld, refusedFor, signatures } = version;
  if (isLive) return liveWord(version);
  if (refusedFor !== null) return "refused";
  if (signatures !== undefined && signatures.missing > 0) return signatures.state;
  if (isRival === true) return "rival";
  return isHeld ? "kept" : "gone";
}

/** Lines of a label and a text; none if all is well. `served` is the number of the version that this bolt serves. */
export function versionTroubleLines(
  { versions, rivals }: { readonly versions: readonly Listed[]; readonly rivals?: RivalsReport<string> },
  ahead: Parameters<typeof aheadText>[0] | undefined,
  served: number | null,
): readonly Line[] {
  const live = versions.findLast(({ isLive }) => isLive);
  return [
    ...(live === undefined ? [] : lackLines(live)),
    ...rivalLines(rivals),
    ...(ahead === undefined ? [] : advised("machines", aheadText(ahead, served), aheadAdvice)),
    ...refusedAbove(versions, served ?? 0).map(({ version, authorName, refusedFor }): Line => [
      "refused",
      `version ${version} by ${authorName ?? "this server"}: no bolt may serve it, ${refusedFor ?? ""}`,
    ]),
  ];
}

function lackLines(live: Listed): readonly Line[] {
  const { version, lacks, baseLack } = live;
  const word = liveWord(live);
  const unstored = `this bolt is still fetching version ${version}, or cannot store it. If this lasts, run vigocli doctor`;
  return [
    ...(lacks === undefined ? [] : [["files", lackText(lacks)] as const]),
    ...(baseLack === undefined ? [] : [["base", baseLackText(baseLack)] as const]),
    ...(word === "missing" ? advised(word, missingText(version), missingAdvice) : []),
    ...(word === "not stored" ? [[word, unstored] as const] : []),
  ];
}

/** What the check `policy conflict` says. */
export function rivalLines(rivals: RivalsReport<string> | undefined): readonly Line[] {
  return rivals === undefined ? [] : advised("conflict", rivalsText(rivals), rivalsAdvice(rivals));
}

function advised(label: string, text: string, advice: string): readonly Line[] {
  return [
    [label, text],
    ["next", advice],
  ];
}
