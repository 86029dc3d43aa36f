/**
 * Carries out `audit verify`, which finds out whether any bolt's journal was shortened or rewritten (JO-9). The asked
 * bolt computes every hash itself, and trusts no bolt about its own journal.
 *
 * It first collects the testimonies of all members: the heads (newest entries) of other bolts' journals that they hold
 * as witnesses. It then reads each journal, checks its hash chain and compares it with those heads. A fault that is
 * found is called a break.
 */
import { required } from "../../kernel/assert.ts";
import { compareText } from "../../kernel/collections.ts";
import type { BoltId } from "../../kernel/id.ts";
import { entriesAfter, faultAfter } from "../../protocol/journal-chain.ts";
import {
  emptyHead,
  journalLimits,
  type JournalHead,
  type JournalRecord,
  type JournalRequest,
  type JournalVerdict,
} from "../../protocol/journal.ts";
import type { PeerReply } from "../../protocol/peer.ts";
import type { CallId } from "../context.ts";
import { whyMissing, type MemberReply } from "../gather.ts";
import {
  askForPages,
  boltName,
  chosenBolts,
  keepsNoJournal,
  type ChainCheck,
  type JournalContext,
  type JournalState,
  type Verification,
} from "./state.ts";
import { setAlarm } from "./alarms.ts";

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
  const asked = { type: "testimonies", bolts: bolts.value, sinceMs: sinceMs ?? 0 } as const;
  ctx.gather(call, { kind: "chains", request: { type: "testimonies" }, own }, asked);
}

/** Starts to read the journals, once the members have replied with their testimonies. */
export function readChains(
  call: CallId,
  { bolts, sinceMs }: { readonly bolts: readonly BoltId[]; readonly sinceMs: number },
  replies: readonly MemberReply[],
  ctx: JournalContext,
): void {
  const all = replies.flatMap(({ bolt, reply }) => {
    const others = reply?.type === "testimonies" ? reply.testimonies.filter((one) => one.bolt !== bolt) : [];
    return others.map((one) => ({ ...one, witness: boltName(ctx.world, bolt) }));
  });
  const checkOf = (bolt: BoltId): ChainCheck => {
    const testimonies = all.filter((one) => one.bolt === bolt).sort((a, b) => compareText(a.witness, b.witness));
    const seen = testimonies.flatMap(({ broken, witness }) => (broken === null ? [] : [{ ...broken, witness }]));
    const breaks = seen.filter(({ wallMs }) => wallMs >= sinceMs).slice(0, breaksMax);
    return { head: null, last: emptyHead, entries: 0, testimonies, witnesses: [], breaks, undated: null };
  };
  const checks = new Map(bolts.map((bolt) => [bolt, checkOf(bolt)]));
  const hasAllTestimonies = replies.every(({ reply }) => reply?.type === "testimonies" || keepsNoJournal(reply));
  askForPages(
    call,
    { bolts, request: () => entriesAfter(0) },
    { type: "chains", sinceMs, hasAllTestimonies, checks },
    ctx,
  );
}

/** Checks one page of a journal; true when the next is asked for. */
export function checkPage(
  call: CallId,
  { checks, sinceMs }: Verification,
  { bolt, reply }: MemberReply,
  ctx: JournalContext,
): boolean {
  const check = checks.get(bolt);
  if (check === undefined || reply?.type !== "journal") return false;
  const checking = { check, sinceMs, nowMs: ctx.world.wallMs };
  const head = check.head ?? beginCheck(checking, reply.head);
  const before = check.last.seq;
  for (const record of reply.records)
    if (record.seq > check.last.seq && record.seq <= head.seq) checkRecord(checking, record);
  // A lying bolt cannot keep the reading going: each page must advance, and the range is at most what a journal keeps.
  if (!reply.more || check.last.seq === before || check.last.seq === head.seq) {
    endCheck(checking, head);
    return false;
  }
  if (bolt === ctx.world.self) ctx.load(entriesAfter(check.last.seq), { type: "own", call });
  else ctx.askAgain(call, bolt, entriesAfter(check.last.seq));
  return true;
}

/**
 * Fixes the head at which the check ends, and starts it at the oldest entry that a journal must keep. A witness that
 * has seen a later entry than this head shows that the journal was shortened.
 */
function beginCheck(checking: Checking, head: JournalHead): JournalHead {
  const { check, nowMs } = checking;
  check.head = head;
  if (head.seq > journalLimits.kept) check.last = { seq: head.seq - journalLimits.kept, hash: null };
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
  if (fault === null) dateFault(checking, wallMs);
  else check.undated ??= fault;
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
  if (check.last.hash !== hash) check.undated ??= { fault: check.last.seq < seq ? "shortened" : "rewritten", seq };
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
  replies: readonly MemberReply[],
  ctx: JournalContext,
): void {
  const journals = replies.map((one): JournalVerdict => {
    const { bolt, reply } = one;
    const check = required(verification.checks.get(bolt), "a journal was read that nobody asked for");
    const checking = { check, sinceMs: verification.sinceMs, nowMs: ctx.world.wallMs };
    const hasNone = keepsNoJournal(reply);
    // A bolt cannot hide its journal by posing as an older release: witnesses then show it as shortened.
    if (hasNone) beginCheck(checking, emptyHead);
    dateFault(checking, checking.nowMs);
    const { head, entries, witnesses, breaks } = check;
    const why = reply?.type === "journal" || hasNone ? null : whyMissing(one);
    const state = breaks.length > 0 ? "broken" : hasNone ? "none" : why === null ? "intact" : "missing";
    if (state !== "missing") setAlarm(room, bolt, state === "broken", ctx);
    return {
      bolt,
      name: boltName(ctx.world, bolt),
      state,
      why,
      entries,
      head: hasNone ? null : head,
      witnesses,
      breaks,
    };
  });
  journals.sort((a, b) => compareText(a.name, b.name));
  const intact = journals.every(({ state }) => state !== "broken");
  const complete = verification.hasAllTestimonies && journals.every(({ why }) => why === null);
  ctx.respond(call, { type: "journal-verified", intact, complete, journals });
}
