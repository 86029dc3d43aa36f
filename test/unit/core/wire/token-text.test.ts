/** Enrollment tokens as text. */
import * as fc from "fast-check";
import { expect, test } from "vitest";
import type { RowId } from "../../../../src/core/kernel/id.ts";
import { signEnrollmentToken } from "../../../../src/core/wire/statements.ts";
import { decodeToken, encodeToken } from "../../../../src/core/wire/token-text.ts";
import { keyOf, signerOf, toySignatures } from "../../../support/toy-signatures.ts";

const east = keyOf("east");
const west = keyOf("west");
const genesis = "1a".repeat(32) as RowId;
const token = signEnrollmentToken(
  { genesis, issuer: east, nonce: new Uint8Array(16).fill(9), pattern: "*.east.example.com", count: 5, expiresMs: 7 },
  signerOf(east),
);
const endpoints = [
  { bolt: east, addresses: ["east.example.com:1530", "10.0.0.1:1530"], tlsPin: "0f".repeat(32) },
  { bolt: west, addresses: [], tlsPin: "a0".repeat(32) },
];
const text = encodeToken({ token, endpoints });

function why(of: string): string {
  const read = decodeToken(of, toySignatures);
  if (read.ok) return "read";
  expect(read.refusal.code).toBe("TOKEN_CORRUPT");
  if (of.length > 40) expect(JSON.stringify(read.refusal)).not.toContain(of.slice(0, 40));
  return read.refusal.message;
}

test("WI-8 a token comes back from its text, also with white space in it", () => {
  expect(decodeToken(text, toySignatures)).toMatchObject({ ok: true, value: { token, endpoints } });
  expect(decodeToken(` ${text.slice(0, 30)}\n\t${text.slice(30)}\n`, toySignatures).ok).toBe(true);
  expect(text).toMatch(/^vigot1-[A-Za-z0-9_-]+$/u);
});

test("WI-102 T5 what looks wrong is said, and the text is not repeated", async () => {
  expect(why("")).toContain("empty");
  expect(why(text.replace("vigot1-", "vigo1-"))).toContain("does not begin with vigot1-");
  expect(why(text.replace("vigot1-", "vigot9-"))).toContain("another version");
  const cut = text.slice(0, "vigot1-".length + 4 * 20);
  expect(why(cut)).toContain("checksum");
  expect(why(`${text.slice(0, 40)}${text[40] === "A" ? "B" : "A"}${text.slice(41)}`)).toContain("checksum");
  expect(why(`vigot1-${"A".repeat(20_000)}`)).toContain("far too long");
  await fc.assert(fc.property(fc.string({ maxLength: 200 }), (any) => why(any) !== "read"));
});

test("WI-8 T30 a token that its issuer did not sign makes no token, whatever the checksum says", () => {
  const forged = { ...token, signature: new Uint8Array(64).fill(3) };
  expect(why(encodeToken({ token: forged, endpoints }))).toContain("cannot be read");
});
