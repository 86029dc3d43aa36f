/**
 * The refusals of the membership room. Codes call an invite a token.
 * Codes are part of the interface; the sentences may be reworded.
 */
import { joinBytesMax } from "../../../roster/row.ts";
import { makeNewInvite } from "../../../kernel/errors/spanner-errors.ts";
import { errorOf } from "../../../kernel/errors/catalog.ts";
import type { BoltId, RowId } from "../../../kernel/id.ts";
import type { Refusal } from "../../../kernel/refusal.ts";
import { wallText } from "../../../kernel/time.ts";
import { activateCommand } from "../../../protocol/bolt-advice.ts";

export const notInSpannerMode: Refusal = {
  code: "NOT_IN_SPANNER_MODE",
  message: "This command needs a spanner, but this server runs standalone.",
  next: "to license the server and set spanner mode, use vigocli spanner prepare (see its --help), then restart the server",
};

export const busy: Refusal = {
  code: "BUSY",
  message: "This server has too many such requests under way.",
  retryAfterS: 5,
};

export function keyInUse(name: string): Refusal {
  return {
    code: "BUSY",
    message: `The bolt that was asked is connected to a running ${name}, which has this key.`,
    next: "stop that server; if it has just crashed, ask again in a minute",
  };
}

export function changeUnderWay(phase: string): Refusal {
  return {
    code: "CEREMONY_UNDER_WAY",
    message: `This server is ${phase} right now, and can make only one membership change at a time.`,
    next: "vigocli spanner status",
    retryAfterS: 5,
  };
}

export function notAMember(phase: string): Refusal {
  return {
    code: "NOT_A_MEMBER",
    message: `This server is in the phase "${phase}", and only a member of a spanner can do that.`,
    next: "vigocli spanner status",
  };
}

export function alreadyMember(message: string, next: string = "vigocli spanner status"): Refusal {
  return { code: "ALREADY_MEMBER", message, next };
}

export function envoysHere(count: number): Refusal {
  const envoys = count === 1 ? "an envoy" : `${count} envoys`;
  const message = `This bolt still serves ${envoys}, which would have no server after it leaves.`;
  return {
    code: "ENVOYS_HERE",
    message,
    next: "move the envoys with `vigocli spanner bolt drain` before you leave, or name a successor",
  };
}

export const successorOutOfReach: Refusal = {
  code: "ENVOYS_HERE",
  message: "This is the only bolt, so nobody could invite its successor or lead its envoys there.",
  next: "join another bolt first; or make a backup, and restore it on the new server",
};

/** The next step after a removal. A removed key never returns, but its server may join with a new key. */
export const newKey: string = errorOf("REMOVED").next;

export const leftForGood: Refusal = alreadyMember("This key was a member and left for good.", newKey);

export function removedKey(key: BoltId): Refusal {
  return {
    code: "REMOVED",
    message: "The joining server was removed from the spanner, and can come back only with a new key.",
    value: key,
    next: newKey,
  };
}

export function wrongSpanner(
  message: string,
  value: string,
  next = "compare spanner_id in server.yaml with the inviting bolt's",
): Refusal {
  return { code: "WRONG_SPANNER", message, value, next };
}

export function inviteSpent(mint: RowId, spentMs: number | null): Refusal {
  const when = spentMs === null ? "" : ` at ${wallText(spentMs)}`;
  return {
    code: "TOKEN_SPENT",
    message: `This invite was used${when}. An invite admits only one server.`,
    value: mint,
    next: makeNewInvite,
  };
}

export function inviteExpired(mint: RowId, expiresMs: number, wallMs: number): Refusal {
  return {
    code: "TOKEN_EXPIRED",
    message: `This invite expired at ${wallText(expiresMs)}; the server's time is ${wallText(wallMs)}.`,
    value: mint,
    next: makeNewInvite,
  };
}

export function inviteRevoked(mint: RowId): Refusal {
  return { code: "TOKEN_REVOKED", message: "This invite was revoked.", value: mint, next: makeNewInvite };
}

export function inviteVoid(mint: RowId, why: string): Refusal {
  return { code: "TOKEN_VOID", message: `This invite is void: ${why}.`, value: mint, next: makeNewInvite };
}

export function membersUnreachable(url: string, cause: string, others: number): Refusal {
  return {
    code: "TOKEN_UNVERIFIABLE",
    message: `Cannot reach ${url} (${cause})${others === 0 ? "" : ", nor the others"}. The invite is still valid.`,
    next: "check the hostname, port and firewall. To join through another member, add --from https://HOST:PORT",
    retryAfterS: 5,
  };
}

export function inviteUnverifiable(mint: RowId, message: string, next: string): Refusal {
  return { code: "TOKEN_UNVERIFIABLE", message, value: mint, next, retryAfterS: 5 };
}

/** For a join whose answer was lost twice. The connection was made, so small packets pass and large ones may not. */
export function answersLost(mint: RowId, url: string): Refusal {
  const why = `${url} takes the connection, but its answer was lost again, as when large packets do not pass`;
  const next = "check the path MTU (ping -M do -s 1472 HOST), then run the same join again with the same key";
  return { ...inviteUncertain(mint, why), next };
}

export function inviteUncertain(mint: RowId, why: string): Refusal {
  return {
    code: "TOKEN_UNCERTAIN",
    message: `${why}, so this key may or may not have been admitted.`,
    value: mint,
    next: "run the same join again with the same invite; if the key was admitted, that completes the join",
    retryAfterS: 5,
  };
}

export function bundleCorrupt(mint: RowId): Refusal {
  return {
    code: "BUNDLE_CORRUPT",
    message: "The secret in this text is not that of the invite it names.",
    value: mint,
    next: "copy the invite again, whole",
  };
}

export function pinMismatch(url: string): Refusal {
  return {
    code: "PIN_MISMATCH",
    message: "The server at this address does not hold the certificate that the invite names; nothing was sent to it.",
    value: url,
    next: "run the same command with --from URL-OF-ANOTHER-MEMBER",
  };
}

export function keyRejected(key: BoltId, why: string): Refusal {
  return {
    code: "KEY_REJECTED",
    message: `This key cannot be admitted: ${why}.`,
    value: key,
    next: "vigocli spanner identity",
  };
}

export function notTheRecoveryKey(given: BoltId, wanted: BoltId | null): Refusal {
  return {
    code: "KEY_REJECTED",
    message: `The key given is not the recovery key of this spanner, which is ${wanted ?? "unknown here"}.`,
    value: given,
    next:
      "use the key from `vigocli spanner init` or, if it was replaced, " +
      "from the latest `vigocli spanner recovery replace`",
  };
}

export function inviteMismatch(what: string, wanted: string, given: string): Refusal {
  return {
    code: "INVITE_MISMATCH",
    message: `The invite is for ${what} ${wanted}, but the joining server is configured differently.`,
    value: given,
    next: "change server.yaml of the joining server, or create an invite that matches it",
  };
}

export function claimInvalid(message: string, value: string): Refusal {
  return { code: "CLAIM_INVALID", message, value, next: "vigocli config validate" };
}

export function spannerFull(members: number): Refusal {
  return {
    code: "SPANNER_FULL",
    message: `The spanner has ${members} members, which is its limit.`,
    value: String(members),
  };
}

export function rosterTooLarge(bytes: number): Refusal {
  const [size, limit] = [bytes, joinBytesMax].map((one) => `${Math.ceil(one / 1_048_576)} MiB`);
  return {
    code: "ROSTER_TOO_LARGE",
    message: `The member list has about ${size} of rows, and no bolt can join beyond ${limit}.`,
  };
}

export function rateLimited(waitS: number): Refusal {
  return { code: "RATE_LIMITED", message: "Too many join attempts from this address.", retryAfterS: waitS };
}

export function tooManyStatements(waitS: number): Refusal {
  return {
    code: "RATE_LIMITED",
    message: "This bolt has made too many changes to the member list in a short time; nothing was changed.",
    next: "if a script does this in a loop, stop it: every such change is kept on every bolt forever",
    retryAfterS: waitS,
  };
}

export function removeNeedsElder(target: BoltId, name: string, hasElders = true): Refusal {
  return {
    code: "REMOVE_NEEDS_ELDER",
    message: hasElders
      ? `Only a bolt older than ${name} can remove it, and none is reachable.`
      : `No member is older than ${name}, so only the recovery key can remove it.`,
    value: target,
    next: "run the same command with --recovery-key-file FILE",
  };
}

export function notPinned(hostname: string): Refusal {
  return {
    code: "NOT_PINNED",
    message: "This hostname is not pinned; nothing was changed.",
    value: hostname,
    next: "vigocli spanner route pins",
  };
}

export function pinToNobody(name: string): Refusal {
  return {
    code: "TARGET_NOT_A_MEMBER",
    message: `Bolt ${name} is not a current member of this spanner.`,
    value: name,
    next: "vigocli spanner bolt list",
  };
}

export function tooManyPins(most: number): Refusal {
  return {
    code: "TOO_MANY_PINS",
    message: `${most} hostnames are pinned already; use patterns for groups of machines.`,
    next: "vigocli spanner route pins",
  };
}

export function takeoverOfItself(name: string): Refusal {
  return {
    code: "TAKEOVER_SELF",
    message: `Bolt ${name} is running, so it cannot be declared dead. Use an ordinary drain to move its envoys.`,
    next: `vigocli spanner bolt drain ${name}`,
  };
}

/** Also for an order that has waited while a cut undid the admission of its bolt. */
export function keyUnknown(key: BoltId): Refusal {
  return { code: "BOLT_UNKNOWN", message: "No bolt on the member list has this key.", value: key };
}

export function boltGone(name: string): Refusal {
  return {
    code: "BOLT_GONE",
    message:
      `Bolt ${name} is no longer in the spanner, ` +
      "and the other bolts take over its agents as they check in; nothing was changed.",
    next: "vigocli envoys list",
  };
}

/** `what` names the sign of life. `againS` is the wait after which the bolt may count as dead, if waiting can help. */
export function notDead(name: string, what: string, againS: number | null): Refusal {
  return {
    code: "NOT_DEAD",
    message: `${name} cannot be declared dead because ${what}; nothing was changed.`,
    next:
      againS === null
        ? `to drain a running bolt, leave out --dead and run vigocli spanner bolt drain ${name}`
        : `run the same command again in ${againS} s`,
    ...(againS === null ? {} : { retryAfterS: againS }),
  };
}

export function notFenced(name: string): Refusal {
  return {
    code: "NOT_FENCED",
    message: `Server ${name} is not fenced (declared dead), so it does not need to return.`,
    value: name,
  };
}

/** The removal may have happened: either the answer or the row that proves the removal was lost. */
export function removeUncertain(name: string, target: BoltId): Refusal {
  const message = `Bolt ${name} did not answer the removal request, so the bolt with key ${target} may or may not have been removed.`;
  const next = "run `vigocli spanner status`. If the bolt is still listed, remove it again";
  return { code: "REMOVE_UNCERTAIN", message, value: target, next };
}

export function returnUncertain(name: string): Refusal {
  const message = `Server ${name} did not answer the request to return, so it may or may not still be fenced.`;
  const next = "run `vigocli spanner status`. If the server is still fenced, repeat this command";
  return { code: "RETURN_UNCERTAIN", message, next };
}

export function returnUnreachable(name: string): Refusal {
  return {
    code: "NO_ANSWER",
    message: `Server ${name} must confirm its own return, but it cannot be reached from here.`,
    next: `start vigosrv on ${name}, or repair the link. Then run ${activateCommand(name)}`,
    retryAfterS: 10,
  };
}
