/** Lists the envoys that enrolled with a given token, from the records of all bolts. */
import { compareText } from "../../../kernel/collections.ts";
import type { EnvoyRecord } from "../../../fleet-model/record.ts";
import type { TokenEnvoys } from "../../../protocol/enrollment-tokens.ts";
import { expectedMax, type PeerReply } from "../../../protocol/peer.ts";
import { nameOf } from "../../../roster/names.ts";
import type { CallId } from "../../context.ts";
import { missingBolts, type MemberReply } from "../../gather.ts";
import { heldRecords, toLocated } from "../records/lookup.ts";
import type { EnvoysContext, EnvoysRoom } from "../state.ts";

export function listTokenEnvoys(room: EnvoysRoom, call: CallId, request: TokenEnvoys, ctx: EnvoysContext): void {
  ctx.gather(call, { kind: "records", request, own: tokenEnvoysReply(room, request) }, request);
}

/** One page of this bolt's envoys with the token, sorted by key. Envoys that were taken out are left out. */
export function tokenEnvoysReply({ ledger }: EnvoysRoom, { token, after }: TokenEnvoys): PeerReply {
  const found: EnvoyRecord[] = [];
  for (const { record } of ledger.entries()) {
    if (record.envoy <= after || record.state.type === "removed") continue;
    if (record.token?.startsWith(token) === true || record.earlierTokens?.some((id) => id.startsWith(token)) === true)
      found.push(record);
  }
  return { type: "located", found: toLocated(firstPage(found)) };
}

export function answerTokenEnvoys(call: CallId, replies: readonly MemberReply[], ctx: EnvoysContext): void {
  const each = new Map(heldRecords(replies).map((one) => [one.envoy, one]));
  const envoys = firstPage([...each.values()]).map(({ envoy, hostname, holder: bolt }) => {
    return { envoy, hostname, bolt, boltName: nameOf(ctx.world, bolt) };
  });
  const missing = missingBolts(replies, "located", ctx.world);
  ctx.respond(call, { type: "token-envoys", envoys, next: envoys[expectedMax - 1]?.envoy ?? null, missing });
}

function firstPage<T extends Pick<EnvoyRecord, "envoy">>(all: T[]): T[] {
  return all.sort((a, b) => compareText(a.envoy, b.envoy)).slice(0, expectedMax);
}
