/**
 * An enrollment token as text: `vigot1-`, a token, and the endpoints that accept it, with the pins of their TLS keys.
 * It is all that a new agent needs. Any other text is refused with TOKEN_CORRUPT. The token's signature is
 * checked, so that a text is not trusted for its checksum alone.
 */
import { decoding, Malformed, readOrThrow, Reader, Writer } from "../kernel/bytes.ts";
import { fromHex, toHex } from "../kernel/hex.ts";
import { boltIdOf, idBytes } from "../kernel/id.ts";
import { done, refused, type Outcome } from "../kernel/refusal.ts";
import { statementLimits, type BoltEndpoint, type SignedEnrollmentToken } from "../fleet-model/statement.ts";
import { fromCheckedText, toCheckedText, type TextKind } from "./checked-text.ts";
import type { Verifier } from "./signatures.ts";
import { checkEnrollmentToken } from "./statements.ts";

export interface EnvoyToken {
  readonly token: SignedEnrollmentToken;
  /** The bolts at which the agent may enroll, each with the pin of its TLS key. */
  readonly endpoints: readonly BoltEndpoint[];
}

const kind: TextKind = { prefix: "vigot1-", domain: "vigo.token.1", noun: "token", charactersMax: 16_384 };
const payloadBytes = 4_096;
/** The most that is read of a file or of stdin with a token. */
export const tokenBytesMax = 65_536;

/** Whether this is meant to be a token's text, and not its id. */
export function isTokenText(text: string): boolean {
  return text.includes(kind.prefix.slice(0, -1));
}

/** The text to hand over: whoever has it may enroll agents that its token lets in. */
export function encodeToken({ token, endpoints }: EnvoyToken): string {
  const writer = new Writer().blob(token.bytes).fixed(token.signature);
  writer.list(endpoints, (to, { bolt, addresses, tlsPin }) => {
    to.fixed(idBytes(bolt))
      .list(addresses, (into, address) => into.text(address))
      .fixed(fromHex(tlsPin));
  });
  return toCheckedText(kind, writer.finish());
}

/** The token behind a text, or `TOKEN_CORRUPT` with what looks wrong about it. */
export function decodeToken(text: string, verifier: Verifier): Outcome<EnvoyToken> {
  const content = fromCheckedText(kind, text);
  if (typeof content === "string") return corrupt(content);
  const read = decoding(() => readContent(content, verifier));
  return read instanceof Malformed ? corrupt("Its content cannot be read") : done(read);
}

function readContent(content: Uint8Array, verifier: Verifier): EnvoyToken {
  const reader = new Reader(content);
  const signed = { payload: reader.blob(payloadBytes), signature: reader.fixed(64) };
  const token = readOrThrow(checkEnrollmentToken(signed, verifier));
  const endpoints = reader.list(statementLimits.endpoints, (from) => ({
    bolt: boltIdOf(from.fixed(32)),
    addresses: from.list(statementLimits.addresses, (one) => one.text(statementLimits.addressBytes)),
    tlsPin: toHex(from.fixed(32)),
  }));
  reader.end();
  return { token, endpoints };
}

function corrupt(why: string): ReturnType<typeof refused> {
  return refused({
    code: "TOKEN_CORRUPT",
    message: `This is not a complete enrollment token. ${why}.`,
    next: "copy the whole text again, or make another on a server with vigocli envoys token create",
  });
}
