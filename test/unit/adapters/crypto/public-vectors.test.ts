/**
 * The public vectors. Wycheproof's results are for strict RFC 8032 verifiers; where our rule differs the vector is
 * listed below with the reason. Speccheck states no results; both paths must agree and bad keys be refused.
 */
import { expect, test } from "vitest";
import { z } from "zod";
import { createEd25519, isValidByNode, isValidByZip215 } from "../../../../src/adapters/crypto/ed25519.ts";
import { sharedVectors } from "../../../support/shared-vectors.ts";

const wycheproofShape = z.object({
  numberOfTests: z.number(),
  testGroups: z.array(
    z.object({
      publicKey: z.object({ pk: z.string() }),
      tests: z.array(z.object({ tcId: z.number(), msg: z.string(), sig: z.string(), result: z.string() })),
    }),
  ),
});
const speccheckShape = z.array(z.object({ message: z.string(), pub_key: z.string(), signature: z.string() }));

/** Vectors where ZIP 215 under an accepted key differs from strict RFC 8032, and why that is meant. */
const differing: ReadonlyMap<number, string> = new Map([
  [151, "R is the identity with its sign bit set; ZIP 215 decodes it, and the key's holder alone can make it"],
]);

const wycheproof = sharedVectors("wycheproof-ed25519.json");
const speccheck = sharedVectors("speccheck-ed25519.json");

test.skipIf(wycheproof === undefined)("SE-2 every Wycheproof vector gets its result, but for the listed ones", () => {
  const { numberOfTests, testGroups } = wycheproofShape.parse(wycheproof);
  const signatures = createEd25519();
  const differed: number[] = [];
  let checked = 0;
  for (const { publicKey, tests } of testGroups) {
    for (const { tcId, msg, sig, result } of tests) {
      checked++;
      if (signatures.verify(hex(publicKey.pk), hex(msg), hex(sig)) !== (result === "valid")) differed.push(tcId);
    }
  }
  expect(checked).toBe(numberOfTests);
  expect(differed).toEqual([...differing.keys()]);
});

test.skipIf(speccheck === undefined)("SE-3 on every speccheck vector the fast and the slow path agree", () => {
  const signatures = createEd25519();
  const verdicts = speccheckShape.parse(speccheck).map(({ message, pub_key, signature }) => {
    const publicKey = hex(pub_key);
    const bytes = hex(message);
    const signed = hex(signature);
    const slow = signatures.acceptsKey(publicKey) && isValidByZip215(publicKey, bytes, signed);
    expect(signatures.verify(publicKey, bytes, signed)).toBe(slow);
    if (isValidByNode(publicKey, bytes, signed)) expect(isValidByZip215(publicKey, bytes, signed)).toBe(true);
    return [signatures.acceptsKey(publicKey), slow];
  });
  // Vectors 6 and 7 have an acceptable key and S beyond the group order; all others have keys with torsion.
  expect(verdicts).toEqual([
    ...Array.from({ length: 6 }, () => [false, false]),
    [true, false],
    [true, false],
    [false, false],
    [false, false],
  ]);
});

function hex(text: string): Uint8Array {
  return new Uint8Array(Buffer.from(text, "hex"));
}
