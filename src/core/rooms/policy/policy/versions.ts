/** Finds the versions of the history, and reports what this bolt knows of each. */
import type { BaseLack } from "../../../fleet-model/rollout.ts";
import { extended } from "../../../kernel/collections.ts";
import { done, refused, type Outcome } from "../../../kernel/refusal.ts";
import type { AdminAnswer } from "../../../protocol/admin.ts";
import type { ListedVersion, VersionReport, Setback, SignatureReport } from "../../../protocol/policy.ts";
import type { FilesProgress, StatusReport } from "../../../protocol/status.ts";
import { nameOf } from "../../../roster/names.ts";
import { isStandalone } from "../../../roster/view.ts";
import type { CallId, World } from "../../context.ts";
import type { PolicyWorld } from "../world.ts";
import { isUnsettledTakeover } from "../stamps.ts";
import { isDone, keyOf, ordersOf } from "../rollout-acts.ts";
import { acceptedOf, historyOf, type PolicyVersion } from "./history.ts";
import { listedHistory } from "./past-versions.ts";
import * as refusals from "./refusals.ts";
import type { PolicyContext, PolicyRoom } from "./state.ts";
import { fileProgress, whyUnavailable } from "./file-progress.ts";
import { missingFiles } from "./kept-files.ts";
import { mayBeServed, signatureReport } from "./authors.ts";
import { rivalsOf, conflictOf } from "./rivals.ts";
import { recentVersions, targetOf, withdrawalsIn, unknownTo } from "./rollbacks.ts";
import { splitComment } from "../../../protocol/version-comment.ts";
import { keepLimits, keepOf } from "../../../protocol/kept-versions.ts";
import { archived, wasNeverServed } from "./archive.ts";
import { completeTrees } from "./archive-index.ts";
import { rivalsReport } from "./conflict.ts";
import { knowledgeAmong } from "../side-by-side.ts";

/** The most versions in the first page of the history, which many commands read, and in each further one. */
const historyPages = { first: 200, further: 1_000 } as const;
/** The number of machines that a status names as being ahead. */
const aheadNamed = 3;

/** The accepted versions, without those that are known to be invalid or barred by authors. The last one is live. */
export function countingVersions(room: PolicyRoom, world: World): readonly PolicyVersion[] {
  const accepted = acceptedOf(world, historyOf(world, room.standaloneHistory));
  return accepted.filter((one) => counts(room, accepted, one));
}

function counts(room: PolicyRoom, accepted: readonly PolicyVersion[], one: PolicyVersion): boolean {
  return !room.unservable.has(one.tree) && mayBeServed(room, accepted, one);
}

/** Finds a version by its number or the beginning of its row. */
export function findVersion(history: readonly PolicyVersion[], text: string): Outcome<PolicyVersion> {
  const wanted = text.toLowerCase().replace(/^v/u, "");
  const byNumber = history.filter(({ version }) => String(version) === wanted);
  const found = byNumber.length > 0 ? byNumber : history.filter(({ row }) => isBeginning(wanted, row));
  const [first] = found;
  if (first === undefined) return refused(refusals.versionUnknown(text));
  const trees = new Set(found.map(({ tree }) => tree));
  if (trees.size === 1) return done(first);
  return refused(
    refusals.versionAmbiguous(
      text,
      found.flatMap(({ row }) => row ?? []),
    ),
  );
}

function isBeginning(text: string, row: PolicyVersion["row"]): boolean {
  return text.length >= 6 && row !== null && row.startsWith(text);
}

/**
 * Answers with a page of the history. A cursor names the oldest version of the page before, and its position. A publish
 * changes neither. If versions of another bolt have moved it, the pages would not fit together, so it is refused.
 */
export function answerHistory(room: PolicyRoom, call: CallId, cursor: string | undefined, ctx: PolicyContext): void {
  const end = cursor === undefined ? undefined : Number(cursor.split("-")[0]);
  if (end !== undefined && cursor !== cursorAt(listedHistory(room, ctx.world), end))
    return ctx.refuse(call, refusals.historyChanged);
  ctx.respond(call, historyAnswer(room, ctx.world, end));
}

function cursorAt(history: readonly PolicyVersion[], at: number): string | undefined {
  const version = history[at];
  return version === undefined || at === 0 ? undefined : `${at}-${keyOf(version)}`;
}

/** The newest known versions, or those before the position `end`; the oldest of them first. */
export function historyAnswer(
  room: PolicyRoom,
  world: PolicyWorld,
  end?: number,
): Extract<AdminAnswer, { type: "policy-history" }> {
  const history = listedHistory(room, world);
  const older = Math.max(0, end === undefined ? history.length - historyPages.first : end - historyPages.further);
  const next = cursorAt(history, older);
  const rivals = rivalsReport(room, world);
  return {
    type: "policy-history",
    versions: versionReports(room, world, history.slice(older, end)),
    older,
    ...(next !== undefined && { next }),
    ...(isDisputed(room, world) && { isDisputed: true }),
    ...(rivals && { rivals }),
  };
}

/** The versions that a rollback here can go back to, which may be more than a page has. */
export function keptReports(room: PolicyRoom, world: PolicyWorld): VersionReport[] {
  const newest = listedHistory(room, world).slice(-keepOf(world.config));
  return versionReports(room, world, newest).filter(({ isHeld }) => isHeld);
}

/**
 * Whether the live version has rivals, machines hold a later one, a dead bolt may hold one, or the other bolts know
 * nothing of it. Publishing it again then settles that.
 */
export function isDisputed(room: PolicyRoom, world: PolicyWorld): boolean {
  if (world.policy?.row === null && !isStandaloneServer(world)) return true;
  // A mere suspicion must not begin a rollout anew, which would end its halts.
  if (world.policy !== null && world.rollout === null && isUnsettledTakeover(world)) return true;
  return rivalsOf(room, world).length > 0 || world.ahead().versions.length > 0;
}

/** These versions of the history, with what this bolt knows of each. */
export function versionReports(
  room: PolicyRoom,
  world: PolicyWorld,
  versions: readonly PolicyVersion[],
): VersionReport[] {
  const history = historyOf(world, room.standaloneHistory);
  const accepted = acceptedOf(world, history);
  const live = accepted.findLast((one) => counts(room, accepted, one));
  const later = new Set(history.slice(live === undefined ? 0 : history.lastIndexOf(live) + 1).map(keyOf));
  const rivals = new Set(rivalsOf(room, world).map(keyOf));
  const undecided = new Set(conflictOf(room, world)?.rivals.map(keyOf));
  const liveKey = live && keyOf(live);
  const setbacksOf = setbackFinder(room, world);
  const complete = completeTrees(room.archive.index, room.files.held);
  return versions.map((version) => {
    const key = keyOf(version);
    // The live version is never served from the archive, so it counts as stored only once it has been fetched.
    const entry = key === liveKey ? undefined : archived(room, version.tree);
    return extended(listed(version, world), {
      ...(version.rollback && { rollback: version.rollback }),
      ...(isDone(version, world) ? {} : { isUnfinished: true as const }),
      ...setbacksOf(version),
      isLive: key === liveKey,
      ...(rivals.has(key) ? { isRival: true } : {}),
      ...(undecided.has(key) ? { isUndecided: true as const } : {}),
      isHeld: entry
        ? complete.has(version.tree)
        : room.held.has(version.tree) && missingFiles(room.files, version.tree).length === 0,
      ...(key === liveKey ? { ...lackOf(room, version, world), ...baseLackField(world.baseLack()) } : {}),
      refusedFor: room.unservable.get(version.tree) ?? entry?.refusedFor ?? null,
      ...(entry?.signatures && { signatures: entry.signatures }),
      ...signaturesOf(room, version, later.has(key)),
    });
  });
}

/** Gives the field `setbacks` of a version. Withdrawals are looked for only as far back as a rollback can go. */
export function setbackFinder(
  room: PolicyRoom,
  world: PolicyWorld,
): (version: PolicyVersion) => Pick<VersionReport, "setbacks"> {
  const served = recentVersions(room, world, Infinity);
  const kept = served.slice(-keepOf(world.config));
  // A bolt that keeps more versions may have rolled back to one before all that this bolt keeps.
  const reach = Math.min(...kept.map((one) => targetOf(one) ?? Infinity));
  const earlier = served.slice(0, -kept.length).filter(({ version }) => version >= reach);
  const judged = [...earlier, ...kept].filter(({ tree }) => !wasNeverServed(room, tree));
  const withdrawn = new Set(withdrawalsIn(judged, world).map(({ version }) => keyOf(version)));
  return (version) => {
    const setbacks: Setback[] = [];
    if (version.stage !== undefined && ordersOf(version, world).halts.length > 0) setbacks.push("halted");
    if (withdrawn.has(keyOf(version))) setbacks.push("withdrawn");
    return setbacks.length === 0 ? {} : { setbacks };
  };
}

function listed({ row, author, version, tree, comment, wallMs }: PolicyVersion, world: World): ListedVersion {
  const authorName = author === null ? null : nameOf(world, author);
  return { row, author, version, tree, ...splitComment(comment), wallMs, authorName };
}

/**
 * The versions that `base` did not know, that differ from it and are not withdrawn, the oldest first. No more are listed than any
 * bolt can keep; `older` counts the others.
 */
export function versionsSince(
  room: PolicyRoom,
  base: Pick<PolicyVersion, "version" | "tree"> | null,
  world: World,
): { readonly versions: ListedVersion[]; readonly older: number } {
  const served = recentVersions(room, world, Infinity);
  const at = served.findLastIndex(({ version, tree }) => version === base?.version && tree === base.tree);
  // A rollback among these may name an earlier version that shares its number with one of them.
  const withdrawn = new Set(
    withdrawalsIn(served.slice(Math.max(0, at - keepLimits.most)), world).map(({ version }) => version),
  );
  const since = unknownTo(at, served, knowledgeAmong(served, world)).filter(
    (one) => one.tree !== base?.tree && !withdrawn.has(one) && !wasNeverServed(room, one.tree),
  );
  const older = Math.max(0, since.length - keepLimits.most);
  return { versions: since.slice(older).map((one) => listed(one, world)), older };
}

/** Null unless files of the live version are on their way to this bolt. */
export function fetchingOf(room: PolicyRoom, world: World): FilesProgress | null {
  const { files } = room;
  const live = files.queue.size === 0 && files.retryAt === null ? undefined : countingVersions(room, world).at(-1);
  if (live === undefined) return null;
  const isComing = missingFiles(files, live.tree).some(({ digest }) => whyUnavailable(files, digest, world) === null);
  return isComing ? { version: live.version, ...fileProgress(files, live.tree) } : null;
}

/** Adds to a status the rivals of the live version and the machines that are ahead of this bolt, if there are any. */
export function withVersionTrouble(status: StatusReport, room: PolicyRoom, world: PolicyWorld): StatusReport {
  const rivals = rivalsReport(room, world);
  const withRivals = rivals === null ? status : { ...status, rivals };
  const { machines } = world.ahead();
  if (machines.length === 0) return withRivals;
  const hostnames = machines
    .map(({ hostname }) => hostname)
    .sort()
    .slice(0, aheadNamed);
  const version = machines.reduce((highest, one) => Math.max(highest, one.version), 0);
  return { ...withRivals, ahead: { machines: machines.length, hostnames, version } };
}

/** What this bolt lacks of a version: all of it, or a number of source files, and one of them with the reason, if known. */
function lackOf(room: PolicyRoom, { tree }: PolicyVersion, world: World): Pick<VersionReport, "isMissing" | "lacks"> {
  if (!room.held.has(tree)) return room.missing.has(tree) ? { isMissing: true } : {};
  const { files } = room;
  const missing = missingFiles(files, tree);
  const first = missing.find(({ digest }) => whyUnavailable(files, digest, world) !== null) ?? missing[0];
  if (first === undefined) return {};
  const why = whyUnavailable(files, first.digest, world);
  return { lacks: { files: missing.length, first: first.path, why, ...fileProgress(files, tree) } };
}

/** A base that is still being fetched is left out, because the check `policy` warns of this field. */
function baseLackField(lack: BaseLack | null): Pick<VersionReport, "baseLack"> {
  return lack === null || lack.isFetching ? {} : { baseLack: { version: lack.version, file: lack.file } };
}

/**
 * Reports the signatures of a version. For a version newer than the live one, the report also says why it is not
 * served, unless it is a proposal that still waits for signatures.
 */
function signaturesOf(room: PolicyRoom, { tree }: PolicyVersion, isAfterLive: boolean): Partial<VersionReport> {
  const signatures =
    room.held.has(tree) && !room.unservable.has(tree) ? signatureReport(room.authors, tree) : undefined;
  if (signatures === undefined) return {};
  if (signatures.state === "waiting" && !isAfterLive) return { signatures: { ...signatures, state: "closed" } };
  const refusedFor = isAfterLive ? notServedFor[signatures.state] : undefined;
  return refusedFor === undefined ? { signatures } : { signatures, refusedFor };
}

const notServedFor: Partial<Record<SignatureReport["state"], string>> = {
  unsigned: "no author has signed it",
  beside: "its list of authors stands beside the one held here (vigocli authors merge)",
  foreign: "it is signed by other authors than this bolt follows (vigocli authors)",
};

/** Whether this server writes no POLICY rows: in standalone mode its roster has only the GENESIS. */
export function isStandaloneServer({ phase, roster }: World): boolean {
  return phase === "standalone" || isStandalone(roster.view());
}
