/** Datagrams as strangers, thieves and clumsy carriers would send them. */
import { expect, test } from "vitest";
import { Malformed } from "../../../../src/core/kernel/bytes.ts";
import { inDomain, sha256 } from "../../../../src/core/kernel/digest.ts";
import { toHex } from "../../../../src/core/kernel/hex.ts";
import type { RowId } from "../../../../src/core/kernel/id.ts";
import { ofMs } from "../../../../src/core/kernel/time.ts";
import { noEnvoys, noFleet, type Beacon } from "../../../../src/core/protocol/fleet.ts";
import {
  checkBeacon,
  datagramKeys,
  encodeBeacon,
  frameDatagram,
  signBeacon,
} from "../../../../src/core/wire/datagram.ts";
import { DatagramGate, type HighWater, type Verdict } from "../../../../src/core/wire/gate.ts";
import { newSigner, signatures } from "../../../support/peer-ends.ts";
import { datagramOf } from "../../../support/datagrams.ts";

const genesis = toHex(sha256(Uint8Array.of(1))) as RowId;
const other = toHex(sha256(Uint8Array.of(2))) as RowId;
const keys = datagramKeys(genesis, "prod");
const author = newSigner();
const known: HighWater = new Map([[author.id, { incarnation: 1, number: 5 }]]);

function beacon(over: Partial<Beacon> = {}): Beacon {
  const counted = { genesis, author: author.id, incarnation: 1, number: 5, intervalMs: 30_000, wallMs: 1_000 };
  const held = { digest: "ab".repeat(16), head: other, rank: 7, counters: noEnvoys, fleet: noFleet, stopping: false };
  return { ...counted, ...held, ...over };
}

function signedBeacon(over: Partial<Beacon> = {}): { payload: Uint8Array; signature: Uint8Array } {
  const { bytes, signature } = signBeacon(beacon(over), author);
  return { payload: bytes, signature };
}

function judge(bytes: Uint8Array, gate: DatagramGate = new DatagramGate(), marks: HighWater = known): Verdict {
  return gate.readDatagram(bytes, keys, marks, signatures, ofMs(0));
}

function whyOf(judged: Verdict): string {
  return judged.ok ? "taken" : judged.why;
}

function changed(bytes: Uint8Array, at: number): Uint8Array {
  return bytes.map((byte, index) => (index === at ? byte ^ 1 : byte));
}

const good = datagramOf(signBeacon(beacon(), author), keys);

test("WI-1 T15 T23 T27 each kind of wrong datagram is dropped for its reason, and counted", () => {
  const gate = new DatagramGate();
  const wrong: Readonly<Record<string, Uint8Array>> = {
    oversize: new Uint8Array(1_201),
    truncated: good.slice(0, 85),
    magic: changed(good, 0),
    foreign: changed(good, 5),
    "foreign-spanner": frameDatagram("beacon", signedBeacon(), datagramKeys(other, "prod")),
    malformed: changed(good, 85),
    "unknown-author": changed(good, 86),
    replayed: datagramOf(signBeacon(beacon({ number: 4 }), author), keys),
    mac: changed(good, 13),
    signature: frameDatagram("beacon", { ...signedBeacon(), signature: new Uint8Array(64) }, keys),
  };
  for (const [why, bytes] of Object.entries(wrong)) expect([why, whyOf(judge(bytes, gate))]).toEqual([why, why]);
  expect([...gate.drops()].sort()).toEqual(
    Object.keys(wrong)
      .map((why) => [why, 1])
      .sort(),
  );
  expect(whyOf(judge(good, gate))).toBe("taken");
});

test("WI-1 T15 strangers who know no key of the spanner cost no signature, and not more than a MAC", () => {
  let verified = 0;
  const counting = { ...signatures, acceptsKey: () => true, verify: () => ++verified < 0 };
  const gate = new DatagramGate();
  for (let at = 0; at < good.length; at++) gate.readDatagram(changed(good, at), keys, known, counting, ofMs(at * 100));
  expect(verified).toBe(0);
});

test("WI-1 T16 T19 an older number is dropped, a new incarnation passes however high the numbers were", () => {
  const high: HighWater = new Map([[author.id, { incarnation: 1, number: Number.MAX_SAFE_INTEGER - 1 }]]);
  expect(whyOf(judge(good, new DatagramGate(), high))).toBe("replayed");
  const fresh = datagramOf(signBeacon(beacon({ incarnation: 2, number: 0 }), author), keys);
  expect(whyOf(judge(fresh, new DatagramGate(), high))).toBe("taken");
});

test("WI-10 T21 one author has a budget, which grows back and is not that of others", () => {
  const gate = new DatagramGate();
  const second = newSigner();
  const marks: HighWater = new Map([...known, [second.id, { incarnation: 1, number: 5 }]]);
  let number = 100;
  const next = (name: typeof author): Uint8Array =>
    datagramOf(signBeacon(beacon({ author: name.id, number: number++ }), name), keys);
  const said = Array.from({ length: 60 }, () =>
    whyOf(gate.readDatagram(next(author), keys, marks, signatures, ofMs(0))),
  );
  expect(said.filter((why) => why === "taken")).toHaveLength(40);
  expect(said.at(-1)).toBe("rate");
  expect(whyOf(gate.readDatagram(next(second), keys, marks, signatures, ofMs(0)))).toBe("taken");
  expect(whyOf(gate.readDatagram(next(author), keys, marks, signatures, ofMs(1_000)))).toBe("taken");
});

test("WI-2 T20 no byte of a beacon can be changed, and no part of one put into another", () => {
  const signed = signedBeacon();
  for (let at = 0; at < signed.payload.length; at++) {
    const payload = changed(signed.payload, at);
    expect([at, checkBeacon({ ...signed, payload }, genesis, signatures)]).toEqual([at, expect.any(Malformed)]);
  }
  // Digest, counters and flags of two good beacons of one author.
  const parts: Partial<Beacon>[] = [
    { digest: "cd".repeat(16) },
    { counters: { ...noEnvoys, envoys: 9 } },
    { fleet: { ...noFleet, version: 9 } },
    { fleet: { ...noFleet, root: "0f".repeat(16) } },
    { stopping: true },
    { head: null },
    { rank: 8 },
    { number: 6 },
  ];
  for (const part of parts) {
    const mixed = { payload: encodeBeacon(beacon(part)), signature: signed.signature };
    expect(checkBeacon(mixed, genesis, signatures)).toBeInstanceOf(Malformed);
    expect(checkBeacon(signedBeacon(part), genesis, signatures)).not.toBeInstanceOf(Malformed);
  }
});

test("WI-2 T15 the signature covers the genesis, the kind of message and the author's key", () => {
  const signed = signedBeacon();
  expect(checkBeacon(signed, other, signatures)).toBeInstanceOf(Malformed);
  const elsewhere = author.sign(inDomain("vigo.row.1", signed.payload));
  expect(checkBeacon({ ...signed, signature: elsewhere }, genesis, signatures)).toBeInstanceOf(Malformed);
  const stranger = newSigner();
  const { signature } = signBeacon(beacon(), stranger);
  expect(checkBeacon({ ...signed, signature }, genesis, signatures)).toBeInstanceOf(Malformed);
  expect(checkBeacon({ ...signed, signature: signed.signature.slice(0, 63) }, genesis, signatures)).toBeInstanceOf(
    Malformed,
  );
});

test("WI-3 T27 a beacon of another version is not read, signed or not", () => {
  const { payload } = signedBeacon();
  const next = payload.map((byte, at) => (at === 0 ? byte + 1 : byte));
  const signature = author.sign(inDomain("vigo.beacon.1", next));
  expect(checkBeacon({ payload: next, signature }, genesis, signatures)).toBeInstanceOf(Malformed);
  expect(whyOf(judge(frameDatagram("beacon", { payload: next, signature }, keys)))).toBe("malformed");
});
