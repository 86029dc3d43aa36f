/** A line of `authorized_keys` as sshd(8) reads it: perhaps options, a type, the key in base64, perhaps a comment. */
import { createHash } from "node:crypto";

const keyLine =
  /^[ \t]*(?:(?!#)((?:[^ \t"]|"(?:[^"\\]|\\.)*")+)[ \t]+)??((?:ssh|ecdsa|sk)-\S+)[ \t]+([A-Za-z0-9+/]+=*)(?:[ \t]|$)/u;
/** sshd takes no larger keys than fit in this. */
const lineMax = 16_384;

export const keyForm = "A key is the whole line of its .pub file, such as `ssh-ed25519 AAAAC3... alice`.";

export interface AuthorizedKey {
  /** As they are written; empty without any. */
  readonly options: string;
  readonly type: string;
  /** The parts of the key after its type. */
  readonly fields: readonly Buffer[];
  /** As `ssh-keygen -l` shows it. */
  readonly fingerprint: string;
}

/** Null unless this is one line with a whole key. */
export function readKey(line: string): AuthorizedKey | null {
  if (line.length > lineMax || /[\n\r\0]/.test(line)) return null;
  const [, options = "", type = "", encoded = ""] = keyLine.exec(line) ?? [];
  const key = Buffer.from(encoded, "base64");
  const [name, ...fields] = fieldsOf(key);
  if (fields.length === 0 || name?.toString("latin1") !== type) return null;
  const fingerprint = `SHA256:${createHash("sha256").update(key).digest("base64").replace("=", "")}`;
  return { options, type, fields, fingerprint };
}

export function keyFingerprint(line: string): string | null {
  return readKey(line)?.fingerprint ?? null;
}

/** Splits a key into its length-prefixed fields. Returns none for a key that was cut short when it was pasted. */
function fieldsOf(key: Buffer): readonly Buffer[] {
  const fields: Buffer[] = [];
  let at = 0;
  while (at + 4 <= key.length) {
    const end = at + 4 + key.readUInt32BE(at);
    fields.push(key.subarray(at + 4, end));
    at = end;
  }
  return at === key.length ? fields : [];
}
