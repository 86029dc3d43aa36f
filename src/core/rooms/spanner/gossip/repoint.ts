/**
 * Carries out `spanner bolt repoint`: stores, as a setting, an address at which this bolt tries a peer first.
 * The roster and the peer's PROFILE do not change, and the server at that address must still prove the peer's key.
 */
import type { BoltId } from "../../../kernel/id.ts";
import { done, refused, type Outcome, type Refusal } from "../../../kernel/refusal.ts";
import { settingPrefixes } from "../../../kernel/stored-settings.ts";
import { parseHostname } from "../../../pattern/hostname.ts";
import type { StoreFailure } from "../../../protocol/durable.ts";
import { findBolt } from "../../../roster/names.ts";
import type { AdminRequest } from "../../../protocol/admin.ts";
import type { CallId, World } from "../../context.ts";
import { failedWrite, whyNoWrites } from "../../storage.ts";
import { isSeated } from "./peer.ts";
import type { GossipRoom, GossipContinuation, GossipContext } from "./state.ts";

type Repoint = Extract<AdminRequest, { type: "repoint" }>;
const ipv6LengthMax = 45;

/** Handles the operator's order. The address takes effect once it is on disk. */
export function onRepoint(call: CallId, request: Repoint, ctx: GossipContext): void {
  const checked = check(request, ctx.world);
  if (!checked.ok) return ctx.refuse(call, checked.refusal);
  const { bolt, address } = checked.value;
  if (request.dryRun) return ctx.respond(call, { type: "repointed", bolt, address, dryRun: true });
  const continuation = { type: "repoint", forCall: call, call, bolt, address } as const;
  ctx.store([{ type: "setting", name: `${settingPrefixes.repoint}${bolt}`, value: address }], [], continuation);
}

export function onRepointed(
  { state }: GossipRoom,
  { call, bolt, address }: Extract<GossipContinuation, { type: "repoint" }>,
  ctx: GossipContext,
): void {
  state.repointed = new Map([...state.repointed, [bolt, address]]);
  ctx.respond(call, { type: "repointed", bolt, address, dryRun: false });
}

export function onNotRepointed(call: CallId, why: StoreFailure, ctx: GossipContext): void {
  ctx.refuse(call, failedWrite(why));
}

function check(request: Repoint, world: World): Outcome<{ readonly bolt: BoltId; readonly address: string }> {
  const found = findBolt(world.roster.view(), request.bolt);
  if (!found.ok) return found;
  const bolt = found.value.id;
  if (bolt === world.self) {
    const message = "A bolt needs no address for itself.";
    return refused({ code: "REPOINT_SELF", message, next: "change hostname in server.yaml" });
  }
  if (!isSeated(world.roster.view(), bolt)) {
    const message = "That bolt has left or was removed, so no other bolt connects to it.";
    return refused({ code: "BOLT_GONE", message, value: bolt, next: "vigocli spanner bolt list" });
  }
  const address = parseAddress(request.address);
  if (address === undefined) return refused(wrongAddress(request.address));
  const noWrites = whyNoWrites(world);
  return noWrites === null ? done({ bolt, address }) : refused(noWrites);
}

/** Normalizes HOST:PORT, where HOST is a hostname, an IPv4 address, or an IPv6 address in brackets. */
function parseAddress(text: string): string | undefined {
  const at = text.lastIndexOf(":");
  const host = text.slice(0, Math.max(at, 0));
  const port = text.slice(at + 1);
  if (!/^[1-9]\d{0,4}$/.test(port) || Number(port) > 65_535) return undefined;
  if (host.startsWith("[")) {
    const isIpv6 = host.length <= ipv6LengthMax + 2 && /^\[[0-9a-fA-F:.]*:[0-9a-fA-F:.]*\]$/.test(host);
    return isIpv6 ? `${host.toLowerCase()}:${port}` : undefined;
  }
  const name = parseHostname(host);
  return name.ok ? `${name.value}:${port}` : undefined;
}

function wrongAddress(value: string): Refusal {
  return {
    code: "ADDRESS_INVALID",
    message: "An address is HOST:PORT, with an IPv6 address in brackets and a port from 1 to 65535.",
    value,
    next: "for example vigocli spanner bolt repoint B --address b.example.com:1530",
  };
}
