/**
 * Git tells whether a checkout lacks a published commit, and knows nothing of what no commit has. So a publish must not give
 * a secret a former value, and one from a checkout must not undo a version without a commit (PO-124, PO-125). Any other
 * change may be taken back. This file says which versions to compare, and words the refusal; withdrawn-check.ts compares.
 */
import { Malformed } from "../../../kernel/bytes.ts";
import type { Refusal } from "../../../kernel/refusal.ts";
import { atOnce } from "../../../kernel/slices.ts";
import { newSecrets } from "../../../policy/former-secrets.ts";
import type { Policy } from "../../../policy/policy.ts";
import { waives } from "../../../protocol/overrides.ts";
import { changeLines } from "../../../protocol/policy.ts";
import { splitComment } from "../../../protocol/version-comment.ts";
import { keyOf } from "../rollout-acts.ts";
import type { PolicyWorld } from "../world.ts";
import { isChecked } from "./halted.ts";
import type { PolicyVersion } from "./history.ts";
import { rivalsOf } from "./rivals.ts";
import { recentVersions, targetOf, withdrawalsIn } from "./rollbacks.ts";
import type { PolicyRoom, PublishRequest, Succession, Undone } from "./state.ts";

/** Versions without a commit are compared in full, from the newest back, until they have so many bytes together. */
const uncommittedBytesMax = 4_194_304;
/** The most changes that a refusal names. */
export const namedMax = 20;

/** The pairs of versions between which a change may lie that this publish must not undo, the oldest first. */
export function successionsFor(
  room: PolicyRoom,
  tree: string,
  request: PublishRequest,
  world: PolicyWorld,
): Succession[] {
  const isExempt = request.rollback !== undefined || request.sent === "proposal" || waives(request, "CHANGE_UNDONE");
  if (isExempt || !isChecked(request)) return [];
  const next = room.cache.read(tree, request.bytes);
  const hasNewSecrets = !(next instanceof Malformed) && atOnce(newSecrets(settledPolicy(room, world), next)).size > 0;
  // A checkout with uncommitted edits has no commit to record, and still names the version that git has compared it with.
  const isCheckout = hasCommit(request) || request.afterVersion !== undefined;
  const versions = hasNewSecrets || isCheckout ? standingVersions(room, world) : [];
  if (versions.at(-1)?.tree === tree) return [];
  const committedAt = versions.findLastIndex(hasCommit);
  const successions: Succession[] = [];
  let bytesLeft = isCheckout ? uncommittedBytesMax : 0;
  for (const [at, successor] of [...versions.entries()].reverse()) {
    const version = versions[at - 1];
    if (version === undefined || version.tree === successor.tree || targetOf(successor) !== undefined) continue;
    const isUncommitted = at > committedAt && bytesLeft > 0;
    bytesLeft -= room.held.get(successor.tree) ?? 0;
    if (isUncommitted || hasNewSecrets) successions.unshift({ version, successor, isUncommitted });
  }
  return successions;
}

/** The served policy; null while another is being loaded to replace it. */
export function settledPolicy({ loading }: PolicyRoom, world: PolicyWorld): Policy | null {
  return loading === null ? (world.policy?.policy ?? null) : null;
}

function hasCommit({ comment }: Pick<PolicyVersion, "comment">): boolean {
  return splitComment(comment).commit !== undefined;
}

/** The fix of a withdrawn version undoes it, and a merge brings in the values of a rival, so neither counts. */
function standingVersions(room: PolicyRoom, world: PolicyWorld): readonly PolicyVersion[] {
  const recent = recentVersions(room, world);
  const withdrawn = withdrawalsIn(recent, world).map(({ version }) => version);
  const skipped = new Set([...withdrawn, ...rivalsOf(room, world)].map(keyOf));
  return recent.filter((one) => !skipped.has(keyOf(one)));
}

/** Null if nothing goes back. `undone` begins with the newest version. */
export function changeUndone(undone: readonly Undone[]): Refusal | null {
  const ofSecret = undone.find(({ secrets }) => secrets.length > 0);
  const ofEdit = undone.find(({ changes }) => changes.length > 0);
  const causes = [
    ...(ofSecret ? [`bring back the value of a secret that version ${ofSecret.version} has replaced`] : []),
    ...(ofEdit ? [`undo changes of version ${ofEdit.version}, which was published without a git commit`] : []),
  ];
  if (causes.length === 0) return null;
  const names = undone.flatMap(({ version, secrets, changes }) =>
    [...secrets.map((name) => `secret ${name}`), ...changes].map((name) => `${name} (changed in version ${version})`),
  );
  const steps = [
    ...(ofSecret ? ["put the live value into your folder, or into the job that writes its secrets"] : []),
    ...(ofEdit ? [`have those changes committed (vigocli config diff ${ofEdit.version}), and run \`git pull\``] : []),
  ];
  return {
    code: "CHANGE_UNDONE",
    message: `This publish would ${causes.join(", and ")}.`,
    details: changeLines("goes back", names.slice(0, namedMax), Math.max(0, names.length - namedMax)),
    next:
      `${steps.join(". Also ")}. \`vigocli config pull --stacks DIR\` writes the live version into a folder. ` +
      "To go back on purpose, add --despite CHANGE_UNDONE",
  };
}
