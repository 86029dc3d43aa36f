/** Gives an agent its own catalog of the live policy or of a kept version, for `vigo run --dry-run` (DY-5). */
import type { DryRunQuestion } from "../../../fleet-model/dry-run.ts";
import { Malformed } from "../../../kernel/bytes.ts";
import type { EnvoyId } from "../../../kernel/id.ts";
import type { Refusal } from "../../../kernel/refusal.ts";
import type { Hostname } from "../../../pattern/hostname.ts";
import { LivePolicy } from "../../../policy/live.ts";
import { policyLimits } from "../../../policy/policy.ts";
import type { CallId } from "../../context.ts";
import { historyOf } from "./history.ts";
import { keptHistory } from "./past-versions.ts";
import { findVersion } from "./versions.ts";
import * as refusals from "./refusals.ts";
import type { PolicyContext, PolicyContinuation, PolicyRoom } from "./state.ts";
import { servedRelease } from "../../../authors/served-release.ts";
import { authorNeeded } from "../../../protocol/policy.ts";
import { signatureReport } from "./authors.ts";
import { factsOf, leftOutReport } from "./dry-run-left-out.ts";

/** The most loads at once. Each has a whole policy in memory, and decoding it keeps check-ins waiting. */
const loadsMax = 2;

export function givePublished(
  room: PolicyRoom,
  call: CallId,
  envoy: EnvoyId,
  question: Extract<DryRunQuestion, { type: "published" }>,
  ctx: PolicyContext,
): void {
  const { world } = ctx;
  const refuse = (refusal: Refusal): void => ctx.respond(call, { type: "refused", refusal });
  const where = world.whereaboutsOf({ envoy, hostname: question.hostname });
  if (where.type !== "here") return ctx.respond(call, where);
  const { hostname } = where;
  const due = world.versionFor(hostname);
  if (due.isLoading) return ctx.respond(call, { type: "wait", retryMs: 1_000, refusal: refusals.baseLoading });
  if (question.version === null) return give(call, hostname, due.policy, ctx);
  const history = historyOf(world, room.standaloneHistory);
  const found = findVersion(keptHistory(room, world), question.version);
  if (!found.ok) {
    return refuse(findVersion(history, question.version).ok ? refusals.notAccepted(world.config.name) : found.refusal);
  }
  const { tree: digest, version } = found.value;
  const live = world.policy;
  if (live?.digest === digest && live.version === version) return give(call, hostname, live, ctx);
  const signatures = room.held.has(digest) ? signatureReport(room.authors, digest) : undefined;
  if (signatures !== undefined && signatures.state !== "signed") return refuse(authorNeeded);
  if (room.dryRuns.loads >= loadsMax) {
    return ctx.respond(call, { type: "wait", retryMs: 1_000, refusal: refusals.dryRunsBusy });
  }
  room.dryRuns.loads++;
  const query = { type: "policy", digest, from: 0, limit: policyLimits.bytes } as const;
  ctx.load(query, { type: "dry-run-version", call, hostname, of: found.value });
}

export function onVersionLoaded(
  room: PolicyRoom,
  bytes: Uint8Array | null,
  { call, hostname, of: { tree, version } }: Extract<PolicyContinuation, { type: "dry-run-version" }>,
  ctx: PolicyContext,
): void {
  room.dryRuns.loads--;
  const refuse = (refusal: Refusal): void => ctx.respond(call, { type: "refused", refusal });
  if (bytes === null) return refuse(refusals.versionNotForAgents(version));
  const policy = room.cache.read(tree, bytes);
  if (policy instanceof Malformed) return refuse(refusals.versionUnreadable(version, policy.message));
  give(call, hostname, new LivePolicy(policy, version, ""), ctx);
}

function give(call: CallId, hostname: Hostname, policy: LivePolicy | null, ctx: PolicyContext): void {
  const catalog = policy?.catalogFor(hostname)?.bytes ?? null;
  const release = servedRelease(policy);
  const signed = release === null ? {} : { signing: release.offer(hostname) };
  const isLive = policy === ctx.world.versionFor(hostname).policy;
  const leftOut = leftOutReport(policy, hostname, factsOf(hostname, ctx.world));
  const version = policy?.version ?? 0;
  ctx.respond(call, { type: "dry-run", hostname, version, isLive, catalog, ...signed, ...(leftOut && { leftOut }) });
}
