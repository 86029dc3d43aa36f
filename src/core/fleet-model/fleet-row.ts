/**
 * The row of one served envoy, as its bolt sends it to all others. Rows are frozen and carry the hash of their bytes,
 * so they are shared and never hashed again. The last-seen time is not part of a row: it changes at every check-in.
 */
import { decoding, Malformed, Reader, Writer } from "../kernel/bytes.ts";
import { sha256Hex } from "../kernel/digest.ts";
import { fromHex, toHex } from "../kernel/hex.ts";
import { envoyIdOf, type BoltId, type EnvoyId } from "../kernel/id.ts";
import { compareText } from "../kernel/collections.ts";
import { encodeUtf8 } from "../kernel/utf8.ts";
import type { Hostname } from "../pattern/hostname.ts";
import { placedByAll, type PlacedBy } from "./record.ts";
import { drifts, statuses } from "./run-codec.ts";
import type { Drift, EnvoyStatus, Health } from "./run.ts";
import { readHeight, readHostname } from "./statement.ts";

/** `offline`: silent for much longer than the envoy's usual interval. */
export type Reachability = "online" | "offline";
export const reachabilities: readonly Reachability[] = ["online", "offline"];

/** Key of a row; rows are ordered by hostname, then envoy. */
export interface FleetKey {
  readonly hostname: Hostname;
  readonly envoy: EnvoyId;
}

/**
 * `nobody`: the envoy was taken out of the fleet. Such a row exists while the bolt that had the envoy last is fenced:
 * otherwise that bolt's last rows would count, and others would adopt the envoy. Its placement is the lowest that the
 * envoy could get again (PL-19).
 */
export type RowPlacedBy = PlacedBy | "nobody";
export const rowPlacedByAll: readonly RowPlacedBy[] = [...placedByAll, "nobody"];

/** The fields of a row. The owner of the placement is the bolt that the row belongs to. */
export interface FleetRowFields extends FleetKey {
  readonly fence: number;
  readonly generation: number;
  readonly placedBy: RowPlacedBy;
  readonly status: EnvoyStatus;
  readonly drift: Drift;
  readonly reachability: Reachability;
  /**
   * The newest run: policy, catalog (32 hex digits, or empty before any), number, and start by the machine's clock.
   */
  readonly policyVersion: number;
  readonly fingerprint: string;
  readonly lastRun: number;
  readonly lastRunMs: number;
}

/** A row with the hash of its bytes, 32 hex digits. */
export interface FleetRow extends FleetRowFields {
  readonly digest: string;
}

/** A row, and the bolt whose fleet it is in. */
export interface SourcedRow {
  readonly row: FleetRow;
  readonly bolt: BoltId;
}

const fingerprintBytes = 16;
/** Above the size of any row: a key, a hostname, a fingerprint and numbers. */
const rowBytesMax = 512;
const domain = encodeUtf8("vigo.fleet-row.1\0");

/** Makes a row of its fields. */
export function fleetRow(fields: FleetRowFields): FleetRow {
  return writeFields(new Writer().fixed(domain), fields).lend((bytes) => rowWith(fields, bytes));
}

/** The row of a machine with this placement and health. */
export function rowWithHealth(
  { envoy, hostname, fence, generation, placedBy }: Omit<FleetRowFields, keyof Health | "reachability" | "lastRun">,
  { status, drift, policyVersion, fingerprint, lastNumber: lastRun, lastRunMs }: Health,
  isOffline: boolean,
): FleetRow {
  const reachability = isOffline ? "offline" : "online";
  const run = { policyVersion, fingerprint, lastRun, lastRunMs };
  return fleetRow({ envoy, hostname, fence, generation, placedBy, status, drift, reachability, ...run });
}

function rowWith(fields: FleetRowFields, hashed: Uint8Array): FleetRow {
  const { envoy, hostname, fence, generation, placedBy, status, drift, reachability } = fields;
  const { policyVersion, fingerprint, lastRun, lastRunMs } = fields;
  const digest = sha256Hex(hashed, 32);
  return Object.freeze({
    envoy,
    hostname,
    fence,
    generation,
    placedBy,
    status,
    drift,
    reachability,
    policyVersion,
    fingerprint,
    lastRun,
    lastRunMs,
    digest,
  });
}

/** The row of an envoy that is served. */
type ServedRow = FleetRow & { readonly placedBy: PlacedBy };

export function isServedRow(row: FleetRow): row is ServedRow {
  return row.placedBy !== "nobody";
}

export function compareKeys(a: FleetKey, b: FleetKey): number {
  return compareText(a.hostname, b.hostname) || compareText(a.envoy, b.envoy);
}

/** Whether the envoy has been with another bolt before, or may have been. */
export function isMoved({ fence, generation }: Pick<FleetRow, "fence" | "generation">): boolean {
  return fence > 0 || generation > 1;
}

/** Encodes rows, one after the other. */
export function encodeRows(rows: readonly FleetRow[]): Uint8Array {
  const writer = new Writer();
  for (const row of rows) writeFields(writer, row);
  return writer.finish();
}

/** Decodes at most `most` rows from untrusted bytes. */
export function decodeRows(bytes: Uint8Array, most: number): FleetRow[] | Malformed {
  return decoding(() => {
    const reader = new Reader(bytes);
    const rows: FleetRow[] = [];
    const hashed = new Uint8Array(domain.length + rowBytesMax);
    hashed.set(domain);
    while (reader.left() > 0) {
      if (rows.length === most) throw new Malformed(`more than ${most} rows`);
      const began = reader.taken;
      const fields = readFields(reader);
      // A row has one encoding, so these are the bytes that its author hashed.
      const read = reader.since(began);
      hashed.set(read, domain.length);
      rows.push(rowWith(fields, hashed.subarray(0, domain.length + read.length)));
    }
    return rows;
  });
}

/** Approximate size of a row in bytes. */
export function rowSize({ hostname, fingerprint }: FleetRow): number {
  return 58 + hostname.length + fingerprint.length / 2;
}

function writeFields(writer: Writer, fields: FleetRowFields): Writer {
  const { envoy, hostname, fence, generation, placedBy, status, drift, reachability } = fields;
  writer.hex(envoy).text(hostname).varint(fence).varint(generation);
  writer.byte(rowPlacedByAll.indexOf(placedBy)).byte(statuses.indexOf(status));
  writer.byte(drifts.indexOf(drift)).byte(reachabilities.indexOf(reachability));
  writer.varint(fields.policyVersion).blob(fromHex(fields.fingerprint));
  return writer.varint(fields.lastRun).varint(fields.lastRunMs);
}

function readFields(reader: Reader): FleetRowFields {
  const envoy = envoyIdOf(reader.fixed(32));
  const hostname = readHostname(reader);
  const { fence, generation } = readHeight(reader);
  const placedBy = reader.oneOf(rowPlacedByAll);
  const status = reader.oneOf(statuses);
  const drift = reader.oneOf(drifts);
  const reachability = reader.oneOf(reachabilities);
  const policyVersion = reader.varint();
  const fingerprint = toHex(reader.blob(fingerprintBytes));
  if (fingerprint.length % (2 * fingerprintBytes) !== 0) throw new Malformed("a fingerprint of another length");
  const run = { policyVersion, fingerprint, lastRun: reader.varint(), lastRunMs: reader.varint() };
  return { envoy, hostname, fence, generation, placedBy, status, drift, reachability, ...run };
}
