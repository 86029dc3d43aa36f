/** Messages with anything in them that they may hold, there and back; and their bytes cut and flipped. */
import * as fc from "fast-check";
import { expect, test } from "vitest";
import { Malformed } from "../../src/core/kernel/bytes.ts";
import { toHex } from "../../src/core/kernel/hex.ts";
import type { EnvoyId, RowId } from "../../src/core/kernel/id.ts";
import type { Hostname } from "../../src/core/pattern/hostname.ts";
import { micros } from "../../src/core/kernel/time.ts";
import type { Secret } from "../../src/core/kernel/verified.ts";
import type { Profile, SignedProfile } from "../../src/core/roster/profile.ts";
import { rowLimits, type RowDraft, type SignedRow } from "../../src/core/roster/row.ts";
import { noEnvoys, type Beacon, type SignedBeacon } from "../../src/core/protocol/fleet.ts";
import type { JoinClaim, PeerReply, PeerRequest, PeerNotification } from "../../src/core/protocol/peer.ts";
import { allMarks, allPhases, beaconSources, type PeerView } from "../../src/core/protocol/status.ts";
import { decodeBundle, encodeBundle, type OpenBundle } from "../../src/core/wire/bundle.ts";
import {
  checkBeacon,
  datagramKeys,
  isMacRight,
  signedBytesOf,
  signBeacon,
  unframeDatagram,
} from "../../src/core/wire/datagram.ts";
import type { Frame } from "../../src/core/wire/frame.ts";
import { decodeFrame, encodeFrame } from "../../src/core/wire/frames.ts";
import { DatagramGate } from "../../src/core/wire/gate.ts";
import { signJoin } from "../../src/core/wire/join.ts";
import { fromRecordedText, recordedText } from "../../src/core/wire/recorded.ts";
import { checkRow, signProfile, signRow } from "../../src/core/wire/rows.ts";
import {
  chunksAsked,
  chunksGiven,
  envoyQuery,
  envoyRow,
  fleetKey,
  rowPatches,
  runsAsk,
  stand,
  toldRun,
} from "../support/fleet-arbitraries.ts";
import { keyOf, signerOf, toySignatures } from "../support/toy-signatures.ts";
import { sampled } from "../support/sampling.ts";
import { anyCharacter } from "../support/any-character.ts";
import { datagramOf } from "../support/datagrams.ts";

const bytesOf = (length: number): fc.Arbitrary<Uint8Array> => fc.uint8Array({ minLength: length, maxLength: length });
const hexOf = (length: number): fc.Arbitrary<string> => bytesOf(length).map(toHex);
const rowId = hexOf(32) as fc.Arbitrary<RowId>;
const boltId = fc.constantFrom("east", "west", "north").map(keyOf);
const count = fc.oneof(fc.nat(300), fc.nat({ max: Number.MAX_SAFE_INTEGER }));
const positive = count.map((value) => Math.max(1, value));
const small = fc.nat({ max: 0xffff_ffff });
// At most 48 bytes: every field of a message holds as much.
const text = fc.string({ unit: anyCharacter, maxLength: 12 });
const texts = fc.array(text, { maxLength: 4 });
const addresses = fc.record({ grpc: texts, api: texts });
const flag = fc.boolean();
const few = <T>(item: fc.Arbitrary<T>): fc.Arbitrary<T[]> => fc.array(item, { maxLength: 4 });
const heldMs = fc.nat({ max: 1_000_000_000_000 });

const place = { genesis: rowId, incarnation: count, prev: rowId, seen: rowId, wallMs: count };
const head = fc.record({ ...place, origin: boltId, seq: positive, rank: positive });
const named = fc.constantFrom("claim" as const, "revoke" as const, "mint" as const);
const body: fc.Arbitrary<RowDraft["body"]> = fc
  .record({ kind: named, patterns: texts, mint: rowId, tokenKey: boltId, expiresMs: count })
  .map(({ kind, patterns, mint, tokenKey, expiresMs }) => {
    if (kind === "claim") return { kind, patterns };
    return kind === "revoke" ? { kind, mint } : { kind, tokenKey, expiresMs, bound: null };
  });
const row: fc.Arbitrary<SignedRow> = fc
  .record({ header: head, body })
  .map((draft) => signRow(draft, signerOf(draft.header.origin), toySignatures));

const profile: fc.Arbitrary<SignedProfile> = fc
  .record<Profile>({
    genesis: rowId,
    origin: boltId,
    term: count,
    incarnation: count,
    seq: count,
    addresses,
    tlsPin: hexOf(32),
    caCertificate: fc.uint8Array({ maxLength: 40 }),
    license: fc.uint8Array({ maxLength: 40 }),
    softwareVersion: text,
    state: fc.constantFrom("active", "draining", "leaving"),
    revoked: few(hexOf(32)),
  })
  .map((given) => signProfile(given, signerOf(given.origin)));

const counters = fc.tuple(...Object.keys(noEnvoys).map((name) => fc.tuple(fc.constant(name), count)));
const plainBeacon: fc.Arbitrary<Beacon> = fc.record({
  genesis: rowId,
  author: boltId,
  incarnation: count,
  number: count,
  intervalMs: count,
  wallMs: count,
  digest: hexOf(16),
  head: fc.option(rowId),
  rank: count,
  stopping: flag,
  fleet: fc.record({ version: count, root: hexOf(16) }),
  counters: counters.map((all) => Object.fromEntries(all) as unknown as Beacon["counters"]),
});
const beacon: fc.Arbitrary<SignedBeacon> = plainBeacon.map((given) => signBeacon(given, signerOf(given.author)));

const claim: fc.Arbitrary<JoinClaim> = fc.record({
  genesis: rowId,
  mint: rowId,
  tokenKey: boltId,
  key: boltId,
  name: text,
  patterns: texts,
  addresses,
});
const proof = claim.map((given) => signJoin(given, signerOf(given.key), signerOf(given.tokenKey)));

const as = <const K extends string>(kind: K): fc.Arbitrary<K> => fc.constant(kind);
const span = { after: fc.option(boltId), upTo: fc.option(boltId) };
const heads = few(fc.record({ author: boltId, heads: few(rowId) }));
const stamps = few(fc.record({ author: boltId, stamp: hexOf(8) }));
const say: fc.Arbitrary<PeerNotification> = fc.oneof(
  fc.record({ type: fc.constantFrom("beacon", "newest"), beacon }),
  fc.record({ type: as("row"), row }),
  fc.record({ type: as("hearing"), multicast: flag }),
);
const toldBy = fc.option(beacon);
const fleetPart = fc.oneof(
  fc.record({
    type: as("changes"),
    proof: toldBy,
    rows: few(envoyRow),
    patches: rowPatches,
    removed: few(fleetKey),
    next: fc.option(fleetKey),
  }),
  fc.record({ type: as("outdated"), proof: toldBy }),
  fc.record({ type: as("none") }),
);
const takeOut = fc.record({
  envoy: boltId.map((id) => id as string as EnvoyId),
  hostname: fc.constant("web1.example.com" as Hostname),
  last: fc.record({ fence: small, generation: small, owner: boltId }),
  kind: fc.constantFrom("remove" as const, "replace" as const),
  dryRun: flag,
});
const issuedEnrollmentToken = fc.record({
  id: hexOf(32),
  pattern: text,
  count: small,
  madeMs: count,
  expiresMs: count,
  isRevoked: flag,
});
const request: fc.Arbitrary<PeerRequest> = fc.oneof(
  fc.record({
    type: as("reconcile"),
    vector: fc.record({ heads, profiles: stamps, ...span }),
    digest: hexOf(32),
  }),
  fc.record({ type: as("fetch"), ids: few(rowId), locator: few(fc.record({ author: boltId, ids: few(rowId) })) }),
  fc.record({ type: as("offer"), rows: few(row), profiles: few(profile) }),
  fc.record({ type: as("redeem"), proof, page: small }),
  fc.record({ type: as("join"), proof, page: small, version: small }),
  fc.record({ type: fc.constantFrom("newest-beacon", "heads"), author: boltId }),
  fc.record({ type: as("remove"), target: boltId, cut: fc.option(few(rowId)) }),
  fc.record({ type: as("present-ancestry"), rows: few(row), more: flag }),
  fc.record({ type: as("peer-view") }),
  fc.record({ type: as("envoys"), query: envoyQuery }),
  fc.record({ type: as("envoy"), envoy: text }),
  fc.record({
    type: as("fleet"),
    requests: few(fc.record({ author: boltId, held: fc.option(stand), requested: stand, after: fc.option(fleetKey) })),
  }),
  fc.record({ type: as("runs"), query: runsAsk }),
  fc.record({ type: as("chunks"), request: fc.record({ author: boltId, version: stand, selection: chunksAsked }) }),
  fc.record({ type: as("inherited"), bolt: boltId, page: small }),
  fc.record({
    type: as("agent-tables"),
    requests: few(fc.record({ author: boltId, incarnation: small, above: small })),
  }),
  fc.record({ type: as("take-out"), request: takeOut }),
  fc.record({ type: as("enrollment-tokens"), id: hexOf(3) }),
  fc.record({ type: as("enrollment-token-uses"), ids: few(hexOf(32)), silent: few(boltId), turn: small }),
  fc.record({ type: as("expected") }),
  fc.record({ type: as("free-seat") }),
  fc.record({ type: as("end-sign-ins"), person: as("sso:jörg:1f3a9c0e"), dryRun: fc.boolean() }),
  fleetKey.map((key) => ({ type: "duplicate" as const, ...key, addresses: ["192.0.2.1:1", "[::1]:2"], lastsMs: 900 })),
  fc.record({
    type: as("newcomers"),
    failed: few(
      fleetKey.map((key) => ({ machines: 2, last: { ...key, number: 3, resource: "file /a", forgottenMs: 4 } })),
    ),
    signedOff: fc.nat(),
    seats: small,
    refused: few(
      fc.record({
        hostname: as("<b>web_1"),
        code: as("NO_OWNER"),
        message: as("No active bolt claims this hostname."),
        next: fc.option(as("vigocli spanner status")),
        address: fc.option(as("[::1]:2")),
        attempts: small,
        firstMs: small,
        lastMs: small,
      }),
    ),
  }),
  fc.record({ type: as("agents-below"), level: small, from: small }),
  fc.record({
    type: as("held-versions"),
    versions: few(
      fc.record({
        version: small,
        published: fc.option(fc.record({ row: rowId, author: hexOf(6), awareBelow: small })),
      }),
    ),
  }),
  fc.record({ type: as("revoke-enrollment-token"), id: hexOf(32), dryRun: flag }),
  fc.record({ type: as("file-part"), digest: hexOf(32), from: fc.nat({ max: 134_217_728 }) }),
  fc.record({ type: as("check-files"), digests: few(hexOf(32)) }),
  fc.record({ type: as("policy-page"), tree: hexOf(32), from: fc.nat({ max: 4_194_304 }) }),
);
const refusal = fc.record(
  { code: fc.constantFrom("BUSY", "TOKEN_SPENT"), message: text, value: text, next: text, retryAfterS: small },
  { requiredKeys: ["code", "message"] },
);
const sight: fc.Arbitrary<PeerView> = fc.record({
  phase: fc.constantFrom(...allPhases),
  digest: fc.option(fc.uint8Array({ minLength: 16, maxLength: 16 }).map(toHex)),
  rows: small,
  isolated: flag,
  policy: fc.option(fc.record({ version: small, row: fc.option(rowId), tree: hexOf(32) })),
  level: fc.integer({ min: 1, max: 9 }),
  bolts: few(
    fc.record({
      id: boltId,
      marks: fc.subarray([...allMarks]),
      ageMs: fc.option(small),
      heardBy: fc.constantFrom(...beaconSources),
      linkUp: fc.option(flag),
    }),
  ),
});
const reply: fc.Arbitrary<PeerReply> = fc.oneof(
  fc.record({
    type: as("reconcile"),
    rows: few(row),
    profiles: few(profile),
    behind: heads,
    ahead: heads,
    missingProfiles: few(boltId),
    more: flag,
    ...span,
  }),
  fc.record({ type: fc.constantFrom("fetch", "heads"), rows: few(row), more: flag }),
  fc.record({ type: as("accepted") }),
  fc.record({ type: as("enrollment-tokens"), tokens: few(issuedEnrollmentToken), more: flag }),
  fc.record({ type: as("enrollment-token-uses"), counts: few(small), reserved: small }),
  fc.record({ type: as("file-part"), bytes: fc.uint8Array({ maxLength: 20 }) }),
  fc.record({
    type: as("checked-files"),
    held: few(small),
    fetching: few(fc.record({ digest: hexOf(32), bytes: small })),
    why: text,
  }),
  fc.record({ type: as("policy-page"), bytes: fc.option(fc.uint8Array({ maxLength: 20 })), length: small }),
  fc.record({ type: as("admitted"), admit: rowId, rows: few(row), page: small, pages: small }),
  fc.record({ type: as("beacon"), beacon: fc.option(beacon), fresh: fc.constant(null), heldMs }),
  fc.record({ type: as("removed"), row: rowId }),
  fc.record({ type: as("removed-unasked"), row: rowId, notAsked: few(fc.constantFrom("east-1", "west-1")) }),
  fc.record({ type: as("peer-view"), view: sight }),
  fc.record({ type: as("refused"), refusal, row: fc.option(row) }),
  fc.record({ type: as("envoys"), version: stand, rows: few(envoyRow), more: flag }),
  fc.record({
    type: as("envoy"),
    version: stand,
    found: few(fc.record({ row: envoyRow, token: fc.option(text), seenMs: fc.option(count) })),
  }),
  fc.record({ type: as("fleet"), parts: few(fleetPart) }),
  fc.record({ type: as("chunks"), part: chunksGiven }),
  fc.record({ type: as("inherited"), rows: few(envoyRow), enrolled: few(envoyRow), isEarly: flag }),
  fc.record({
    type: as("agent-tables"),
    parts: few(fc.record({ above: small, serial: small, version: fc.option(small), entries: fc.constant([]) })),
  }),
  fc.record({ type: as("runs"), runs: few(toldRun), more: flag }),
);
const frame: fc.Arbitrary<Frame> = fc.oneof(
  fc.record({ type: as("notification"), message: say, heldMs }),
  fc.record({ type: as("request"), request }),
  fc.record({ type: as("reply"), reply }),
);

/** The bytes cut somewhere, or with some bits flipped. */
function damaged(bytes: fc.Arbitrary<Uint8Array>): fc.Arbitrary<Uint8Array> {
  const flips = fc.array(fc.tuple(fc.nat(), fc.nat(7)), { minLength: 1, maxLength: 3 });
  return fc.tuple(bytes, fc.nat(), flag, flips).map(([whole, at, isCut, all]) => {
    if (isCut) return whole.slice(0, at % Math.max(1, whole.length));
    const changed = whole.slice();
    for (const [where, bit] of all) {
      const index = where % changed.length;
      changed[index] = (changed[index] ?? 0) ^ (1 << bit);
    }
    return changed;
  });
}

/** Every signed thing in a message. */
function signedIn(value: unknown): { message: unknown; bytes: Uint8Array; signature: Uint8Array }[] {
  if (typeof value !== "object" || value === null || value instanceof Uint8Array) return [];
  if ("signature" in value) return [value as ReturnType<typeof signedIn>[number]];
  return Object.values(value).flatMap(signedIn);
}

test("WI-5 a frame of any kind with anything in it is decoded as it was encoded, signed bytes unchanged", async () => {
  await fc.assert(
    fc.property(frame, (given) => {
      expect(decodeFrame(encodeFrame(given), toySignatures)).toEqual(given);
    }),
    { numRuns: sampled(2_000) },
  );
});

test("WI-6 WI-2 T13 a cut or flipped frame gives Malformed or a frame whose signed parts are whole", async () => {
  let read = 0;
  await fc.assert(
    fc.property(damaged(frame.map(encodeFrame)), (bytes) => {
      const decoded = decodeFrame(bytes, toySignatures);
      if (decoded instanceof Malformed) return;
      read++;
      for (const part of signedIn(decoded)) {
        const { message } = part;
        const signed = signedBytesOf(part);
        if (typeof message !== "object" || message === null) throw new Error("a message is an object");
        if ("body" in message) expect(checkRow(signed, toySignatures)).toEqual(part);
        else if ("counters" in message) {
          expect(checkBeacon(signed, (message as Beacon).genesis, toySignatures)).toEqual(part);
        }
      }
      expect(decodeFrame(encodeFrame(decoded), toySignatures)).toEqual(decoded);
    }),
    { numRuns: sampled(4_000) },
  );
  // Flips that do no harm (a flag, a number) are read: the property is not about nothing.
  expect(read).toBeGreaterThan(sampled(50));
});

test("WI-5 a beacon goes through a datagram as it was, and through none of another spanner", async () => {
  await fc.assert(
    fc.property(beacon, (given) => {
      const keys = datagramKeys(given.message.genesis, "prod");
      const bytes = datagramOf(given, keys);
      const framed = unframeDatagram(bytes, keys);
      if (typeof framed === "string") throw new Error(framed);
      expect(isMacRight(framed, keys)).toBe(true);
      const marks = new Map([[given.message.author, { incarnation: 0, number: 0 }]]);
      const judged = new DatagramGate().readDatagram(bytes, keys, marks, toySignatures, micros(0));
      expect(judged).toEqual({ ok: true, message: { type: "beacon", beacon: given } });
      expect(unframeDatagram(bytes, datagramKeys(keys.genesis, "other"))).toBe("foreign");
    }),
    { numRuns: sampled(1_000) },
  );
});

test("WI-1 WI-2 T15 T23 a cut or flipped datagram is dropped for a reason, whatever it held", async () => {
  const genesis = "1a".repeat(32) as RowId;
  const keys = datagramKeys(genesis, "prod");
  const ours = plainBeacon.map((given) => signBeacon({ ...given, genesis }, signerOf(given.author)));
  const whole = ours.map((given) => datagramOf(given, keys));
  const marks = new Map(["east", "west", "north"].map((name) => [keyOf(name), { incarnation: 0, number: 0 }]));
  await fc.assert(
    fc.property(whole, fc.nat(), fc.nat(7), (bytes, at, bit) => {
      const cut = bytes.slice(0, at % bytes.length);
      const flipped = bytes.map((byte, index) => (index === at % bytes.length ? byte ^ (1 << bit) : byte));
      for (const wrong of [cut, flipped]) {
        expect(new DatagramGate().readDatagram(wrong, keys, marks, toySignatures, micros(0)).ok).toBe(false);
      }
    }),
    { numRuns: sampled(2_000) },
  );
});

const bundle: fc.Arbitrary<OpenBundle> = fc.record({
  bundle: fc.record({
    genesis: rowId,
    spannerId: text,
    mint: rowId,
    minter: boltId,
    tokenKey: boltId,
    expiresMs: count,
    pin: hexOf(32),
    addresses: fc.array(text, { maxLength: rowLimits.addresses }),
  }),
  tokenSeed: bytesOf(32),
});

test("WI-8 a bundle comes back from its text, and any text gives a bundle or BUNDLE_CORRUPT", async () => {
  await fc.assert(
    fc.property(bundle, fc.nat(), (given, at) => {
      const code = encodeBundle(given);
      expect(decodeBundle(code)).toEqual({ ok: true, value: given });
      expect(decodeBundle(code.slice(0, at % code.length))).toMatchObject({ refusal: { code: "BUNDLE_CORRUPT" } });
    }),
    { numRuns: sampled(500) },
  );
  const near = fc.string({ unit: anyCharacter, maxLength: 300 }).map((rest) => `vigo1-${rest}`);
  const alphabet = fc.stringMatching(/^[\w-]*$/u).map((rest) => `vigo1-${rest}`);
  await fc.assert(
    fc.property(fc.oneof(fc.string({ unit: anyCharacter }), near, alphabet), (given) => {
      expect(decodeBundle(given)).toMatchObject({ ok: false, refusal: { code: "BUNDLE_CORRUPT" } });
    }),
    { numRuns: sampled(3_000) },
  );
});

const box = (label: string): Secret => Object.freeze({ label }) as Secret;

test("WI-5 what is recorded is read back as it was, maps, sets, bytes and signed messages too", async () => {
  const value = fc.record({
    frame,
    proof,
    profile,
    bytes: bytesOf(9),
    nothing: fc.constant(null),
    number: fc.integer(),
    plain: text,
    map: fc
      .array(
        fc.tuple(
          boltId,
          few(rowId).map((ids) => new Set(ids)),
        ),
      )
      .map((entries) => new Map(entries)),
    secret: text.map(box),
  });
  await fc.assert(
    fc.property(value, (given) => {
      const line = recordedText(given);
      expect(line).not.toContain("\n");
      expect(fromRecordedText(line, toySignatures, box)).toEqual(given);
    }),
    { numRuns: sampled(500) },
  );
});

test("WI-6 a damaged line of a recording is read as something or is Malformed, never another exception", async () => {
  const line = fc
    .record({ frame, bytes: bytesOf(4), map: fc.constant(new Map([[1, new Set([2])]])) })
    .map(recordedText);
  const change = fc.tuple(fc.nat(), fc.constantFrom("", "0", "z", '"', "}", "[", '"$":', "null"));
  const tagged = fc.record({
    $: fc.constantFrom("bytes", "map", "set", "secret", "row", "profile", "beacon", "join", "other"),
    hex: fc.jsonValue(),
    of: fc.jsonValue(),
    claim: fc.jsonValue(),
    payload: fc.jsonValue(),
    signature: fc.constantFrom("", "00", "zz", 7),
    tokenProof: fc.constant("00"),
    genesis: fc.jsonValue(),
  });
  const changed = fc.tuple(line, fc.array(change, { minLength: 1, maxLength: 3 })).map(([whole, all]) => {
    let damagedLine = whole;
    for (const [at, put] of all) {
      const where = at % damagedLine.length;
      damagedLine = damagedLine.slice(0, where) + put + damagedLine.slice(where + 1);
    }
    return damagedLine;
  });
  await fc.assert(
    fc.property(
      fc.oneof(
        changed,
        tagged.map((given) => JSON.stringify(given)),
      ),
      (given) => {
        try {
          fromRecordedText(given, toySignatures, box);
        } catch (caught) {
          expect(caught).toBeInstanceOf(Malformed);
        }
      },
    ),
    { numRuns: sampled(3_000) },
  );
});
