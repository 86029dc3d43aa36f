/**
 * Carries out `audit verify`, which finds out whether any bolt's journal was shortened or rewritten (JO-9). The asked
 * bolt computes every hash itself, and trusts no bolt about its own journal.
 *
 * It first collects the testimonies of all members: the heads (newest entries) of other bolts' journals that they hold
 * as witnesses. It then reads each journal, checks its hash chain and compares it with those heads. A fault that is
 * found is called a break. For a bolt that is no member or counts as dead, it reads what a keeper has of the journal.
 */
import { required } from "../../../kernel/assert.ts";
import { compareText } from "../../../kernel/collections.ts";
import type { BoltId } from "../../../kernel/id.ts";
import { entriesAfter, entryOf, faultAfter } from "../../../protocol/journal-chain.ts";
import {
  emptyHead,
  journalLimits,
  type JournalHead,
  type JournalQuery,
  type JournalRecord,
  type JournalRequest,
  type JournalVerdict,
} from "../../../protocol/journal.ts";
import type { PeerReply } from "../../../protocol/peer.ts";
import type { CallId, World } from "../../context.ts";
import { whyMissing, type MemberReply } from "../../gather.ts";
import { isMemberKey } from "../keepers.ts";
import {
  askNextSource,
  askSource,
  byServer,
  copyOf,
  keptSource,
  liveSource,
  readSources,
  sourceAt,
  surveyOf,
  whySilent,
} from "./sources.ts";
import {
  boltName,
  chosenBolts,
  type ChainCheck,
  type JournalContext,
  type JournalState,
  type Source,
  type Survey,
  type Verification,
} from "./state.ts";
import { setAlarm } from "./alarms.ts";
import { isGivenUp } from "../../who-counts.ts";

/** The most breaks that are reported for one journal. */
const breaksMax = 10;

/** The check of one journal. Breaks before `sinceMs` are ignored. */
interface Checking {
  readonly check: ChainCheck;
  readonly sinceMs: number;
  readonly nowMs: number;
}

export function verifyJournals(
  call: CallId,
  { bolt, sinceMs }: Extract<JournalRequest, { type: "journal-verify" }>,
  own: PeerReply,
  ctx: JournalContext,
): void {
  const bolts = chosenBolts(bolt, ctx.world);
  if (!bolts.ok) return ctx.refuse(call, bolts.refusal);
  const asked = { type: "testimonies", bolts: bolts.value, sinceMs: sinceMs ?? 0, isNamed: bolt !== null } as const;
  ctx.gather(call, { kind: "chains", request: { type: "testimonies" }, own }, asked);
}

/** Starts to read the journals, once the members have replied with their testimonies. */
export function readChains(
  state: JournalState,
  call: CallId,
  asked: Pick<Verification, "bolts" | "sinceMs" | "isNamed">,
  replies: readonly MemberReply[],
  ctx: JournalContext,
): void {
  const { world } = ctx;
  const survey = surveyOf(replies);
  const sources = asked.bolts.flatMap((bolt) => {
    const isOut = isGivenUp(bolt, world) || !isMemberKey(bolt, world);
    return liveSource(bolt, survey) ?? (isOut ? keptSource(bolt, survey) : null) ?? [];
  });
  const checks = new Map(sources.map((source) => [source.bolt, newCheck(source, survey, asked.sinceMs, world)]));
  const hasAllTestimonies = replies.every(({ bolt, reply }) => {
    return reply?.type === "testimonies" || (isGivenUp(bolt, world) && checks.has(bolt));
  });
  const unread = byServer(sources);
  readSources(state, call, { ...asked, type: "chains", survey, unread, hasAllTestimonies, checks }, firstPage, ctx);
}

function firstPage(): JournalQuery {
  return entriesAfter(0);
}

function newCheck(source: Source, survey: Survey, sinceMs: number, world: World): ChainCheck {
  const testimonies = (survey.testimonies.get(source.bolt) ?? [])
    .map(({ bolt, head, broken, by }) => ({ bolt, head, broken, witness: boltName(world, by) }))
    .sort((a, b) => compareText(a.witness, b.witness));
  const seen = testimonies.flatMap(({ broken, witness }) => (broken === null ? [] : [{ ...broken, witness }]));
  const breaks = seen.filter(({ wallMs }) => wallMs >= sinceMs).slice(0, breaksMax);
  const unread = { ended: null, head: null, last: emptyHead, entries: 0, undated: null };
  return { ...unread, source, testimonies, witnesses: [], breaks };
}

/** A break in a replica gets the time of that replica, so that `--since` can pass over what nobody can mend. */
function checkingOf(check: ChainCheck, sinceMs: number, { wallMs }: World): Checking {
  return { check, sinceMs, nowMs: check.source.replica?.asOfMs ?? wallMs };
}

/** Checks one page of a journal; true when its server is asked for more. */
export function checkPage(
  state: JournalState,
  call: CallId,
  verification: Verification,
  answered: MemberReply,
  ctx: JournalContext,
): boolean {
  const source = sourceAt(verification, answered.bolt);
  const check = required(verification.checks.get(source.bolt), "a journal was read that nobody asked for");
  const { reply } = answered;
  if (reply?.type === "journal" && checkRecords(checkingOf(check, verification.sinceMs, ctx.world), reply)) {
    askSource(state, call, source, entriesAfter(check.last.seq), ctx);
    return true;
  }
  check.ended = answered;
  return askNextSource(state, call, verification, answered, firstPage, ctx);
}

/** True if the journal goes on after this page. */
function checkRecords(checking: Checking, page: Extract<PeerReply, { type: "journal" }>): boolean {
  const { check } = checking;
  const before = check.last.seq;
  const head = check.head ?? beginCheck(checking, page.head);
  for (const record of page.records)
    if (record.seq > check.last.seq && record.seq <= head.seq) checkRecord(checking, record);
  // A lying bolt cannot keep the reading going: each page must advance, and the range is at most what a journal keeps.
  const goesOn = page.more && check.last.seq !== before && check.last.seq !== head.seq;
  if (!goesOn) endCheck(checking, head);
  return goesOn;
}

/**
 * Fixes the head at which the check ends, and starts it at the oldest entry that a journal must keep. A witness that
 * has seen a later entry than this head shows that the journal was shortened.
 */
function beginCheck(checking: Checking, head: JournalHead): JournalHead {
  const { check, nowMs } = checking;
  check.head = head;
  if (head.seq > journalLimits.kept) check.last = { seq: head.seq - journalLimits.kept, hash: null };
  const { replica } = check.source;
  if (replica !== null && replica.from - 1 > check.last.seq) check.last = { seq: replica.from - 1, hash: null };
  // What a replica lacks is missing, and no sign of tampering.
  if (replica !== null) return head;
  for (const {
    head: { seq },
    witness,
  } of check.testimonies) {
    if (seq > head.seq) addBreak(checking, { fault: "shortened", seq, wallMs: nowMs, witness });
  }
  return head;
}

/** Checks that an entry continues the chain, and that it has the hash that witnesses hold for its number. */
function checkRecord(checking: Checking, record: JournalRecord): void {
  const { check, nowMs } = checking;
  const { seq, hash, wallMs } = record;
  const fault = faultAfter(check.last, record);
  check.undated ??= fault;
  // The entry behind a gap may be sound, and the newest one.
  if (fault === null || (fault.fault === "gap" && entryOf(record) !== null)) dateFault(checking, wallMs);
  for (const { head, witness } of check.testimonies) {
    if (head.seq !== seq) continue;
    if (head.hash === hash) check.witnesses.push({ name: witness, seq });
    else addBreak(checking, { fault: "rewritten", seq, wallMs: nowMs, witness });
  }
  check.last = { seq, hash };
  check.entries++;
}

/** Ends the check: the last entry read must be the head that the bolt announced. */
function endCheck(checking: Checking, { seq, hash }: JournalHead): void {
  const { check, nowMs } = checking;
  if (check.last.seq < seq) check.undated ??= { fault: "shortened", seq };
  else if (check.last.hash !== hash) check.undated ??= { fault: "rewritten", seq };
  dateFault(checking, nowMs);
}

/**
 * Records a pending fault as a break at this time. The time in a faulty entry cannot be trusted, so a fault waits in
 * `undated` for the next valid entry, or for the end of the check.
 */
function dateFault(checking: Checking, wallMs: number): void {
  const { undated } = checking.check;
  if (undated !== null) addBreak(checking, { ...undated, wallMs, witness: null });
  checking.check.undated = null;
}

function addBreak({ check, sinceMs }: Checking, found: ChainCheck["breaks"][number]): void {
  if (found.wallMs >= sinceMs && check.breaks.length < breaksMax) check.breaks.push(found);
}

export function answerVerdicts(
  room: JournalState,
  call: CallId,
  verification: Verification,
  ctx: JournalContext,
): void {
  const { world } = ctx;
  const { bolts, checks, survey, sinceMs, isNamed } = verification;
  const isPresent = (bolt: BoltId): boolean => bolt === world.self || isMemberKey(bolt, world);
  const isAskedFor = (bolt: BoltId): boolean => isPresent(bolt) || (isNamed && bolts.length === 1);
  // A silent witness may be the only one that knows of a break, unless the operator passes over that anyway.
  const mayEndAlarms = verification.hasAllTestimonies || sinceMs > 0;
  const journals = bolts
    .filter((bolt) => checks.has(bolt) || isAskedFor(bolt))
    .map((bolt) => {
      const check = checks.get(bolt) ?? newCheck({ bolt, server: bolt, replica: null }, survey, sinceMs, world);
      const verdict = verdictOn(checkingOf(check, sinceMs, world), survey, world);
      if (verdict.state === "broken") setAlarm(room, bolt, true, ctx);
      else if (verdict.state !== "missing" && mayEndAlarms) setAlarm(room, bolt, false, ctx);
      return verdict;
    });
  journals.sort((a, b) => compareText(a.name, b.name));
  const copies = bolts.flatMap((bolt) => {
    const { source = null, ended = null } = checks.get(bolt) ?? {};
    if (source !== null && source.replica !== null && ended?.reply?.type === "journal")
      return [copyOf(bolt, source, survey, world)];
    return isPresent(bolt) ? [] : [copyOf(bolt, null, survey, world)];
  });
  const intact = journals.every(({ state }) => state !== "broken");
  const complete = verification.hasAllTestimonies && journals.every(({ why }) => why === null);
  ctx.respond(call, { type: "journal-verified", intact, complete, journals, copies });
}

function verdictOn(checking: Checking, survey: Survey, world: World): JournalVerdict {
  const { check } = checking;
  const { ended, source } = check;
  const { bolt } = source;
  dateFault(checking, checking.nowMs);
  const { head, entries, witnesses, breaks } = check;
  const isRead = ended?.reply?.type === "journal";
  const why = isRead ? null : ended === null ? whySilent(bolt, survey) : whyMissing(ended);
  const state = breaks.length > 0 ? "broken" : why === null ? "intact" : "missing";
  return { bolt, name: boltName(world, bolt), state, why, entries, head, witnesses, breaks };
}
