/**
 * Checks that a rollout makes progress (R2), and names what holds it up (R3). Once faults and orders are over, a
 * rollout goes from wave to wave in the time that the manual gives it, or its status names what holds it. That has to
 * be true: a bolt that is away or serves another version, a canary that is not well, a machine that is still silent or
 * is slow, files on their way, or a freeze.
 */
import { problemsOf } from "../../../src/adapters/status/finding.ts";
import type { BoltId } from "../../../src/core/kernel/id.ts";
import { checksOf } from "../../world/doctor.ts";
import { shareKey, type SimProcess } from "../../world/process.ts";
import type { Scene } from "../judge.ts";
import { signedPauseUs } from "../policy/timeouts.ts";
import { keyOf, type Publications } from "../policy/publications.ts";
import type { Environment } from "../trouble/environment.ts";
import type { Rollout } from "./rollout.ts";
import type { RolloutJudge, RolloutView } from "./rollouts.ts";

export class Progress implements RolloutJudge {
  readonly #scene: Scene;
  readonly #publications: Publications;
  readonly #environment: Environment;
  /** Where each bolt shows the rollout to stand, and since when. */
  readonly #standing = new Map<SimProcess, { readonly rollout: Rollout; readonly text: string; sinceUs: number }>();
  /** When each bolt, or a machine of it, was last seen fetching while a status said so. */
  readonly #fetchingUs = new Map<SimProcess, number>();

  constructor(scene: Scene, publications: Publications, environment: Environment) {
    this.#scene = scene;
    this.#publications = publications;
    this.#environment = environment;
  }

  onView(view: RolloutView): void {
    const { server, rollout, brief } = view;
    const { nowUs } = this.#environment;
    if (brief === undefined) return void this.#standing.delete(server);
    const { state, wave, heldBy, unfitCanaries, frozenBy, frozenOn, ignoredOn, blockedOn, fetchingOn } = brief;
    const text = [
      state,
      wave,
      heldBy,
      unfitCanaries,
      frozenBy,
      frozenOn,
      ignoredOn,
      blockedOn,
      fetchingOn,
      brief.disputedOn,
      brief.pause?.why,
    ].join(" ");
    const standing = this.#standing.get(server);
    if (fetchingOn !== undefined) this.#noteFetches(standing?.text !== text);
    if (standing?.rollout !== rollout || standing.text !== text)
      return void this.#standing.set(server, { rollout, text, sinceUs: nowUs });
    const pauseUs = this.#publications.hasAuthors() ? signedPauseUs : 0;
    const waveUs = 3 * rollout.bakeUs(brief.wave) + 8 * this.#scene.scenario.bolts.checkin + 2 * pauseUs;
    if (nowUs - standing.sinceUs < waveUs + 4 * this.#environment.heartbeatUs() + 15_000_000) return;
    if (!this.#environment.judgesAtRest("R2 a rollout advances or says why not", waveUs) || !this.#isWhole(server))
      return;
    standing.sinceUs = Infinity;
    this.#judgeHold(view, waveUs);
  }

  #judgeHold({ server, rollout, brief }: RolloutView, waveUs: number): void {
    if (brief === undefined) return;
    const fail = (promise: "R2" | "R3", text: string): void =>
      this.#scene.fail(promise, server, `${rollout.name} stands still in wave ${brief.wave}${text}`);
    const isWell = (hostname: string): boolean => {
      const machine = this.#scene.machines.named(hostname);
      if (machine === undefined || machine.steadyUs() < waveUs || machine.envoy.wasPausedLately()) return false;
      const hasFailed = machine.runSeries.some(({ failedUs, starts }) => failedUs !== null || starts > 1);
      return !hasFailed && machine.envoy.machine.harmLog().length === 0;
    };
    const {
      state,
      halts,
      heldBy,
      unfitCanaries,
      frozenBy = [],
      frozenOn = [],
      ignoredOn = [],
      blockedOn = [],
      fetchingOn = [],
      disputedOn = [],
      overdue = [],
    } = brief;
    const lapsed = halts.find(
      ({ why, hostnames, machines }) => why === "silent" && machines === hostnames.length && hostnames.every(isWell),
    );
    const bolts = server.status()?.bolts ?? [];
    const near = bolts.find(({ id, name }) => {
      const served = heldBy.includes(name) ? this.#environment.fellowOf(server, id)?.status.policy : null;
      return served ? keyOf(served) === keyOf(rollout.served) : false;
    });
    const thawed = bolts.find(({ id, name }) => {
      const status = frozenOn.includes(name) ? this.#environment.fellowOf(server, id)?.status : undefined;
      return status !== undefined && status.rollout?.frozenBy === undefined;
    });
    const agreeing = bolts.find(({ id, name }) => {
      const named = id === server.id ? server : this.#environment.fellowOf(server, id)?.peer;
      return (
        named !== undefined && disputedOn.includes(name) && named.status()?.rivals?.keptAt?.includes(name) !== true
      );
    });
    const obeying = bolts.find(({ id, name }) => {
      const fellow = ignoredOn.includes(name) ? this.#environment.fellowOf(server, id) : null;
      return fellow !== null && (fellow.peer.config.policyAccept === null || fellow.status.rollout === undefined);
    });
    const sound = bolts.find(({ id, name }) => {
      const named = id === server.id ? server : this.#environment.fellowOf(server, id)?.peer;
      if (named === undefined || !blockedOn.includes(name)) return false;
      return !problemsOf(checksOf(named)).some(({ check }) => ["disk", "copy", "policy"].includes(check));
    });
    const supplied = bolts.find(({ id, name }) => {
      const named = id === server.id ? server : this.#environment.fellowOf(server, id)?.peer;
      return named !== undefined && fetchingOn.includes(name) && !this.#hasFetchedLately(named);
    });
    const fit = unfitCanaries.find(isWell);
    const prompt = overdue.find(
      (hostname) => this.#scene.machines.named(hostname)?.envoy.isSlow() === false && isWell(hostname),
    );
    const isElsewhere = (hostname: string): boolean => {
      const served = this.#scene.machines.named(hostname)?.service?.by.status()?.policy;
      return served !== undefined && (served === null || keyOf(served) !== keyOf(rollout.served));
    };
    if (lapsed !== undefined) {
      const elsewhere = lapsed.hostnames.filter(isElsewhere);
      if (
        this.#scene.judges(
          "R3 a silent machine is served the same version",
          elsewhere.length === 0,
          "served-another-version",
          [server, ...elsewhere],
        )
      )
        fail("R3", ` for the silence of ${lapsed.hostnames[0]}, which is heard well`);
    } else if (near !== undefined) {
      const isIgnored = this.#hasIgnoredSkip(server, near.id, rollout);
      if (this.#scene.judges("R2 no skip was ignored", !isIgnored, "skip-ignored", [server]))
        fail("R2", ` for ${near.name}, which runs and is in reach`);
    } else if (fit !== undefined) fail("R3", ` for the canary ${fit}, which is well`);
    else if (prompt !== undefined) fail("R3", ` for the run of ${prompt}, which has ended`);
    else if (thawed !== undefined) fail("R2", ` for a freeze on ${thawed.name}, which shows none`);
    else if (agreeing !== undefined) fail("R2", ` for a rival at ${agreeing.name}, whose machines keep none`);
    else if (sound !== undefined) fail("R2", ` for a trouble of ${sound.name}, whose checks show none`);
    else if (supplied !== undefined) fail("R2", ` for files at ${supplied.name}, where none are on their way`);
    else if (obeying !== undefined) fail("R2", ` for an order that ${obeying.name} does not ignore`);
    else if (
      state === "running" &&
      [heldBy, unfitCanaries, frozenBy, frozenOn, ignoredOn, blockedOn, fetchingOn, disputedOn, overdue].flat()
        .length === 0
    )
      fail("R2", ", and nothing holds it");
  }

  /** A status may be behind the end of a download by the time that a report takes, and a crashed agent is waited for. */
  #hasFetchedLately(server: SimProcess): boolean {
    const lateUs = 120_000_000 + 4 * this.#environment.heartbeatUs();
    return this.#environment.nowUs - (this.#fetchingUs.get(server) ?? -Infinity) < lateUs;
  }

  /** A download may have ended just before a status first shows it. */
  #noteFetches(isFirst: boolean): void {
    const servers = [
      ...this.#scene.world.processes.filter((server) => isFirst || server.status()?.fetching !== undefined),
      ...this.#scene.machines.all().flatMap(({ envoy, service }) => (envoy.isFetching ? (service?.by ?? []) : [])),
    ];
    for (const server of servers) this.#fetchingUs.set(server, this.#environment.nowUs);
  }

  #hasIgnoredSkip(server: SimProcess, bolt: BoltId, rollout: RolloutView["rollout"]): boolean {
    const fellow = server.config.policyAccept === null ? null : this.#environment.fellowOf(server, bolt);
    return fellow !== null && fellow.status.rollout === undefined && rollout.mayBeSkipped(fellow.peer);
  }

  /** Whether the server is a member, or alone, and no key runs twice. */
  #isWhole(server: SimProcess): boolean {
    const running = this.#scene.world.processes.filter((one) => one.isUp());
    const phase = server.status()?.phase;
    return (phase === "member" || phase === "standalone") && !shareKey(running);
  }
}
