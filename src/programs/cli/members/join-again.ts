/**
 * `join --again`: a member that has lost its database asks the others for the member list. Its key is the proof, so it
 * needs no invite (AD-29). That matters because a full pair, or a primary that waits for its standby, cannot mint one.
 */
import type { RefusalCode } from "../../../core/kernel/refusal.ts";
import { loadMemberMarker, type MemberMarker } from "../../../adapters/config/member-marker.ts";
import { Refused } from "../../../adapters/os/refused.ts";
import { fromHex } from "../../../core/kernel/hex.ts";
import { pairId } from "../../../core/roster/pairs.ts";
import { encodeBundle } from "../../../core/wire/bundle.ts";
import type { VerbInput } from "../../admin-api/verbs.ts";
import { localConfig } from "../server/local-server.ts";
import { makeRecoveryKey } from "./recovery-key.ts";
import { refusalIn, type Answer, type Session } from "../session.ts";
import { askStatus } from "./status.ts";

type Member = MemberMarker["others"][number];

/** Refusals after which the next member may still accept. */
const ofOneMember = new Set<RefusalCode>([
  "TOKEN_UNCERTAIN",
  "TOKEN_UNVERIFIABLE",
  "PIN_MISMATCH",
  "NOT_A_MEMBER",
  "WRONG_SPANNER",
  "STANDBY_AWAITED",
  "RATE_LIMITED",
  "BUSY",
]);

/** Asks the members that this server remembers in turn, or those of `from`. Throws `Refused`. */
export async function joinAgain(session: Session, input: Omit<VerbInput<"join">, "code">): Promise<Answer<"join">> {
  const marker = loadMemberMarker(localConfig(session.options, session.host).dataDir);
  const { lostDatabase, phase, mode, spannerId } = await askStatus(session);
  if (marker === null || lostDatabase === undefined) {
    const message = `--again is for a member that has lost its database, and this server is ${phase}.`;
    throw new Refused({ code: "BAD_USAGE", message, value: "--again", next: "join with an invite: --code-file FILE" });
  }
  if (marker.was === "alone") throw new Refused(lostDatabase);
  const hasFrom = (input.from ?? []).length > 0;
  // A placeholder for whichever member --from names. An invite without addresses has no TLS pin to check, so its `key`
  // and `pin` only have to be well-formed.
  const anybody: Member = { key: marker.key, api: [], pin: marker.genesis };
  let first = null;
  for (const member of hasFrom || marker.others.length === 0 ? [anybody] : marker.others) {
    try {
      const code = inviteTo(member, marker, mode === "spanner" ? spannerId : pairId);
      const joined = await session.ask("join", { ...input, code });
      session.note("Warning: removed machines may come back if no other member knows of their removal.");
      return joined;
    } catch (caught) {
      if (!ofOneMember.has(refusalIn(caught).code)) throw caught;
      first ??= refusalIn(caught);
    }
  }
  const message = `No member gave this server the member list. ${first?.message.replace(/ The invite.*/u, "") ?? ""}`;
  const another = "start another member, or name one with --from https://HOST:PORT. If that fails, restore a backup";
  const next = (first?.code === "BUSY" ? first.next : undefined) ?? another;
  throw new Refused({ code: first?.code ?? "NO_ADDRESS", message, next });
}

/**
 * A join request needs the text of an invite, so this makes one up for asking this member. It names the GENESIS row in
 * place of a MINT row, and has a random key; makeRecoveryKey only serves to generate that key pair.
 */
function inviteTo({ key: minter, api: addresses, pin }: Member, { genesis }: MemberMarker, spannerId: string): string {
  const { id: tokenKey, seed } = makeRecoveryKey();
  const bundle = { genesis, spannerId, mint: genesis, minter, tokenKey, expiresMs: 0, pin, addresses };
  return encodeBundle({ bundle, tokenSeed: fromHex(seed) });
}
