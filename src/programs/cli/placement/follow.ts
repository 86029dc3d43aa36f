/**
 * Waits for a drain, a switchover or a rebalance. The bolts do the work, and decide which machines a move waits for. A
 * wait returns only if all of those have arrived, and otherwise throws `Refused`:
 *
 *   --timeout has passed                                    TIMEOUT
 *   it was interrupted, or has seen no progress for long    DRAIN_UNDER_WAY
 *   somebody has paused or ended the move                   DRAIN_STOPPED
 */
import { Refused } from "../../../adapters/os/refused.ts";
import { countText } from "../../../adapters/wording/amount-text.ts";
import { awaitedIn } from "../../../core/protocol/moves.ts";
import type { MovesJson } from "../../admin-api/verbs/placement.ts";
import { isServerAway, watch } from "../actions.ts";
import { refusalIn, type Answer, type Session } from "../session.ts";
import { isMarkedIn } from "./back-in-service.ts";

export interface Move {
  /** Follows "The": `drain of west`. */
  readonly title: string;
  /** How to see more of it. */
  readonly next: string;
  /** The commands of a pair speak of machines, and their --timeout is the longest time without progress. */
  readonly isOfPair?: true;
}

interface Progress {
  readonly state: "moving" | "done" | "paused" | "ended";
  /** The machines that have yet to go or to arrive. */
  readonly open: number;
  readonly stragglers: MovesJson["stragglers"];
  /** The names of the bolts that do not know yet that a drained bolt is empty. */
  readonly unaware?: readonly string[];
}

/** After this time without progress, a wait says once what it is waiting for. */
const explainAfterMs = 30_000;
/** The time for all bolts to hear of the end of a drain: four heartbeats. */
const newsMs = 120_000;

async function follow(session: Session, move: Move, look: () => Promise<Progress>): Promise<void> {
  const { host, timeoutMs, options } = session;
  let last: Progress | undefined;
  let least = Infinity;
  let progressMs = host.nowMs();
  let isExplained = options.quiet;
  const read = async (): Promise<void> => {
    last = await look();
    if (last.open < least) [least, progressMs] = [last.open, host.nowMs()];
    if (isExplained || last.state !== "moving" || host.nowMs() - progressMs < explainAfterMs) return;
    isExplained = true;
    const named = namedIn(last);
    // The session holds its notes back during a wait.
    host.err(
      `Still waiting: ${openText(move, last)}${named && ` (${named})`}. The move goes on if you stop waiting.\n`,
    );
  };
  const isStuck = (): boolean => {
    const patienceMs = move.isOfPair ? timeoutMs : last?.unaware === undefined ? Infinity : newsMs;
    return host.nowMs() - progressMs >= patienceMs;
  };
  const isOver = (): boolean => (last !== undefined && last.state !== "moving") || isStuck();
  const ended = await watch(session, read, { isShown: options.watch, isOver, isUntimed: move.isOfPair === true });
  if (last?.state === "done") return;
  const named = namedIn(last);
  const rest = { ...(named !== "" && { value: named }), next: move.next };
  if (last !== undefined && last.state !== "moving") {
    const message = `The ${move.title} was ${last.state}, and ${openText(move, last)}.`;
    throw new Refused({ code: "DRAIN_STOPPED", message, ...rest });
  }
  const message = `The ${move.title} continues in the background, and ${openText(move, last)}.`;
  throw new Refused({ code: ended === "timed out" ? "TIMEOUT" : "DRAIN_UNDER_WAY", message, ...rest });
}

function openText({ isOfPair }: Move, progress: Progress | undefined): string {
  const noun = isOfPair ? "machine" : "envoy";
  if (progress === undefined) return `some ${noun}s have yet to move`;
  const { open, unaware } = progress;
  if (unaware !== undefined) return `the news that it is complete has yet to reach ${unaware.join(", ")}`;
  return `${countText(open, noun)} ${open === 1 ? "has" : "have"} yet to move`;
}

function namedIn(progress: Progress | undefined): string {
  const named = progress?.stragglers.slice(0, 5) ?? [];
  return named.map(({ hostname, why }) => `${hostname} (${why})`).join(", ");
}

/** Waits until the bolt can be switched off, and returns its last report. `show` prints each one. */
export async function followDrain(
  session: Session,
  bolt: string,
  move: Move,
  show: (report: MovesJson) => Promise<void> | void = () => {},
): Promise<MovesJson | undefined> {
  let last: MovesJson | undefined;
  await follow(session, move, async () => {
    const { report } = await session.ask("drain-status", { bolt });
    last = report;
    await show(report);
    const counts = { open: report.left + awaitedIn(report), stragglers: report.stragglers };
    if (report.state === "draining") return { ...counts, state: "moving" };
    if (report.state !== "drained") return { ...counts, state: report.state === "paused" ? "paused" : "ended" };
    const unaware = await unawareOfDrain(session, bolt);
    return unaware.length === 0 ? { ...counts, state: "done" } : { ...counts, state: "moving", unaware };
  });
  return last;
}

/** The names of the other bolts that answer, and would miss this drained one if it went off now. */
export async function unawareOfDrain(session: Session, drained: string): Promise<string[]> {
  const { views } = await session.ask("views", {}).catch((caught: unknown) => {
    // The bolt is drained, whatever becomes of this question. Only an error that passes is worth another try.
    if (refusalIn(caught).retryAfterS !== undefined || isServerAway(caught)) throw caught;
    return { views: [] };
  });
  const others = views.filter(({ bolt, sight }) => bolt !== drained && sight !== null);
  const unaware = others.filter(
    (one) => !isMarkedIn([one], drained, "draining") || one.sight?.occupied?.includes(drained),
  );
  return unaware.map(({ name }) => name);
}

export type Rebalance = Pick<Answer<"rebalance">, "bolts" | "complete">;

interface RebalanceWait extends Move {
  /** Only the machines that belong to this bolt count. */
  readonly to?: string;
  /** Whether the wait fails if this bolt does not take part; by default each is needed. */
  readonly isNeeded?: (part: Rebalance["bolts"][number]) => boolean;
  readonly show?: (answer: Rebalance) => Promise<void>;
}

/** Waits until the bolts that have taken the order move no envoys any more. */
export async function followRebalance(session: Session, ordered: Rebalance, wait: RebalanceWait): Promise<void> {
  const refusing = new Set(ordered.bolts.flatMap(({ bolt, report }) => (report === null ? bolt : [])));
  let last = ordered;
  await follow(session, wait, async () => {
    last = await session.ask("rebalance-status", {});
    await wait.show?.(last);
    const reports = last.bolts.flatMap(({ bolt, report }) => (refusing.has(bolt) ? [] : (report ?? [])));
    const left = plannedIn(reports, wait.to);
    const underway = reports.reduce((sum, report) => sum + awaitedIn(report), 0);
    const isMoving = underway > 0 || reports.some(({ state }) => state === "rebalancing");
    const stragglers = reports.flatMap((report) => report.stragglers);
    return { state: isMoving ? "moving" : left > 0 ? "ended" : "done", open: left + underway, stragglers };
  });
  requireParts(last, wait.isNeeded);
  // A bolt that has refused the order still answers for its status.
  const isIdle = (bolt: string): boolean => last.bolts.some((one) => one.bolt === bolt && one.report?.left === 0);
  requireParts(ordered, (part) => !isIdle(part.bolt) && wait.isNeeded?.(part) !== false);
  requireAccepted(last, wait.to);
}

/** How many envoys have yet to go: all, or those for this bolt. */
export function plannedIn(reports: readonly MovesJson[], to?: string): number {
  if (to === undefined) return reports.reduce((sum, { left }) => sum + left, 0);
  return reports.flatMap(({ plan }) => plan).reduce((sum, share) => sum + (share.to === to ? share.envoys : 0), 0);
}

/** Throws `Refused` if a bolt that is needed did not answer, or has refused. */
export function requireParts({ bolts }: Rebalance, isNeeded: RebalanceWait["isNeeded"] = () => true): void {
  const names = bolts
    .filter((one) => one.missing !== null && isNeeded(one))
    .map((one) => `${one.name} (${one.missing})`);
  if (names.length === 0) return;
  const message = `${countText(names.length, "bolt")} did not take part.`;
  throw new Refused({ code: "ANSWERS_MISSING", message, value: names.join(", "), next: "vigocli spanner status" });
}

/** Throws `Refused` if a bolt keeps envoys because of its `policy.accept`: any, or those that belong to this bolt. */
export function requireAccepted({ bolts }: Rebalance, to?: string): void {
  const keeps = ({ barred, stragglers }: MovesJson): boolean => {
    if (to !== undefined) return barred?.includes(to) === true;
    // For 0.7.0, which names only the envoys.
    return barred !== undefined || stragglers.some(({ why }) => why === "BOLT_NOT_ACCEPTED");
  };
  const names = bolts.flatMap(({ name, report }) => (report !== null && keeps(report) ? name : [])).join(", ");
  if (names === "") return;
  throw new Refused({
    code: "ENVOYS_MISPLACED",
    message: `Some envoys stay on ${names}, whose policy.accept leaves out the bolt where they belong.`,
    next: "vigocli envoys list --misplaced",
  });
}
