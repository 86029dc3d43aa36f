/** Signatures with every mix of torsion in key and R: the fast path never says yes where the rule says no. */
import * as fc from "fast-check";
import { expect, test } from "vitest";
import { createEd25519, isValidByNode, isValidByZip215 } from "../../src/adapters/crypto/ed25519.ts";
import { createStandInSignatures } from "../../src/adapters/crypto/stand-in.ts";
import { buildEdge } from "../support/edge-signatures.ts";
import { sampled } from "../support/sampling.ts";

const shapes = fc.record({
  seed: fc.integer({ min: 1, max: 255 }),
  keyTorsion: fc.integer({ min: 0, max: 7 }),
  smallKey: fc.boolean(),
  rTorsion: fc.integer({ min: 0, max: 7 }),
  smallR: fc.boolean(),
  highS: fc.boolean(),
});

test("SE-3 a yes of node:crypto is a yes of ZIP 215, and a bolt's verdict is the rule's", async () => {
  const signatures = createEd25519();
  await fc.assert(
    fc.property(shapes, fc.boolean(), (shape, isTampered) => {
      const { publicKey, bytes, signature } = buildEdge(shape);
      const judged = isTampered ? Uint8Array.of(...bytes, 1) : bytes;
      const rule = isValidByZip215(publicKey, judged, signature);
      if (isValidByNode(publicKey, judged, signature)) expect(rule).toBe(true);
      expect(signatures.acceptsKey(publicKey)).toBe(!shape.smallKey && shape.keyTorsion === 0);
      expect(signatures.verify(publicKey, judged, signature)).toBe(rule && signatures.acceptsKey(publicKey));
    }),
    { numRuns: sampled(300) },
  );
});

test("any bytes as key, message and signature give a verdict, never an exception", async () => {
  const anyBytes = (maxLength: number) => fc.uint8Array({ maxLength });
  for (const signatures of [createEd25519(), createStandInSignatures(1)]) {
    const key = signatures.generate(new Uint8Array(32).fill(1));
    const anyKey = fc.oneof(anyBytes(40), fc.uint8Array({ minLength: 32, maxLength: 32 }), fc.constant(key.publicKey));
    const anySignature = fc.oneof(anyBytes(80), fc.uint8Array({ minLength: 64, maxLength: 64 }));
    await fc.assert(
      fc.property(anyKey, anyBytes(50), anySignature, (publicKey, bytes, signature) => {
        expect(signatures.verify(publicKey, bytes, signature)).toBe(false);
      }),
      { numRuns: sampled(300) },
    );
  }
});
