/**
 * The pages of the removal log, and their encoding. The log records what was taken away: removed and banned envoys,
 * and revoked and used enrollment tokens. A page is a list of entries that one bolt has signed.
 *
 *   page:  genesis (32 bytes), writer (32), nonce (8), entry, entry, ...
 *   entry: length of the rest (2), subject (32), kind (1), fields of that kind
 *
 * A page only grows at its end, so a later version begins with the bytes of an earlier one. The subject is the key of
 * an envoy or the id of a token. It stands first, so that entries can be indexed without decoding them. An entry of an
 * unknown kind is kept and relayed, and has no effect.
 */
import { assertNever } from "../kernel/assert.ts";
import { decodeWhole, Malformed, Writer, type Reader } from "../kernel/bytes.ts";
import { toHex } from "../kernel/hex.ts";
import { boltIdOf, envoyIdOf, rowIdOf, type BoltId, type EnvoyId, type RowId } from "../kernel/id.ts";
import type { Hostname } from "../pattern/hostname.ts";
import { canEnrollAbove, type Placement } from "./placement.ts";
import type { TakeOutKind } from "./record.ts";
import { readHeight, readHostname } from "./statement.ts";

/** An operator took an envoy out of the fleet: no placement up to `last` is accepted again. */
export interface Removal {
  readonly type: "removal";
  readonly envoy: EnvoyId;
  readonly hostname: Hostname;
  readonly kind: TakeOutKind;
  readonly last: Placement;
  /** `last` is known to be out of reach of adoptions and hand-overs, so a higher placement is of a new enrollment. */
  readonly isFinal: boolean;
  /** It was ordered in another spanner, which its writer has left since. */
  readonly isFormer: boolean;
  /** The bolt at which it was ordered; null for a tombstone of unknown origin. */
  readonly by: BoltId | null;
  /** The highest rank in the writer's roster, and its clock in seconds. A cut goes by one of them. */
  readonly rank: number;
  readonly wallS: number;
}

/** A cut has undone the removal of this envoy that has this height. */
export interface Undoing extends Omit<Placement, "owner"> {
  readonly type: "undoing";
  readonly envoy: EnvoyId;
}

export interface Revocation {
  readonly type: "revocation";
  readonly token: string;
}

/** The writer has let this envoy in with the token, at a placement with this fence. */
export interface TokenUse {
  readonly type: "use";
  readonly token: string;
  readonly envoy: EnvoyId;
  readonly fence: number;
}

/** No ephemeral machine is served whose name, or whose token's pattern, has this `subjectOf`. */
export interface Ban {
  readonly type: "ban";
  readonly subject: string;
}

export type RemovalEntry = Removal | Undoing | Revocation | TokenUse | Ban;

/** A page with the signature of its writer. One from the network is verified when it is decoded. */
export interface RemovalPage {
  readonly payload: Uint8Array;
  readonly signature: Uint8Array;
}

export interface PageHeader {
  readonly genesis: RowId;
  readonly writer: BoltId;
  /** 16 hex digits, drawn for each page. */
  readonly nonce: string;
}

export const removalPageDomain = "vigo.removals.1";
export const pageHeaderBytes = 72;
/** Five pages fit a message. A page is signed, stored and sent anew whenever it grows, so it should not be larger. */
export const pageBytesMax = 12_000;
/** The position of the subject in an entry, and its length. */
export const subjectOffset = 2;
export const subjectBytes = 32;

/** In the order of their codes. */
const kinds = ["removal", "undoing", "revocation", "use", "ban"] as const;
/** How a bolt is written: not at all, as the page's writer, or by its key. */
const boltForms = ["none", "writer", "key"] as const;
const flags = { isReplaced: 1, isFinal: 2, isFormer: 4 } as const;

export function encodePageHeader({ genesis, writer, nonce }: PageHeader): Uint8Array {
  return new Writer().hex(genesis).hex(writer).hex(nonce).finish();
}

export function headerOf(payload: Uint8Array): PageHeader {
  const nonce = toHex(payload.subarray(64, pageHeaderBytes));
  return { genesis: rowIdOf(payload.subarray(0, 32)), writer: writerOf(payload), nonce };
}

export function writerOf(payload: Uint8Array): BoltId {
  return boltIdOf(payload.subarray(32, 64));
}

/** The position after the entry that begins at `at`. */
export function entryEnd(payload: Uint8Array, at: number): number {
  return at + subjectOffset + (((payload[at] ?? 0) << 8) | (payload[at + 1] ?? 0));
}

/** Whether these bytes are a header and at least one whole entry. The other functions rely on that. */
export function isPage(payload: Uint8Array): boolean {
  if (payload.length <= pageHeaderBytes || payload.length > pageBytesMax) return false;
  let at = pageHeaderBytes;
  while (at < payload.length) {
    const end = entryEnd(payload, at);
    if (end <= at + subjectOffset + subjectBytes) return false;
    at = end;
  }
  return at === payload.length;
}

/** The subject of the entry that begins at `at`, in hex. */
export function subjectAt(payload: Uint8Array, at: number): string {
  return toHex(payload.subarray(at + subjectOffset, at + subjectOffset + subjectBytes));
}

export function isBanAt(payload: Uint8Array, at: number): boolean {
  return payload[at + subjectOffset + subjectBytes] === kinds.indexOf("ban");
}

export function encodeEntry(entry: RemovalEntry, writer: BoltId): Uint8Array {
  const to = new Writer().byte(0).byte(0);
  const subject = entry.type === "ban" ? entry.subject : "token" in entry ? entry.token : entry.envoy;
  to.hex(subject).byte(kinds.indexOf(entry.type));
  const bytes = writeFields(to, entry, writer).finish();
  const length = bytes.length - subjectOffset;
  bytes.set([length >> 8, length & 0xff]);
  return bytes;
}

function writeFields(to: Writer, entry: RemovalEntry, writer: BoltId): Writer {
  switch (entry.type) {
    case "removal": {
      const { hostname, kind, last, isFinal, isFormer, by, rank, wallS } = entry;
      const replaced = kind === "replace" ? flags.isReplaced : 0;
      to.byte(replaced + (isFinal ? flags.isFinal : 0) + (isFormer ? flags.isFormer : 0)).text(hostname);
      writeBolt(to.varint(last.fence).varint(last.generation), last.owner, writer);
      return writeBolt(to, by, writer).varint(rank).varint(wallS);
    }
    case "undoing":
      return to.varint(entry.fence).varint(entry.generation);
    case "revocation":
    case "ban":
      return to;
    case "use":
      return to.hex(entry.envoy).varint(entry.fence);
    default:
      return assertNever(entry);
  }
}

function writeBolt(to: Writer, bolt: BoltId | null, writer: BoltId): Writer {
  if (bolt === null) return to.byte(boltForms.indexOf("none"));
  return bolt === writer ? to.byte(boltForms.indexOf("writer")) : to.byte(boltForms.indexOf("key")).hex(bolt);
}

/** The entry that begins at `at`; null if this version cannot read it. */
export function entryAt(payload: Uint8Array, at: number): RemovalEntry | null {
  const bytes = payload.subarray(at + subjectOffset, entryEnd(payload, at));
  const entry = decodeWhole(bytes, (from) => readEntry(from, payload));
  return entry instanceof Malformed ? null : entry;
}

/** The entries of a page that this version can read. */
export function* entriesOf(payload: Uint8Array): Generator<RemovalEntry, void, undefined> {
  for (let at = pageHeaderBytes; at < payload.length; at = entryEnd(payload, at)) {
    const entry = entryAt(payload, at);
    if (entry !== null) yield entry;
  }
}

function readEntry(from: Reader, payload: Uint8Array): RemovalEntry {
  const subject = from.fixed(subjectBytes);
  const type = from.oneOf(kinds);
  switch (type) {
    case "removal":
      return readRemoval(envoyIdOf(subject), from, payload);
    case "undoing":
      return { type, envoy: envoyIdOf(subject), ...readHeight(from) };
    case "revocation":
      return { type, token: toHex(subject) };
    case "ban":
      return { type, subject: toHex(subject) };
    case "use":
      return { type, token: toHex(subject), envoy: envoyIdOf(from.fixed(32)), fence: from.varint() };
    default:
      return assertNever(type);
  }
}

function readRemoval(envoy: EnvoyId, from: Reader, payload: Uint8Array): Removal {
  const set = from.byte();
  const hostname = readHostname(from);
  const { fence, generation } = readHeight(from);
  const owner = readBolt(from, payload);
  if (owner === null) throw new Malformed("a placement without an owner");
  const last = { fence, generation, owner };
  if (!canEnrollAbove(last)) throw new Malformed("a placement without room above it");
  return {
    type: "removal",
    envoy,
    hostname,
    kind: (set & flags.isReplaced) === 0 ? "remove" : "replace",
    last,
    isFinal: (set & flags.isFinal) !== 0,
    isFormer: (set & flags.isFormer) !== 0,
    by: readBolt(from, payload),
    rank: from.varint(),
    wallS: from.varint(),
  };
}

function readBolt(from: Reader, payload: Uint8Array): BoltId | null {
  const form = from.oneOf(boltForms);
  if (form === "none") return null;
  return form === "writer" ? writerOf(payload) : boltIdOf(from.fixed(32));
}
