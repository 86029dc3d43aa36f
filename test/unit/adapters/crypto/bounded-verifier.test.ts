/** The verifier of the network: bounded, and never wrong about what it had no time for. */
import { expect, test } from "vitest";
import { Malformed, VerificationDeferred } from "../../../../src/core/kernel/bytes.ts";
import { sha256 } from "../../../../src/core/kernel/digest.ts";
import { ofMs } from "../../../../src/core/kernel/time.ts";
import type { Verifier } from "../../../../src/core/wire/signatures.ts";
import { datagramKeys, frameDatagram, signHint } from "../../../../src/core/wire/datagram.ts";
import { decodeFrame, encodeFrame } from "../../../../src/core/wire/frames.ts";
import { DatagramGate } from "../../../../src/core/wire/gate.ts";
import { checkRow } from "../../../../src/core/wire/rows.ts";
import { createBoundedVerifier } from "../../../../src/adapters/crypto/bounded-verifier.ts";
import { buildEdge } from "../../../support/edge-signatures.ts";
import { signatures as standIn, someRows } from "../../../support/durable-writes.ts";
import { signerOf, toySignatures } from "../../../support/toy-signatures.ts";

const odd = buildEdge({ seed: 21, keyTorsion: 0, rTorsion: 1 });

test("SE-4 T21 beyond its bound a check is put off, and a second later it is judged", () => {
  let nowUs = 0;
  const wary = createBoundedVerifier(() => nowUs);
  const judge = (): boolean => wary.verify(odd.publicKey, odd.bytes, odd.signature);
  for (let check = 0; check < 10; check++) expect(judge()).toBe(true);
  expect(judge).toThrow(VerificationDeferred);
  expect(wary.counts()).toEqual({ fast: 0, slow: 10, deferred: 1 });
  nowUs += 1_000_000;
  expect(judge()).toBe(true);
});

test("SE-4 T21 strangers bring 512 new keys at once and 64 a second; members and known keys are not held up", () => {
  let nowUs = 0;
  const members = createBoundedVerifier(() => nowUs);
  const { strangers } = members;
  let made = 0;
  const newKey = (): Uint8Array => sha256(new Uint8Array([made, made++ >> 8]));
  const judged = (): number => {
    for (let count = 0; ; count++) {
      try {
        strangers.acceptsKey(newKey());
      } catch (error) {
        expect(error).toBeInstanceOf(VerificationDeferred);
        return count;
      }
    }
  };
  expect(judged()).toBe(512);
  nowUs += 1_000_000;
  expect(judged()).toBe(64);
  expect(() => strangers.verify(newKey(), odd.bytes, odd.signature)).toThrow(VerificationDeferred);
  expect(members.acceptsKey(odd.publicKey)).toBe(true);
  expect(strangers.verify(odd.publicKey, odd.bytes, odd.signature)).toBe(true);
});

test("SE-101 a message of which a signature was put off is dropped as a whole, by gate, frame and hand alike", () => {
  const [row] = someRows(1);
  if (row === undefined) throw new Error("no row");
  const spent: Verifier = {
    acceptsKey: () => true,
    verify: () => {
      throw new VerificationDeferred();
    },
  };
  const keys = datagramKeys(row.message.id, "test");
  const { origin: author, id: genesis } = row.message;
  const hint = signHint({ genesis, author, incarnation: 1, number: 1, addresses: [] }, signerOf(author));
  const datagram = frameDatagram("hint", hint, keys);
  const known = new Map([[author, { incarnation: 1, number: 1 }]]);
  const gate = new DatagramGate();
  expect(gate.readDatagram(datagram, keys, known, spent, ofMs(1))).toEqual({ ok: false, why: "put-off" });
  expect(gate.readDatagram(datagram, keys, known, toySignatures, ofMs(2))).toMatchObject({ ok: true });
  const frame = encodeFrame({ type: "notification", message: { type: "row", row }, heldMs: 0 });
  expect(decodeFrame(frame, spent)).toBeInstanceOf(VerificationDeferred);
  expect(decodeFrame(frame, standIn)).not.toBeInstanceOf(Malformed);
  expect(() => checkRow({ payload: row.bytes, signature: row.signature }, spent)).toThrow(VerificationDeferred);
});
