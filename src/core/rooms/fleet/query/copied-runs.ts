/**
 * Reads the runs of a bolt that does not answer from the copy of its database at its standby. That standby, the
 * keeper of the copy, may be this bolt or another one.
 */
import { isKeyBeginning } from "../../../fleet-model/record.ts";
import { parseEnvoyId, type BoltId, type EnvoyId } from "../../../kernel/id.ts";
import { cover } from "../../../kernel/coverage.ts";
import { ofMs } from "../../../kernel/time.ts";
import { isHostname } from "../../../pattern/hostname.ts";
import type { LoadPage } from "../../../protocol/durable.ts";
import type { PeerReply } from "../../../protocol/peer.ts";
import type { PeerRun, RunQuery } from "../../../protocol/runs.ts";
import type { CallId, CallOutcome } from "../../context.ts";
import { keeperOf, wholeUpTo } from "../copy-keeper.ts";
import { gatherLimits } from "../../gather.ts";
import type { CopiedRuns, QueryContext } from "./state.ts";
import { byLastName } from "../../../protocol/last-names.ts";

/** Asks a copy in place of the bolt that gave no reply. Returns false if no copy can be reached. */
export function askCopy(call: CallId, query: RunQuery, bolt: BoltId, ctx: QueryContext): boolean {
  const keeper = keeperOf(bolt, ctx.world);
  if (keeper === null) return false;
  const request = { type: "runs", query: { ...query, copyOf: bolt } } as const;
  const timeout = ofMs(gatherLimits.runs.timeoutMs);
  if (keeper === ctx.world.self) readCopy({ call, bolt, query, isForPeer: false }, ctx);
  else ctx.call({ bolt: keeper }, request, timeout, { type: "copied-runs", call, bolt });
  return true;
}

/** Reads runs from the copy kept here. A hostname is resolved in the copy first, as the fleet replicas may be older. */
export function readCopy(asked: CopiedRuns, ctx: QueryContext): void {
  const text = asked.query.envoy;
  const key = text === null ? undefined : parseEnvoyId(text);
  if (wholeUpTo(asked.bolt, ctx.world) === undefined) return answerFromCopy(asked, null, ctx);
  if (asked.query.isForgotten) return loadRunsOf(undefined, asked, ctx);
  if (text === null || key !== undefined || !isHostname(text)) return loadRunsOf(key, asked, ctx);
  ctx.load({ type: "copied-envoys", envoys: [], hostname: text }, { ...asked, type: "copied-name" });
}

/** Goes on with the key that the copy has for the hostname, or else with the key in the replica of that fleet. */
export function onCopiedName(asked: CopiedRuns, page: LoadPage, ctx: QueryContext): void {
  const found = page.type === "copied-envoys" ? page.found.filter(({ primary }) => primary === asked.bolt) : [];
  const named = found.find(({ record }) => record.state.type !== "removed") ?? found[0];
  const [known] = ctx.world.locationsFrom(asked.bolt, asked.query.envoy ?? "");
  loadRunsOf(named?.record.envoy ?? known?.envoy, asked, ctx);
}

function loadRunsOf(envoy: EnvoyId | undefined, asked: CopiedRuns, ctx: QueryContext): void {
  const { query, bolt } = asked;
  const forgotten = envoy === undefined ? byLastName(query) : null;
  // A copy cannot be searched for the beginning of a key, so it cannot say that it has no runs of that envoy.
  if (query.envoy !== null && envoy === undefined && forgotten === null)
    return answerFromCopy(asked, isKeyBeginning(query.envoy) ? null : { runs: [], more: false }, ctx);
  ctx.load(
    { type: "runs", ...query, ...forgotten, envoy: envoy ?? null, copyOf: bolt },
    { ...asked, type: "copied-runs" },
  );
}

/** Stands for a copy that could not be read. Any reply other than `runs` leaves the bolt listed as missing. */
const noCopy: PeerReply = { type: "accepted" };

/** Sends the runs from a copy to whoever asked. `page` is null if the copy could not be read. */
export function answerFromCopy(
  { call, bolt, isForPeer }: CopiedRuns,
  page: { readonly runs: readonly PeerRun[]; readonly more: boolean } | null,
  ctx: QueryContext,
): void {
  const copyUpToMs = wholeUpTo(bolt, ctx.world);
  const reply: PeerReply = page === null || copyUpToMs === undefined ? noCopy : { type: "runs", ...page, copyUpToMs };
  if (reply.type === "runs") cover("runs were read from the copy at a standby");
  if (isForPeer) ctx.respond(call, reply);
  else ctx.addReply(call, reply, bolt);
}

export function onKeeperReply(call: CallId, bolt: BoltId, outcome: CallOutcome, ctx: QueryContext): void {
  const reply = outcome.ok ? outcome.reply : noCopy;
  ctx.addReply(call, reply.type === "runs" && reply.copyUpToMs !== undefined ? reply : noCopy, bolt);
}
