/**
 * Refuses a publish whose checkout lacks the commit of the live version, and would therefore undo it (PO-120). One that
 * has the commits of both sides of a conflict is their merge (PO-151).
 */
import type { Refusal } from "../../../core/kernel/refusal.ts";
import { shortId } from "../../../adapters/wording/amount-text.ts";
import type { Checkout } from "./checkout.ts";
import type { CommitHistory, Committed } from "./commit-history.ts";
import { waives, type Overriding } from "../../../core/protocol/overrides.ts";

/** Null if the checkout contains that version's commit. A queued job also has to know that the commit is no later one. */
export async function whyDiverged(
  checkout: Pick<Checkout, "commit" | "contains" | "whyUnsure">,
  { version, commit }: Committed,
  isQueued: boolean,
): Promise<Refusal | null> {
  if (await checkout.contains(checkout.commit, commit)) return null;
  const own = `Commit ${shortId(checkout.commit)}`;
  const other = `commit ${shortId(commit)} of version ${version}`;
  const unsure = await checkout.whyUnsure(isQueued ? commit : undefined);
  if (unsure !== null) {
    const next = "let `git fetch` work in this clone. If that commit is gone for good, add --despite COMMIT_UNKNOWN";
    return {
      code: "COMMIT_UNKNOWN",
      message: `${own} cannot be compared with ${other}, because ${unsure}.`,
      value: commit,
      next,
    };
  }
  const message = `${own} does not contain ${other}, so this publish would undo that version.`;
  const next =
    "run `git pull`, or merge that commit into your branch. To overwrite it instead, add --despite COMMIT_DIVERGED";
  return { code: "COMMIT_DIVERGED", message, value: commit, next };
}

/** Whether the checkout ends a conflict. Git knows nothing of a rollback, so only a person can merge one. */
export async function mergesRivals(
  checkout: Pick<Checkout, "commit" | "contains">,
  { live, rivals }: CommitHistory,
): Promise<boolean> {
  if (live === undefined || rivals.length === 0) return false;
  for (const { commit, rollback } of [live, ...rivals])
    if (commit === undefined || rollback !== undefined || !(await checkout.contains(checkout.commit, commit)))
      return false;
  return true;
}

/** The options, with the refusal of a conflict waived if the checkout ends it. */
export async function withMerge<Options extends Overriding>(
  options: Options,
  checkout: Pick<Checkout, "commit" | "contains">,
  history: CommitHistory,
): Promise<Options> {
  if (waives(options, "POLICY_CONFLICT") || !(await mergesRivals(checkout, history))) return options;
  return { ...options, despite: [...(options.despite ?? []), "POLICY_CONFLICT"] };
}
