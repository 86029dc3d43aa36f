/** Lists the envoys that enrolled with a given token, from the records of all bolts and of absent primaries. */
import { compareText } from "../../../../kernel/collections.ts";
import { cameBy, type EnvoyRecord } from "../../../../fleet-model/record.ts";
import type { EnvoyId } from "../../../../kernel/id.ts";
import type { CopiedEnvoysPage } from "../../../../protocol/copy.ts";
import type { TokenEnvoys } from "../../../../protocol/enrollment-tokens.ts";
import { expectedMax, type PeerReply } from "../../../../protocol/peer.ts";
import { nameOf } from "../../../../roster/names.ts";
import type { CallId } from "../../../context.ts";
import { missingBolts, type MemberReply } from "../../../gather.ts";
import { heldRecords, toLocated } from "../records/lookup.ts";
import type { CopiedUses } from "../standby/pair-state.ts";
import type { EnvoysContext, EnvoysRoom } from "../state.ts";
import { isEphemeralPattern } from "../../../../pattern/ephemeral.ts";
import { usesIdOf } from "./enrollment-tokens.ts";

export function listTokenEnvoys(room: EnvoysRoom, call: CallId, asked: TokenEnvoys, ctx: EnvoysContext): void {
  const known = [...room.tokens, ...room.tokenNotes.byId.values()].find(({ id }) => id.startsWith(asked.token));
  const request =
    known !== undefined && isEphemeralPattern(known.pattern) ? { ...asked, token: usesIdOf(known) } : asked;
  if (ctx.gather(call, { kind: "records", request, sparesVacant: true }, request))
    findTokenEnvoys(room, call, request, false, ctx);
}

/** Answers a peer, or adds this bolt's part to its own question. A standby first looks into its copies. */
export function findTokenEnvoys(
  room: EnvoysRoom,
  call: CallId,
  request: TokenEnvoys,
  isForPeer: boolean,
  ctx: EnvoysContext,
): void {
  const { copy, links } = ctx.world;
  const asked = { type: "copied-uses", call, request, isForPeer } as const;
  if (copy?.kept.some(({ primary }) => !links.has(primary)) === true)
    ctx.load({ type: "copied-envoys", envoys: [], hostname: null, token: request.token }, asked);
  else replyWithCopied(room, asked, [], ctx);
}

/** One page of the envoys with the token, sorted by key. Envoys that were taken out are left out. */
export function replyWithCopied(
  { ledger }: EnvoysRoom,
  { call, request: { token, after }, isForPeer }: CopiedUses,
  copied: CopiedEnvoysPage["found"],
  ctx: EnvoysContext,
): void {
  const found = new Map<EnvoyId, EnvoyRecord>();
  const take = (record: EnvoyRecord): void => {
    if (record.envoy > after && record.state.type !== "removed" && cameBy(record, token))
      found.set(record.envoy, record);
  };
  for (const { primary, record } of copied)
    if (!ctx.world.links.has(primary) && ledger.recordOrRemoval(record.envoy)?.state.type !== "removed") take(record);
  for (const { record } of ledger.entries()) take(record);
  const reply: PeerReply = { type: "located", found: toLocated(firstPage([...found.values()])) };
  if (isForPeer) ctx.respond(call, reply);
  else ctx.addReply(call, reply);
}

export function answerTokenEnvoys(call: CallId, replies: readonly MemberReply[], ctx: EnvoysContext): void {
  const each = new Map(heldRecords(replies).map((one) => [one.envoy, one]));
  const envoys = firstPage([...each.values()]).map(({ envoy, hostname, holder, state, placement }) => {
    // A record from a copy names its primary, and not the standby that has sent it.
    const bolt = state === "moved" ? holder : placement.owner;
    return { envoy, hostname, bolt, boltName: nameOf(ctx.world, bolt) };
  });
  const missing = missingBolts(replies, "located", ctx.world);
  ctx.respond(call, { type: "token-envoys", envoys, next: envoys[expectedMax - 1]?.envoy ?? null, missing });
}

function firstPage<T extends Pick<EnvoyRecord, "envoy">>(all: T[]): T[] {
  return all.sort((a, b) => compareText(a.envoy, b.envoy)).slice(0, expectedMax);
}
