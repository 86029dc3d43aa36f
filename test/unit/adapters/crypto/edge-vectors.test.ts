/** Our own edge vectors: the table of verdicts that every bolt must reach, on every Node version. */
import { createHash } from "node:crypto";
import { expect, test } from "vitest";
import { isAcceptableKey } from "../../../../src/adapters/crypto/accepted-key.ts";
import { createEd25519, isValidByNode, isValidByZip215 } from "../../../../src/adapters/crypto/ed25519.ts";
import { hasPrimeOrder } from "../../../../src/adapters/crypto/prime-order.ts";
import { buildEdge, torsion, type EdgeShape } from "../../../support/edge-signatures.ts";

interface EdgeCase {
  readonly what: string;
  readonly shape: EdgeShape;
  /** Does the key pass SE-1, does ZIP 215 alone hold, and what does a bolt say. */
  readonly accepted: boolean;
  readonly zip215: boolean;
  readonly valid: boolean;
}

const honest = { seed: 7, keyTorsion: 0, rTorsion: 0 };

const table: readonly EdgeCase[] = [
  { what: "an honest signature", shape: honest, accepted: true, zip215: true, valid: true },
  {
    what: "S beyond the group order",
    shape: { ...honest, highS: true },
    accepted: true,
    zip215: false,
    valid: false,
  },
  {
    what: "small-order A, cofactored equation only",
    shape: { ...honest, smallKey: true, keyTorsion: 1, challengeMod8: 3 },
    accepted: false,
    zip215: true,
    valid: false,
  },
  {
    what: "small-order A, both equations",
    shape: { ...honest, smallKey: true, keyTorsion: 1, challengeMod8: 0 },
    accepted: false,
    zip215: true,
    valid: false,
  },
  {
    what: "A and R the identity and S zero, which signs any message",
    shape: { ...honest, smallKey: true, smallR: true },
    accepted: false,
    zip215: true,
    valid: false,
  },
  {
    what: "mixed-order A, cofactored equation only",
    shape: { ...honest, keyTorsion: 1, challengeMod8: 5 },
    accepted: false,
    zip215: true,
    valid: false,
  },
  {
    what: "mixed-order A, both equations",
    shape: { ...honest, keyTorsion: 1, challengeMod8: 0 },
    accepted: false,
    zip215: true,
    valid: false,
  },
  {
    what: "mixed-order R, cofactored equation only",
    shape: { ...honest, rTorsion: 1 },
    accepted: true,
    zip215: true,
    valid: true,
  },
  {
    what: "small-order R, cofactored equation only",
    shape: { ...honest, smallR: true, rTorsion: 3 },
    accepted: true,
    zip215: true,
    valid: true,
  },
  { what: "R the identity", shape: { ...honest, smallR: true }, accepted: true, zip215: true, valid: true },
  {
    what: "R encoded beyond the prime",
    shape: { ...honest, smallR: true, rEncoding: "beyond-prime" },
    accepted: true,
    zip215: true,
    valid: true,
  },
  {
    what: "R the identity with its sign bit set",
    shape: { ...honest, smallR: true, rEncoding: "sign-on-zero" },
    accepted: true,
    zip215: true,
    valid: true,
  },
  {
    what: "A encoded beyond the prime",
    shape: { ...honest, smallKey: true, keyEncoding: "beyond-prime" },
    accepted: false,
    zip215: true,
    valid: false,
  },
  {
    what: "A with the sign bit set on x = 0",
    shape: { ...honest, smallKey: true, keyEncoding: "sign-on-zero" },
    accepted: false,
    zip215: true,
    valid: false,
  },
];

for (const { what, shape, accepted, zip215, valid } of table) {
  test(`SE-2 T10 ${what} is ${valid ? "valid" : "refused"}`, () => {
    const { publicKey, bytes, signature } = buildEdge(shape);
    const signatures = createEd25519();
    expect(signatures.acceptsKey(publicKey)).toBe(accepted);
    expect(isValidByZip215(publicKey, bytes, signature)).toBe(zip215);
    expect(signatures.verify(publicKey, bytes, signature)).toBe(valid);
    if (isValidByNode(publicKey, bytes, signature)) expect(zip215).toBe(true);
    const otherBytes = Uint8Array.of(...bytes, 0);
    if (accepted) expect(signatures.verify(publicKey, otherBytes, signature)).toBe(false);
  });
}

test("SE-1 T10 all eight points of small order are refused, alone and added to an honest key", () => {
  const signatures = createEd25519();
  for (let eighths = 0; eighths < 8; eighths++) {
    expect(torsion(eighths).isSmallOrder()).toBe(true);
    expect(signatures.acceptsKey(torsion(eighths).toBytes()), `small ${eighths}`).toBe(false);
    const mixed = buildEdge({ seed: 9, keyTorsion: eighths, rTorsion: 0 });
    expect(signatures.acceptsKey(mixed.publicKey), `mixed ${eighths}`).toBe(eighths === 0);
  }
  expect(new Set(Array.from({ length: 8 }, (_, eighths) => torsion(eighths).toHex())).size).toBe(8);
});

test("SE-1 T10 bytes that are no point of the curve are refused", () => {
  const signatures = createEd25519();
  expect(signatures.acceptsKey(new Uint8Array(32).fill(255))).toBe(false);
  expect(signatures.acceptsKey(Uint8Array.of(2, ...new Uint8Array(31)))).toBe(false);
  expect(signatures.acceptsKey(new Uint8Array(0))).toBe(false);
});

test("SE-1 SE-3 T10 X25519 and noble agree on every kind of key", () => {
  const eighths = Array.from({ length: 8 }, (_, at) => at);
  const p = 2n ** 255n - 19n;
  // These are the first and last values of y, and all that are not canonical.
  const ys = Array.from({ length: 40 }, (_, at) => [BigInt(at), p + 18n - BigInt(at)]).flat();
  const keys = [
    ...table.map(({ shape }) => buildEdge(shape).publicKey),
    ...eighths.map((at) => torsion(at).toBytes()),
    ...eighths.flatMap((seed) => eighths.map((keyTorsion) => buildEdge({ seed, keyTorsion, rTorsion: 0 }).publicKey)),
    ...ys.map((y) => Uint8Array.fromHex(y.toString(16).padStart(64, "0")).reverse()),
    // Half of all bytes are no point, and one in sixteen is an acceptable key.
    ...Array.from({ length: 400 }, (_, at) => new Uint8Array(createHash("sha256").update(String(at)).digest())),
  ];
  const withBothSigns = keys.flatMap((key) => [key, key.with(31, (key[31] ?? 0) ^ 128)]);
  const accepted = withBothSigns.filter(isAcceptableKey);
  expect(withBothSigns.filter(hasPrimeOrder)).toEqual(accepted);
  expect(accepted.length).toBeGreaterThan(50);
  expect([new Uint8Array(31), new Uint8Array(33)].filter(hasPrimeOrder)).toEqual([]);
});
