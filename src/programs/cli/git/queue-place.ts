/** Decides where the commit of a queued publish stands among the published ones (PO-120). */
import { Refused } from "../../../adapters/os/refused.ts";
import { shortId } from "../../../adapters/wording/amount-text.ts";
import { waives, type Overriding } from "../../../core/protocol/overrides.ts";
import { isOf, rolloutEnded } from "../rollout/waiting.ts";
import type { Checkout, LoggedCommit } from "./checkout.ts";
import { isDone, type CommitHistory, type Committed, type Version } from "./commit-history.ts";
import { mergesRivals, whyDiverged } from "./divergence.ts";
import { revertedCommit } from "./reverts.ts";

export interface Job extends Overriding {
  readonly checkout: Pick<Checkout, "commit" | "contains" | "whyUnsure">;
  readonly isForced: boolean;
  /** The last version that the job has published, or has found to contain its commit. */
  readonly followed: Pick<Version, "version" | "row"> | null;
}

/**
 * The version that delivers the job's commit: a finished one, or else the live one. Null if the job is to publish in its
 * turn. Throws `Refused` if it can do neither. A job that has followed a version never publishes over what came later.
 */
export async function carrierOf(job: Job, history: CommitHistory): Promise<Version | null> {
  const { checkout, isForced, followed } = job;
  const { standing, live, newest, done, withdrawn } = history;
  const carries = ({ commit }: Committed): Promise<boolean> => checkout.contains(commit, checkout.commit);
  if (history.rivals.length > 0) return placeInConflict(job, history);
  const known = standing.find((one) => followed !== null && isOf(one, followed));
  if (known !== undefined && known === live) return known;
  if (known?.setbacks?.includes("halted") === true) {
    const message = `The rollout of version ${known.version} was halted, and a later version has replaced it.`;
    throw new Refused({ code: "ROLLOUT_HALTED", message, next: "vigocli rollout status" });
  }
  // The live version has no commit, and the server's own checks decide whether the newest commit may replace it.
  if (followed === null && newest !== live && newest?.commit === checkout.commit) return null;
  if (done !== undefined && (await carries(done))) return done;
  if (known !== undefined && isDone(known)) return known;
  if (newest !== undefined && (await carries(newest))) {
    if (newest === live) return newest;
    throw rolloutEnded(newest.version, "superseded");
  }
  if (isForced && followed === null) return null;
  for (const one of withdrawn) {
    if (!(await carries(one))) continue;
    const message = `Commit ${shortId(checkout.commit)} is part of version ${one.version}, which an abort or a rollback has withdrawn.`;
    const next = "merge a commit that reverts the bad one. To publish this commit again, add --force";
    throw new Refused({ code: "ROLLOUT_ENDED", message, next });
  }
  const diverged = newest === undefined ? null : await whyDiverged(checkout, newest, true);
  // A commit that cannot be compared may contain the job's own.
  if (followed !== null && diverged?.code !== "COMMIT_UNKNOWN") throw rolloutEnded(followed.version, "superseded");
  if (diverged !== null && (followed !== null || !waives(job, diverged.code))) throw new Refused(diverged);
  return null;
}

/** No version reaches both sides of a conflict. The job publishes their merge, or the server tells it what is missing. */
async function placeInConflict(job: Job, history: CommitHistory): Promise<null> {
  const { checkout, isForced, followed } = job;
  if (await mergesRivals(checkout, history)) return null;
  if (followed !== null) {
    const message = `Version ${followed.version} may not reach all machines, because another one was published beside it.`;
    throw new Refused({
      code: "VERSION_HAS_RIVAL",
      message,
      next: "merge the two, as vigocli config status describes",
    });
  }
  const { newest } = history;
  // The server would not stop such a job, and it must not undo a later commit.
  const isWaived = isForced || waives(job, "POLICY_CONFLICT");
  const diverged = isWaived && newest !== undefined ? await whyDiverged(checkout, newest, true) : null;
  if (diverged !== null && !waives(job, diverged.code)) throw new Refused(diverged);
  return null;
}

interface Reinstated {
  readonly reverted: LoggedCommit;
  readonly versions: readonly Version[];
}

/**
 * An abort withdraws good commits together with the bad one. Once one of them is reverted, the others may come back
 * (PO-121). Null without a revert, and after the rollback of a finished version, whose harm no wave has noticed.
 */
export async function reinstatedBy(
  checkout: Checkout,
  { newest, withdrawn }: CommitHistory,
): Promise<Reinstated | null> {
  const open: Committed[] = [];
  for (const one of withdrawn) {
    const isSettled = newest !== undefined && (await checkout.contains(newest.commit, one.commit));
    if (!isSettled && (await checkout.contains(checkout.commit, one.commit))) open.push(one);
  }
  const [first] = open;
  const last = open.at(-1);
  if (first === undefined || last === undefined || open.some(isDone)) return null;
  const base = newest?.commit ?? checkout.parentOf(first.commit);
  const reverted = revertedCommit(checkout, base, last.commit);
  return reverted === undefined ? null : { reverted, versions: open };
}
