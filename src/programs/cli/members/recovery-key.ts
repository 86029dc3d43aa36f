/** Makes, reads and signs with the recovery key on the operator's machine, so that servers need not see it (KE-11). */
import { randomBytes } from "node:crypto";
import { resolve } from "node:path";
import { createEd25519 } from "../../../adapters/crypto/ed25519.ts";
import { Refused } from "../../../adapters/os/refused.ts";
import { requireSecretMode } from "../../../adapters/os/secrets.ts";
import { signerOf } from "../../../core/driver/keys.ts";
import { Malformed } from "../../../core/kernel/bytes.ts";
import { inDomain } from "../../../core/kernel/digest.ts";
import { fromHex, toHex } from "../../../core/kernel/hex.ts";
import { decodeRow, rowDomain } from "../../../core/roster/row-codec.ts";
import type { Signer } from "../../../core/wire/signatures.ts";
import { digitsAfter, unquoted } from "../../../core/kernel/pasted-text.ts";
import type { CliHost } from "../host.ts";
import type { Answer, Session } from "../session.ts";
import { confirmRemoval } from "../journal/what-goes.ts";
import { fromMail } from "../../../adapters/input/mail.ts";
import { fileInput } from "../../../adapters/os/user-text.ts";

export interface RecoveryKey extends Signer {
  /** The secret half, 64 hex digits. */
  readonly seed: string;
}

export function makeRecoveryKey(seed: string = toHex(randomBytes(32))): RecoveryKey {
  const signatures = createEd25519();
  return { ...signerOf(signatures, signatures.generate(fromHex(seed))), seed };
}

export function loadRecoveryKey(file: string, { workingFolder }: CliHost): RecoveryKey {
  const value = resolve(workingFolder, file);
  const next = "specify the file written by `vigocli spanner init` or `vigocli spanner recovery replace`";
  requireSecretMode(value);
  const text = fromMail(fileInput(value, 65_536, next)).toLowerCase();
  // The file may be the whole output of `spanner init`, which has other keys too; then the label finds this one.
  const seed = digitsAfter("recovery key:", 64, text) ?? unquoted(text);
  if (/^[0-9a-f]{64}$/u.test(seed)) return makeRecoveryKey(seed);
  const message = "The file does not contain a recovery key (64 hex digits).";
  throw new Refused({ code: "RECOVERY_KEY_INVALID", message, value: file, next });
}

/** Both halves of the key have 64 hex digits, so the public one carries a prefix that tells them apart. */
const publicPrefix = "vigo-recovery-public-";

/** The line in recovery.pub. */
export function publicHalfText({ id }: RecoveryKey): string {
  return `${publicPrefix}${id}`;
}

/** The key in such a line, in hex. The refusal does not quote the text, which may be the secret half. */
export function parsePublicHalf(text: string): string {
  const key = new RegExp(`^${publicPrefix}([0-9a-f]{64})$`, "u").exec(text.toLowerCase())?.[1];
  if (key !== undefined) return key;
  throw new Refused({
    code: "RECOVERY_KEY_INVALID",
    message: `This is not the public half of a recovery key, which is ${publicPrefix} and 64 hex digits.`,
    next: "give the content of recovery.pub, which vigocli spanner keygen writes",
  });
}

interface Removal {
  readonly bolt: string;
  readonly cut: string[] | null;
  readonly dryRun: boolean;
}

export type Removed = Answer<"remove-signed">;

/** The server drafts the REMOVE row, and vigocli checks and signs it. The recovery key is never sent. */
export async function removeByRecoveryKey(session: Session, removal: Removal, key: RecoveryKey): Promise<Removed> {
  const drafted = await session.ask("remove-draft", { ...removal, recoveryKey: key.id });
  if (removal.dryRun && !("payload" in drafted)) return drafted;
  if (removal.dryRun || !("payload" in drafted)) {
    const message = "The server confused a removal with its dry run; nothing was signed.";
    throw new Refused({
      code: "ANSWER_INVALID",
      message,
      value: removal.bolt,
      next: "ask another bolt, with --server",
    });
  }
  const { payload, notAsked } = drafted;
  const bytes = new Uint8Array(Buffer.from(payload, "hex"));
  const target = targetIn(bytes, removal);
  await confirmRemoval(session, removal.bolt, `Its key ${target}`);
  const signature = toHex(key.sign(inDomain(rowDomain, bytes)));
  return { ...(await session.ask("remove-signed", { payload, signature })), notAsked };
}

/**
 * The key of the bolt that the draft removes. Throws `Refused` if the draft is not the requested removal. If the user
 * gave a name instead of a key, the server is trusted to have looked it up.
 */
function targetIn(draft: Uint8Array, { bolt, cut }: Removal): string {
  const row = decodeRow(draft);
  const body = row instanceof Malformed ? null : row.body;
  const key = /^[0-9a-f]{16,64}$/iu.test(bolt) ? bolt.toLowerCase() : "";
  if (body?.kind === "remove" && body.target.startsWith(key) && (cut ?? body.cut).join() === body.cut.join())
    return body.target;
  const message = "The server asked for a signature on something other than this removal; nothing was signed.";
  throw new Refused({ code: "ANSWER_INVALID", message, value: bolt, next: "ask another bolt, with --server" });
}
