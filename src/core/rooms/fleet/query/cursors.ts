/**
 * Encodes and parses cursors and vectors, as text that is valid at any bolt. A cursor marks the end of a page, and
 * names the bolts that did not answer so that the next page does not wait for them again (QU-5). A vector lists the
 * fleet versions that an answer was made from.
 */
import type { FleetVersion } from "../../../fleet-model/fleet-history.ts";
import type { RunPosition } from "../../../fleet-model/run.ts";
import { readHostname } from "../../../fleet-model/statement.ts";
import { Malformed, Writer, decodeWhole, type Reader } from "../../../kernel/bytes.ts";
import { compareText, sorted } from "../../../kernel/collections.ts";
import { fromHex, toHex } from "../../../kernel/hex.ts";
import { envoyIdOf, idBytes, type BoltId } from "../../../kernel/id.ts";
import { done, refused, type Outcome } from "../../../kernel/refusal.ts";
import { envoySorts, type EnvoyPosition, type EnvoySort } from "../../../protocol/envoys.ts";
import type { RosterView } from "../../../roster/view.ts";
import * as refusals from "./refusals.ts";

const envoyCursorVersion = 1;
const runCursorVersion = 2;
/** The length of a key prefix that is enough to tell members apart. */
const prefixBytes = 8;
const silentMax = 1_024;

export interface EnvoyPageCursor {
  readonly sort: EnvoySort;
  readonly descending: boolean;
  readonly position: EnvoyPosition;
  /** The key prefixes of the bolts that did not answer. */
  readonly silent: readonly string[];
}

/** The reason shown for a bolt that is not called again. */
export const skippedReason = "it did not answer before";

/** The prefix by which a cursor names a bolt. */
export function boltPrefix(bolt: BoltId): string {
  return bolt.slice(0, 2 * prefixBytes);
}

export function encodeEnvoyCursor({ sort, descending, position, silent }: EnvoyPageCursor): string {
  const writer = new Writer()
    .byte(envoyCursorVersion)
    .byte(envoySorts.indexOf(sort))
    .byte(descending ? 1 : 0);
  writer.varint(position.value).text(position.hostname).fixed(idBytes(position.envoy));
  return toHex(writer.list(silent, (to, name) => to.fixed(fromHex(name))).finish());
}

/** The end of a page of runs. */
export interface RunPageCursor {
  readonly after: RunPosition;
  readonly silent: readonly string[];
}

export function encodeRunCursor({ after, silent }: RunPageCursor): string {
  const writer = new Writer()
    .byte(runCursorVersion)
    .varint(after.startedMs)
    .fixed(idBytes(after.envoy))
    .varint(after.number);
  return toHex(writer.list(silent, (to, name) => to.fixed(fromHex(name))).finish());
}

/** Returns null if the text is not a cursor for runs. */
export function decodeRunCursor(text: string): RunPageCursor | null {
  return decodeCursor(text, runCursorVersion, (reader) => {
    const after = { startedMs: reader.varint(), envoy: envoyIdOf(reader.fixed(32)), number: reader.varint() };
    return { after, silent: readSilent(reader) };
  });
}

/** Returns null if the text is not a cursor for envoys. */
export function decodeEnvoyCursor(text: string): EnvoyPageCursor | null {
  return decodeCursor(text, envoyCursorVersion, (reader) => {
    const sort = envoySorts[reader.byte()];
    const descending = reader.byte();
    if (sort === undefined || descending > 1) throw new Malformed("a cursor of an order that there is not");
    const value = reader.varint();
    const position = { value, hostname: readHostname(reader), envoy: envoyIdOf(reader.fixed(32)) };
    return { sort, descending: descending === 1, position, silent: readSilent(reader) };
  });
}

function readSilent(reader: Reader): string[] {
  return reader.list(silentMax, (from) => toHex(from.fixed(prefixBytes)));
}

function decodeCursor<T>(text: string, format: number, read: (reader: Reader) => T): T | null {
  if (text.length % 2 !== 0 || !/^[0-9a-f]+$/u.test(text)) return null;
  const value = decodeWhole(fromHex(text), (reader) => {
    if (reader.byte() !== format) throw new Malformed("a cursor of another kind");
    return read(reader);
  });
  return value instanceof Malformed ? null : value;
}

/** The hex digits of the key prefix by which a vector names a bolt. */
const vectorPrefixDigits = 16;

export function versionText({ incarnation, version }: FleetVersion): string {
  return `${incarnation}.${version}`;
}

/** The versions of the fleets in an answer: `BOLT:INCARNATION.VERSION` with commas between. */
export function vectorText(versions: ReadonlyMap<BoltId, FleetVersion>): string {
  const parts = [...versions].map(([bolt, version]) => `${bolt.slice(0, vectorPrefixDigits)}:${versionText(version)}`);
  return sorted(parts, compareText).join(",");
}

/** Parses a vector; `VECTOR_INVALID` names the wrong part. */
export function parseVector(text: string, view: RosterView): Outcome<ReadonlyMap<BoltId, FleetVersion>> {
  const versions = new Map<BoltId, FleetVersion>();
  for (const part of text === "" ? [] : text.split(",")) {
    const [, name = "", incarnation, version] = /^([0-9a-f]{16,64}):(\d{1,16})\.(\d{1,16})$/u.exec(part) ?? [];
    const bolts = view.admitted.filter(({ id }) => name !== "" && id.startsWith(name));
    const [bolt] = bolts;
    const parsed = { incarnation: Number(incarnation), version: Number(version) };
    const isRight = Number.isSafeInteger(parsed.incarnation) && Number.isSafeInteger(parsed.version);
    if (bolt === undefined || bolts.length > 1 || versions.has(bolt.id) || !isRight)
      return refused(refusals.vectorInvalid(part));
    versions.set(bolt.id, parsed);
  }
  return done(versions);
}
