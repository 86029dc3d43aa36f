/**
 * Finds out whether one member has an order on its disk. A round asks for all that the member has not been seen to have,
 * with requests that bring a row, a page of the removal log or a token along. A policy and its files are not sent: the
 * member fetches them, and is asked until it has.
 *
 * The wait for a publish is a transfer (TR-111). Its progress is what the member fetches from this bolt, or reports to
 * have fetched.
 */
import type { BoltId } from "../../kernel/id.ts";
import type { Refusal } from "../../kernel/refusal.ts";
import { ofMs, toMs, type Micros } from "../../kernel/time.ts";
import { prolonged } from "../../kernel/transfer.ts";
import { fileLimits } from "../../policy/file-source.ts";
import { checkedFilesMax, type CheckedFiles, type PeerReply, type PeerRequest } from "../../protocol/peer.ts";
import type { CallOutcome, World } from "../context.ts";
import type { Asked, Question, Setback, Wait } from "./state.ts";
import type { PolicyWorld } from "../policy/world.ts";

export const callTimeout: Micros = ofMs(3_000);
/** The most requests about files in one round. */
const batchesMax = 16;
/** A request with so many digests is too small to wait behind the files on the bulk connection. */
const polledMax = 24;
/** Every so many rounds, a member that lacks a policy is asked whether it accepts this bolt's at all. */
const patientRounds = 5;
/** The refusals of a member that is overloaded, or has yet to get earlier rows or this bolt's admission. */
const passing: ReadonlySet<string> = new Set(["BUSY", "PEER_BUSY", "ROWS_WAIT", "NOT_A_MEMBER"]);

/** The requests of the next round. */
export function nextRound({ order }: Wait, asked: Asked): (readonly [Question["about"], PeerRequest])[] {
  const round: (readonly [Question["about"], PeerRequest])[] = [...asked.requests];
  // Files are fetched in the order of the policy, so the last ones tell when it is worth asking about all.
  const digests = [...asked.files.keys()].slice(asked.setback === null ? 0 : -polledMax);
  for (let at = 0; at < Math.min(digests.length, batchesMax * checkedFilesMax); at += checkedFilesMax) {
    const batch = digests.slice(at, at + checkedFilesMax);
    round.push([batch, { type: "check-files", digests: batch }]);
  }
  if (++asked.rounds % patientRounds === 0 && order.files !== undefined && asked.requests.size > 0)
    round.push(["accepts", { type: "rollout-reports", reports: [], wanted: [] }]);
  asked.setback = null;
  return round;
}

/** The first pauses are short, since a near member has a small policy within milliseconds. */
export function pauseAfter({ rounds }: Asked): Micros {
  return ofMs(Math.min(200, 5 * 2 ** rounds));
}

export function takeReply(
  wait: Wait,
  asked: Asked,
  question: Question,
  outcome: CallOutcome,
  world: PolicyWorld,
): void {
  const { about, bolt } = question;
  if (about === "accepts") return;
  const reply = outcome.ok ? outcome.reply : null;
  if (typeof about !== "number") {
    if (reply?.type === "checked-files") return takeFiles(wait, asked, bolt, about, reply, world);
  } else if (grants(reply, world)) return void asked.requests.delete(about);
  const setback: Setback =
    reply?.type === "refused" ? setbackOf(reply.refusal) : { why: reply === null ? "unreachable" : "behind" };
  if (asked.setback === null || setback.isFinal === true) asked.setback = setback;
}

/** A rival is reported once it has been fetched and compared, since it may turn out to be a mere proposal. */
function grants(reply: PeerReply | null, world: PolicyWorld): boolean {
  if (!hasSameRows(reply, world))
    return reply?.type === "accepted" || (reply?.type === "policy-page" && reply.bytes !== null);
  const conflict = world.conflict();
  return conflict === null || conflict.newest.changed !== undefined;
}

export function hasSameRows(reply: PeerReply | null, { roster }: World): boolean {
  return reply?.type === "peer-view" && reply.view.digest === roster.digest().slice(0, 32);
}

function setbackOf({ code }: Refusal): Setback {
  if (code === "PAUSE_UNKNOWN") return { why: "clock", isFinal: true };
  return { why: "behind", detail: `it answers ${code}`, isFinal: !passing.has(code) };
}

function takeFiles(
  wait: Wait,
  asked: Asked,
  bolt: BoltId,
  digests: readonly string[],
  { held, fetching, why }: CheckedFiles,
  world: World,
): void {
  // A file counts as a whole part, since even the smallest takes a round trip.
  for (const at of held) if (asked.files.delete(digests[at] ?? "")) prolong(wait, fileLimits.partBytes, world);
  for (const { digest, bytes } of fetching) advance(wait, `${bolt} reports ${digest}`, bytes, world);
  const [file] = digests.flatMap((digest) => asked.files.get(digest) ?? []);
  if (file !== undefined && asked.setback?.isFinal !== true)
    asked.setback = { why: "behind", path: file.path, detail: why === "" ? "its fetch makes no progress" : why };
}

/** A member has asked this bolt for the part of a file or a policy that begins at the byte `from`. */
export function takePartAsked(wait: Wait, bolt: BoltId, digest: string, from: number, world: World): void {
  if (wait.order.files !== undefined && wait.asked.has(bolt))
    advance(wait, `${bolt} asks ${digest}`, from + fileLimits.partBytes, world);
}

/** A fetch may go back once, as after a break. One that fails and starts over for ever must not hold the publish. */
function advance(wait: Wait, key: string, bytes: number, world: World): void {
  const before = wait.fetches.get(key) ?? { bytes: 0, hasGoneBack: false };
  if (bytes <= before.bytes && before.hasGoneBack) return;
  wait.fetches.set(key, { bytes, hasGoneBack: before.hasGoneBack || bytes < before.bytes });
  if (bytes > before.bytes) prolong(wait, bytes - before.bytes, world);
}

function prolong(wait: Wait, bytes: number, { now }: World): void {
  wait.untilMs = prolonged(wait.untilMs, bytes, toMs(now));
}
