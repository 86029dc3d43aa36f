/** Node's SHA-256 against the portable one, over any bytes. */
import * as fc from "fast-check";
import { expect, test } from "vitest";
import { portableSha256 } from "../../src/core/kernel/digest.ts";
import { nodeSha256 } from "../../src/adapters/crypto/install-sha256.ts";
import { anyCharacter } from "../support/any-character.ts";

test("SE-3 Node's SHA-256 and the portable one agree, as bytes and as hex", async () => {
  await fc.assert(
    fc.property(fc.uint8Array({ maxLength: 300 }), (input) => {
      expect(nodeSha256.bytes(input)).toEqual(portableSha256.bytes(input));
      expect(nodeSha256.hex(input)).toBe(portableSha256.hex(input));
    }),
  );
});

test("SE-3 both hash a text as its UTF-8, a lone surrogate as U+FFFD", async () => {
  const unit = fc.oneof(fc.string({ unit: anyCharacter, maxLength: 3 }), fc.constantFrom("\ud800", "\udfff"));
  await fc.assert(
    fc.property(fc.string({ unit }), (text) => {
      const expected = portableSha256.hex(new TextEncoder().encode(text));
      expect(nodeSha256.hex(text)).toEqual(expected);
      expect(portableSha256.hex(text)).toEqual(expected);
    }),
  );
});

test("SE-3 both give the same HMAC, also with a key that is empty or longer than a block", async () => {
  const bytes = fc.uint8Array({ maxLength: 200, size: "max" });
  await fc.assert(
    fc.property(bytes, bytes, (key, input) => {
      expect(nodeSha256.hmac(key, input)).toStrictEqual(portableSha256.hmac(key, input));
    }),
    { examples: [[new Uint8Array(), new Uint8Array()]] },
  );
});
