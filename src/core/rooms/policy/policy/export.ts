/** Gives operators the bytes of a version, to sign it or to fill stacks/ from it, and takes note of a pull. */
import { policyLimits } from "../../../policy/policy.ts";
import { planChanged, type PolicyRequest } from "../../../protocol/policy.ts";
import type { CallId } from "../../context.ts";
import { storageRefusal } from "../../storage.ts";
import type { PolicyVersion } from "./history.ts";
import { listedHistory } from "./past-versions.ts";
import { refuse } from "./publish.ts";
import * as refusals from "./refusals.ts";
import { baseOf, baseWrite } from "./stacks-base.ts";
import type { PolicyContext, PolicyRoom } from "./state.ts";
import { countingVersions, findVersion } from "./versions.ts";
import { keepOf } from "../../../protocol/kept-versions.ts";

/** Answers with the bytes of the version that `text` names, or of the live one when it is null. */
export function exportVersion(room: PolicyRoom, call: CallId, text: string | null, ctx: PolicyContext): void {
  const { world } = ctx;
  if (text === null) {
    const { policy } = world;
    const newest = countingVersions(room, world).at(-1);
    const unseen = newest === undefined || newest.tree === policy?.digest ? null : newest.version;
    const version = policy?.version ?? 0;
    const bytes = policy?.bytes() ?? null;
    return ctx.respond(call, { type: "policy-export", version, bytes, unseen });
  }
  const found = findVersion(listedHistory(room, world), text);
  // A signed abort needs the base, which the history lacks if the rollout began before the spanner did.
  const base = world.rollout?.base;
  if (!found.ok && found.refusal.code === "VERSION_UNKNOWN" && base && text === String(base.version))
    return ctx.respond(call, { type: "policy-export", version: base.version, bytes: base.bytes(), unseen: null });
  if (!found.ok) return refuse(call, found.refusal, ctx);
  const query = { type: "policy", digest: found.value.tree, from: 0, limit: policyLimits.bytes } as const;
  ctx.load(query, { type: "export", call, tree: query.digest, version: found.value });
}

export function onExportLoaded(
  bytes: Uint8Array | null,
  { call, version: { version } }: { readonly call: CallId; readonly version: PolicyVersion },
  ctx: PolicyContext,
): void {
  if (bytes === null) refuse(call, refusals.versionGone(version, keepOf(ctx.world.config)), ctx);
  else ctx.respond(call, { type: "policy-export", version, bytes, unseen: null });
}

/** Records a pull into stacks/. Only a pull of the live version renews the base (stacks-base.ts). */
export function notePull(
  room: PolicyRoom,
  call: CallId,
  { report, wantsLive, isRemote }: Extract<PolicyRequest, { type: "config-pull" }>,
  ctx: PolicyContext,
): void {
  const { policy } = ctx.world;
  const counting = countingVersions(room, ctx.world);
  const isLive = policy?.digest === report.tree && (counting.at(-1)?.tree ?? report.tree) === report.tree;
  const answer = { type: "pulled", ...report, isLive } as const;
  if (wantsLive && !isLive) return refuse(call, planChanged("another version came during the pull"), ctx);
  const { storeFailed } = ctx.world;
  if (isLive && report.dryRun && storeFailed !== null) return refuse(call, storageRefusal(storeFailed), ctx);
  if (!isLive || report.dryRun) return ctx.respond(call, answer);
  const base = baseOf(room, { isRemote }, policy.policy, ctx.world);
  ctx.store([baseWrite(base)], [], { type: "pulled", forCall: call, call, base, answer });
}
