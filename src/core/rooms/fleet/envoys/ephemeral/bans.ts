/**
 * Bans of ephemeral machines (EP-104). A removal needs a key and a placement, and no bolt has those of a machine that is
 * forgotten. A ban goes by the name instead, which only one key can have, or by the pattern of a token.
 */
import { envoyTakenOut } from "../../../../fleet-model/agent.ts";
import type { FleetKey } from "../../../../fleet-model/fleet-row.ts";
import type { Refusal } from "../../../../kernel/refusal.ts";
import { isBannable, subjectOf } from "../../../../pattern/ephemeral.ts";
import type { BanRequest } from "../../../../protocol/ephemeral.ts";
import type { CallId } from "../../../context.ts";
import { whyNoWrites } from "../../../storage.ts";
import { announce } from "../removals/log-writer.ts";
import type { EnvoysContext, EnvoysRoom } from "../state.ts";

export function ban(room: EnvoysRoom, call: CallId, { name: text, dryRun }: BanRequest, ctx: EnvoysContext): void {
  const name = text.toLowerCase();
  const refusal = isBannable(name) ? whyNoWrites(ctx.world) : notEphemeral(text);
  if (refusal !== null) return ctx.refuse(call, refusal);
  const answer = { type: "banned", name, missing: [], dryRun } as const;
  if (dryRun) return ctx.respond(call, answer);
  announce(room, [{ type: "ban", subject: subjectOf(name) }], { call, answer, isOnlyLogged: true }, ctx);
}

function notEphemeral(value: string): Refusal {
  const message = "This is neither the name of an ephemeral machine nor the pattern of a token with its tag and {id}.";
  return { code: "PATTERN_INVALID", message, value, next: "vigocli envoys token list" };
}

export function bannedRefusal({ hostname }: FleetKey): Refusal {
  const message = "An operator has shut out this machine, or all machines of its token, for good.";
  return { code: envoyTakenOut, message, value: hostname, next: "run `vigo enroll --new-key` with a valid token" };
}
