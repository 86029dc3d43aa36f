/**
 * Encodes a bolt's database writes as bytes, for the replication log and for seeds (full copies sent to a standby). Two
 * encoded lists can simply be concatenated. The encoding of a kind of write never changes: a new form gets the next
 * code, and an older standby stops when it meets that code (SB-12).
 */
import { decodeHealth, decodeRun, encodeHealth, encodeRun } from "../fleet-model/run-codec.ts";
import { assertNever } from "../kernel/assert.ts";
import { decodeWhole, readOrThrow, Writer, type Malformed, type Reader } from "../kernel/bytes.ts";
import { fromHex, toHex } from "../kernel/hex.ts";
import { parseEnvoyId, boltIdOf, envoyIdOf, idBytes } from "../kernel/id.ts";
import { settingNames } from "../kernel/stored-settings.ts";
import type { CopiedWrite, EncodedWrites, StoredRun } from "../protocol/durable.ts";
import { decodeEnvoy, encodeEnvoy, readOptional, writeOptional } from "./envoy-record.ts";
import { checkProfile, checkRow } from "./rows.ts";
import type { Verifier } from "./signatures.ts";

/** In the order of their codes. */
const kinds = [
  "row",
  "profile",
  "reset",
  "high-water",
  "journal",
  "setting",
  "envoy",
  "run",
  "presence",
  "policy",
  "evidence",
  "past-run",
  "health",
] as const;

/** The write `forget` travels as a setting of this name. Stored replication logs have it in that form. */
const forgetSetting = settingNames.forget;

export function encodeWrites(writes: readonly (CopiedWrite | EncodedWrites)[]): Uint8Array {
  const writer = new Writer();
  for (const given of writes) {
    const write =
      given.type === "forget" ? ({ type: "setting", name: forgetSetting, value: given.envoy } as const) : given;
    if (write.type === "encoded") writer.fixed(write.bytes);
    else put(writer.byte(kinds.indexOf(write.type)), write);
  }
  return writer.finish();
}

/** The writes `past-run` for runs that a store holds as bytes. */
export function encodePastRuns(
  runs: readonly { readonly envoy: Uint8Array; readonly payload: Uint8Array; readonly heldMs: number }[],
): EncodedWrites {
  const writer = new Writer();
  const code = kinds.indexOf("past-run");
  for (const { envoy, payload, heldMs } of runs) writer.byte(code).fixed(envoy).blob(payload).varint(heldMs);
  return { type: "encoded", count: runs.length, bytes: writer.finish() };
}

/** Never throws. Rows and profiles are verified, since a primary that restores gets them from another machine. */
export function decodeWrites(bytes: Uint8Array, verifier: Verifier): CopiedWrite[] | Malformed {
  return decodeWhole(bytes, (reader) => {
    const writes: CopiedWrite[] = [];
    while (reader.left() > 0) writes.push(take(reader, verifier));
    return writes;
  });
}

function put(to: Writer, write: Exclude<CopiedWrite, { type: "forget" }>): unknown {
  switch (write.type) {
    case "row":
      return to.blob(write.row.bytes).blob(write.row.signature);
    case "profile":
      return to.blob(write.profile.bytes).blob(write.profile.signature);
    case "reset":
      return to;
    case "high-water":
      return to.fixed(idBytes(write.author)).varint(write.incarnation).varint(write.number);
    case "journal": {
      const { seq, wallMs, text, hash } = write.record;
      return to.varint(seq).varint(wallMs).text(text).fixed(fromHex(hash)).varint(Math.max(0, write.forgetUpTo));
    }
    case "setting":
      return to.text(write.name).text(write.value);
    case "envoy":
      return to.blob(encodeEnvoy(write));
    case "run":
      return putRun(to, write).blob(encodeHealth(write.health)).varint(write.forgetMs);
    case "past-run":
      return putRun(to, write);
    case "health":
      return to.fixed(idBytes(write.envoy)).blob(encodeHealth(write.health));
    case "presence": {
      const { seenMs, cadenceMs, isOffline, isPushed } = write.presence;
      to.fixed(idBytes(write.envoy)).varint(seenMs).varint(cadenceMs);
      return to.byte(Number(isOffline)).byte(Number(isPushed));
    }
    case "policy":
      return writeOptional(to.fixed(fromHex(write.digest)), write.bytes, (_, bytes) => to.blob(bytes));
    case "evidence":
      return to.fixed(idBytes(write.about)).varint(write.wallMs).text(write.text);
    default:
      return assertNever(write);
  }
}

function putRun(to: Writer, { envoy, run, heldMs }: StoredRun): Writer {
  return to.fixed(idBytes(envoy)).blob(encodeRun(run)).varint(heldMs);
}

function take(from: Reader, verifier: Verifier): CopiedWrite {
  const type = from.oneOf(kinds);
  const blob = (): Uint8Array => from.blob(from.left());
  const text = (): string => from.text(from.left());
  switch (type) {
    case "row":
      return { type, row: readOrThrow(checkRow({ payload: blob(), signature: blob() }, verifier)) };
    case "profile":
      return { type, profile: readOrThrow(checkProfile({ payload: blob(), signature: blob() }, verifier)) };
    case "reset":
      return { type };
    case "high-water":
      return { type, author: boltIdOf(from.fixed(32)), incarnation: from.varint(), number: from.varint() };
    case "journal": {
      const record = { seq: from.varint(), wallMs: from.varint(), text: text(), hash: toHex(from.fixed(32)) };
      return { type, record, forgetUpTo: from.varint() };
    }
    case "setting":
      return settingOrForget(text(), text());
    case "envoy":
      return { type, ...readOrThrow(decodeEnvoy(blob())) };
    case "run":
      return { type, ...takeRun(from), health: readOrThrow(decodeHealth(blob())), forgetMs: from.varint() };
    case "past-run":
      return { type, ...takeRun(from) };
    case "health":
      return { type, envoy: envoyIdOf(from.fixed(32)), health: readOrThrow(decodeHealth(blob())) };
    case "presence": {
      const envoy = envoyIdOf(from.fixed(32));
      const seenMs = from.varint();
      const cadenceMs = from.varint();
      const isOffline = from.oneOf([false, true]);
      const isPushed = from.oneOf([false, true]);
      return { type, envoy, presence: { seenMs, cadenceMs, isOffline, isPushed } };
    }
    case "policy":
      return { type, digest: toHex(from.fixed(32)), bytes: readOptional(from, blob) };
    case "evidence":
      return { type, about: boltIdOf(from.fixed(32)), wallMs: from.varint(), text: text() };
    default:
      return assertNever(type);
  }
}

function settingOrForget(name: string, value: string): CopiedWrite {
  const envoy = name === forgetSetting ? parseEnvoyId(value) : undefined;
  return envoy === undefined ? { type: "setting", name, value } : { type: "forget", envoy };
}

function takeRun(from: Reader): StoredRun {
  const envoy = envoyIdOf(from.fixed(32));
  return { envoy, run: readOrThrow(decodeRun(from.blobView(from.left()))), heldMs: from.varint() };
}
