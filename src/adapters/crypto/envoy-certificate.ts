/**
 * The TLS certificate of an agent: its Ed25519 key in a minimal self-signed X.509 certificate. No authority is needed:
 * TLS proves that the agent holds the key, and bolts compare the key with the envoy's record (TR-19). The encoding is
 * written by hand, so that agents need no library for it.
 */
import { createPrivateKey, sign } from "node:crypto";
import type { KeyPair } from "../../core/driver/keys.ts";

/** Certificate and key for the agent's side of TLS, PEM. */
export interface EnvoyTls {
  readonly cert: string;
  readonly key: string;
}

const algorithm = der(0x30, Buffer.from("06032b6570", "hex"));
const commonName = Buffer.from("0603550403", "hex");
const pkcs8Head = Buffer.from("302e020100300506032b657004220420", "hex");
const spkiHead = Buffer.from("302a300506032b6570032100", "hex");

/** The certificate of a key pair, and its private key; the same for the same pair at any time. */
export function envoyTlsOf(pair: KeyPair): EnvoyTls {
  // OpenSSL takes milliseconds to read and write a key as DER.
  const d = Buffer.from(pair.seed).toString("base64url");
  const x = Buffer.from(pair.publicKey).toString("base64url");
  const key = createPrivateKey({ key: { kty: "OKP", crv: "Ed25519", d, x }, format: "jwk" });
  const name = der(0x30, der(0x31, der(0x30, commonName, der(0x0c, Buffer.from("vigo envoy")))));
  // Valid whatever the clock says: the end is RFC 5280's value for "no expiry".
  const validity = der(0x30, der(0x17, Buffer.from("200101000000Z")), der(0x18, Buffer.from("99991231235959Z")));
  const spki = Buffer.concat([spkiHead, pair.publicKey]);
  const content = der(0x30, der(0x02, Buffer.of(1)), algorithm, name, validity, name, spki);
  const signature = der(0x03, Buffer.of(0), sign(null, content, key));
  const certificate = der(0x30, content, algorithm, signature);
  return { cert: pem("CERTIFICATE", certificate), key: pem("PRIVATE KEY", Buffer.concat([pkcs8Head, pair.seed])) };
}

function pem(label: string, bytes: Buffer): string {
  const body = bytes.toString("base64").replace(/(.{64})/gu, "$1\n");
  return `-----BEGIN ${label}-----\n${body.trimEnd()}\n-----END ${label}-----\n`;
}

function der(tag: number, ...parts: readonly Buffer[]): Buffer {
  const content = Buffer.concat(parts);
  const { length } = content;
  const size = length < 128 ? [length] : length < 256 ? [0x81, length] : [0x82, length >> 8, length & 0xff];
  return Buffer.concat([Buffer.from([tag, ...size]), content]);
}
