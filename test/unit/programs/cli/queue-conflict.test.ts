/** What the job of a commit does while two versions are rivals. Commits are numbers on one branch. */
import { expect, test } from "vitest";
import { commitHistory, type Version } from "../../../../src/programs/cli/git/commit-history.ts";
import { withMerge } from "../../../../src/programs/cli/git/divergence.ts";
import { carrierOf } from "../../../../src/programs/cli/git/queue-place.ts";
import { afterRefusal, type JobState } from "../../../../src/programs/cli/git/queue-moves.ts";
import type { Overriding } from "../../../../src/core/protocol/overrides.ts";

const checkoutAt = (commit: string) => ({
  commit,
  contains: async (newer: string, older: string) => Number(newer) >= Number(older),
  whyUnsure: async () => null,
});

function conflict(rival: object, live: object) {
  const plain = { refusedFor: null, isLive: false } as Version;
  return commitHistory([
    { ...plain, version: 1, row: "a", tree: "a", commit: "1" },
    { ...plain, version: 2, row: "b", tree: "b", isRival: true, isUndecided: true, ...rival },
    { ...plain, version: 2, row: "c", tree: "c", isLive: true, ...live },
  ]);
}

const back = { rollback: { to: 1, push: true } };

test.each([
  ["both commits", "3", { commit: "3" }, { commit: "2" }, ["POLICY_CONFLICT"]],
  ["both commits, of which the live one is its own", "3", { commit: "2" }, { commit: "3" }, ["POLICY_CONFLICT"]],
  ["only the live commit", "2", { commit: "3" }, { commit: "2" }, undefined],
  ["the live commit, beside a version without one", "3", {}, { commit: "2" }, undefined],
  ["all commits, beside a rollback", "3", { commit: "1", ...back }, { commit: "2" }, undefined],
  ["all commits, under a live rollback", "3", { commit: "2" }, back, undefined],
])("PO-151 a checkout with %s waives the conflict only if it is the merge", async (_, commit, rival, live, despite) => {
  expect((await withMerge<Overriding>({}, checkoutAt(commit), conflict(rival, live))).despite).toEqual(despite);
});

test("PO-151 no version delivers a queued commit during a conflict, and a job that cannot merge stops following", async () => {
  const history = conflict({ commit: "2" }, { commit: "3" });
  const job = { checkout: checkoutAt("2"), isForced: false, followed: null };
  expect(await carrierOf(job, history)).toBeNull();
  const following = { ...job, followed: { version: 2, row: "b" } };
  await expect(carrierOf(following, history)).rejects.toMatchObject({ refusal: { code: "VERSION_HAS_RIVAL" } });
});

test("PO-151 a job that is told of a rival ends, and a forced one undoes no later commit", async () => {
  const history = conflict({ commit: "2" }, { commit: "3" });
  const told = { refusal: { code: "VERSION_HAS_RIVAL", message: "" }, isAway: false, nowMs: 0 } as const;
  expect(afterRefusal({ refused: null } as JobState, { history, rollout: null }, told)).toBeNull();
  const forced = { checkout: checkoutAt("2"), isForced: true, followed: null };
  await expect(carrierOf(forced, history)).rejects.toMatchObject({ refusal: { code: "COMMIT_DIVERGED" } });
});
