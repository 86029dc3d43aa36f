/** Bytes from anyone: whatever they are, they give a message or a refusal, and what was signed stays as it was. */
import { expect, test } from "vitest";
import * as fc from "fast-check";
import { Malformed } from "../../src/core/kernel/bytes.ts";
import { sha256 } from "../../src/core/kernel/digest.ts";
import { toHex } from "../../src/core/kernel/hex.ts";
import type { BoltId, RowId } from "../../src/core/kernel/id.ts";
import { encodeUtf8 } from "../../src/core/kernel/utf8.ts";
import { noEnvoys, noFleet } from "../../src/core/protocol/fleet.ts";
import { memberLimit } from "../../src/core/roster/row.ts";
import type { JoinClaim } from "../../src/core/protocol/peer.ts";
import { allMarks, beaconSources, type PeerView, type BoltView } from "../../src/core/protocol/status.ts";
import { decodeBundle, encodeBundle } from "../../src/core/wire/bundle.ts";
import { datagramKeys, frameDatagram, signBeacon } from "../../src/core/wire/datagram.ts";
import { frameBytesMax, type Frame } from "../../src/core/wire/frame.ts";
import { decodeFrame, encodeFrame, isPresenting } from "../../src/core/wire/frames.ts";
import { DatagramGate } from "../../src/core/wire/gate.ts";
import { checkJoin, signJoin } from "../../src/core/wire/join.ts";
import { micros } from "../../src/core/kernel/time.ts";
import { asking, presenting, removal } from "../support/peer-ends.ts";
import { keyOf, signerOf, toySignatures } from "../support/toy-signatures.ts";
import { sampled } from "../support/sampling.ts";
import { anyCharacter } from "../support/any-character.ts";

const id = (name: string): RowId => toHex(sha256(encodeUtf8(name))) as RowId;
const east = signerOf(keyOf("east"));
const west = signerOf(keyOf("west"));
const token = signerOf(keyOf("token"));
const row = removal(west.id, east);
const beacon = signBeacon(
  {
    genesis: id("genesis"),
    author: east.id,
    incarnation: 3,
    number: 4,
    intervalMs: 200,
    wallMs: 5,
    digest: "0f".repeat(16),
    head: id("head"),
    rank: 9,
    counters: noEnvoys,
    fleet: noFleet,
    stopping: false,
  },
  east,
);
const claim: JoinClaim = {
  genesis: id("genesis"),
  mint: id("mint"),
  tokenKey: token.id,
  key: west.id,
  name: "west",
  patterns: ["*.west.example.com"],
  addresses: { grpc: ["west:1530"], api: ["https://west:8443"] },
};
const proof = signJoin(claim, west, token);

const sight: PeerView = {
  phase: "member",
  digest: "0f".repeat(16),
  rows: 3,
  isolated: false,
  policy: { version: 2, row: id("policy"), tree: "ab".repeat(32) },
  level: 2,
  bolts: [
    { id: east.id, marks: ["this bolt"], ageMs: 0, heardBy: "none", linkUp: null },
    { id: west.id, marks: ["stale", "link down", "never heard"], ageMs: null, heardBy: "relay", linkUp: false },
  ],
};

const refusal = {
  code: "TOKEN_SPENT",
  message: "This invite was used.",
  value: "x",
  next: "mint",
  retryAfterS: 5,
} as const;
const frames: readonly Frame[] = [
  { type: "notification", heldMs: 0, message: { type: "row", row } },
  { type: "notification", heldMs: 70, message: { type: "beacon", beacon } },
  { type: "notification", heldMs: 70, message: { type: "newest", beacon } },
  { type: "notification", heldMs: 0, message: { type: "hearing", multicast: true } },
  { type: "request", request: { type: "peer-view" } },
  { type: "request", request: { type: "present-ancestry", rows: [row], more: true } },
  { type: "request", request: { type: "join", proof, page: 2, version: 3 } },
  { type: "request", request: { type: "redeem", proof, page: 0 } },
  { type: "request", request: { type: "offer", rows: [row], profiles: [] } },
  { type: "request", request: { type: "remove", target: west.id, cut: [id("cut")] } },
  { type: "request", request: { type: "newest-beacon", author: east.id } },
  { type: "reply", reply: { type: "accepted" } },
  { type: "reply", reply: { type: "refused", refusal, row } },
  { type: "reply", reply: { type: "admitted", admit: id("admit"), rows: [row], page: 0, pages: 1 } },
  { type: "reply", reply: { type: "peer-view", view: sight } },
  { type: "reply", reply: { type: "beacon", beacon, fresh: null, heldMs: 12 } },
];

/** Bytes with a few changes: cut, longer, other bytes, pieces of another. */
function mangled(whole: readonly Uint8Array[]): fc.Arbitrary<Uint8Array> {
  const change = fc.record({ at: fc.nat(), byte: fc.nat(255), take: fc.nat(40), of: fc.nat() });
  const changes = fc.array(change, { minLength: 1, maxLength: 6 });
  return fc.tuple(fc.nat(), changes, fc.nat(3)).map(([which, all, how]) => {
    let bytes = [...(whole[which % whole.length] ?? [])];
    for (const { at, byte, take, of } of all) {
      const place = at % (bytes.length + 1);
      const piece = how === 2 ? Array.from(whole[of % whole.length] ?? []).slice(0, take) : [byte];
      if (how === 3) bytes = bytes.slice(0, place);
      else bytes.splice(place, how === 0 ? 1 : 0, ...piece);
    }
    return Uint8Array.from(bytes);
  });
}

test("WI-5 every kind of frame is decoded as it was encoded", () => {
  for (const frame of frames) expect(decodeFrame(encodeFrame(frame), toySignatures)).toEqual(frame);
});

test("WI-6 T23 any bytes give a frame or Malformed, and what a changed frame gives was signed by its signer", async () => {
  const any = fc.oneof(fc.uint8Array({ maxLength: 400 }), mangled(frames.map(encodeFrame)));
  await fc.assert(
    fc.property(any, (bytes) => {
      const frame = decodeFrame(bytes, toySignatures);
      if (frame instanceof Malformed || frame.type !== "notification" || frame.message.type !== "row") return;
      expect(frame.message.row.bytes).toEqual(row.bytes);
    }),
    { numRuns: sampled(20_000) },
  );
  expect(decodeFrame(new Uint8Array(frameBytesMax + 1), toySignatures)).toBeInstanceOf(Malformed);
});

test("WI-1 T15 T16 any datagram is dropped for a reason or is the very one that was signed", async () => {
  const keys = datagramKeys(id("genesis"), "prod");
  const signed = { payload: beacon.bytes, signature: beacon.signature };
  const whole = [frameDatagram("beacon", signed, keys), frameDatagram("hint", signed, keys)];
  const marks = new Map([[east.id, { incarnation: 3, number: 4 }]]);
  let now = 0;
  await fc.assert(
    fc.property(fc.oneof(fc.uint8Array({ maxLength: 1_300 }), mangled(whole)), (bytes) => {
      const judged = new DatagramGate().readDatagram(bytes, keys, marks, toySignatures, micros(now++));
      if (judged.ok) expect(judged.message).toEqual({ type: "beacon", beacon });
    }),
    { numRuns: sampled(20_000) },
  );
});

test("WI-4 T5 T8 a join proof holds for its own claim alone", () => {
  const check = (over: Partial<JoinClaim>): unknown =>
    checkJoin({ ...claim, ...over }, proof.signature, proof.message.tokenProof, toySignatures);
  expect(check({})).toEqual(proof);
  const others: Partial<JoinClaim>[] = [
    { genesis: id("x") },
    { mint: id("x") },
    { name: "thief" },
    { patterns: [] },
    { patterns: ["*"] },
    { addresses: { grpc: [], api: [] } },
    { key: keyOf("thief") },
    { tokenKey: keyOf("thief") },
  ];
  for (const over of others) expect([over, check(over)]).toEqual([over, expect.any(Malformed)]);
  // Each signature is that of its own key: they cannot change places.
  expect(checkJoin(claim, proof.message.tokenProof, proof.signature, toySignatures)).toBeInstanceOf(Malformed);
});

test("WI-5 how a bolt sees a full roster fits one message and comes back as it was", () => {
  const keys = Array.from({ length: memberLimit }, (_, at) => at.toString(16).padStart(64, "0") as BoltId);
  const seen = keys.map((key, at): BoltView => ({
    id: key,
    marks: allMarks.filter((_, mark) => ((at * 2_654_435_761) >>> mark) % 2 === 0),
    ageMs: at * 1_000_003,
    heardBy: beaconSources[at % beaconSources.length] ?? "none",
    linkUp: at % 2 === 0,
  }));
  const frame: Frame = { type: "reply", reply: { type: "peer-view", view: { ...sight, bolts: seen } } };
  expect(encodeFrame(frame).length).toBeLessThan(frameBytesMax);
  expect(decodeFrame(encodeFrame(frame), toySignatures)).toEqual(frame);
});

test("WI-8 T5 a bundle survives white space, and a changed text is the same bundle or BUNDLE_CORRUPT", async () => {
  const bundle = {
    genesis: id("genesis"),
    spannerId: "prod",
    mint: id("mint"),
    minter: east.id,
    tokenKey: token.id as BoltId,
    expiresMs: 1_900_000_000_000,
    pin: "0f".repeat(32),
    addresses: ["https://east:8443"],
  };
  const open = { bundle, tokenSeed: sha256(Uint8Array.of(9)) };
  const code = encodeBundle(open);
  await fc.assert(
    fc.property(fc.nat(code.length), fc.constantFrom(" ", "\n", "\r\n", "\t"), (at, gap) => {
      expect(decodeBundle(code.slice(0, at) + gap + code.slice(at))).toEqual({ ok: true, value: open });
    }),
  );
  const letter = fc.string({ unit: anyCharacter, minLength: 1, maxLength: 1 }).filter((one) => !/\s/u.test(one));
  await fc.assert(
    fc.property(fc.nat(code.length - 1), letter, fc.nat(2), (at, one, how) => {
      const after = code.slice(how === 1 ? at : at + 1);
      const text = code.slice(0, at) + (how === 2 ? "" : one) + after;
      const read = decodeBundle(text);
      if (text === code || read.ok) expect(read).toEqual(decodeBundle(code));
      else expect(read).toMatchObject({ ok: false, refusal: { code: "BUNDLE_CORRUPT" } });
    }),
    { numRuns: sampled(5_000) },
  );
});

test("a present is known by its first bytes, and nothing else is taken for one", async () => {
  expect(isPresenting(presenting)).toBe(true);
  expect(isPresenting(asking)).toBe(false);
  for (const frame of frames) {
    const isPresent = frame.type === "request" && frame.request.type === "present-ancestry";
    expect(isPresenting(encodeFrame(frame))).toBe(isPresent);
  }
  await fc.assert(fc.property(fc.uint8Array({ maxLength: 12 }), (bytes) => typeof isPresenting(bytes) === "boolean"));
});
