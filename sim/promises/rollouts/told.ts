/**
 * What operators are told of a rollout is true (P2): the preview of its waves, its status, and the answers to orders.
 * R3: each change that a healthy machine gets has a canary. R1: a plan is followed. R5: a publish without one is
 * immediate.
 */
import type { AdminAnswer } from "../../../src/core/protocol/admin.ts";
import type { Published } from "../../../src/core/protocol/policy.ts";
import type { RolloutPreview, RolloutStatus } from "../../../src/core/protocol/rollouts.ts";
import { shareKey, type SimProcess } from "../../world/process.ts";
import type { Audit, SentRequest } from "../../invariants/oracle.ts";
import type { Scene } from "../judge.ts";
import { fingerprintFor } from "../policy/catalog-twin.ts";
import { spareUs } from "../policy/timeouts.ts";
import { keyOf, type Publications } from "../policy/publications.ts";
import type { MachineHistory } from "../machines/machine-history.ts";
import { changedIds } from "./plan-twin.ts";
import { listedMax, type Rollout } from "./rollout.ts";
import type { RolloutJudge, Rollouts, RolloutView } from "./rollouts.ts";
import type { LeftOut } from "./left-out.ts";

export class Told implements RolloutJudge {
  readonly #scene: Scene;
  readonly #publications: Publications;
  readonly #rollouts: Rollouts;
  readonly #leftOut: LeftOut;
  /** The rollout that each bolt has last shown as unfinished, and its wave then. */
  readonly #running = new Map<SimProcess, { readonly rollout: Rollout; readonly wave: number }>();

  constructor(scene: Scene, publications: Publications, rollouts: Rollouts, leftOut: LeftOut) {
    this.#scene = scene;
    this.#publications = publications;
    this.#rollouts = rollouts;
    this.#leftOut = leftOut;
  }

  onAnswer(sent: SentRequest, answer: AdminAnswer): void {
    if (answer.type === "published" && answer.isNew) this.#judgePublished(sent, answer);
    if (answer.type === "rollout") this.#judgeStatus(sent.to, answer.rollout, false);
    if (answer.type !== "rollout-ordered" || answer.dryRun || sent.request.type !== "rollout-halt") return;
    const rollout = this.#rollouts.look(sent.to)?.rollout;
    const mayBeOver = rollout?.served.row !== answer.rollout.row || rollout.orders("rollout-resume").length > 0;
    if (!mayBeOver && answer.rollout.state !== "halted" && answer.rollout.state !== "superseded")
      this.#scene.fail("R1", sent.to, `confirms a halt, and is ${answer.rollout.state}`);
    const { halts } = answer.rollout;
    if (!mayBeOver && halts.length > 0 && halts.length < listedMax && halts.every(({ why }) => why !== "order"))
      this.#scene.fail("R1", sent.to, "confirms a halt, and has only those of machines");
  }

  onView({ server, rollout, brief }: RolloutView): void {
    if (brief !== undefined) return void this.#running.set(server, { rollout, wave: brief.wave });
    const last = this.#running.get(server);
    this.#running.delete(server);
    if (
      last?.rollout !== rollout ||
      !this.#isUnmoved(server, rollout.startedUs) ||
      shareKey(this.#scene.world.processes)
    )
      return;
    // Only a bolt that is in touch must have had the reports about the last wave.
    this.#judgeFinalCounts(
      server,
      rollout,
      this.#scene.world.calm.holdsSince(rollout.startedUs, "fleet") ? Infinity : last.wave,
    );
  }

  audit(audit: Audit): void {
    for (const server of audit.running.slice(0, 3)) {
      const answer = audit.ask(server, { type: "rollout-status" });
      if (answer?.type === "rollout") this.#judgeStatus(server, answer.rollout, spareUs(audit) > 0);
    }
  }

  #judgePublished(sent: SentRequest, answer: Published): void {
    const { request, to } = sent;
    const publications = this.#publications;
    const content = publications.contentOf(answer.tree);
    const preview = answer.rollout;
    if (content === null) return;
    const isPlanned = content.plan !== undefined && request.type !== "rollout-abort";
    if (!isPlanned || ("staging" in request && request.staging === "now")) {
      if (preview !== undefined) this.#scene.fail("R5", to, "has waves for a publish that wants none");
      return;
    }
    if (preview !== undefined) {
      const rollout = answer.dryRun ? undefined : this.#rollouts.of(answer);
      return rollout === undefined ? undefined : this.#judgePreview(sent, rollout, preview);
    }
    // What an earlier version has given already may be the base, or finished.
    const textOf = (tree: string | null): string => {
      const { lines, crates } = publications.contentOf(tree) ?? content;
      return JSON.stringify([lines, crates]);
    };
    if (!publications.all.some((one) => one.sent !== sent && textOf(one.tree) === textOf(answer.tree)))
      this.#scene.fail("R1", to, `publishes version ${answer.version} at once, although it has a plan`);
  }

  #judgePreview(sent: SentRequest, rollout: Rollout, preview: RolloutPreview): void {
    const fail = (promise: "P2" | "R3", text: string): void =>
      this.#scene.fail(promise, sent.to, `the preview of ${rollout.name} ${text}`);
    if (preview.waves.length !== rollout.lastWave) return fail("P2", "has other waves than the plan");
    // A bolt cannot compare with a base that it lacks, and warns of that.
    if (!this.#scene.judges("P2 a preview has its base", preview.lacksBase !== true)) return;
    for (const hostname of rollout.canaries) {
      const machine = this.#scene.machines.named(hostname);
      if (machine !== undefined && rollout.changes(machine) === false)
        return fail("R3", `has the canary ${hostname}, which it does not change`);
    }
    if (!this.#isPlain(sent.to, sent.sentUs)) return;
    const { nowUs } = this.#scene.world.loop;
    const stay = !this.#scene.machines.all().some(({ envoy }) => envoy.departures.hasAnySince(nowUs - this.#lagUs()));
    if (!this.#scene.judges("P2 no machine has just gone", stay)) return;
    const all = this.#scene.machines.all().filter(({ envoy }) => !envoy.mayBeForgotten());
    const isKnown = ({ runSeries }: MachineHistory): boolean =>
      (runSeries[0]?.sinceUs ?? Infinity) < nowUs - this.#lagUs();
    const areKnown = all.every((machine) => isKnown(machine) && rollout.changes(machine) !== null);
    if (!this.#scene.judges("P2 a preview knows all machines", areKnown)) return;
    const changed = all.filter((machine) => rollout.changes(machine) === true);
    const { processes } = this.#scene.world;
    // A bolt that was admitted may have failed to store that.
    const isUnable = (one: SimProcess): boolean => one.outline()?.phase === "unadmitted";
    const wronged = preview.leftOut.filter((name) => !processes.some((one) => one.name === name && isUnable(one)));
    if (wronged.length > 0 && processes.every((one) => one.isUp()))
      return fail("P2", `leaves out ${wronged.join(", ")} without a cause`);
    if (preview.unchanged !== all.length - changed.length) return fail("P2", "miscounts the unchanged machines");
    for (const [at, { machines, hostnames }] of preview.waves.entries()) {
      const own = changed.filter((machine) => rollout.waveOf(machine) === at + 1).map(({ hostname }) => hostname);
      if (machines !== own.length || !hostnames.every((hostname) => own.includes(hostname)))
        return fail("P2", `has other machines in wave ${at + 1} than the plan`);
    }
    const [base] = rollout.bases;
    if (rollout.plan.waves[0]?.machines.type !== "canaries" || base === undefined || rollout.bases.size > 1) return;
    const idsOf = (hostname: string): string[] => changedIds(base, rollout.content, hostname);
    const witnessed = new Set(rollout.canaries.flatMap(idsOf));
    const isFit = (machine: MachineHistory): boolean =>
      machine.steadyUs() > this.#lagUs() && machine.runSeries.every(({ failedUs }) => failedUs === null);
    const unseen = changed
      .filter((one) => isFit(one) && !rollout.mayBePaused(one))
      .flatMap(({ hostname }) => idsOf(hostname).filter((id) => !witnessed.has(id)));
    if (unseen.length > 0 && preview.unwitnessed.length === 0) fail("R3", `has no canary for ${unseen[0]}`);
    // A failing machine is taken last, unless an unfinished version may have hurt it.
    const mayBeHurt = ({ deliveries }: MachineHistory): boolean =>
      [...deliveries.values()].some(({ staged }) => (staged?.version ?? 0) > (preview.base ?? 0));
    const catalogsOf = (one: MachineHistory): string =>
      `${fingerprintFor(base, one.hostname)} ${rollout.fingerprintFor(one)}`;
    const isCanary = ({ hostname }: MachineHistory): boolean => rollout.canaries.includes(hostname);
    const spare = changed.filter((one) => !isCanary(one) && isFit(one) && !rollout.mayBePaused(one));
    for (const sick of changed.filter((one) => isCanary(one) && rollout.wasFailing(one) === true && !mayBeHurt(one))) {
      const better = spare.find((one) => catalogsOf(one) === catalogsOf(sick));
      if (better !== undefined && preview.leftOut.length === 0)
        fail("R3", `has the canary ${sick.hostname}, which was failing before, in place of ${better.hostname}`);
    }
  }

  #judgeStatus(server: SimProcess, status: RolloutStatus | null, isAtEnd: boolean): void {
    this.#leftOut.judge(server, status);
    const view = this.#rollouts.look(server);
    const fail = (text: string): void => this.#scene.fail("P2", server, `the status of its rollout ${text}`);
    if (view === undefined)
      return status?.state === "running" ? fail("has a version that it does not serve") : undefined;
    const { rollout, brief } = view;
    if (status === null) return brief === undefined ? undefined : fail("is empty");
    if (brief === undefined && status.version !== rollout.served.version) return;
    if (status.version !== rollout.served.version || status.state !== (brief?.state ?? "finished"))
      return fail(`calls version ${status.version} ${status.state}`);
    for (const { hostname, state } of status.canaries) {
      const machine = state === "healthy" ? this.#scene.machines.named(hostname) : undefined;
      const hasRun = machine?.runSeries.some(({ fingerprint }) => fingerprint === rollout.fingerprintFor(machine));
      if (hasRun === false) return fail(`calls the canary ${hostname} healthy, which has not run the version`);
    }
    const passed = status.waves.findLastIndex(({ state }) => state === "passed") + 1;
    if (brief !== undefined && passed > brief.wave) return fail(`calls wave ${passed} passed in wave ${brief.wave}`);
    if (!this.#isUnmoved(server, rollout.startedUs)) return;
    if (brief === undefined) return this.#judgeMissing(rollout, status, fail);
    if (this.#isPlain(server, isAtEnd ? this.#scene.world.loop.nowUs : rollout.startedUs))
      this.#judgeCounts(rollout, status, fail);
  }

  /** A finished rollout names no machine that it does not change, and each older one that has still not run it. */
  #judgeMissing(rollout: Rollout, status: RolloutStatus, fail: (text: string) => void): void {
    const { missing, unlistedOn, waves } = status;
    // Without its base, a rollout takes all machines for changed.
    if (waves.length === 0 || !this.#scene.judges("P2 a preview has its base", rollout.preview?.lacksBase !== true))
      return;
    if (!this.#scene.judges("P2 no two bolts share a key", !shareKey(this.#scene.world.processes))) return;
    const named = new Set<string>(missing?.first.map(({ hostname }) => hostname));
    const isWhole = unlistedOn === undefined && named.size === (missing?.machines ?? 0);
    for (const machine of this.#scene.machines.all()) {
      const { hostname, runSeries } = machine;
      const isChanged = rollout.changes(machine);
      if (isChanged === false && named.has(hostname)) return fail(`misses ${hostname}, which it does not change`);
      const isOlder =
        (runSeries[0]?.sinceUs ?? Infinity) < rollout.startedUs && machine.envoy.departures.forgottenUs() < 0;
      const hasRun = runSeries.some(({ fingerprint }) => fingerprint === rollout.fingerprintFor(machine));
      if (isChanged === true && isOlder && !hasRun && isWhole && !named.has(hostname))
        return fail(`does not say that ${hostname} was left out`);
    }
  }

  /** A bolt that has seen the waves before `open` pass has had reports that count each machine which they waited for. */
  #judgeFinalCounts(server: SimProcess, rollout: Rollout, open: number): void {
    const all = this.#scene.machines.all();
    const isWhole = rollout.preview?.leftOut.length === 0 && rollout.orders("rollout-skip").length === 0;
    if (!this.#scene.judges("P2 a rollout had all reports", isWhole && rollout.halts.size === 0)) return;
    const sure = all.filter((machine) => this.#awaitedTurn(rollout, machine) < open);
    // A bolt that has joined or restarted since may have no reports.
    if (!sure.some(({ service }) => service?.by === server)) return;
    const ran = all.filter((machine) =>
      machine.runSeries.some((one) => one.fingerprint === rollout.fingerprintFor(machine)),
    );
    for (const [at, { applied, healthy }] of (server.rolloutStatus()?.waves ?? []).entries()) {
      const countIn = (machines: MachineHistory[]): number =>
        machines.filter((one) => rollout.waveOf(one) === at + 1).length;
      if (applied < countIn(sure) || Math.max(applied, healthy) > countIn(ran))
        return this.#scene.fail(
          "P2",
          server,
          `ends wave ${at + 1} of ${rollout.name} with ${applied} applied and ${healthy} healthy, of ${countIn(sure)} to ${countIn(ran)}`,
        );
    }
  }

  /** The wave that had to wait for a machine which has run the version well at one process of a bolt; else Infinity. */
  #awaitedTurn(rollout: Rollout, machine: MachineHistory): number {
    const { delivery, failedUs } = rollout.seriesOf(machine) ?? {};
    const served = machine.service?.by.status()?.policy;
    const key = keyOf(rollout.served);
    if (delivery?.staged?.key !== key || delivery.isLate || failedUs !== null || !served || keyOf(served) !== key)
      return Infinity;
    const isSteady = machine.steadyUs() >= this.#scene.world.loop.nowUs - delivery.atUs;
    const isJudged =
      rollout.changes(machine) === true && !rollout.mayBeNewcomer(machine) && rollout.wasFailing(machine) === false;
    return isSteady && isJudged && !rollout.mayBePaused(machine) ? delivery.staged.turn : Infinity;
  }

  /** Bolts report with some delay, so each count lies between what was true a while ago and what is true now. */
  #judgeCounts(rollout: Rollout, { waves }: RolloutStatus, fail: (text: string) => void): void {
    const all = this.#scene.machines.all();
    const areKnown = all.every((machine) => rollout.changes(machine) !== null) && rollout.preview?.leftOut.length === 0;
    if (!this.#scene.judges("P2 a status knows all machines", areKnown)) return;
    const oldUs = this.#scene.world.loop.nowUs - this.#lagUs();
    const changed = all.filter((machine) => rollout.changes(machine) === true);
    const runSeries = changed.flatMap((machine) => {
      const series = rollout.seriesOf(machine);
      const served = machine.service?.by.status()?.policy;
      const isSure =
        (!served || keyOf(served) === keyOf(rollout.served)) &&
        rollout.wasFailing(machine) === false &&
        // The failures of a first boot may be those of the base.
        !rollout.isFirstBoot(machine) &&
        !rollout.mayBeHeld(machine) &&
        machine.steadyUs() > this.#lagUs();
      return series === undefined
        ? []
        : { ...series, isOld: isSure && Math.max(series.sinceUs, rollout.startedUs) < oldUs };
    });
    const sumOf = (count: "applied" | "healthy" | "failed"): number => waves.reduce((sum, one) => sum + one[count], 0);
    const old = runSeries.filter(({ isOld }) => isOld).length;
    // A machine that has failed its first boot runs the base, and still counts against the version.
    const undone = changed.filter(
      (machine) => (machine.envoy.machine.hasUndone || rollout.isFirstBoot(machine)) && !rollout.seriesOf(machine),
    ).length;
    if (sumOf("applied") < old || sumOf("applied") > runSeries.length + undone)
      return fail(`counts ${sumOf("applied")} machines as applied, of ${old} to ${runSeries.length}`);
    const sick = runSeries.filter(({ isOld, failingSinceUs }) => isOld && (failingSinceUs ?? Infinity) < oldUs).length;
    if (sumOf("healthy") > runSeries.length - sick) fail("counts more machines as healthy than are");
    else if (sumOf("failed") < sick) fail(`counts ${sumOf("failed")} machines as failed, where ${sick} are`);
  }

  /** The time in which all bolts know what has happened to a machine. */
  #lagUs(): number {
    const { world, scenario } = this.#scene;
    return (
      2 * scenario.bolts.checkin + 2 * Math.max(...world.processes.map(({ config }) => config.tier1Us)) + 3_000_000
    );
  }

  #isPlain(server: SimProcess, sinceUs: number): boolean {
    const isPlain = this.#isUnmoved(server, sinceUs) && this.#scene.world.calm.holdsSince(sinceUs, "fleet");
    return this.#scene.judges("P2 a rollout counts its machines exactly", isPlain);
  }

  /** Whether all machines have stayed with their bolts, and all those are in the spanner of this server. */
  #isUnmoved(server: SimProcess, sinceUs: number): boolean {
    const { world, history, judges } = this.#scene;
    // A rollout leaves out the machines of a bolt that was declared dead.
    const hasDead = server.status()?.bolts.some(({ marks }) => marks.includes("fenced")) === true;
    const isFellow = (one: SimProcess): boolean =>
      one.config.policyAccept === null && (one === server || (one.genesis() ?? "") === server.genesis());
    const owners = world.envoys.map((envoy) => world.byId(envoy.placement()?.owner ?? server.id));
    // A machine that a rewind has lost is on record again once it checks in.
    const rewoundUs = history.rewinds.at(-1)?.atUs ?? -Infinity;
    const isLost = ({ firstServedUs, service }: MachineHistory): boolean =>
      firstServedUs <= rewoundUs && (service?.lastUs ?? 0) <= rewoundUs;
    const mayHaveForgotten =
      rewoundUs >
        Math.min(sinceUs, this.#running.get(server)?.rollout.startedUs ?? Infinity) - world.calm.settlingUs("fleet") ||
      this.#scene.machines.all().some(isLost);
    const isWhole = !mayHaveForgotten && owners.every((one) => one !== undefined && isFellow(one));
    const since = { fromUs: sinceUs - world.calm.settlingUs("fleet"), toUs: Infinity };
    const isSteady = !world.calm.had("move", since) && this.#scene.machines.areAllPlain();
    const isOpen = world.processes.every(({ config }) => config.policyAccept === null);
    return judges("P2 the machines of a rollout stay", !hasDead && isWhole && isSteady && isOpen);
  }
}
