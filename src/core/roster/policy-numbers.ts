/** The numbers of policy versions. Rows decide what is live; numbers are only for people (T13). */
import type { RowDraft } from "./row.ts";
import type { RosterView } from "./view.ts";

/** The version of the next policy. */
export function nextVersion(history: readonly { readonly version: number }[]): number {
  return history.reduce((highest, { version }) => Math.max(highest, version), 0) + 1;
}

/**
 * A row's body as it is to be written now: a POLICY row gets a number above all that the roster has. The number
 * saturates, so that a policy with the largest one cannot block publishing.
 */
export function numbered(body: RowDraft["body"], { policies }: RosterView): RowDraft["body"] {
  if (body.kind !== "policy") return body;
  return { ...body, version: Math.min(Math.max(body.version, nextVersion(policies)), Number.MAX_SAFE_INTEGER) };
}
