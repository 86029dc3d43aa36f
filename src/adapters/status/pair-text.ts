/**
 * Describes a primary and its standby in words, for `peer status`, `server promote`, the checks and the pages.
 *
 * A primary sends each write to its standby, which keeps a copy of the database. Making that copy is called seeding,
 * and a finished copy is "whole". Positions count the primary's commits. With the setting `sync: one`, a write waits
 * until the standby has it; with `sync: none` it does not.
 */
import { wallText } from "../../core/kernel/time.ts";
import { ageText, countText, shortId } from "../wording/amount-text.ts";
import type { PairJson, PartnerJson, PrimaryJson, SendingJson } from "./pair-json.ts";
import type { BoltJson, StatusJson } from "./status-json.ts";

type Line = readonly [label: string, text: string];

export function boltIn({ bolts }: StatusJson, key: string | null): BoltJson | undefined {
  return bolts.find(({ id }) => id === key);
}

export function pairLines(status: StatusJson, pair: PairJson): readonly Line[] {
  const { standby, primaries } = pair;
  const own = boltIn(status, status.self);
  const serves = countText(own?.counters.envoys ?? 0, "machine");
  return [
    ["server", `${status.name} (${shortId(status.self)}), serves ${serves}${roleText(own)}`],
    ...(standby === null ? [] : [["standby", partnerText(status, standby)] as const]),
    ...(standby?.state === "paired" ? sendingLines(pair, own?.counters.envoys ?? 0) : []),
    ...primaries.flatMap((primary) => primaryLines(status, primary)),
  ];
}

export function primaryLines(status: StatusJson, primary: PrimaryJson): readonly Line[] {
  const first: Line = ["primary", partnerText(status, primary)];
  if (primary.state !== "paired") return [first];
  const asked: Line = [
    "its machines",
    `${primary.asking} could not use the primary, and have asked this server instead`,
  ];
  const { room, coming } = seatsFor(status, primary);
  const basis = isCopyUnread(status, primary)
    ? " (the primary's last count; more machines may have enrolled since)"
    : "";
  const license: Line = ["license", `room for ${countText(room, "machine")}, with ${coming} to take over${basis}`];
  // Only the check knows what the disk has done to a copy that has not stopped.
  const failed = status.findings?.find(
    ({ check, result }) => check === `copy of ${primary.name}` && result === "failed",
  );
  const kept = failed !== undefined && primary.copy?.problem === null ? failed.says : keptText(primary);
  return [first, ...(primary.asking === 0 ? [] : [asked]), ["its copy", kept], license];
}

/** Whether the copy of an unreachable primary may have machines that lists lack. They are read at a promotion. */
export function isCopyUnread(status: StatusJson, { bolt, copy }: PrimaryJson): boolean {
  const seen = boltIn(status, bolt);
  return seen?.linkUp === false && !seen.marks.includes("fenced") && (copy?.whole ?? null) !== null;
}

/** The seats that this server's own license has left, and the machines that a promotion would bring. */
export function seatsFor(status: StatusJson, { bolt }: PrimaryJson): { room: number; coming: number } {
  const envoysOf = (key: string | null): number => boltIn(status, key)?.counters.envoys ?? 0;
  const { nodes, stage } = status.licence;
  const waiting = status.unserved?.find((one) => one.bolt === bolt);
  const byHeartbeat = Math.max(0, envoysOf(bolt) - (status.adopted?.[bolt ?? ""] ?? 0));
  const coming = waiting === undefined ? byHeartbeat : waiting.counters.envoys + waiting.enrolled;
  // A license that blocks enrollments although seats are free has expired.
  const hasEnded = stage === "blocked" && status.licence.counted + (status.licence.expected ?? 0) < nodes;
  return { room: hasEnded ? 0 : Math.max(0, nodes - envoysOf(status.self)), coming };
}

export const unpairedTexts: Readonly<Record<Exclude<PartnerJson["state"], "paired">, string>> = {
  unknown: "has not joined",
  "one-sided": "has not named this server yet",
  "not-accepted": "is not in policy.accept",
  gone: "was removed",
};

/**
 * Whether the pair looks one-sided only because its first copy is still being made. Seeding shows that both servers
 * name each other, but with `sync: one` the roster rows that say so are not written until it ends.
 */
export function awaitsFirstCopy({ pair }: StatusJson, other: PartnerJson | PrimaryJson): boolean {
  const isSeeding = "copy" in other ? other.copy?.isSeeding === true : pair?.sending?.state === "seeding";
  return other.state === "one-sided" && isSeeding;
}

function partnerText(status: StatusJson, other: PartnerJson): string {
  const { name, bolt, state } = other;
  if (awaitsFirstCopy(status, other)) return `${name} has joined, and the first copy is being made`;
  if (state !== "paired") return `${name} ${unpairedTexts[state]}`;
  const seen = boltIn(status, bolt);
  // The age is shown only for a stale partner: the last beacon may be a whole interval older than the loss of the link.
  const ageMs = seen?.marks.includes("stale") === true ? seen.ageMs : null;
  const link =
    seen?.linkUp === true ? "linked" : `not linked${ageMs === null ? "" : `, last seen ${ageText(ageMs)} ago`}`;
  return `${name} (${shortId(bolt)}), ${link}, version ${seen?.version ?? "unknown"}${roleText(seen)}`;
}

function roleText(bolt: BoltJson | undefined): string {
  if (bolt?.marks.includes("fenced") === true) return "; failed over";
  return bolt?.marks.includes("draining") === true ? "; switched over" : "";
}

/** The lines on a primary. `informed` counts the envoys that are known to have the standby in their fallback list. */
function sendingLines({ sending, sync, informed }: PairJson, envoys: number): readonly Line[] {
  const others =
    informed >= envoys ? "" : `; the rest have not checked in since the standby was added or this server restarted`;
  const machines: Line = [
    "machines",
    envoys === 0 ? "none are served here" : `${informed} of ${envoys} know the standby's address${others}`,
  ];
  return sending === null ? [machines] : [["sync", syncText(sync, sending)], ["copy", sentText(sending)], machines];
}

function syncText(sync: PairJson["sync"], sending: SendingJson): string {
  const { isSynchronous, asynchronousSinceMs: sinceMs, waitingWrites } = sending;
  if (isSynchronous) return `one (every write waits for the standby); ${countText(waitingWrites, "write")} waiting now`;
  if (sync === "one") return "one (every write will wait for the standby, once it has answered for the first time)";
  return `none${sinceMs === null ? "" : ` since ${wallText(sinceMs)}`} (writes do not wait for the standby)`;
}

/** The state of the copy, as the primary sees it. */
function sentText({ state, position, acknowledged, lagMs }: SendingJson): string {
  const word = {
    unknown: "the standby has not answered",
    seeding: "being made",
    following: "complete",
    restoring: "being restored to this server",
    stopped: "stopped",
  }[state];
  const lag = lagMs === null || lagMs < 1_000 ? "" : `, lag ${ageText(lagMs)}`;
  return acknowledged === null ? word : `${word}, position ${acknowledged} of ${position}${lag}`;
}

/** The state of the copy as the standby sees it, and which writes a takeover would lose. */
export function keptText({ copy }: PrimaryJson): string {
  if (copy === null || copy.whole === null) return copy?.isSeeding === true ? "being made, not complete yet" : "none";
  const { upToMs, sync } = copy.whole;
  const missing =
    sync === "one"
      ? "It has every change that the primary confirmed, provided that the primary has had `sync: one` ever since"
      : "Later changes are missing, because the primary was set to `sync: none`";
  return `complete up to ${wallText(upToMs)}. ${missing}`;
}
