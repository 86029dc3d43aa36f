/**
 * Checks licenses (P6): a bolt lets nobody in beyond its limit and grace or after the end, refuses nobody before that,
 * and serves its envoys in any case. `license explain` shows the true terms, sum and stage.
 */
import type { Placement } from "../../../src/core/fleet-model/placement.ts";
import type { Refusal } from "../../../src/core/kernel/refusal.ts";
import type { AdminAnswer } from "../../../src/core/protocol/admin.ts";
import type { LicenseReport } from "../../../src/core/protocol/license.ts";
import type { Scenario } from "../../scenario/grammar.ts";
import { epochMs } from "../../world/clock.ts";
import type { SimProcess } from "../../world/process.ts";
import type { Audit, SentRequest } from "../../invariants/oracle.ts";
import { heardBy, mayHaveForgotten, type GroundTruth } from "./ground-truth.ts";
import { dayMs, freeTier, graceMs, mostSeats, stageOf, termsOf, type Terms } from "./license-terms.ts";
import type { Admission, Applicant } from "./applicants.ts";
import { spreadUs } from "./news.ts";
import { mostKeptOffline } from "../ephemeral/kept-offline.ts";
import { Seats } from "./seats.ts";

/** Licenses with more seats than this are never full in the worlds that are followed. */
const fewSeats = 2_000;

/** A license that may have been in force until a moment. */
interface Held {
  readonly terms: Terms;
  untilUs: number;
  /** The epoch of the server when it got the license. */
  readonly epoch: number;
}

/** A bolt has acted as if at most so many seats were taken. Whether that was so shows only later. */
interface SeatBound {
  readonly server: SimProcess;
  readonly sinceUs: number;
  readonly atUs: number;
  readonly seats: number;
  /** The other bolts whose counts it must have known. */
  readonly heard: readonly SimProcess[];
  readonly text: string;
}

export function hasFewSeats({ bolts, steps }: Scenario): boolean {
  const limits = [bolts, ...Object.values(bolts.each), ...steps.filter((step) => "nodes" in step)];
  return limits.some(({ nodes = Infinity }) => nodes <= fewSeats) || steps.some((step) => "spare" in step);
}

export class Licenses {
  readonly #truth: GroundTruth;
  readonly #held = new Map<SimProcess, Held[]>();
  readonly #bounds: SeatBound[] = [];
  /** Null unless a license of the scenario has few seats. */
  readonly #seats: Seats | null;

  constructor(truth: GroundTruth) {
    this.#truth = truth;
    this.#seats = hasFewSeats(truth.scene.scenario) ? new Seats(truth.scene) : null;
  }

  /** Notes the license of each server. Call it before each step, which may replace one. */
  read(): void {
    for (const server of this.#truth.scene.world.processes) this.#heldBy(server);
  }

  onAnswer({ to, request, sentUs }: SentRequest, answer: AdminAnswer): void {
    if (answer.type === "licence") this.#judgeReport(to, answer.licence, sentUs);
    if (request.type !== "reconfigure" || answer.type !== "reconfigured" || request.dryRun) return;
    const held = this.#heldBy(to);
    const at = held.findIndex(
      ({ terms, untilUs }) => terms === termsOf(request.settings.license) && untilUs === Infinity,
    );
    this.#end(held.slice(0, Math.max(0, at)));
  }

  onServed(machine: Applicant, by: SimProcess, placement: Placement): void {
    this.#seats?.onServed(machine, by, placement);
  }

  onAdmission({ machine, request, assignment, owner, sinceUs }: Admission): void {
    const { scene, clocks } = this.#truth;
    if (owner === null || request.renames !== undefined || !this.#hasOwnKey(owner)) return;
    const terms = this.#termsSince(owner, sinceUs);
    if (terms.every(({ expiresMs }) => clocks.earliestMs(owner, sinceUs) >= (expiresMs ?? Infinity)))
      scene.fail("P6", owner, `lets ${assignment.hostname} in although its license has ended`, "authority");
    this.#seats?.onEnrolled(machine, owner, assignment.placement);
    const most = Math.max(...terms.map(mostSeats)) + mostKeptOffline(scene, owner);
    // A reply that comes late may follow those of enrollments that were decided after it.
    if (!request.again) this.#noteBound(owner, sinceUs, most, `let ${assignment.hostname} in`);
  }

  /** `isNewcomer` is false for a check-in, a report or a rename. */
  onRefusal(by: SimProcess, { code, message }: Refusal, isNewcomer: boolean): void {
    if (code !== "LICENSE_LIMIT" && code !== "LICENSE_EXPIRED") return;
    const { scene, clocks } = this.#truth;
    const { processes, envoys, loop } = scene.world;
    const [, seats = 0, nodes] = /^(\d+) of (\d+) nodes/u.exec(message)?.map(Number) ?? [];
    const isRight = (terms: Terms): boolean => {
      if (code === "LICENSE_EXPIRED") return clocks.latestOfAllMs() >= (terms.expiresMs ?? Infinity);
      const isFull = seats >= (this.#mayGraceBeOver() ? terms.nodes : mostSeats(terms));
      return terms.nodes === nodes && isFull && seats <= envoys.length * processes.length;
    };
    // A relay that was paused passes on an old refusal.
    const sinceUs = by.isResuming ? 0 : loop.nowUs - 10_000_000;
    if (!isNewcomer || !processes.some((one) => this.#termsSince(one, sinceUs).some(isRight)))
      scene.fail("P6", by, `refuses a machine for its license without a reason: ${message}`);
  }

  audit(audit: Audit): void {
    for (const bound of this.#bounds) this.#judgeBound(bound);
    const { scene, applicants } = this.#truth;
    if (this.#seats === null || audit.members.length === 0) return;
    if (!scene.judges("P6 at most 20 bolts count seats", audit.members.length <= 20)) return;
    const reports = new Map<SimProcess, LicenseReport>();
    for (const server of audit.members) {
      const askedUs = scene.world.loop.nowUs;
      const answer = audit.ask(server, { type: "licence" });
      if (answer?.type !== "licence") continue;
      this.#judgeReport(server, answer.licence, askedUs);
      reports.set(server, answer.licence);
    }
    for (const [server, report] of reports) this.#judgeOthers(server, report, reports);
    // An older refusal may be of a bolt that is gone.
    const sinceUs = scene.world.loop.nowUs - audit.quietUs / 2;
    const refused = applicants
      .all()
      .find(
        ({ envoy, key }) => envoy.isUp() && envoy.refusal === "LICENSE_LIMIT" && (key.lastAnswer?.atUs ?? 0) > sinceUs,
      );
    const isAnyFull = [...reports.values()].some(({ stage }) => stage === "blocked");
    if (refused !== undefined && !isAnyFull && reports.size === audit.running.length)
      scene.fail("P6", null, `${refused.envoy.hostname} is refused for a license, and none is blocked`);
  }

  #judgeReport(server: SimProcess, report: LicenseReport, askedUs: number): void {
    const { scene, clocks } = this.#truth;
    const fail = (what: string): void => scene.fail("P6", server, `explains its license with ${what}`);
    const { nodes, expiresMs, counted, expected, bolts, stage, nowMs, blockedAtMs } = report;
    if (!this.#termsSince(server, askedUs).some((one) => one.nodes === nodes && one.expiresMs === expiresMs))
      fail("terms that it does not have");
    if (report.mode !== server.config.licenseMode) fail("another mode");
    if (nowMs < clocks.earliestMs(server, askedUs) || nowMs > clocks.latestOfAllMs()) fail("a wrong time");
    if (counted !== bolts.reduce((sum, { weighed }) => sum + weighed, 0)) fail("a wrong sum");
    if (bolts.some((one) => (one.bolt === server.id ? one.weighed !== one.envoys : one.weighed > one.limit)))
      fail("a wrong share of a bolt");
    if (report.mode === "local" && server.config.mode === "spanner" && bolts.length > 1) fail("the envoys of others");
    const due = stageOf(report, counted + expected, nowMs);
    if (stage !== due && !(due === "grace" && stage === "blocked" && this.#mayGraceBeOver()))
      fail(`the stage ${stage} in place of ${due}`);
    const leftMs = (blockedAtMs ?? 0) - nowMs;
    if (stage === "grace" && (leftMs <= 0 || (leftMs > graceMs + dayMs && !this.#mayGraceBeOver())))
      fail("a wrong end of its grace");
    if (this.#hasOwnKey(server)) this.#noteBound(server, askedUs, counted + expected, "explained its license");
  }

  /** When all is quiet, a bolt in the mode `aggregate` counts each other one as that one counts itself. */
  #judgeOthers(server: SimProcess, report: LicenseReport, reports: Map<SimProcess, LicenseReport>): void {
    const { scene } = this.#truth;
    const { mode, bolts, expiresMs } = report;
    if (mode !== "aggregate") return;
    for (const other of this.#heardBy(server, scene.world.loop.nowUs)) {
      const own = reports.get(other)?.bolts.find(({ bolt }) => bolt === other.id);
      const shown = bolts.find(({ bolt }) => bolt === other.id);
      if (own === undefined) continue;
      if (!this.#truth.scene.judges("P6 a bolt has checked its license", !this.#mayBeHostile(server))) continue;
      // On the free tier a server has no authority by which to check a license.
      const isUnchecked = expiresMs === null || this.#isHostile(other);
      const limits = isUnchecked
        ? [freeTier.nodes]
        : [own.limit, ...(this.#mayBeHostile(other) ? [freeTier.nodes] : [])];
      if (!limits.some((limit) => shown?.limit === limit && shown.weighed === Math.min(own.envoys, limit)))
        scene.fail("P6", server, `counts ${other.name} wrongly against its license`);
    }
  }

  #noteBound(server: SimProcess, sinceUs: number, seats: number, text: string): void {
    if (this.#seats === null) return;
    const heard = server.config.licenseMode === "aggregate" ? this.#heardBy(server, sinceUs) : [];
    this.#bounds.push({ server, sinceUs, atUs: this.#truth.scene.world.loop.nowUs, seats, heard, text });
  }

  #judgeBound({ server, sinceUs, atUs, seats, heard, text }: SeatBound): void {
    const { scene } = this.#truth;
    let taken = this.#seats?.count(server, sinceUs, atUs, atUs) ?? 0;
    for (const other of heard) {
      const limit = Math.min(freeTier.nodes, ...this.#termsSince(other, 0).map(({ nodes }) => nodes));
      taken += Math.min(limit, this.#seats?.count(other, sinceUs - spreadUs(server, other), -1, atUs) ?? 0);
    }
    if (taken > seats)
      scene.fail(
        "P6",
        server,
        `${text} at ${atUs / 1e6}s as with ${seats} seats taken, and ${taken} were`,
        "authority",
      );
  }

  #heardBy(server: SimProcess, sinceUs: number): SimProcess[] {
    const { scene } = this.#truth;
    const heard = heardBy(scene, server, sinceUs);
    return scene.judges("P6 a license counts the machines of other bolts", heard.length > 0) ? heard : [];
  }

  #hasOwnKey(server: SimProcess): boolean {
    return !mayHaveForgotten(this.#truth.scene, server, Infinity);
  }

  #installsAt({ name }: SimProcess): { readonly unchecked: boolean }[] {
    return this.#truth.scene.history.events.flatMap((event) =>
      "do" in event && event.do === "install-license" && event.bolt === name ? event : [],
    );
  }

  #mayBeHostile(server: SimProcess): boolean {
    return this.#installsAt(server).some(({ unchecked }) => unchecked);
  }

  /** Whether it surely runs on a license that the authority has not signed. */
  #isHostile(server: SimProcess): boolean {
    const [only, ...more] = this.#termsSince(server, this.#truth.scene.world.loop.nowUs);
    const isRestored = mayHaveForgotten(this.#truth.scene, server, 0);
    const isLast = this.#installsAt(server).at(-1)?.unchecked === true;
    return isLast && !isRestored && more.length === 0 && only === termsOf(server.config.license);
  }

  #mayGraceBeOver(): boolean {
    const { scene, clocks } = this.#truth;
    const earliestMs = Math.min(epochMs, ...scene.world.processes.map((one) => clocks.earliestMs(one, 0)));
    return clocks.latestOfAllMs() - earliestMs >= graceMs;
  }

  #termsSince(server: SimProcess, sinceUs: number): Terms[] {
    return this.#heldBy(server).flatMap(({ terms, untilUs }) => (untilUs >= sinceUs ? terms : []));
  }

  #heldBy(server: SimProcess): Held[] {
    const held = this.#held.get(server) ?? [];
    const terms = termsOf(server.config.license);
    if (held.at(-1)?.terms !== terms)
      this.#held.set(server, [...held, { terms, untilUs: Infinity, epoch: server.epoch() }]);
    const all = this.#held.get(server) ?? held;
    // A server starts with the license that it has.
    if (all.length > 1 && all.at(-1)?.epoch !== server.epoch()) this.#end(all.slice(0, -1));
    return all;
  }

  #end(formers: readonly Held[]): void {
    for (const former of formers) former.untilUs = Math.min(former.untilUs, this.#truth.scene.world.loop.nowUs);
  }
}
