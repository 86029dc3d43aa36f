/**
 * `config diff`: loads the bytes of a version and those of the version served before it, and compares them by name.
 *
 *   asked --> its bytes --there is one before it--> the bytes of that --> answered
 *                \-- none was served before: everything in it is new ---------^
 */
import { Malformed } from "../../kernel/bytes.ts";
import { decodePolicy } from "../../policy/codec.ts";
import { policyDifference } from "../../policy/difference.ts";
import { policyLimits, type Policy } from "../../policy/policy.ts";
import type { LoadPage } from "../../protocol/durable.ts";
import type { CallId } from "../context.ts";
import { acceptedOf, historyOf, type PolicyVersion } from "./history.ts";
import { refuse } from "./publish.ts";
import * as refusals from "./refusals.ts";
import type { Comparison, PolicyContext, PolicyRoom } from "./state.ts";
import { findVersion, versionReports } from "./versions.ts";

/** Answers with the changes of a version. `text` is its number, or the beginning of the id of its row. */
export function compare(room: PolicyRoom, call: CallId, text: string, ctx: PolicyContext): void {
  const history = historyOf(ctx.world, room.standaloneHistory);
  const found = findVersion(history, text);
  if (!found.ok) return refuse(call, found.refusal, ctx);
  const version = found.value;
  const earlier = new Set(history.slice(0, history.indexOf(version)));
  const served = acceptedOf(ctx.world, history).filter(
    ({ tree }) => !room.unservable.has(tree) && (room.authors.versions.get(tree)?.missing ?? 0) === 0,
  );
  const before = served.findLast((one) => earlier.has(one)) ?? null;
  // A spanner keeps all its rows, but a standalone server drops old versions: its first one may have had a predecessor.
  const isCut = version.row === null && earlier.size === 0 && version.version > 1;
  if (isCut) return refuse(call, refusals.versionGone(version.version - 1), ctx);
  load({ call, version, before, bytes: null }, version, ctx);
}

export function onComparedLoaded(room: PolicyRoom, page: LoadPage, comparison: Comparison, ctx: PolicyContext): void {
  const { call, version, before } = comparison;
  const loaded = page.type === "policy" ? page.bytes : null;
  const isFirst = comparison.bytes === null;
  if (loaded === null)
    return refuse(call, refusals.versionGone((isFirst ? version : (before ?? version)).version), ctx);
  if (isFirst && before !== null) return load({ ...comparison, bytes: loaded }, before, ctx);
  const after = decodePolicy(comparison.bytes ?? loaded);
  const old: Policy | Malformed | null = isFirst ? null : decodePolicy(loaded);
  if (after instanceof Malformed) return refuse(call, refusals.versionUnreadable(version.version, after.message), ctx);
  if (old instanceof Malformed) {
    return refuse(call, refusals.versionUnreadable(before?.version ?? 0, old.message), ctx);
  }
  const [report] = versionReports(room, ctx.world, [version]);
  if (report === undefined) return;
  const against = before?.version ?? null;
  ctx.respond(call, { type: "policy-changes", version: report, before: against, ...policyDifference(old, after) });
}

function load(comparison: Comparison, { tree: digest }: PolicyVersion, ctx: PolicyContext): void {
  ctx.load({ type: "policy", digest, from: 0, limit: policyLimits.bytes }, { type: "compare", ...comparison });
}
