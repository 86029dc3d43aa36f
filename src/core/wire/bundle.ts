/**
 * Encodes a join bundle, which operators know as an invite, as text: `vigo1-` and its content with a checksum (WI-8).
 * Any other text is refused with BUNDLE_CORRUPT.
 */
import { Malformed, Reader, Writer, decoding } from "../kernel/bytes.ts";
import { fromHex, toHex } from "../kernel/hex.ts";
import { boltIdOf, idBytes, rowIdOf } from "../kernel/id.ts";
import { done, refused, type Outcome } from "../kernel/refusal.ts";
import { rowLimits } from "../roster/row.ts";
import type { Bundle } from "../protocol/membership.ts";
import { fromCheckedText, toCheckedText, type TextKind } from "./checked-text.ts";

/** A bundle with the seed of its token key. */
export interface OpenBundle {
  readonly bundle: Bundle;
  readonly tokenSeed: Uint8Array;
}

const kind: TextKind = { prefix: "vigo1-", domain: "vigo.bundle.1", noun: "invite", charactersMax: 8_192 };

/** The text to hand over. It holds the secret. */
export function encodeBundle({ bundle, tokenSeed }: OpenBundle): string {
  const content = new Writer()
    .fixed(idBytes(bundle.genesis))
    .text(bundle.spannerId)
    .fixed(idBytes(bundle.mint))
    .fixed(idBytes(bundle.minter))
    .fixed(idBytes(bundle.tokenKey))
    .varint(bundle.expiresMs)
    .fixed(fromHex(bundle.pin))
    .list(bundle.addresses, (to, address) => to.text(address))
    .fixed(tokenSeed)
    .finish();
  return toCheckedText(kind, content);
}

/** The bundle behind a text, or `BUNDLE_CORRUPT` with what looks wrong about it. */
export function decodeBundle(text: string): Outcome<OpenBundle> {
  const content = fromCheckedText(kind, text);
  if (typeof content === "string") return corrupt(content);
  const read = decoding(() => readContent(content));
  return read instanceof Malformed ? corrupt("Its content cannot be read") : done(read);
}

function readContent(content: Uint8Array): OpenBundle {
  const reader = new Reader(content);
  const genesis = rowIdOf(reader.fixed(32));
  const spannerId = reader.text(rowLimits.spannerIdBytes);
  const mint = rowIdOf(reader.fixed(32));
  const minter = boltIdOf(reader.fixed(32));
  const tokenKey = boltIdOf(reader.fixed(32));
  const expiresMs = reader.varint();
  const pin = toHex(reader.fixed(32));
  const addresses = reader.list(rowLimits.addresses, (from) => from.text(rowLimits.addressBytes));
  const tokenSeed = reader.fixed(32);
  reader.end();
  return { bundle: { genesis, spannerId, mint, minter, tokenKey, expiresMs, pin, addresses }, tokenSeed };
}

function corrupt(why: string): ReturnType<typeof refused> {
  return refused({
    code: "BUNDLE_CORRUPT",
    message: `This is not a complete invite. ${why}.`,
    next: "copy the whole text again, or make another on a member with vigocli spanner bolt invite",
  });
}
