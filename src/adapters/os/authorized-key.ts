/** A line of `authorized_keys` as sshd(8) reads it: perhaps options, a type, the key in base64, perhaps a comment. */
import { createHash } from "node:crypto";

const keyLine =
  /^[ \t]*(?:(?!#)(?:[^ \t"]|"(?:[^"\\]|\\.)*")+[ \t]+)??((?:ssh|ecdsa|sk)-\S+)[ \t]+([A-Za-z0-9+/]+=*)(?:[ \t]|$)/u;
/** sshd takes no larger keys than fit in this. */
const lineMax = 16_384;

export const keyForm = "A key is the whole line of its .pub file, such as `ssh-ed25519 AAAAC3... alice`.";

/** The fingerprint as `ssh-keygen -l` shows it; null unless this is one line with a whole key. */
export function keyFingerprint(line: string): string | null {
  if (line.length > lineMax || /[\n\r\0]/.test(line)) return null;
  const [, type, encoded = ""] = keyLine.exec(line) ?? [];
  const key = Buffer.from(encoded, "base64");
  const fields = fieldsOf(key);
  if (fields.length < 2 || fields[0]?.toString("latin1") !== type) return null;
  return `SHA256:${createHash("sha256").update(key).digest("base64").replace("=", "")}`;
}

/** Each field follows its length. None for a key that was cut when it was pasted. */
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
