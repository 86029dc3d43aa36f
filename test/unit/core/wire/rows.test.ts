/** Proofs inside the bodies of rows, judged when a row comes from elsewhere or was kept by an older version. */
import { expect, test } from "vitest";
import { required } from "../../../../src/core/kernel/assert.ts";
import { inDomain } from "../../../../src/core/kernel/digest.ts";
import { Malformed } from "../../../../src/core/kernel/bytes.ts";
import type { RowId } from "../../../../src/core/kernel/id.ts";
import { successionBytes, successionDomain } from "../../../../src/core/roster/row-codec.ts";
import type { Body, RowDraft, SignedRow } from "../../../../src/core/roster/row.ts";
import { signedBytesOf } from "../../../../src/core/wire/datagram.ts";
import type { Verifier } from "../../../../src/core/wire/signatures.ts";
import { signJoin } from "../../../../src/core/wire/join.ts";
import { checkRow, signRow, trustRow } from "../../../../src/core/wire/rows.ts";
import { keyOf, signerOf, toySignatures } from "../../../support/toy-signatures.ts";

const genesis = "1a".repeat(32) as RowId;
const east = signerOf(keyOf("east"));
const west = signerOf(keyOf("west"));
const token = signerOf(keyOf("token"));
const claim = {
  genesis,
  mint: "2b".repeat(32) as RowId,
  tokenKey: token.id,
  key: west.id,
  name: "west",
  patterns: ["*.west"],
  addresses: { grpc: ["west:1"], api: [] },
};
const proof = signJoin(claim, west, token);
const { genesis: _genesis, ...claimed } = claim;
const proofs = { keyProof: proof.signature, tokenProof: proof.message.tokenProof };
const admit = { kind: "admit" as const, ...claimed, ...proofs };
const consent = west.sign(inDomain(successionDomain, successionBytes(genesis, east.id, west.id)));
const leave = { kind: "leave" as const, successor: { key: west.id, consent } };

function signed(body: RowDraft["body"], verifier: Verifier = toySignatures): SignedRow {
  const place = { genesis, prev: genesis, seen: genesis, wallMs: 5, incarnation: 1 };
  return signRow({ header: { ...place, origin: east.id, seq: 1, rank: 1 }, body }, east, verifier);
}

function readBody(body: RowDraft["body"], verifier: Verifier = toySignatures): Body {
  const row = checkRow(signedBytesOf(signed(body)), verifier);
  if (row instanceof Malformed) throw row;
  return row.message.body;
}

const flipped = (bytes: Uint8Array): Uint8Array => bytes.map((byte, at) => (at === 0 ? byte ^ 1 : byte));
const inert = { kind: "inert", why: "a proof in it does not hold" };

test("WI-2 T13 a signed row is inert if a proof inside its body is invalid", () => {
  expect(readBody(admit).kind).toBe("admit");
  expect(readBody(leave).kind).toBe("leave");
  const bodies: RowDraft["body"][] = [
    { ...admit, keyProof: flipped(admit.keyProof) },
    { ...admit, tokenProof: flipped(admit.tokenProof) },
    { ...admit, keyProof: admit.tokenProof, tokenProof: admit.keyProof },
    { ...admit, name: "thief" },
    { ...admit, patterns: ["*"] },
    { ...admit, key: keyOf("thief") },
    { ...admit, mint: genesis },
    { ...leave, successor: { key: west.id, consent: flipped(consent) } },
    { ...leave, successor: { key: keyOf("thief"), consent } },
  ];
  for (const body of bodies) expect(readBody(body)).toMatchObject(inert);
  // Its author, too, sees what all others will see.
  expect(signed(required(bodies[0], "the first")).message.body).toMatchObject(inert);
});

test("WI-2 T10 a row is inert if its body has a key that the verifier rejects", () => {
  const but = (name: string): Verifier => {
    return { ...toySignatures, acceptsKey: (key) => Buffer.from(key).toString("hex") !== keyOf(name) };
  };
  expect(readBody(admit, but("token"))).toMatchObject(inert);
  expect(readBody(admit, but("west"))).toMatchObject(inert);
  expect(checkRow(signedBytesOf(signed(admit)), but("east"))).toBeInstanceOf(Malformed);
});

test("WI-2 a stored row is verified again if it was stored as inert", () => {
  const none: Verifier = { acceptsKey: () => false, verify: () => false };
  const kindOf = (judged: string, verifier: Verifier, body: RowDraft["body"] = admit): string => {
    const row = trustRow(signedBytesOf(signed(body)), judged, verifier);
    return row instanceof Malformed ? "malformed" : row.message.body.kind;
  };
  // Kept as the same kind: its proofs were checked before it was stored.
  expect(kindOf("admit", none)).toBe("admit");
  // Kept by a version that did not know the kind, or when its proof did not hold.
  expect(kindOf("inert", none)).toBe("inert");
  expect(kindOf("inert", toySignatures)).toBe("admit");
  expect(kindOf("inert", toySignatures, { ...admit, name: "thief" })).toBe("inert");
});
