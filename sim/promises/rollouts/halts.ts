/**
 * Checks halts (R3, R1). Each has a true cause, in a machine that the version changes, and is no old failure. It
 * stands until a resume names it, or its silent machines are heard. R2: a resume excuses its machines. P10: the check
 * `rollout` shows it. When a bolt has to halt is judged in budgets.ts.
 */
import { problemsOf } from "../../../src/adapters/status/finding.ts";
import type { HaltReport } from "../../../src/core/protocol/rollouts.ts";
import { checksOf } from "../../world/doctor.ts";
import type { SimProcess } from "../../world/process.ts";
import type { Audit } from "../../invariants/oracle.ts";
import type { Scene } from "../judge.ts";
import type { Publications } from "../policy/publications.ts";
import type { Environment } from "../trouble/environment.ts";
import type { MachineHistory } from "../machines/machine-history.ts";
import { listedMax, type Rollout, type SeenHalt } from "./rollout.ts";
import type { RolloutJudge, RolloutView } from "./rollouts.ts";
import { haltCauseOf } from "../../../src/core/protocol/halt-cause.ts";
import type { Suffered } from "../../world/harms.ts";

/** What a bolt has shown of one rollout. */
interface Shown {
  readonly view: RolloutView;
  readonly atUs: number;
  /** The machines of the halts that a resume has ended there. */
  readonly excused: Set<string>;
}

export class Halts implements RolloutJudge {
  readonly #scene: Scene;
  readonly #publications: Publications;
  readonly #environment: Environment;
  /** The machines that each halt named when it was first seen. */
  readonly #judged = new Map<SeenHalt, readonly string[]>();
  readonly #shown = new Map<SimProcess, Shown>();

  constructor(scene: Scene, publications: Publications, environment: Environment) {
    this.#scene = scene;
    this.#publications = publications;
    this.#environment = environment;
  }

  onView(view: RolloutView): void {
    const { server, rollout, brief, halts } = view;
    const { history, world } = this.#scene;
    const last = this.#shown.get(server);
    const isRewound = history.hasRewoundSince(last?.atUs ?? 0, [server]);
    const before = last?.view.rollout === rollout && !isRewound ? last : undefined;
    const excused = before?.excused ?? new Set();
    const ended = before?.view.halts.filter((halt) => !halts.includes(halt)) ?? [];
    const isSame = before !== undefined && ended.length === 0 && before.view.halts.length === halts.length;
    this.#shown.set(server, { view, atUs: world.loop.nowUs, excused });
    if (brief !== undefined && (brief.state === "halted") !== halts.length > 0)
      this.#scene.fail("R1", server, `shows ${rollout.name} as ${brief.state} with ${halts.length} halts`);
    if (isSame) return;
    if (halts.length < listedMax) for (const halt of ended) this.#judgeEnd(view, halt, excused);
    for (const halt of halts.filter((one) => !this.#judged.has(one))) this.#judgeCause(view, halt, excused);
    const isShown = problemsOf(checksOf(server)).some(({ check }) => check === "rollout");
    const isHeld =
      brief !== undefined &&
      (brief.heldBy.length + brief.unfitCanaries.length > 0 ||
        (brief.frozenBy ??
          brief.frozenOn ??
          brief.ignoredOn ??
          brief.blockedOn ??
          brief.disputedOn ??
          brief.overdue) !== undefined);
    if (isShown !== halts.length > 0 && !(isShown && isHeld))
      this.#scene.fail("P10", server, `has ${halts.length} halts, and the check rollout is ${isShown ? "not " : ""}ok`);
  }

  /** Bolts with the same rows have the same halts. */
  audit({ members }: Audit): void {
    const ofAll = members.filter(({ config }) => config.policyAccept === null).map((server) => server.status());
    const isHalted = new Map<string, boolean>();
    for (const status of ofAll) {
      const key = `${status?.digest} ${status?.policy?.row}`;
      const own = status?.rollout?.state === "halted";
      if ((isHalted.get(key) ?? own) !== own) return this.#scene.fail("R1", null, "a halt counts at some bolts only");
      isHalted.set(key, own);
    }
  }

  #counts(rollout: Rollout, machine: MachineHistory, harm: Suffered): boolean {
    const isJudged = rollout.wasFailing(machine) === false || rollout.isNewHarm(machine, harm);
    return !machine.isConfused && rollout.changes(machine) === true && isJudged;
  }

  /** Whether the budget takes a machine that is cut off, and the others that this version has cut off before `sinceUs`. */
  #isWithinBudget(rollout: Rollout, machine: MachineHistory, sinceUs: number): boolean {
    if (rollout.mayLose(machine)) return true;
    const cutOf = ({ envoy }: MachineHistory): Suffered | undefined =>
      envoy.machine.harms().find(({ kind }) => kind === "cuts-off");
    const isAlone =
      rollout.orders("rollout-resume", "rollout-skip").length > 0 ||
      !this.#environment.calm.holdsSince(sinceUs, "members");
    const counted = this.#scene.machines.all().filter((one) => {
      const cut = cutOf(one);
      const giver = rollout.seriesOf(one)?.delivery?.by;
      if (cut === undefined || cut.sinceUs >= sinceUs || giver === undefined || giver !== one.service?.by) return false;
      if (rollout.mayLose(one)) return false;
      const isKnown = giver === machine.service?.by || (!isAlone && this.#shown.get(giver)?.view.rollout === rollout);
      const isLeftOut = rollout.mayBeExcused(one) || rollout.mayBeHeld(one);
      return (
        isKnown &&
        !isLeftOut &&
        this.#counts(rollout, one, cut) &&
        !this.#scene.history.hasRewoundSince(cut.placedUs, [giver])
      );
    });
    return (
      rollout.mayHaveBudget(machine, cutOf(machine)?.sinceUs ?? Infinity) && counted.length <= rollout.silenceBudget()
    );
  }

  /** A hostname, with the number of machines served under it so far: a resume does not excuse a later namesake. */
  #machineOf(hostname: string): string {
    const served = this.#scene.machines.all().filter((one) => one.hostname === hostname && one.service !== null);
    return `${hostname} ${served.length}`;
  }

  #judgeCause({ server, rollout }: RolloutView, halt: SeenHalt, excused: ReadonlySet<string>): void {
    const { why, bolt, hostnames } = halt.report;
    const machines = hostnames.map((hostname) => this.#machineOf(hostname));
    this.#judged.set(halt, machines);
    const fail = (promise: "R2" | "R3", text: string): void =>
      this.#scene.fail(promise, server, `shows a halt of ${rollout.name} by ${bolt} ${text}`);
    const names = this.#scene.world.processes.map(({ name }) => name);
    const { history, world } = this.#scene;
    // A bolt cannot tell the earlier rows of its clone from rows that it has forgotten.
    const wasRestored = world.processes.some(
      (one) =>
        (bolt === one.name || bolt === one.config.name || !names.includes(bolt)) &&
        (history.hasRewoundSince(0, [one]) || world.hasTwin(one.id)),
    );
    if (haltCauseOf(halt.report) === "restore")
      return wasRestored ? undefined : fail("R3", "for a restore, and there was none");
    if (why === "order")
      return rollout.orders("rollout-halt").length === 0 ? fail("R3", "that nobody ordered") : undefined;
    // A resume has a refusing machine try again instead.
    const wasRetried = this.#scene.machines.all().some((one) => one.hasRefused && one.hostname === hostnames[0]);
    if (bolt === server.name && !wasRetried && machines.every((machine) => excused.has(machine)))
      return fail("R2", `for ${hostnames[0]}, which a resume has excused`);
    for (const hostname of hostnames) {
      const machine = this.#scene.machines.named(hostname);
      const wrong = machine === undefined ? null : this.#whyNoCause(rollout, machine, why);
      if (wrong !== null) return fail("R3", `for ${hostname} as ${why}, which ${wrong}`);
    }
    const { wave } = halt.report;
    const mayBeTroubled = (machine: MachineHistory): boolean =>
      (rollout.waveOf(machine) ?? wave) === wave &&
      (["failed", "silent", "restarting", "taken-back"] as const).some(
        (one) => !this.#whyNoCause(rollout, machine, one),
      );
    const isOfBoot = this.#scene.machines
      .all()
      .some((one) => one.hostname === hostnames[0] && rollout.isFirstBoot(one));
    const tolerated = rollout.preview === null || isOfBoot ? 0 : rollout.tolerated(wave);
    if (
      tolerated > 0 &&
      this.#scene.machines.areAllPlain() &&
      this.#scene.machines.all().filter(mayBeTroubled).length <= tolerated
    )
      fail("R3", `for no more machines than the ${tolerated} that the plan tolerates`);
  }

  #whyNoCause(rollout: Rollout, machine: MachineHistory, why: HaltReport["why"]): string | null {
    const { envoy, runSeries, deliveries, askedUs } = machine;
    const fingerprint = rollout.fingerprintFor(machine) ?? "";
    if (rollout.changes(machine) === false) return "it does not change";
    if (why === "failed" && rollout.wasFailing(machine) === true && rollout.hasOnlyOldFailures(machine)) {
      const isRemembered = rollout.opened <= rollout.lastWave || rollout.halts.size < 2;
      if (this.#scene.judges("R3 an earlier failure is remembered", isRemembered, "earlier-failure-forgotten", [envoy]))
        return "was failing before";
    }
    // A machine that falls silent on an unfinished version counts against the next, if that came before anybody knew.
    const hadUnfinished = [...deliveries.values()].some(
      ({ staged }) => (staged?.version ?? 0) > (rollout.preview?.base ?? 0),
    );
    if (!deliveries.has(fingerprint) && !hadUnfinished && askedUs < rollout.startedUs - 15_000_000)
      return "was off before";
    const harms = envoy.machine.harmLog().map(({ kind }) => kind);
    if (why === "failed")
      return runSeries.some((one) => one.fingerprint === fingerprint && one.failedUs !== null)
        ? null
        : "has not failed";
    if (why === "restarting")
      return harms.includes("restarts") || runSeries.some(({ starts }) => starts > 0) ? null : "starts no service";
    if (why === "taken-back")
      return this.#publications.hasAuthors() || envoy.machine.hasUndone ? null : "has refused nothing";
    const sinceUs = Math.min(rollout.startedUs, deliveries.get(fingerprint)?.atUs ?? Infinity);
    const isCalm = this.#environment.calm.clearForUs("running") > this.#environment.nowUs - sinceUs + 15_000_000;
    return isCalm && !harms.includes("cuts-off") && machine.steadyUs() > 0 ? "was never silent" : null;
  }

  #judgeEnd({ server, rollout, halts }: RolloutView, halt: SeenHalt, excused: Set<string>): void {
    const { why, bolt, wallMs, hostnames } = halt.report;
    // A removal may cut the row of the halt out of the history.
    const isUncut = rollout.orders("remove", "remove-signed").length === 0;
    if (!this.#scene.judges("R3 no removal may have cut a halt", isUncut)) return;
    if (rollout.mayBeResumed(halt)) {
      if (why !== "silent") for (const machine of this.#judged.get(halt) ?? []) excused.add(machine);
      return;
    }
    const silentUs = Math.min(...halt.seenUs.values()) - 2 * this.#scene.scenario.bolts.checkin;
    const isHeard = (hostname: string): boolean => {
      const machine = this.#scene.machines.named(hostname);
      if (machine === undefined || this.#isWithinBudget(rollout, machine, silentUs)) return true;
      // A held machine may be back only because somebody has undone the version.
      if (
        machine.envoy.heldUntilUs >= 0 &&
        machine.heardUnheldUs < silentUs &&
        this.#environment.calm.clearForUs("links") > this.#environment.nowUs - machine.heardUnheldUs
      )
        return false;
      return !machine.envoy.isCutOff() || (machine.service?.lastUs ?? 0) > silentUs;
    };
    // A halt for silence ends machine by machine, and stands with the others.
    const rest = halts.find(({ report }) => report.why === why && report.bolt === bolt && report.wallMs === wallMs);
    const ended = hostnames.filter((hostname) => rest?.report.hostnames.includes(hostname) !== true);
    if (why !== "silent" || !ended.every(isHeard))
      this.#scene.fail("R1", server, `ends the halt of ${rollout.name} by ${bolt} (${why}) without a resume`);
  }
}
