/**
 * The standby's end of one copy of a primary's database, as a state machine. A message leads to a reply, or to one disk
 * operation whose outcome leads to the reply. A seed is a full transfer that replaces the copy when it is complete.
 *
 *   closed --opened--> no copy, or a whole one --append--> whole, further        a failed operation --> closed
 *   beside it: begin-seed --> seeding --finish-seed--> whole
 */
import { cameBy, type EnvoyRecord } from "../fleet-model/record.ts";
import { assertNever, required } from "../kernel/assert.ts";
import { concat, Malformed } from "../kernel/bytes.ts";
import { sha256Hex } from "../kernel/digest.ts";
import type { BoltId, EnvoyId } from "../kernel/id.ts";
import type { Refusal } from "../kernel/refusal.ts";
import { micros, ofMs, type Micros } from "../kernel/time.ts";
import { settingNames } from "../kernel/stored-settings.ts";
import type { Hostname } from "../pattern/hostname.ts";
import type { CopiedEnvoysQuery, KeptStatus } from "../protocol/copy.ts";
import type { CopyOperation, CopyOutcome, SavedState, Write } from "../protocol/durable.ts";
import type { CopyHead, CopyMessage } from "../wire/copy-messages.ts";
import type { Verifier } from "../wire/signatures.ts";
import { decodeWrites, encodeWrites } from "../wire/writes.ts";
import { parseHistory, positionAfter, positionWrite } from "./history.ts";
import { copyNewer, copyPaused, notContinued, outOfStep } from "./refusals.ts";

export interface Keeper {
  isOpen: boolean;
  /** The position (newest commit) and history of the complete copy; null while there is none. */
  head: CopyHead | null;
  /** The wall time up to which the copy is known to have everything that the primary wrote. */
  upToMs: number;
  /** The same moment by the monotonic clock, from which the age of the copy is taken. */
  upToAt: Micros;
  isSeeding: boolean;
  /** The read that is under way, or else the one that `read-on` stands for; null after the end of a table. */
  reading: Extract<CopyMessage, { type: "read" | "read-digest" }> | null;
  bytes: number;
  problem: Refusal | null;
  /** The greetings since the primary last sent anything else. */
  greetings: number;
  /** The envoy records of the complete copy. They serve look-ups, and never enter the standby's own ledger (SB-1). */
  readonly records: Map<EnvoyId, EnvoyRecord>;
  /** The envoys that have or had each hostname. */
  readonly holders: Map<Hostname, readonly EnvoyId[]>;
  /** The setting with the primary's enrollment tokens. */
  tokens: string;
}

/** What both clocks show at one moment. */
export interface Reading {
  readonly now: Micros;
  readonly wallMs: number;
}

export type KeeperAction = { readonly reply: CopyMessage } | { readonly operation: CopyOperation };

/** A primary greets again after each failure, and does not say what it was. So many greetings take it about 4 s. */
const greetingsMax = 5;

const synced = { type: "synced" } as const;

export function newKeeper(): Keeper {
  const nothing = { head: null, upToMs: 0, upToAt: micros(0), bytes: 0, records: new Map(), holders: new Map() };
  return { ...nothing, isOpen: false, isSeeding: false, reading: null, problem: null, greetings: 0, tokens: "[]" };
}

/** Handles a message of the primary. The keeper must be open. */
export function onCopyMessage(
  keeper: Keeper,
  message: CopyMessage | Malformed,
  verifier: Verifier,
  time: Reading,
): KeeperAction {
  if (message instanceof Malformed) return refuse(keeper, copyNewer(message.message));
  keeper.greetings = message.type === "hello" ? keeper.greetings + 1 : 0;
  switch (message.type) {
    case "hello":
      keeper.isSeeding = false;
      if (keeper.greetings >= greetingsMax && keeper.head !== null) keeper.problem ??= notContinued;
      return { reply: { type: "head", copy: keeper.head } };
    case "append":
      return append(keeper, message, verifier, time);
    case "begin-seed":
      return { operation: message };
    case "seed":
      if (!keeper.isSeeding) return refuse(keeper, outOfStep);
      // SB-9: a seed is built beside the old copy.
      return commit(keeper, "seed", decodeWrites(message.bytes, verifier), []);
    case "finish-seed": {
      if (!keeper.isSeeding) return refuse(keeper, outOfStep);
      const { type, position, keepsPrevious } = message;
      return { operation: { type, writes: [positionWrite(position)], keepsPrevious } };
    }
    case "read":
    case "read-digest":
      if (message.at.digest !== keeper.head?.position.digest) return refuse(keeper, outOfStep);
      keeper.reading = message;
      return { operation: { type: "load", query: message.query } };
    case "read-on":
      return keeper.reading === null ? { reply: synced } : onCopyMessage(keeper, keeper.reading, verifier, time);
    case "head":
    case "digest":
    case "page":
    case "synced":
    case "refused":
      return refuse(keeper, outOfStep);
    default:
      return assertNever(message);
  }
}

/**
 * Appends commits to the copy, if they continue it: the primary must name the copy's position, and each commit's digest
 * must follow from the one before. Without commits it is a heartbeat, which says that the copy is up to date.
 */
function append(
  keeper: Keeper,
  { after, entries }: Extract<CopyMessage, { type: "append" }>,
  verifier: Verifier,
  time: Reading,
): KeeperAction {
  if (after.digest !== keeper.head?.position.digest) return refuse(keeper, outOfStep);
  if (entries.length === 0) {
    setUpTo(keeper, time.wallMs, time);
    keeper.problem = null;
    return { reply: synced };
  }
  let last = keeper.head.position;
  for (const { position, bytes } of entries) {
    last = positionAfter(last, bytes, position.timeline, position.wallMs);
    if (last.digest !== position.digest) return refuse(keeper, outOfStep);
  }
  const writes = decodeWrites(concat(...entries.map(({ bytes }) => bytes)), verifier);
  return commit(keeper, "copy", writes, [positionWrite(last)]);
}

function commit(keeper: Keeper, to: "copy" | "seed", writes: Write[] | Malformed, last: Write[]): KeeperAction {
  // SB-12: a write that cannot be decoded stops the copy; it is never skipped.
  if (writes instanceof Malformed) return refuse(keeper, copyNewer(writes.message));
  return { operation: { type: "commit", to, writes: [...writes, ...last] } };
}

function refuse(keeper: Keeper, refusal: Refusal): { readonly reply: CopyMessage } {
  [keeper.problem, keeper.isSeeding] = [refusal, false];
  return { reply: { type: "refused", refusal } };
}

/** Returns the reply to the message that led to the operation. */
export function onCopyOutcome(
  keeper: Keeper,
  operation: CopyOperation,
  outcome: CopyOutcome,
  time: Reading,
): CopyMessage {
  if (outcome.type === "failed") {
    // After a full disk the copy stays open. After any other failure it has to be opened again.
    keeper.isOpen &&= outcome.why === "full";
    return refuse(keeper, copyPaused("standby", outcome.why)).reply;
  }
  if (outcome.type === "loaded") {
    const { page } = outcome;
    if (page.type === "scan") return onRead(keeper, encodeWrites(page.writes), page.next);
    keeper.isOpen = false;
    return refuse(keeper, copyPaused("standby", "the copy cannot be read")).reply;
  }
  [keeper.bytes, keeper.problem] = [outcome.bytes, null];
  if (outcome.type === "opened") onOpened(keeper, outcome.saved, time);
  else if (operation.type === "begin-seed") keeper.isSeeding = true;
  else if (operation.type === "commit" && operation.to === "copy") onAppended(keeper, operation.writes, time);
  return synced;
}

function onRead(keeper: Keeper, bytes: Uint8Array, next: string | null): CopyMessage {
  const read = required(keeper.reading, "a page was loaded that nobody reads");
  keeper.reading = next === null ? null : { ...read, query: { ...read.query, after: next } };
  return read.type === "read" ? { type: "page", bytes, next } : { type: "digest", digest: sha256Hex(bytes) };
}

function onOpened(keeper: Keeper, saved: SavedState | null, time: Reading): void {
  [keeper.isOpen, keeper.isSeeding, keeper.head] = [true, false, null];
  keeper.records.clear();
  keeper.holders.clear();
  if (saved?.log === undefined) return;
  keeper.head = { position: saved.log.position, history: saved.settings.get(settingNames.copyHistory) ?? "" };
  setUpTo(keeper, saved.log.position.wallMs, time);
  keeper.tokens = saved.settings.get(settingNames.tokens) ?? "[]";
  for (const { record } of saved.envoys) indexRecord(keeper, record);
}

function onAppended(keeper: Keeper, writes: readonly Write[], time: Reading): void {
  let history = keeper.head?.history ?? "";
  for (const write of writes) {
    if (write.type === "envoy") indexRecord(keeper, write.record);
    else if (write.type === "setting" && write.name === settingNames.copyHistory) history = write.value;
    else if (write.type === "setting" && write.name === settingNames.tokens) keeper.tokens = write.value;
    else if (write.type === "log") keeper.head = { position: write.entry.position, history };
  }
  setUpTo(keeper, keeper.head?.position.wallMs ?? 0, time);
}

/** A stamp of the primary may lie ahead of this server's clock, but the copy is current at most up to now. */
function setUpTo(keeper: Keeper, upToMs: number, { now, wallMs }: Reading): void {
  keeper.upToMs = upToMs;
  keeper.upToAt = micros(now - ofMs(Math.max(0, wallMs - upToMs)));
}

function indexRecord({ records, holders }: Keeper, record: EnvoyRecord): void {
  const known = holders.get(record.hostname) ?? [];
  if (!known.includes(record.envoy)) holders.set(record.hostname, [...known, record.envoy]);
  records.set(record.envoy, record);
}

/** The records in the copy that have one of these keys, currently have this hostname, or came by this token. */
export function copiedRecords(
  { records, holders }: Keeper,
  { envoys, hostname, token }: CopiedEnvoysQuery,
): EnvoyRecord[] {
  if (token !== undefined) return [...records.values()].filter((record) => cameBy(record, token));
  const named = (hostname === null ? undefined : holders.get(hostname)) ?? [];
  const keys = new Set([...envoys, ...named.filter((envoy) => records.get(envoy)?.hostname === hostname)]);
  return [...keys].flatMap((envoy) => records.get(envoy) ?? []);
}

export function keptStatus(primary: BoltId, { head, upToMs, upToAt, isSeeding, bytes, problem }: Keeper): KeptStatus {
  const whole =
    head === null ? null : { position: head.position.number, upToMs, sync: parseHistory(head.history).sync };
  return { primary, whole, upToAt, isSeeding, bytes, problem };
}
