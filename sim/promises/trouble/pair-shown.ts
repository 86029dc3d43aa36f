/**
 * Checks a primary and its standby (P10): their link, the state and the age of the copy, and writes that wait for it.
 */
import type { Effect, Input, Ticket } from "../../../src/core/bolt/machine.ts";
import type { PrimaryReport } from "../../../src/core/protocol/pair.ts";
import { orderIn } from "../../world/orders.ts";
import type { SimProcess } from "../../world/process.ts";
import type { SimWorld } from "../../world/world.ts";
import { outcomeOf } from "../history.ts";
import { expectCheck, expectNoCheck, type Look } from "./look.ts";

/** The times of the manual, with some slack for clocks that drift. */
const lagUs = 70_000_000;
const stallUs = { least: 4_000_000, most: 8_000_000 };
/** A primary confirms an idle copy every ten seconds, and a status may be a second old. */
const confirmedUs = 13_000_000;
const tinyLogBytes = 4_096;

export class PairShown {
  /** For each server with `peers`, when each write without an outcome began, the oldest first. */
  readonly #writes = new Map<SimProcess, Map<Ticket, number>>();

  onInput(server: SimProcess, input: Input, effects: readonly Effect[], nowUs: number): void {
    if (server.config.peers === undefined) return;
    if (input.type === "start") this.#writes.set(server, new Map());
    const writes = this.#writes.get(server);
    if (input.type === "stored" || input.type === "store-failed") writes?.delete(input.ticket);
    for (const effect of effects) if (effect.type === "store") writes?.set(effect.ticket, nowUs);
  }

  judge(look: Look, world: SimWorld): void {
    const { phase, lostDatabase } = look.status;
    if (lostDatabase !== undefined || (phase !== "member" && phase !== "standalone")) return;
    judgePair(look, world);
    this.#judgeStall(look);
    judgeConflicts(look, world);
  }

  /** Writes that have waited for the standby for five seconds are shown, and only these. */
  #judgeStall(look: Look): void {
    const { server, status, environment } = look;
    const sending = status.pair?.sending ?? null;
    const writes = this.#writes.get(server);
    if (sending === null || writes === undefined) return;
    const [sinceUs = environment.nowUs] = writes.values();
    const waitedUs = environment.nowUs - sinceUs;
    const isStalled = sending.stalledSinceMs !== null;
    look.expect(!isStalled || waitedUs > stallUs.least, () => "says that writes wait for the standby, and none does");
    if (Math.min(waitedUs, environment.unchangedUs(server)) < stallUs.most || environment.wasHeldUp(server.id)) return;
    look.expect(isStalled, () => `does not say that a write has waited for the standby for ${waitedUs / 1e6} s`);
    expectCheck(look, "copy", "writes wait for the standby", "failed");
  }
}

function judgePair(look: Look, world: SimWorld): void {
  const { server, status, environment } = look;
  const { standby = null, primaries = [] } = status.pair ?? {};
  const named = server.config.peers?.standby ?? null;
  look.expect((standby === null) === (named === null), () => `shows the standby ${standby?.name}, and has ${named}`);
  const partners = [
    ...primaries.map((one) => ["primary", one] as const),
    ...(standby ? [["standby", standby] as const] : []),
  ];
  for (const [role, { name, bolt, state }] of partners) {
    const check = `${role} ${name}` as const;
    const isMissed = !status.bolts.some(({ id, linkUp, isVacant }) => id === bolt && (linkUp === true || isVacant));
    if (isMissed && (bolt === null || !environment.isNewTo(server, bolt)))
      expectCheck(look, check, `${name} cannot be reached`);
    const fellow =
      bolt === null || !environment.judgesAtRest("P10 a healthy pair is shown as healthy")
        ? null
        : environment.fellowOf(server, bolt);
    if (fellow === null || state !== "paired") continue;
    expectNoCheck(look, check);
    const canFollow = !mayHaveDiverged(look, fellow.peer) && !(role === "standby" && mayHaveOverrunLog(server));
    if (!look.judges("P10 a copy can follow", canFollow)) continue;
    expectNoCheck(look, role === "standby" ? "copy" : `copy of ${name}`);
    if (role === "standby") judgeSending(look);
  }
  for (const primary of primaries) judgeAge(look, primary);
  const keeper = standby?.state === "paired" && standby.bolt !== null ? world.byId(standby.bolt) : undefined;
  if (keeper !== undefined && environment.withKey(keeper.id).length === 1) judgeLag(look, keeper);
}

/**
 * The writes of one round trip can overrun a tiny replication log. Then a new copy is really being made (SB-8), or the
 * primary says that each attempt is overrun too.
 */
function mayHaveOverrunLog(primary: SimProcess): boolean {
  if ((primary.config.peers?.journalBytes ?? Infinity) > tinyLogBytes) return false;
  const { state, problem } = primary.status()?.pair?.sending ?? {};
  return state === "seeding" || problem?.code === "COPY_NOT_READY";
}

/** A write that the standby has not got for a minute is a warning. */
function judgeLag(look: Look, standby: SimProcess): void {
  const { server, environment, history } = look;
  const offUs = standby.isUp() && !standby.isPaused() ? 0 : environment.unchangedUs(standby);
  const spanUs = Math.min(offUs, environment.unchangedUs(server));
  if (spanUs < lagUs) return;
  const isBehind = history.requests.some((sent) => {
    const agoUs = environment.nowUs - (sent.answeredUs ?? Infinity);
    const isWritten = sent.to === server && orderIn(sent.request)?.dryRun === false && outcomeOf(sent) === "confirmed";
    return isWritten && agoUs > lagUs && environment.nowUs - sent.sentUs < spanUs;
  });
  if (isBehind) expectCheck(look, "copy", "the standby has lacked a write for more than a minute");
}

/** The warning of one hostname at both servers ends when the wrong machine is removed. */
function judgeConflicts({ status, environment, history, expect }: Look, world: SimWorld): void {
  const conflicts = status.pair?.conflicts ?? [];
  if (conflicts.length === 0 || !environment.judgesAtRest("P10 a conflict in a pair is real")) return;
  if (!history.requests.some((sent) => sent.request.type === "take-out" && outcomeOf(sent) === "confirmed")) return;
  const shared = world.processes.flatMap((one) => one.status()?.sharedHostnames ?? []);
  const served = world.envoys.filter((one) => one.isHealthy() && one.refusal === null && one.servedPlacement !== null);
  const isServedTwice = (name: string): boolean =>
    new Set(served.flatMap(({ id, hostname }) => (hostname === name ? id : []))).size > 1;
  for (const { hostname } of conflicts)
    expect(
      shared.includes(hostname) || isServedTwice(hostname),
      () => `warns of two machines named ${hostname}, which no bolt serves twice`,
    );
}

/** After a restore of either server the copy may have diverged, which lasts until an operator reseeds it. */
function mayHaveDiverged({ server, environment }: Look, partner: SimProcess): boolean {
  return (
    environment.mayHaveTwoHistories(server.id, partner.id) || environment.struck.excuses("old copy", [server, partner])
  );
}

/** What a primary says of a copy to which nothing has happened for long. */
function judgeSending(look: Look): void {
  const { sending = null, sync } = look.status.pair ?? {};
  const { state, isLinked, isSynchronous, acknowledged = null, position = 0 } = sending ?? {};
  look.expect(state === "following" && isLinked === true, () => `calls a healthy copy ${state}, linked: ${isLinked}`);
  look.expect(isSynchronous === (sync === "one"), () => `says isSynchronous: ${isSynchronous} with sync: ${sync}`);
  look.expect((acknowledged ?? Infinity) <= position, () => `shows its copy at ${acknowledged} of ${position}`);
}

/** An operator who promotes a standby reads from the age of its copy what may be missing. */
function judgeAge(look: Look, { name, bolt, copy, state }: PrimaryReport): void {
  const { server, environment } = look;
  const ageMs = copy?.ageMs ?? null;
  const hasOddClock = environment.struck.excuses("clock", [server, { id: bolt ?? server.id }]);
  if (bolt === null || ageMs === null) return;
  const [primary, ...twins] = environment.withKey(bolt);
  if (primary === undefined || !look.judges("P10 a primary has no twin", twins.length === 0)) return;
  const skewMs = Math.abs(primary.clock.wallMs(environment.nowUs) - server.clock.wallMs(environment.nowUs));
  const lateUs = 4 * environment.delayUs + confirmedUs;
  const slackUs = 1_000 * skewMs + lateUs;
  const sinceOff = {
    fromUs: environment.nowUs - environment.unchangedUs(primary) - environment.calm.settlingUs("links"),
    toUs: environment.nowUs,
  };
  // The last word of the primary may have been held up by a cut, a pause or a slow disk.
  const offUs =
    primary.isUp() || environment.struck.excuses("slowness", [server, primary], sinceOff)
      ? 0
      : environment.calm.steadyForUs();
  const isHealthy =
    state === "paired" &&
    environment.judgesAtRest("P10 a copy is shown as it is") &&
    !mayHaveDiverged(look, primary) &&
    environment.fellowOf(server, bolt) !== null &&
    !mayHaveOverrunLog(primary);
  // A stamp of the primary makes the copy look older if the clocks differed. No clock makes it look younger.
  const leastUs = offUs * (1 - server.clock.slowness) - lateUs;
  const isTrue = 1_000 * ageMs >= leastUs && (!isHealthy || hasOddClock || 1_000 * ageMs <= slackUs);
  look.expect(isTrue, () => `shows the copy of ${name}, which has been off for ${offUs / 1e6} s, as ${ageMs} ms old`);
}
