/**
 * The judge of the machine's own guard (docs/reference/rollouts.md). R1: a machine takes back a version that cuts it
 * off or makes it unhealthy, in time, and then refuses it. R4: it goes back for no other cause. R3: it blames a version
 * only truly, and the outage of its own bolt halts nothing. P3: once a version is taken back or aborted, nothing is left of what it added, except what has no
 * inverse.
 */
import { requestMs } from "../../../src/core/agent/delays.ts";
import { isServed, type AgentReply, type AgentRequest, type GuardTerms } from "../../../src/core/fleet-model/agent.ts";
import type { AppliedRun } from "../../../src/core/fleet-model/run.ts";
import type { AgentAct } from "../../world/context.ts";
import type { SimEnvoy } from "../../world/envoy.ts";
import type { Suffered } from "../../world/harms.ts";
import type { SimProcess } from "../../world/process.ts";
import type { Judge, Scene } from "../judge.ts";
import { fingerprintFor } from "../policy/catalog-twin.ts";
import { isOwnTakeBack, runUs, signedPauseUs } from "../policy/timeouts.ts";
import { keyOf, type Publications } from "../policy/publications.ts";
import type { Environment } from "../trouble/environment.ts";
import type { MachineHistory } from "../machines/machine-history.ts";
import type { Rollout } from "./rollout.ts";
import type { Rollouts } from "./rollouts.ts";
import { stated } from "./plan-twin.ts";

const trialUsMax = 60_000_000;
const withoutInverse: ReadonlySet<string> = new Set(["package", "command", "user", "group"]);
/** The faults after which a bolt that runs is as easy to reach as ever. */
const plainFaults: ReadonlySet<string> = new Set([
  "crash",
  "stop",
  "power-cut",
  "restart",
  "agent-crash",
  "agent-leave",
  "agent-restart",
  "agent-crash-at-write",
]);

/** The time that a machine spends on the unfinished versions of a rollout. */
interface Spell {
  /** The last of these versions. */
  rollout: Rollout;
  /** The catalog before them with the resources on the machine then; null unless all of it was applied. */
  readonly before: { readonly fingerprint: string; readonly ids: ReadonlySet<string> } | null;
  readonly sinceUs: number;
  /** Whether the manual leaves open that the guard has ended. */
  mayBeOver: boolean;
}

/** An agent waits up to a tenth longer than it is told to. */
const longestWaitShare = 1.1;

class Watched {
  settled: Spell["before"] = null;
  spell: Spell | null = null;
  startedUs = 0;
  /** When a bolt last served it. */
  heardUs = 0;
  /** When it has waited as long as a bolt last told it to. Until then it asks nobody, and so notices no silence. */
  waitedUs = 0;
  /** How long a bolt has last told it to wait before a trial. */
  toldUs = 0;
  /** The trials since that answer. */
  trials = 0;
  /** When those began that have followed its start and the last word of any bolt. */
  trialsUs: number[] = [];
  /** The run that took the version back, while runs are of the catalog before it, and a bolt that was in reach then. */
  back: { readonly atUs: number; readonly near: SimProcess | undefined; readonly hadNoFault: boolean } | null = null;
  /** Whether it has since blamed the version for an outage, and no halt for that has been judged. */
  blamesOutage = false;
  isRefusing = false;
  /** When it was given the first of the guarded versions that it has had in a row. */
  guardedUs: number | null = null;
  /** The `health` resources that failed in its last run, each with the time since which it has failed in all. */
  sickUs = new Map<string, number>();
  /** Whether its last run of the catalog that it holds had such a failure that is no older than the guard. */
  isUnhealthy = false;
  /** The check-ins on a connection from before its last guarded change; null if it has no such connection. */
  oldCheckIns: number | null = null;
  /** Whether its present run makes such a change. */
  isChanging = false;
  hasAuthors = false;
  /** Whether it got its catalog after the waves, so that ill health is no reason to go back. */
  isLate = false;
}

export class Guards implements Judge {
  readonly #scene: Scene;
  readonly #publications: Publications;
  readonly #rollouts: Rollouts;
  readonly #environment: Environment;
  readonly #watched = new Map<MachineHistory, Watched>();

  constructor(scene: Scene, publications: Publications, rollouts: Rollouts, environment: Environment) {
    this.#scene = scene;
    this.#publications = publications;
    this.#rollouts = rollouts;
    this.#environment = environment;
  }

  onAgent(envoy: SimEnvoy, act: AgentAct, message?: AgentRequest | AgentReply): void {
    const machine = this.#scene.machines.of(envoy);
    if (machine === undefined) return;
    const watched = this.#watched.getOrInsertComputed(machine, () => new Watched());
    const { nowUs } = this.#environment;
    if (act === "starts") Object.assign(watched, { startedUs: nowUs, trialsUs: [] });
    // Its first authors end a guard that they have not signed, so the change needs no proof any more.
    if (envoy.authors !== null && !watched.hasAuthors)
      Object.assign(watched, { hasAuthors: true, isChanging: false, oldCheckIns: null });
    this.#judgeConnection(machine, watched, act, message);
    if (act === "is answered") Object.assign(watched, { heardUs: nowUs, trials: 0 });
    if (act === "is answered" && message?.type === "policy")
      watched.guardedUs = message.guard === undefined ? null : (watched.guardedUs ?? nowUs);
    if (act === "is answered" && isServed(message) && message.guard) this.#judgeTerms(machine, watched, message.guard);
    if (act === "is restored" && watched.spell !== null) watched.spell.mayBeOver = true;
    if (act !== "asks" || message?.type !== "check-in") return;
    const wasRefusing = watched.isRefusing;
    watched.isRefusing = message.isTakenBack === true;
    if (watched.isRefusing && !wasRefusing && this.#isPlain(machine)) this.#judgeBlame(machine, watched);
  }

  /** Only a machine that has completed its bake is told to wait longer than a plan says. */
  #judgeTerms(machine: MachineHistory, watched: Watched, { silenceMs, base, isLate }: GuardTerms): void {
    if (!isLate && base === "" && 1_000 * silenceMs === stated.usualGuardUs) return;
    watched.toldUs = 1_000 * silenceMs;
    const isAllowed = (rollout: Rollout): boolean =>
      rollout.guardUs === watched.toldUs || rollout.mayHaveBaked(machine, this.#environment.nowUs);
    const isLong = !isLate && watched.spell !== null && watched.toldUs === 12 * watched.spell.rollout.guardUs;
    if (isLong && this.#isPlain(machine) && !this.#rollouts.all().some(isAllowed))
      this.#scene.fail("R1", null, `${machine.hostname} is told to wait for long before it has completed its bake`);
  }

  /** A closed firewall may spare an open connection, so only a new one proves that a change has not cut the machine off. */
  #judgeConnection(
    machine: MachineHistory,
    watched: Watched,
    act: AgentAct,
    message?: AgentRequest | AgentReply,
  ): void {
    if (act === "starts" || act === "disconnects" || message?.type === "policy") watched.oldCheckIns = null;
    if (act === "has applied" && watched.isChanging) watched.oldCheckIns ??= 0;
    if (act === "applies" || act === "cuts its run short" || message?.type === "policy") watched.isChanging = false;
    // One check-in may have been under way when the run ended.
    if (
      watched.oldCheckIns !== null &&
      message?.type === "same" &&
      message.guard !== undefined &&
      ++watched.oldCheckIns === 2 &&
      this.#isPlain(machine)
    )
      this.#scene.fail("R1", null, `${machine.hostname} keeps its connection after a guarded change`);
  }

  /** The guard ends when a bolt says that the version is finished. One that has not heard of the version cannot. */
  onBoltReply(envoy: SimEnvoy, by: SimProcess, request: AgentRequest, reply: AgentReply): void {
    const machine = this.#scene.machines.of(envoy);
    const watched = machine && this.#watched.get(machine);
    if (machine === undefined || watched === undefined) return;
    watched.trialsUs.length = 0;
    watched.waitedUs =
      reply.type === "wait" ? this.#scene.world.loop.nowUs + longestWaitShare * 1_000 * reply.retryMs : 0;
    if (!isServed(reply) || request.type !== "check-in") return;
    // A machine without a line makes no run that would show the change.
    if (reply.type === "policy" && reply.catalog === null) watched.settled = null;
    const { spell } = watched;
    if (!spell || spell.mayBeOver || reply.guard !== undefined) return;
    const given = reply.type === "same" ? request.fingerprint : reply.catalog?.fingerprint;
    if (spell.before !== null && given === spell.before.fingerprint) return;
    const served = by.servedPolicy();
    const isKnown =
      served !== null && (served.plan !== undefined || fingerprintFor(served, machine.hostname) === given);
    spell.mayBeOver = reply.type === "policy" || isKnown;
  }

  onRun(envoy: SimEnvoy, run: AppliedRun): void {
    const machine = this.#scene.machines.of(envoy);
    const watched = machine && this.#watched.get(machine);
    if (machine === undefined || watched === undefined) return;
    const { fingerprint, counts, outcomes } = run;
    const sick = outcomes.filter(({ id, result }) => id.startsWith("health ") && result !== "changed");
    watched.sickUs = new Map(sick.map(({ id }) => [id, watched.sickUs.get(id) ?? this.#environment.nowUs]));
    if (run.error !== null) return;
    const { spell, back } = watched;
    // After an abort to a version without a line for it, a machine runs the empty catalog by order.
    const isBack = isOwnTakeBack(envoy, fingerprint) && envoy.work?.guard?.phase !== "aborted";
    if (spell?.before?.fingerprint === fingerprint) this.#judgeRemains(machine, spell);
    if (isBack) {
      if (back !== null) return;
      const hadNoFault = !machine.hasRefused && machine.runSeries.every(({ failedUs }) => failedUs === null);
      watched.back = { atUs: this.#environment.nowUs, near: this.#boltInReach(machine, watched.heardUs), hadNoFault };
      if (!watched.isUnhealthy) this.#judgeTrial(machine, watched);
      return;
    }
    watched.back = null;
    watched.blamesOutage = false;
    const { staged, guardedAfter = null } = machine.runSeries.at(-1)?.delivery ?? {};
    watched.isLate = guardedAfter !== null;
    watched.isUnhealthy =
      !watched.isLate && [...watched.sickUs.values()].some((sinceUs) => sinceUs + runUs > (watched.guardedUs ?? 0));
    const isWatched =
      ["new", "applied", "proven"].includes(envoy.work?.guard?.phase ?? "") &&
      envoy.work?.policy?.catalog?.fingerprint === fingerprint;
    watched.isChanging = counts.changed > 0 && isWatched && !watched.isUnhealthy;
    const key = staged?.key ?? guardedAfter ?? undefined;
    const rollout = key === undefined ? undefined : this.#rollouts.all().find(({ served }) => keyOf(served) === key);
    if (
      rollout === undefined ||
      (rollout.changes(machine) === false && guardedAfter === null) ||
      (rollout.isFirstBoot(machine) && spell === null)
    ) {
      watched.spell = null;
      watched.settled = counts.failed > 0 ? null : { fingerprint, ids: new Set(envoy.machine.ids()) };
    } else if (spell === null) {
      const mayBeOver = rollout.changes(machine) === null;
      watched.spell = { rollout, before: watched.settled, sinceUs: this.#environment.nowUs, mayBeOver };
    } else if (spell.rollout !== rollout) {
      // The version before may have become the base of this one.
      const had = spell.rollout.fingerprintFor(machine);
      spell.mayBeOver ||= [...rollout.bases].some(
        (base) => base === undefined || fingerprintFor(base, machine.hostname) === had,
      );
      spell.rollout = rollout;
    }
  }

  check(): void {
    for (const [machine, watched] of this.#watched) {
      const { spell } = watched;
      const { envoy, hostname } = machine;
      if (watched.blamesOutage) this.#judgeHalt(machine, watched);
      if (spell === null || !envoy.isUp() || !this.#isGuarded(machine, spell)) continue;
      const harm = envoy.machine.harms().find((one) => this.#isOverdue(machine, watched, spell, one));
      if (harm === undefined) continue;
      spell.mayBeOver = true;
      this.#scene.fail("R1", null, `${hostname} keeps ${spell.rollout.name}, though it suffers the harm ${harm.kind}`);
    }
  }

  #isOverdue(machine: MachineHistory, watched: Watched, { rollout, sinceUs }: Spell, harm: Suffered): boolean {
    if (watched.back !== null || harm.placedUs < sinceUs) return false;
    const pauseUs = this.#publications.hasAuthors() ? signedPauseUs : 0;
    const lagUs = 2 * this.#scene.scenario.bolts.checkin + pauseUs + 2 * runUs;
    const freeUs = Math.max(watched.startedUs, machine.envoy.freeFromUs());
    const sufferedUs = this.#environment.nowUs - Math.max(harm.sinceUs, freeUs, watched.heardUs, watched.waitedUs);
    if (harm.kind === "cuts-off")
      return sufferedUs > Math.max(rollout.guardUs, watched.toldUs) * 4 ** watched.trials + this.#roundUs() + lagUs;
    // A version may drop the `health` resource that would show its harm.
    const isTold = harm.kind === "fails" && watched.sickUs.has(harm.shownIn) && rollout.wasFailing(machine) === false;
    const isFirst = machine.runSeries.every((series) => series.sinceUs >= sinceUs || series.failingSinceUs === null);
    // After a good first run, it takes two failed ones.
    const runs = harm.sinceUs > harm.placedUs ? 2 : 1;
    return (
      isTold && isFirst && !watched.isLate && this.#environment.nowUs - Math.max(harm.sinceUs, freeUs) > runs * lagUs
    );
  }

  /** A machine that is healthy goes back only after the plan's time, and if no bolt that it knows is in reach. */
  #judgeTrial(machine: MachineHistory, watched: Watched): void {
    const { spell, heardUs } = watched;
    watched.trials++;
    if (!this.#isPlain(machine)) return;
    const fail = (text: string): void => this.#scene.fail("R4", null, `${machine.hostname} goes back ${text}`);
    if (spell === null) return fail("from a version without waves");
    const silentUs = this.#environment.nowUs - heardUs;
    const plannedUs = this.#rollouts.all().map(({ guardUs }) => guardUs);
    const leastUs = Math.min(...plannedUs, watched.isLate ? watched.toldUs : Infinity);
    if (silentUs < leastUs && watched.sickUs.size > 0) return fail("for a health resource that was failing before");
    if (silentUs < leastUs) return fail(`after only ${Math.round(silentUs / 1e6)}s without an answer`);
    const { trialsUs } = watched;
    const restedUs = this.#environment.nowUs - (trialsUs.at(-1) ?? -Infinity);
    if (restedUs < leastUs * 4 ** trialsUs.length)
      fail(`again only ${Math.round(restedUs / 1e6)}s after its last trial`);
    trialsUs.push(this.#environment.nowUs);
    const near = this.#wasCutOff(machine, heardUs) ? undefined : watched.back?.near;
    if (near !== undefined) fail(`for want of a bolt, though ${near.name} is in reach`);
  }

  #judgeBlame(machine: MachineHistory, watched: Watched): void {
    const { back, heardUs, startedUs, isUnhealthy, spell, toldUs } = watched;
    if (isUnhealthy || spell === null) return;
    if (!this.#scene.judges("R3 a machine was not cut off", !this.#wasCutOff(machine, spell.sinceUs))) return;
    const fail = (text: string): void =>
      this.#scene.fail("R3", null, `${machine.hostname} blames ${spell.rollout.name} ${text}`);
    if (back === null) return fail("without a cause");
    if (back.near !== undefined) return fail(`for an outage, although ${back.near.name} was in reach`);
    const triedUs =
      Math.min(heardUs > back.atUs ? heardUs : Infinity, this.#environment.nowUs) - Math.max(back.atUs, startedUs);
    const mostUs = Math.min(Math.max(spell.rollout.guardUs, toldUs), trialUsMax) + 2 * this.#roundUs();
    const hasOutlasted = triedUs > mostUs + 2 * this.#scene.scenario.bolts.checkin;
    watched.blamesOutage = !hasOutlasted;
    if (this.#scene.judges("R3 an outage has outlasted the trial", hasOutlasted))
      fail("for an outage that outlasted its trial");
  }

  /** A bolt that has come back during a machine's trial owes it a retry, unless the machine had a fault before. */
  #judgeHalt({ envoy, hostname }: MachineHistory, watched: Watched): void {
    const { back, spell } = watched;
    if (back === null || spell === null) return;
    const halt = [...spell.rollout.halts.values()].find(
      ({ report, seenUs }) =>
        report.why === "taken-back" &&
        report.hostnames.some((one) => one === hostname) &&
        Math.min(...seenUs.values()) > back.atUs,
    );
    if (halt === undefined) return;
    watched.blamesOutage = false;
    const server = this.#scene.world.processes.find(({ name }) => name === halt.report.bolt);
    const upUs = server?.isServing() === true ? this.#environment.unchangedUs(server) : Infinity;
    const isOwed = back.hadNoFault && upUs < Math.min(stated.justBackUs, this.#environment.nowUs - back.atUs);
    if (this.#scene.judges("R3 a bolt knows of the outage", isOwed, "outage-blamed-on-version", [envoy]))
      this.#scene.fail(
        "R3",
        server ?? null,
        `halts ${spell.rollout.name} for its own outage; ${hostname} gets no retry`,
      );
  }

  #judgeRemains(machine: MachineHistory, spell: Spell): void {
    const host = machine.envoy.machine;
    const left = host.ids().find((id) => {
      const kind = host.resource(id)?.kind;
      return spell.before?.ids.has(id) === false && kind !== undefined && !withoutInverse.has(kind);
    });
    if (left !== undefined && this.#isGuarded(machine, spell))
      this.#scene.fail(
        "P3",
        null,
        `${machine.hostname} keeps the ${left} of ${spell.rollout.name}, which it has left`,
        "records",
      );
  }

  /** A bolt of the machine's list that has run at the same address since that moment, with no fault in between. */
  #boltInReach({ envoy }: MachineHistory, sinceUs: number): SimProcess | undefined {
    const { world } = this.#scene;
    const isClear = world.calm.isClear(
      { fromUs: sinceUs, toUs: Infinity },
      "running",
      ({ cause }) => !plainFaults.has(cause),
    );
    if (!isClear || envoy.saved?.isRemoved !== false) return undefined;
    return (envoy.saved.fallback?.message.endpoints ?? []).flatMap(({ bolt, addresses, tlsPin }) => {
      const server = world.byId(bolt);
      if (server?.status()?.phase !== "member" || this.#environment.unchangedUs(server) < world.loop.nowUs - sinceUs)
        return [];
      return server.config.tlsPin === tlsPin && server.config.addresses.grpc[0] === addresses[0] ? server : [];
    })[0];
  }

  #wasCutOff({ envoy }: MachineHistory, sinceUs: number): boolean {
    const { nowUs } = this.#environment;
    return envoy.machine.harmLog().some((harm) => {
      const endUs = harm.endedUs ?? nowUs;
      return harm.kind === "cuts-off" && harm.sinceUs <= endUs && endUs >= sinceUs;
    });
  }

  /** The time to ask every bolt in vain, and its own one once more. */
  #roundUs(): number {
    return 1_000 * requestMs * (this.#scene.world.processes.length + 2);
  }

  #isGuarded(machine: MachineHistory, { mayBeOver, sinceUs }: Spell): boolean {
    const { envoy } = machine;
    // Authors that are turned on have vouched for nothing that was kept before.
    const hasNewAuthors = this.#publications.all.some(
      ({ isSigned, sent }, at, all) =>
        isSigned && all[at - 1]?.isSigned !== true && sent.sentUs > sinceUs - 2 * signedPauseUs,
    );
    return !mayBeOver && !hasNewAuthors && !envoy.isSlow() && this.#isPlain(machine);
  }

  /** Whether the agent's disk has all that it wrote there. */
  #isPlain({ isConfused, envoy }: MachineHistory): boolean {
    const { judges, struck } = this.#scene;
    return judges("R1 a guard has all that it wrote", !isConfused && !struck.excuses("agent damage", [envoy]));
  }
}
