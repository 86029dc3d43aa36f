/**
 * Reads and writes the key files of an authority, the issuer of licenses. Each is one line of text: `authority.pub` has
 * the public key and is part of every installation; the private key stays with the issuer.
 */
import { fromHex, toHex } from "../../../kernel/hex.ts";
import { done, refused, type Outcome } from "../../../kernel/refusal.ts";
import { digitsAfter } from "../../../kernel/pasted-text.ts";

const publicIn = (text: string): string | undefined => digitsAfter("vigo-authority-1", 64, text);
const secretIn = (text: string): string | undefined => digitsAfter("vigo-authority-secret-1", 64, text);

/** The text of `authority.pub`. */
export function authorityText(publicKey: Uint8Array): string {
  return `vigo-authority-1 ${toHex(publicKey)}\n`;
}

/** The text of an authority's private key file. */
export function authoritySecretText(seed: Uint8Array): string {
  return `vigo-authority-secret-1 ${toHex(seed)}\n`;
}

/**
 * The public key in `authority.pub` as 64 hex digits, or `AUTHORITY_CORRUPT`. `acceptsKey` is the check that all keys
 * must pass (T10): it rejects weak keys, for which anyone could forge a signature.
 */
export function parseAuthority(text: string, acceptsKey: (key: Uint8Array) => boolean): Outcome<string> {
  const key = publicIn(text);
  const code = "AUTHORITY_CORRUPT";
  const next = "get authority.pub from whoever issues your licenses, and put it into license/ in the server's data_dir";
  if (key === undefined) {
    const isSecret = secretIn(text) !== undefined;
    const message = isSecret
      ? "This is an authority's private key; only authority.pub belongs here."
      : "This is not the public key of a license authority.";
    return refused({ code, message, next });
  }
  if (acceptsKey(fromHex(key))) return done(key);
  return refused({
    code,
    message: "The license authority's public key is damaged or unsafe.",
    value: key,
    next,
  });
}

/** The 32 secret bytes of an authority's private key file, or `AUTHORITY_CORRUPT`, which never quotes the text. */
export function parseAuthoritySecret(text: string): Outcome<Uint8Array> {
  const seed = secretIn(text);
  if (seed !== undefined) return done(fromHex(seed));
  const message = "This is not the private key of a license authority.";
  return refused({
    code: "AUTHORITY_CORRUPT",
    message,
    next: "name the file that vigolicense keygen wrote with --out, usually authority.key",
  });
}
