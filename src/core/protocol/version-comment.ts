/**
 * Keeps the git commit of a version at the end of its comment, because earlier releases have no field for it but store
 * and relay a comment unchanged. `splitComment` takes the two apart again, so a publisher reads back the message it
 * gave.
 */
import { utf8Length } from "../kernel/utf8.ts";
import { rowLimits } from "../roster/row.ts";

/** The full name of a commit, by SHA-1 or SHA-256. */
export const commitPattern = /^(?:[0-9a-f]{40}|[0-9a-f]{64})$/u;

const endingOf = (commit: string): string => ` [vigo-commit ${commit}]`;

export function hasRoomForCommit(message: string, commit: string): boolean {
  return utf8Length(message + endingOf(commit)) <= rowLimits.commentBytes;
}

/** The comment to store. A message is never cut, so a long one goes without its commit. */
export function joinComment(message: string, commit: string | undefined): string {
  return commit !== undefined && hasRoomForCommit(message, commit) ? message + endingOf(commit) : message;
}

export function splitComment(stored: string): { readonly comment: string; readonly commit?: string } {
  const commit = stored.slice(stored.lastIndexOf(" ") + 1, -1);
  if (!commitPattern.test(commit) || !stored.endsWith(endingOf(commit))) return { comment: stored };
  return { comment: stored.slice(0, -endingOf(commit).length), commit };
}
