/**
 * Checks the grace of a license (P6; docs/operating/licenses.md). It begins when the limit is reached and lasts 14
 * days, also over a restart. It begins anew after the count has been below 90% of the limit, and only then.
 */
import type { LicenseReport } from "../../../src/core/protocol/license.ts";
import type { SimProcess } from "../../world/process.ts";
import type { Judge, Scene } from "../judge.ts";
import { mayHaveForgotten } from "./ground-truth.ts";
import { dayMs, graceMs, mostSeats } from "./license-terms.ts";

/** A bolt counts once a minute, by a clock that may run slow. */
const countedUs = 75_000_000;

/** What is known of one server. */
interface Grace {
  readonly life: string;
  readonly genesis: string | null;
  /** The end that it has shown, until it has had a reason to drop that. */
  endMs: number | null;
  /** The last end that it has shown, and whether it has had to drop that. */
  former: { readonly endMs: number; isDropped: boolean } | null;
  /** When it was last seen with 90% of its seats taken, and last seen without a grace that has yet to begin. */
  highUs: number;
  settledUs: number;
}

export function graceJudge(scene: Scene): Judge {
  const graces = new Map<SimProcess, Grace>();
  const hasHad = (kind: RegExp, at: SimProcess): boolean =>
    scene.history.events.some((one) => "fault" in one && "bolt" in one && kind.test(one.fault) && one.bolt === at.name);

  /** The times begin anew with each start and pause. The end outlasts these, unless the disk has let the bolt down. */
  function graceOf(server: SimProcess, nowUs: number): Grace {
    const known = graces.get(server);
    const life = `${server.epoch()} ${server.pauses}`;
    if (known?.life === life) return known;
    const genesis = server.genesis();
    const isKept =
      known?.genesis === genesis && !mayHaveForgotten(scene, server, 0) && !hasHad(/disk|crash-at/u, server);
    const kept = isKept ? known : { endMs: null, former: null };
    const grace = { ...kept, life, genesis, highUs: nowUs, settledUs: nowUs };
    graces.set(server, grace);
    return grace;
  }

  function look(server: SimProcess): void {
    const report = server.license();
    if (report === null) return;
    const { nowUs } = scene.world.loop;
    const grace = graceOf(server, nowUs);
    // A bolt that cannot count, or cannot store the result, owes nothing.
    if (server.isSlow() || server.isResuming || server.outline()?.storeFailed !== null)
      grace.highUs = grace.settledUs = nowUs;
    const wrong = follow(grace, report, nowUs);
    const isBeforeRun = (ms: number): boolean => scene.world.processes.every(({ clock }) => ms < clock.wallMs(0));
    const isEarly =
      grace.endMs !== null &&
      isBeforeRun(grace.endMs - graceMs) &&
      scene.judges("P6 no clock was set before an early grace", !scene.struck.excuses("clock", scene.world.processes));
    if (wrong !== null || isEarly) scene.fail("P6", server, wrong ?? "gives its license less than 14 days of grace");
  }

  return {
    check: () => scene.world.processes.forEach(look),
    // The count may be low only for the moment at which the bolt takes it.
    onInput(server, { type }) {
      if (type === "due" && (graces.get(server)?.endMs ?? null) !== null) look(server);
    },
  };
}

/** Takes in what `license explain` says, and returns what is wrong with it. */
function follow(grace: Grace, report: LicenseReport, nowUs: number): string | null {
  const { nodes, expiresMs, stage, nowMs, blockedAtMs } = report;
  const seats = report.counted + report.expected;
  const isLow = 10 * seats < 9 * nodes;
  if (!isLow) grace.highUs = nowUs;
  else if (grace.former !== null && nowUs - grace.highUs > countedUs) grace.former.isDropped = true;
  // A beginning that lies ahead came from a wrong clock.
  if (isLow || (grace.endMs ?? 0) - graceMs > nowMs + dayMs) grace.endMs = null;
  const isFull = seats >= nodes && seats < mostSeats(report) && nowMs < (expiresMs ?? 0);
  const hasBegun = blockedAtMs !== nowMs + graceMs;
  if (!isFull || hasBegun) grace.settledUs = nowUs;
  if (!isFull) return null;
  if (blockedAtMs === null || (stage === "grace") !== nowMs < blockedAtMs)
    return `is ${stage} against the end of its grace`;
  if (grace.endMs !== null && grace.endMs !== blockedAtMs) return "moves the end of its grace, and was never below 90%";
  if (!hasBegun) return nowUs - grace.settledUs > countedUs ? "is at its limit, and its grace does not begin" : null;
  if (grace.former?.isDropped === true && grace.former.endMs === blockedAtMs)
    return "goes on with its former grace, although it was below 90% for more than a minute";
  if (blockedAtMs - graceMs <= nowMs + dayMs) grace.endMs = blockedAtMs;
  grace.former = { endMs: blockedAtMs, isDropped: false };
  return null;
}
