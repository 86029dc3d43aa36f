/** Reads the history of versions as one of commits: which commit is live, which has finished, and which were withdrawn. */
import type { Answer, Session } from "../session.ts";

export type Version = Answer<"config-history">["versions"][number];
export type Committed = Version & { readonly commit: string };

export interface CommitHistory {
  /** The versions up to the live one that stand. One that repeats the version before it has its commit too. */
  readonly standing: readonly Version[];
  readonly live: Version | undefined;
  /** The newest standing version with a commit, and the newest of those that are for all machines. */
  readonly newest: Committed | undefined;
  readonly done: Committed | undefined;
  readonly withdrawn: readonly Committed[];
  /** The versions since the base of the rollout, which end with the live one. */
  readonly unfinished: readonly Version[];
  /** The rivals of the live version against which nobody has decided. */
  readonly rivals: readonly Version[];
}

/** The newest versions. If a rollback among them reaches further back, they include the page before, which has its commit. */
export async function askVersions(session: Session): Promise<readonly Version[]> {
  const { versions, next } = await session.ask("config-history", {});
  const oldest = versions[0]?.version ?? 0;
  if (next === undefined || versions.every(({ rollback }) => (rollback?.to ?? oldest) >= oldest)) return versions;
  return [...(await session.ask("config-history", { cursor: next })).versions, ...versions];
}

export function commitHistory(versions: readonly Version[]): CommitHistory {
  const served = versions
    .slice(0, versions.findLastIndex(({ isLive }) => isLive) + 1)
    .filter(({ refusedFor, signatures }) => refusedFor === null && (signatures?.missing ?? 0) === 0);
  const standing: Version[] = [];
  for (const one of served.filter((each) => !isWithdrawn(each) && each.isRival !== true)) {
    const before = standing.at(-1);
    // What a rollback has passed over is withdrawn, so it follows the version that it went back to.
    const repeats = one.rollback !== undefined || one.tree === before?.tree;
    standing.push(repeats && before?.commit !== undefined ? { commit: before.commit, ...one } : one);
  }
  const committed = standing.filter(hasCommit);
  return {
    standing,
    live: standing.at(-1),
    newest: committed.at(-1),
    done: committed.findLast(isDone),
    withdrawn: served.filter(isWithdrawn).filter(hasCommit),
    unfinished: standing.slice(standing.findLastIndex(isDone) + 1),
    rivals: versions.filter(({ isUndecided }) => isUndecided),
  };
}

export function isDone({ isUnfinished }: Version): boolean {
  return isUnfinished !== true;
}

function hasCommit(version: Version): version is Committed {
  return version.commit !== undefined;
}

function isWithdrawn({ setbacks }: Version): boolean {
  return setbacks?.includes("withdrawn") === true;
}
