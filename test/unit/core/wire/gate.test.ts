/** What passes the gate of datagrams, what it costs, and what is remembered. */
import { expect, test } from "vitest";
import { required } from "../../../../src/core/kernel/assert.ts";
import type { RowId } from "../../../../src/core/kernel/id.ts";
import { ofMs, type Micros } from "../../../../src/core/kernel/time.ts";
import { noEnvoys, noFleet, type Beacon } from "../../../../src/core/protocol/fleet.ts";
import {
  datagramBytesMax,
  datagramKeys,
  frameDatagram,
  signedBytesOf,
  signBeacon,
  signHint,
} from "../../../../src/core/wire/datagram.ts";
import { hintedAddressesMax, type AddressHint } from "../../../../src/core/protocol/peer.ts";
import { rowLimits } from "../../../../src/core/roster/row.ts";
import { DatagramGate } from "../../../../src/core/wire/gate.ts";
import type { Verifier } from "../../../../src/core/wire/signatures.ts";
import { keyOf, signerOf, toySignatures } from "../../../support/toy-signatures.ts";
import { datagramOf } from "../../../support/datagrams.ts";

const genesis = "1a".repeat(32) as RowId;
const keys = datagramKeys(genesis, "prod");
const east = signerOf(keyOf("east"));
const known = new Map([[east.id, { incarnation: 1, number: 1 }]]);

/** The hint of this number as a datagram. */
function hintOf(number: number, addresses: readonly string[] = ["east:1530"]): Uint8Array {
  return frameDatagram("hint", signHint({ genesis, author: east.id, incarnation: 1, number, addresses }, east), keys);
}

function beacon(number: number): Beacon {
  const numbers = { incarnation: 1, number, intervalMs: 200, wallMs: 5, rank: 1, counters: noEnvoys, fleet: noFleet };
  return { genesis, author: east.id, digest: "0f".repeat(16), head: null, stopping: false, ...numbers };
}

/** The beacon of this number as a datagram. */
function beaconOf(number: number, under = keys): Uint8Array {
  return datagramOf(signBeacon(beacon(number), east), under);
}

/** A verifier that counts what it is asked. */
function counting(): { readonly verifier: Verifier; readonly asked: () => number } {
  let asked = 0;
  const verify: Verifier["verify"] = (...given) => {
    asked++;
    return toySignatures.verify(...given);
  };
  return { verifier: { ...toySignatures, verify }, asked: () => asked };
}

function judging(
  gate = new DatagramGate(),
  verifier: Verifier = toySignatures,
): (bytes: Uint8Array, at?: Micros) => string {
  return (bytes, at = ofMs(0)) => {
    const judged = gate.readDatagram(bytes, keys, known, verifier, at);
    return judged.ok ? judged.message.type : judged.why;
  };
}

test("WI-10 T16 T21 copies of a hint that passed are dropped before signature and budget", () => {
  const { verifier, asked } = counting();
  const judge = judging(new DatagramGate(), verifier);
  const first = hintOf(1);
  expect(judge(first)).toBe("hint");
  for (let copy = 0; copy < 200; copy++) expect(judge(first)).toBe("replayed");
  expect(asked()).toBe(1);
  // The copies left the budget as it was: 39 more hints pass at this moment.
  const later = Array.from({ length: 60 }, (_, at) => judge(hintOf(at + 2)));
  expect(later.filter((said) => said === "hint")).toHaveLength(39);
  expect(later.at(-1)).toBe("rate");
  expect(asked()).toBe(40);
});

test("WI-10 T21 an author's hints have a budget that grows by 20 a second and never beyond 40", () => {
  const judge = judging();
  let seq = 0;
  const passed = (tries: number, at: Micros): number =>
    Array.from({ length: tries }, () => judge(hintOf(++seq), at)).filter((said) => said === "hint").length;
  expect(passed(50, ofMs(0))).toBe(40);
  expect(passed(50, ofMs(500))).toBe(10);
  expect(passed(50, ofMs(600_000))).toBe(40);
});

test("WI-10 T21 the last 2,048 datagrams are remembered, and no more are held", () => {
  const judge = judging();
  const hints = Array.from({ length: 2_049 }, (_, at) => hintOf(at + 1));
  for (const [at, hint] of hints.entries()) expect(judge(hint, ofMs(at * 100))).toBe("hint");
  const first = required(hints[0], "many");
  const second = required(hints[1], "many");
  expect(judge(second, ofMs(600_000))).toBe("replayed");
  expect(judge(first, ofMs(600_000))).toBe("hint");
});

test("WI-10 T15 T16 T21 whoever has seen a bolt's beacons cannot use up its budget, forging or repeating them", () => {
  const gate = new DatagramGate();
  const { verifier, asked } = counting();
  const marks = new Map([[east.id, { incarnation: 1, number: 1 }]]);
  const judge = (bytes: Uint8Array): string => {
    const judged = gate.readDatagram(bytes, keys, marks, verifier, ofMs(0));
    return judged.ok ? judged.message.type : judged.why;
  };
  const foreign = datagramKeys("2b".repeat(32) as RowId, "prod");
  const seen = beaconOf(2);
  expect(judge(seen)).toBe("beacon");
  for (let number = 3; number < 203; number++) {
    // Tags are in the clear; the MAC key is not.
    const forged = beaconOf(number, foreign);
    forged.set(seen.subarray(5, 13), 5);
    expect(judge(forged)).toBe("mac");
    expect(judge(seen)).toBe("replayed");
  }
  expect(judge(beaconOf(3))).toBe("beacon");
  expect(asked()).toBe(2);
});

test("WI-10 T15 a hint that did not pass is not remembered: the genuine one comes through behind it", () => {
  const judge = judging();
  const genuine = hintOf(1);
  const forged = genuine.slice();
  forged.set([required(forged.at(-1), "bytes") ^ 1], forged.length - 1);
  expect(judge(forged)).toBe("mac");
  const unsigned = { payload: genuine.slice(85), signature: new Uint8Array(64) };
  expect(judge(frameDatagram("hint", unsigned, keys))).toBe("signature");
  // Else a forger would push the genuine ones out of memory.
  expect(judge(frameDatagram("hint", unsigned, keys))).toBe("signature");
  expect(judge(genuine)).toBe("hint");
});

test("WI-1 T23 what is over 1,200 bytes is not read, down to the byte", () => {
  const judge = judging();
  const padded = (length: number): Uint8Array => Uint8Array.from({ length }, (_, at) => genuine[at] ?? 0);
  const genuine = hintOf(1);
  expect(judge(padded(datagramBytesMax))).toBe("mac");
  expect(judge(padded(datagramBytesMax + 1))).toBe("oversize");
});

test("WI-1 T15 the codes of the kinds stay, and any other kind is dropped, as is a beacon sent as a hint", () => {
  const judge = judging();
  const as = (kind: number): Uint8Array => beaconOf(1).with(4, kind);
  expect([beaconOf(1)[4], hintOf(1)[4]]).toEqual([1, 4]);
  for (const kind of [0, 2, 3, 5]) expect(judge(as(kind))).toBe("malformed");
  // The kind is under the MAC.
  expect(judge(as(4))).toBe("mac");
  expect(judge(frameDatagram("hint", signedBytesOf(signBeacon(beacon(1), east)), keys))).toBe("signature");
  expect(judge(as(1))).toBe("beacon");
});

test("GS-122 T15 T16 a hint passes once, if it is fresh and its author has signed it for this spanner", () => {
  const addresses = Array.from({ length: hintedAddressesMax }, () => "a".repeat(rowLimits.addressBytes));
  const hint = { genesis, author: east.id, incarnation: 1, number: 5, addresses };
  const marks = new Map([[east.id, { incarnation: 1, number: 5 }]]);
  const gate = new DatagramGate();
  const judge = (changed: Partial<AddressHint>, signer = east): unknown => {
    const bytes = frameDatagram("hint", signHint({ ...hint, ...changed }, signer), keys);
    const judged = gate.readDatagram(bytes, keys, marks, toySignatures, ofMs(0));
    return judged.ok ? judged.message : judged.why;
  };
  const west = signerOf(keyOf("west"));
  expect(judge({})).toEqual({ type: "hint", hint });
  expect(judge({})).toBe("replayed");
  expect(judge({ number: 4 })).toBe("replayed");
  expect(judge({ number: 6 }, west)).toBe("signature");
  expect(judge({ author: west.id }, west)).toBe("unknown-author");
  expect(judge({ genesis: "2b".repeat(32) as RowId })).toBe("signature");
});
