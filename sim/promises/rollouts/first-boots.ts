/**
 * Checks first boots (R1). One new machine starts on a version once that has baked in its role, and further ones after
 * a good run. A first boot that keeps failing holds the finish, halts the rollout, and gets the base. R3: not for what
 * fails on the base too.
 */
import type { AgentReply, AgentRequest } from "../../../src/core/fleet-model/agent.ts";
import { haltCauseOf } from "../../../src/core/protocol/halt-cause.ts";
import type { SimEnvoy } from "../../world/envoy.ts";
import type { SimProcess } from "../../world/process.ts";
import type { Scene } from "../judge.ts";
import type { Publications } from "../policy/publications.ts";
import type { MachineHistory } from "../machines/machine-history.ts";
import type { HarmBounds } from "./harm-bounds.ts";
import { bakesAtMost } from "./losses.ts";
import { repeatsUs, stated } from "./plan-twin.ts";
import { bakeShare, type Rollout } from "./rollout.ts";
import type { RolloutJudge, Rollouts, RolloutView } from "./rollouts.ts";
import { isOrdinaryDay } from "./ordinary-day.ts";

interface Boot {
  readonly rollout: Rollout;
  readonly machine: MachineHistory;
  readonly server: SimProcess;
  readonly atUs: number;
}

/** What this judge reads of the others. */
interface Sources {
  readonly harmBounds: HarmBounds;
  readonly rollouts: Rollouts;
  readonly publications: Publications;
}

export class FirstBoots implements RolloutJudge {
  readonly #scene: Scene;
  readonly #sources: Sources;
  /** Those that their bolt has been able to follow without a break. */
  #open: Boot[] = [];
  /** The new machines that have got the base, although a first boot was due. */
  #passedBy: Boot[] = [];
  /** When each rollout was last seen halted or paused. */
  readonly #stoodUs = new Map<Rollout, number>();

  constructor(scene: Scene, sources: Sources) {
    this.#scene = scene;
    this.#sources = sources;
  }

  get #nowUs(): number {
    return this.#scene.world.loop.nowUs;
  }

  onGiven({ server, rollout, brief }: RolloutView, machine: MachineHistory): void {
    if (brief === undefined || !rollout.isFirstBoot(machine) || this.#open.some((one) => one.machine === machine))
      return;
    const { machines } = this.#scene;
    const fail = (why: string): void =>
      this.#scene.fail("R1", server, `starts ${machine.hostname} on ${rollout.name} ${why}`);
    const others = machines
      .all()
      .filter((one) => one !== machine && one.role === machine.role && rollout.isFirstBoot(one));
    const isTrying = this.#open.some(
      (one) => one.rollout === rollout && one.server === server && others.includes(one.machine),
    );
    if (!rollout.hasBudgets) fail("under a strict plan");
    else if (bakesAtMost(rollout, machines, machine.role) === 0) fail("before that has baked in its role");
    else if (isTrying && !others.some((one) => this.#mayHavePassed(rollout, one)))
      fail("before a first boot has succeeded");
    this.#open.push({ rollout, machine, server, atUs: this.#nowUs });
  }

  onView(view: RolloutView): void {
    const { server, rollout, brief } = view;
    if (brief?.state === "halted" || brief?.pause !== undefined) this.#stoodUs.set(rollout, this.#nowUs);
    this.#passedBy = this.#passedBy.filter((boot) => !this.#judgePassedBy(boot));
    if (this.#open.length === 0) return;
    this.#open = this.#open.filter(
      (boot) => boot.server !== server || (boot.rollout === rollout && this.#follow(boot, view)),
    );
  }

  /** Returns whether anything is left to judge. */
  #follow(boot: Boot, { server, rollout, brief }: RolloutView): boolean {
    const { machine, atUs } = boot;
    const { harmBounds, publications } = this.#sources;
    const { checkin } = this.#scene.scenario.bolts;
    const ageUs = this.#nowUs - atUs;
    const isPlain =
      !machine.isConfused &&
      !rollout.mayBePaused(machine) &&
      !machine.envoy.wasPausedLately() &&
      !rollout.mayBeExcused(machine);
    if (!isPlain || !harmBounds.isAble(server) || machine.steadyUs() < ageUs) return false;
    const fail = (text: string, promise: "R1" | "R3" = "R1"): void =>
      this.#scene.fail(promise, server, `${text} ${machine.hostname}, whose first boot on ${rollout.name} fails`);
    const lastingUs = repeatsUs(checkin) + stated.lastingCheckins * checkin;
    const isHalted =
      brief?.halts.some(
        (halt) => haltCauseOf(halt) === "first-boot" && halt.hostnames.some((one) => one === machine.hostname),
      ) === true;
    if (isHalted && ageUs < bakeShare * lastingUs && !machine.hasRefused) fail("halts too soon for", "R3");
    if (isHalted && this.#failsOnBaseToo(boot)) fail("halts for an old failure of", "R3");
    const failingUs = this.#nowUs - (machine.runSeries[0]?.sinceUs ?? Infinity);
    if (this.#mayHavePassed(rollout, machine) || rollout.toleratedInAll() > 0)
      return brief !== undefined && ageUs < 2 * lastingUs;
    const isAwaited = !rollout.mayBeLeftOut(server) && rollout.orders("takeover", "promote", "remove").length === 0;
    if (brief === undefined && isAwaited) fail("finishes without");
    if (brief === undefined || failingUs < lastingUs / bakeShare + 3 * checkin) return brief !== undefined;
    if (this.#scene.judges("R1 a failed first boot halts", true) && brief.state !== "halted") fail("does not halt for");
    else if (rollout.seriesOf(machine) !== undefined && !publications.hasAuthors() && !machine.envoy.isSlow())
      fail("does not give the base to");
    return false;
  }

  /** Whether it has had a good run, or has failed only in what has failed in its role on another catalog. */
  #mayHavePassed(rollout: Rollout, machine: MachineHistory): boolean {
    const [first] = machine.runSeries;
    if (first === undefined) return false;
    if (first.failingSinceUs !== first.sinceUs || first.fingerprint !== rollout.fingerprintFor(machine)) return true;
    const fellows = this.#scene.machines.all().filter((one) => one !== machine && one.role === machine.role);
    const earlier = fellows
      .flatMap(({ runSeries }) => runSeries)
      .filter(({ fingerprint }) => fingerprint !== first.fingerprint);
    const lasting = [...first.failing].filter(([, sinceUs]) => sinceUs === first.sinceUs);
    return lasting.every(([id]) => earlier.some(({ everFailed }) => everFailed.has(id)));
  }

  /** Whether all older machines of its role and bolt have failed in the same resources since before the rollout. */
  #failsOnBaseToo({ rollout, machine, server }: Boot): boolean {
    const { machines } = this.#scene;
    const failed = [...(machine.runSeries[0]?.everFailed ?? [])];
    const older = machines
      .all()
      .filter((one) => one.role === machine.role && one.service?.by === server && one.bornUs < rollout.startedUs);
    const failsToo = (one: MachineHistory): boolean => {
      const isSteady = one.steadyUs() > this.#nowUs - rollout.startedUs;
      const isOld = one.runSeries.every(({ failing }) => failed.every((id) => failing.has(id)));
      return isSteady && isOld && !one.hasRefused && rollout.wasFailing(one) === true;
    };
    return older.length > 0 && older.every(failsToo);
  }

  /** On an ordinary day, a new machine gets the base only if something speaks against a first boot. */
  onBoltReply(envoy: SimEnvoy, server: SimProcess, _request: AgentRequest, reply: AgentReply): void {
    const { machines } = this.#scene;
    const { rollouts } = this.#sources;
    const machine = envoy.isEphemeral && reply.type === "policy" ? machines.of(envoy) : undefined;
    if (machine?.firstServedUs !== this.#nowUs || machine.firstPlacement?.owner !== server.id) return;
    const view = isOrdinaryDay(this.#scene.scenario) ? rollouts.look(server) : undefined;
    if (view === undefined || !this.#scene.judges("R1 a first boot is tried", this.#isDue(view, machine))) return;
    if (!machine.deliveries.has(view.rollout.fingerprintFor(machine) ?? ""))
      this.#passedBy.push({ rollout: view.rollout, machine, server, atUs: this.#nowUs });
  }

  /** In a scale-out, the others are answered while the first boot waits for the disk. Returns whether it is judged. */
  #judgePassedBy({ rollout, machine, server, atUs }: Boot): boolean {
    if (this.#nowUs < atUs + 1_000_000) return false;
    const isDue = this.#scene.world.calm.isClear({ fromUs: atUs, toUs: this.#nowUs }, "servers");
    if (this.#scene.judges("R1 all bolts were sound at a first boot", isDue) && !this.#isTried(rollout, machine))
      this.#scene.fail("R1", server, `tries no first boot of ${rollout.name} on ${machine.hostname}`);
    return true;
  }

  /** Whether another machine of the role has started on the version. */
  #isTried(rollout: Rollout, machine: MachineHistory): boolean {
    return this.#scene.machines
      .all()
      .some((one) => one !== machine && one.role === machine.role && rollout.isFirstBoot(one));
  }

  #isDue({ server, rollout, brief }: RolloutView, machine: MachineHistory): boolean {
    const { harmBounds } = this.#sources;
    if (!rollout.hasBudgets || brief === undefined || (rollout.waveOf(machine) ?? Infinity) > brief.wave) return false;
    const { checkin } = this.#scene.scenario.bolts;
    const own = harmBounds.of(rollout).filter((one) => one.server === server && one.isOnline() && !one.hasEverFailed());
    const hasBaked = own.some(({ machine: one, state, sinceUs }) => {
      const wellUs = Math.min(this.#nowUs - sinceUs, one.steadyUs());
      const isWell = state === "well" && one.runSeries.at(-1)?.starts === 0;
      return one.role === machine.role && isWell && wellUs > rollout.bakeUs(rollout.waveOf(one) ?? 1) + 3 * checkin;
    });
    // The bolt has not closed the last wave while an older machine bakes there.
    const isOpen =
      brief.wave < rollout.lastWave ||
      own.some(({ machine: one }) => !rollout.mayBeNewcomer(one) && !rollout.mayHaveBaked(one, this.#nowUs));
    const isMoving = this.#nowUs - (this.#stoodUs.get(rollout) ?? 0) > checkin && brief.base !== null;
    const isCalm = !rollout.mayBeLeftOut(server) && this.#scene.world.calm.clearForUs("servers") > 3 * checkin;
    return hasBaked && isOpen && isMoving && !this.#isTried(rollout, machine) && isCalm;
  }
}
