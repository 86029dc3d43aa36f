/**
 * The enrollments that this bolt has refused lately, one entry for each hostname, in memory alone (EN-120). The check-ins
 * of a removed machine count like a wait (EN-121), so that an agent which is stopped right after the removal never shows.
 *
 *   (none) --told to wait--> waiting --told so again after two minutes--> shown
 *   (none), waiting --refused--> shown
 *   waiting, shown --gets in, or does not ask for a quarter of an hour--> (none)
 */
import { envoyTakenOut, type AgentRequest } from "../../../fleet-model/agent.ts";
import { enrollmentTokenId } from "../../../fleet-model/statement.ts";
import { append, compareText } from "../../../kernel/collections.ts";
import type { EnvoyId } from "../../../kernel/id.ts";
import type { Refusal } from "../../../kernel/refusal.ts";
import { ofMs, type Micros } from "../../../kernel/time.ts";
import { hostnameLimit, isHostname } from "../../../pattern/hostname.ts";
import { newcomerLimits, type RefusedEnrollment } from "../../../protocol/newcomers.ts";
import { hasDeparted, type RosterView } from "../../../roster/view.ts";
import type { World } from "../../context.ts";
import type { FleetWorld } from "../world.ts";

export interface Attempt extends Pick<RefusedEnrollment, "hostname" | "address"> {
  readonly envoy: EnvoyId;
  /** Its token or, since a stolen bolt can sign any number of them, the issuer if that is out of the spanner. */
  readonly source: string;
}

interface Entry extends Pick<Attempt, "envoy" | "source"> {
  readonly refused: RefusedEnrollment;
  readonly isShown: boolean;
  readonly firstAt: Micros;
  readonly lastAt: Micros;
}

interface Rejection {
  readonly type: "wait" | "refused";
  readonly refusal: Refusal;
}

/** By hostname; the one that asked longest ago comes first. */
export type RefusedEntries = Map<string, Entry>;

const waitShownAfter = ofMs(120_000);
/** Three times the longest pause of an agent that keeps trying to enroll. */
const keptFor = ofMs(900_000);

/** The source of all check-ins, so that together they get the share of one token. */
const checkIns = "check-ins";
const stillCalling: Refusal = {
  code: envoyTakenOut,
  message: "It was removed from the fleet, but its agent still runs, and keeps applying its last policy.",
  next: "on that machine, run `systemctl disable --now vigo`, or enroll it again with a valid token",
};

/** Null for a rename, and for a stranger: anybody can sign a token that no bolt of this spanner has made. */
export function attemptOf(
  { envoy, address }: Pick<Attempt, "envoy" | "address">,
  request: Extract<AgentRequest, { type: "enroll" | "check-in" }>,
  { roster }: Pick<World, "roster">,
): Attempt | null {
  const source = sourceOf(request, roster.view());
  if (source === null) return null;
  return {
    envoy,
    hostname: plainText(request.hostname, hostnameLimit).toLowerCase(),
    address: address === null ? null : plainText(address, newcomerLimits.addressCharacters),
    source,
  };
}

function sourceOf(request: Parameters<typeof attemptOf>[1], view: RosterView): string | null {
  if (request.type === "check-in") return request.isLeaving === true ? null : checkIns;
  const { issuer } = request.token.message;
  if (request.renames !== undefined || !view.byId.has(issuer)) return null;
  return hasDeparted(view, issuer) ? issuer : enrollmentTokenId(request.token);
}

/** Takes note of the answer to an attempt. Returns what `keepRefusal` does. */
export function followAnswer(
  entries: RefusedEntries,
  attempt: Attempt,
  rejection: Rejection | null,
  world: World,
): RefusedEnrollment | null {
  if (attempt.source !== checkIns) {
    if (rejection === null) forgetAdmitted(entries, attempt);
    return rejection && keepRefusal(entries, attempt, rejection, world);
  }
  // Why its successor cannot enroll matters more.
  const isFree = (entries.get(attempt.hostname)?.source ?? checkIns) === checkIns;
  if (rejection?.refusal.code !== envoyTakenOut || !isFree) return null;
  return keepRefusal(entries, attempt, { type: "wait", refusal: stillCalling }, world);
}

function plainText(text: string, most: number = newcomerLimits.textCharacters): string {
  return text.slice(0, most).replace(/[^ -~]/gu, "?");
}

/** Counts an attempt that was turned away. Returns its entry if that is news: shown now, or with another cause. */
function keepRefusal(
  entries: RefusedEntries,
  { envoy, hostname, address, source }: Attempt,
  { type, refusal }: Rejection,
  { now, wallMs, config }: World,
): RefusedEnrollment | null {
  const { code, message, next } = refusal;
  const before = entries.get(hostname);
  if (code === "BUSY" || (before === undefined && !makeRoom(entries, source))) return null;
  const firstAt = before?.firstAt ?? now;
  const shownAfter = Math.min(waitShownAfter, source === checkIns ? config.checkinUs : Infinity);
  const isShown = type === "refused" || before?.isShown === true || now - firstAt >= shownAfter;
  const refused: RefusedEnrollment = {
    hostname,
    code,
    message: plainText(message),
    next: next === undefined ? null : plainText(next),
    address,
    attempts: (before?.refused.attempts ?? 0) + 1,
    firstMs: before?.refused.firstMs ?? Math.round(wallMs),
    lastMs: Math.round(wallMs),
  };
  entries.delete(hostname);
  entries.set(hostname, { envoy, source, refused, isShown, firstAt, lastAt: now });
  return isShown && (before?.isShown !== true || before.refused.code !== code) ? refused : null;
}

/**
 * In a full list only a source with more than its share gives way. So one token cannot push out the entries of others,
 * and the machines of a large group do not push each other out before their wait has lasted.
 */
function makeRoom(entries: RefusedEntries, source: string): boolean {
  if (entries.size < newcomerLimits.refused) return true;
  const bySource = new Map<string, string[]>();
  for (const [hostname, entry] of entries) append(bySource, entry.source, hostname);
  const most = [...bySource.values()].reduce((a, b) => (b.length > a.length ? b : a));
  return most.length > (bySource.get(source)?.length ?? 0) + 1 && entries.delete(most[0] ?? "");
}

/** The machine has got in, perhaps with a new key or under another name. */
function forgetAdmitted(entries: RefusedEntries, { envoy, hostname }: Attempt): void {
  for (const [name, entry] of entries) if (name === hostname || entry.envoy === envoy) entries.delete(name);
}

/** Forgets the machines that have stopped asking, and those that have got in through another bolt. */
export function forgetSettled(entries: RefusedEntries, world: FleetWorld): void {
  const fleets = entries.size === 0 ? [] : world.machines.fleets().map(({ tree }) => tree);
  for (const [hostname, { envoy, source, lastAt }] of entries) {
    const isIn = isHostname(hostname) && fleets.some((one) => one?.get({ envoy, hostname })?.reachability === "online");
    const keptUs = Math.max(keptFor, source === checkIns ? 3 * world.config.checkinUs : 0);
    if (isIn || world.now - lastAt >= keptUs) entries.delete(hostname);
  }
}

export function shownOf(entries: RefusedEntries): RefusedEnrollment[] {
  return [...entries.values()].flatMap(({ refused, isShown }) => (isShown ? refused : []));
}

/** Makes one list of those of several bolts, the latest first. Each bolt and cause gets its turn if not all fit. */
export function mergeRefused(lists: readonly (readonly RefusedEnrollment[])[]): RefusedEnrollment[] {
  const ranked = lists.flatMap((list) =>
    list.map((one, at) => ({ one, turn: list.slice(0, at).filter(({ code }) => code === one.code).length })),
  );
  const merged = new Map<string, RefusedEnrollment>();
  for (const { one } of ranked.sort((a, b) => a.turn - b.turn)) {
    const other = merged.get(one.hostname);
    if (other !== undefined) {
      const sums = { attempts: one.attempts + other.attempts, firstMs: Math.min(one.firstMs, other.firstMs) };
      merged.set(one.hostname, { ...(one.lastMs > other.lastMs ? one : other), ...sums });
    } else if (merged.size < newcomerLimits.refused) merged.set(one.hostname, one);
  }
  return [...merged.values()].sort((a, b) => b.lastMs - a.lastMs || compareText(a.hostname, b.hostname));
}
