/**
 * The report in which a bolt says how far its own machines have come in a rollout. It is signed, so any bolt may pass it
 * on, and the bolt's next one replaces it. Waves are counted from 0 here.
 */
import { decodeWhole, Writer, type Malformed, type Reader } from "../kernel/bytes.ts";
import { boltIdOf, envoyIdOf, rowIdOf, type BoltId, type EnvoyId, type RowId } from "../kernel/id.ts";
import type { Hostname } from "../pattern/hostname.ts";
import { planLimits } from "../policy/plan.ts";
import { readHostname, readShortKey } from "../roster/rollout-rows.ts";
import { type MissingMachines, canaryStates, type CanaryState, type WaveCounts } from "./rollouts.ts";
import type { RolesReport } from "./rollout-roles.ts";

export const reportDomain = "vigo.rollout-report.1";

/** `bytes` bounds the reports of one message together. */
export const reportLimits = {
  gone: 1_200,
  asked: 256,
  answers: 1_024,
  troubledKeys: 1_024,
  overdue: 3,
  reports: 64,
  bytes: 49_152,
} as const;

export interface ReportedWave extends WaveCounts {
  /** The machines with a trouble that no resume has excused. */
  readonly troubled: number;
}

export interface Progress {
  /** The POLICY row of the candidate. Its number would not do: concurrent publishes share one. */
  readonly of: RowId;
  /** How many waves have passed at this bolt. It falls only while a machine that was tolerated, or has reverted, bakes again. */
  readonly passed: number;
  /** The bolts that it takes for gone, by `shortKey`. */
  readonly gone: readonly string[];
  /** For how many waves no machine of those is missing, and none bakes here. */
  readonly settled: number;
  readonly waves: readonly ReportedWave[];
  /** Its troubled machines, by `shortKey`, of the waves that tolerate any; the latest wave first. */
  readonly troubledKeys?: readonly { readonly wave: number; readonly key: string }[];
  /** Its machines that the version changes, and that have not been given it. */
  readonly keeping: number;
  /** Set while a freeze that came after the publish keeps machines whose turn has come from it. */
  readonly isFrozen?: true;
  /** Set while it stands still because the end of a halt, or a skip, came from a bolt that it does not accept. */
  readonly ignoresOrder?: true;
  /** Those that it knows something of, by their index in the STAGE row. A substitute answers for a lost one. */
  readonly canaries: readonly { readonly at: number; readonly state: CanaryState }[];
  /** The first of its machines that check in, and whose run of the candidate is overdue. */
  readonly overdue: readonly Hostname[];
  /** Machines that it answers for, and that have left it. */
  readonly asked: readonly EnvoyId[];
  /**
   * Machines that other bolts ask for and that it serves, by `shortKey`: those that still bake, and the others. One that
   * bakes and that nobody asks for was hurt by an earlier version, and goes first.
   */
  readonly baking: readonly string[];
  readonly judged: readonly string[];
}

export interface Report extends Progress {
  readonly bolt: BoltId;
  readonly incarnation: number;
  readonly number: number;
}

/** The wire lets it in only if the bolt that it names has signed it. */
export interface SignedReport {
  readonly payload: Uint8Array;
  readonly signature: Uint8Array;
}

/** Hands over reports, and asks for the newest ones of the bolts in `wanted`. */
export interface ReportsRequest {
  readonly type: "rollout-reports";
  readonly reports: readonly SignedReport[];
  readonly wanted: readonly BoltId[];
  readonly roles?: RolesReport;
}

export interface ReportsReply {
  readonly type: "rollout-reports";
  readonly reports: readonly SignedReport[];
  /** Whether policies that the caller publishes apply at the called bolt. */
  readonly acceptsCaller: boolean;
  /** The called bolt serves no unfinished version, so its last report will not change. */
  readonly isIdle?: true;
  /** The called bolt cannot write, or lacks a file. No report can say so, since signing one takes a write. */
  readonly isBlocked?: true;
  /** Source files are on their way to the called bolt, or to machines that its wave waits for. */
  readonly isFetching?: true;
  readonly roles?: RolesReport;
}

/** Asks for the machines of the called bolt that a finished rollout has left out. */
export interface MissingRequest {
  readonly type: "rollout-missing";
  readonly of: RowId;
}

export interface MissingReply {
  readonly type: "rollout-missing";
  /** Null if the called bolt has not followed that rollout. */
  readonly list: MissingMachines | null;
}

export function encodeReport(report: Report): Uint8Array {
  const writer = new Writer().hex(report.bolt).varint(report.incarnation).varint(report.number).hex(report.of);
  writer.varint(report.passed).varint(report.settled).varint(report.keeping);
  writer.list(report.waves, (to, { given, applied, healthy, failed, silent, off, failingBefore, troubled }) => {
    for (const count of [given, applied, healthy, failed, silent, off, failingBefore, troubled]) to.varint(count);
  });
  writer.list(report.canaries, (to, { at, state }) => to.varint(at).byte(canaryStates.indexOf(state)));
  for (const keys of [report.gone, report.asked, report.baking, report.judged])
    writer.list(keys, (to, key) => to.hex(key));
  writer.list(report.overdue, (to, hostname) => to.text(hostname));
  const { isFrozen = false, ignoresOrder = false, troubledKeys = [] } = report;
  const paused = report.waves.map((wave) => wave.paused ?? 0);
  const hasMore = ignoresOrder || troubledKeys.length > 0;
  if (hasMore || isFrozen || paused.some((count) => count > 0))
    writer.byte(Number(isFrozen)).list(paused, (to, count) => to.varint(count));
  if (hasMore) writer.byte(Number(ignoresOrder));
  if (troubledKeys.length > 0) writer.list(troubledKeys, (to, { wave, key }) => to.varint(wave).hex(key));
  return writer.finish();
}

export function decodeReport(payload: Uint8Array): Report | Malformed {
  return decodeWhole(payload, (reader) => withEnd(readReport(reader), reader));
}

/** The parts about freezes and holds, ignored orders and troubled machines come last. A report ends after the last that it needs. */
function withEnd(report: Report, reader: Reader): Report {
  if (reader.left() === 0) return report;
  const isFrozen = reader.flag();
  const counts = reader.list(planLimits.waves, (from) => from.varint());
  const waves = report.waves.map((wave, at) => ({
    ...wave,
    ...((counts[at] ?? 0) > 0 && { paused: counts[at] ?? 0 }),
  }));
  const ignoresOrder = reader.left() > 0 && reader.flag();
  const troubledKeys =
    reader.left() > 0 &&
    reader.list(reportLimits.troubledKeys, (from) => ({ wave: from.varint(), key: readShortKey(from) }));
  return {
    ...report,
    waves,
    ...(isFrozen && { isFrozen }),
    ...(ignoresOrder && { ignoresOrder }),
    ...(troubledKeys !== false && { troubledKeys }),
  };
}

function readReport(reader: Reader): Report {
  return {
    bolt: boltIdOf(reader.fixed(32)),
    incarnation: reader.varint(),
    number: reader.varint(),
    of: rowIdOf(reader.fixed(32)),
    passed: reader.varint(),
    settled: reader.varint(),
    keeping: reader.varint(),
    waves: reader.list(planLimits.waves, (from) => ({
      given: from.varint(),
      applied: from.varint(),
      healthy: from.varint(),
      failed: from.varint(),
      silent: from.varint(),
      off: from.varint(),
      failingBefore: from.varint(),
      troubled: from.varint(),
    })),
    canaries: reader.list(planLimits.canaries, (from) => ({ at: from.varint(), state: from.oneOf(canaryStates) })),
    gone: reader.list(reportLimits.gone, readShortKey),
    asked: reader.list(reportLimits.asked, (from) => envoyIdOf(from.fixed(32))),
    baking: reader.list(reportLimits.answers, readShortKey),
    judged: reader.list(reportLimits.answers, readShortKey),
    overdue: reader.list(reportLimits.overdue, readHostname),
  };
}
