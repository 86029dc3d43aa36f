/** License files over generated terms and mutated bytes. */
import * as fc from "fast-check";
import { expect, test } from "vitest";
import { isPrintable } from "../../src/core/kernel/text.ts";
import { parseLicense, termsFault, type LicenseTerms } from "../../src/core/rooms/fleet/license/terms.ts";
import { machineFingerprint } from "../../src/core/rooms/fleet/license/machine.ts";
import { authorityKey, licenseSignatures, signedFile } from "../support/licenses.ts";
import { sampled } from "../support/sampling.ts";

const second = fc.integer({ min: 0, max: 4_000_000_000 }).map((at) => at * 1_000);
const terms: fc.Arbitrary<LicenseTerms> = fc
  .record({
    id: fc.stringMatching(/^[a-z0-9-]{1,64}$/),
    customer: fc
      .string({ unit: "grapheme", minLength: 1, maxLength: 60 })
      .filter((text) => text.trim() === text && isPrintable(text)),
    tier: fc.constantFrom("free" as const, "commercial" as const),
    nodes: fc.integer({ min: 1, max: 10_000_000 }),
    issuedMs: second,
    expiresMs: second,
    machine: fc.option(
      fc.tuple(fc.string(), fc.string(), fc.string()).map(([machineId, mac, caSpki]) => {
        return machineFingerprint({ machineId, mac, caSpki });
      }),
    ),
  })
  .filter(({ issuedMs, expiresMs }) => expiresMs > issuedMs);

test("all terms without fault come back the same", async () => {
  await fc.assert(
    fc.property(terms, (made) => {
      expect(termsFault(made)).toBeUndefined();
      expect(parseLicense(signedFile(made))).toMatchObject({ ok: true, value: made });
    }),
    { numRuns: sampled(300) },
  );
});

test("LI-2 T56 any bytes give a license or a refusal; nothing that was changed keeps its signature", async () => {
  const file = signedFile();
  const edits = fc.array(fc.tuple(fc.nat(file.length), fc.nat(3), fc.uint8Array({ maxLength: 3 })), { maxLength: 4 });
  const mutated = edits.map((list) =>
    list.reduce((bytes, [at, cut, put]) => {
      return Uint8Array.of(...bytes.subarray(0, at), ...put, ...bytes.subarray(at + cut));
    }, file),
  );
  await fc.assert(
    fc.property(fc.oneof(mutated, fc.uint8Array({ maxLength: 200 })), (bytes) => {
      const parsed = parseLicense(bytes);
      if (!parsed.ok) return parsed.refusal.code === "LICENSE_CORRUPT";
      const { signedBytes, signature } = parsed.value;
      const isSame = Buffer.compare(bytes, file) === 0;
      return licenseSignatures.verify(authorityKey.publicKey, signedBytes, signature) === isSame;
    }),
    { numRuns: sampled(2_000) },
  );
});
