/**
 * A cloud that keeps groups of ephemeral machines at their wanted sizes. At each check it ends the machines whose time
 * has come, counts those that still run, and boots or ends the difference. All that it does is a plain fault or step,
 * so oracles and reports need not know of it.
 */
import { micros } from "../../src/core/kernel/time.ts";
import { idPlaceholder } from "../../src/core/pattern/ephemeral.ts";
import type { Fault } from "../scenario/fault-forms.ts";
import type { ScenarioEvent } from "../scenario/grammar.ts";
import { meanGapUs } from "../scenario/rates.ts";
import { keptToken } from "../scenario/steps/token-steps.ts";
import type { SimEnvoy } from "../world/envoy.ts";
import { entityOf, randomStreams } from "../world/sim-random.ts";
import type { ScenarioRun } from "./scenario-run.ts";
import { simOperator } from "./sim-operator.ts";
import type { Strike } from "./strikes.ts";

type GroupForm = Extract<Fault, { fault: "cloud-group" }>;
type Resize = Extract<Fault, { fault: "cloud-resize" }>;

/** What a fault needs that acts through other events. */
export interface Stage {
  readonly run: ScenarioRun;
  readonly strike: Strike;
  /** Plays an event now, as if the scenario had it. */
  readonly cause: (event: ScenarioEvent) => void;
}

/** Why the cloud has ended a machine. All but the killed ones sign off. */
type Fate = "replaced" | "killed" | "scaled in" | "unhealthy";

/** A version that ends every new machine would otherwise fill the memory. */
const bootsMax = 100_000;

/** The groups are kept by the names of their tokens. */
const emptyCloud = () => ({ groups: new Map<string, Group>(), fates: new Map<string, Fate>() });
const cloudOf = (run: ScenarioRun): ReturnType<typeof emptyCloud> => simOperator(run).state(emptyCloud);

/** A later group of the same token takes the machines over. */
export function startGroup(stage: Stage, form: GroupForm): void {
  const group = new Group(stage, form);
  cloudOf(stage.run).groups.set(form.enrollment_token, group);
  group.check();
}

export function resizeGroup({ run, strike }: Stage, resize: Resize): void {
  if (cloudOf(run).groups.get(resize.enrollment_token)?.resize(resize) === true) strike();
}

/** Undefined for a machine that still runs, or that a fault or a harm has ended. */
export function fateOf(run: ScenarioRun, hostname: string): Fate | undefined {
  return cloudOf(run).fates.get(hostname);
}

class Group {
  readonly #stage: Stage;
  readonly #form: GroupForm;
  /** The wanted size goes evenly from one number to the other in this time. */
  #ramp: { readonly from: number; readonly to: number; readonly atUs: number; readonly untilUs: number };
  #booting = 0;
  #boots = 0;
  /** Since when each machine has failed every health check. */
  readonly #unwellUs = new Map<SimEnvoy, number>();

  constructor(stage: Stage, form: GroupForm) {
    this.#stage = stage;
    this.#form = form;
    this.#ramp = { from: form.size, to: form.size, atUs: form.at, untilUs: form.at };
  }

  /** False if the cloud no longer tends the group. */
  resize({ at, until = at, size }: Resize): boolean {
    this.#ramp = { from: this.#wanted(), to: size, atUs: at, untilUs: until };
    return this.#isTended();
  }

  check(): void {
    if (!this.#isTended()) return;
    const { at, every, boot } = this.#form;
    const all = this.#running();
    for (const envoy of all) this.#end(envoy, this.#drawFate(envoy, all.length));
    const running = all.filter((envoy) => envoy.isUp());
    const wanted = this.#wanted();
    while (running.length > wanted)
      for (const envoy of running.splice(this.#draw(running.length), 1)) this.#end(envoy, "scaled in");
    const lacking = Math.min(wanted - running.length - this.#booting, bootsMax - this.#boots);
    if (lacking > 0) this.#boot(lacking, this.#nowUs === at ? 0 : boot);
    this.#stage.run.world.at(this.#nowUs + every, () => this.check());
  }

  get #nowUs(): number {
    return this.#stage.run.world.loop.nowUs;
  }

  #isTended(): boolean {
    const { until, enrollment_token } = this.#form;
    return this.#nowUs < until && cloudOf(this.#stage.run).groups.get(enrollment_token) === this;
  }

  #wanted(): number {
    const { from, to, atUs, untilUs } = this.#ramp;
    return this.#nowUs >= untilUs ? to : from + Math.trunc(((to - from) * (this.#nowUs - atUs)) / (untilUs - atUs));
  }

  #running(): SimEnvoy[] {
    const { run } = this.#stage;
    const token = keptToken(simOperator(run), this.#form.enrollment_token);
    return [...run.envoys.values()].filter((envoy) => envoy.isUp() && envoy.enrollment.token === token);
  }

  /** Each group has random numbers of its own, so without harm its churn is the same whatever the bolts do. */
  #draw(limit: number): number {
    return this.#stage.run.world.random.below(randomStreams.cloud, entityOf(this.#form.enrollment_token), limit);
  }

  #drawFate(envoy: SimEnvoy, machines: number): Fate | null {
    const { every, lifetime = Infinity, killed, unhealthy = Infinity } = this.#form;
    const happens = (meanUs: number): boolean => this.#draw(2 ** 32) / 2 ** 32 < every / meanUs;
    if (killed !== undefined && happens(machines * meanGapUs(killed, machines))) return "killed";
    if (happens(lifetime)) return "replaced";
    if (!envoy.machine.isFailing && !envoy.isCutOff()) this.#unwellUs.delete(envoy);
    else if (!this.#unwellUs.has(envoy)) this.#unwellUs.set(envoy, this.#nowUs);
    return this.#nowUs - (this.#unwellUs.get(envoy) ?? Infinity) >= unhealthy ? "unhealthy" : null;
  }

  #end({ hostname }: SimEnvoy, fate: Fate | null): void {
    if (fate === null) return;
    const { run, cause } = this.#stage;
    cloudOf(run).fates.set(hostname, fate);
    cause({ at: micros(this.#nowUs), fault: fate === "killed" ? "agent-crash" : "agent-leave", envoys: hostname });
  }

  #boot(envoys: number, delayUs: number): void {
    const { run, strike, cause } = this.#stage;
    const { enrollment_token } = this.#form;
    const at = micros(this.#nowUs + delayUs);
    this.#booting += envoys;
    this.#boots += envoys;
    run.world.at(at, () => {
      this.#booting -= envoys;
      if (!this.#isTended() || keptToken(simOperator(run), enrollment_token) === undefined) return;
      strike(envoys);
      cause({ at, do: "enroll-with", enrollment_token, envoys, hostname: idPlaceholder, reinstalled: false });
    });
  }
}
