/** Bolts of a harness with machines that check in, apply and report as agents do, and that a version can harm. */
import { ownSoftware, isServed, type AgentReply } from "../../src/core/fleet-model/agent.ts";
import { firstPlacement, type Placement } from "../../src/core/fleet-model/placement.ts";
import type { Run } from "../../src/core/fleet-model/run.ts";
import { required } from "../../src/core/kernel/assert.ts";
import { ofMs } from "../../src/core/kernel/time.ts";
import { encodePolicy } from "../../src/core/policy/codec.ts";
import { LivePolicy } from "../../src/core/policy/live.ts";
import { defaultPlan, type Plan, type WaveMachines } from "../../src/core/policy/plan.ts";
import type { AdminAnswer } from "../../src/core/protocol/admin.ts";
import type { PublishOptions } from "../../src/core/protocol/policy.ts";
import type { RolloutStatus } from "../../src/core/protocol/rollouts.ts";
import type { BoltConfig } from "../../src/core/rooms/context.ts";
import { policySaying } from "../../sim/scenario/publish.ts";
import { checkIn, hostOf, reportOf } from "./harness-agents.ts";
import type { HarnessBolt } from "./harness-bolt.ts";
import { Harness } from "./harness.ts";
import { envoyOf } from "./toy-signatures.ts";

const intervalMs = 10_000;

/** A plan with these waves before the rest; a text is the beginning of hostnames. */
export function planOf(...waves: readonly (string | WaveMachines)[]): Plan {
  const first = waves.map((one): WaveMachines =>
    typeof one === "string" ? { type: "match", patterns: [`${one}*`] } : one,
  );
  return {
    ...defaultPlan,
    waves: [...first, { type: "rest" } as const].map((machines) => ({ machines, bakeMs: null })),
  };
}

export const oneCanary: WaveMachines = { type: "canaries", count: 1 };

export class HarnessMachine {
  readonly name: string;
  bolt: HarnessBolt;
  held: Placement;
  isOn = true;
  /** An agent of an earlier release keeps no stamp. */
  isOld = false;
  level = ownSoftware.level;
  /** Its check-ins arrive, and its reports do not. */
  losesReports = false;
  /** Its reports arrive, and it does not note their answers. */
  missesAnswers = false;
  /** What its runs do, by the text of its policy. */
  does: (says: string) => "well" | "fails" | "restarts" | "dies" = () => "well";
  /** A further resource that fails in every run. */
  broken: string | null = null;
  /** What its runs say of their one resource. */
  detail = "it is down";
  /** About when its next run begins. */
  clockMs = 1_800_000_000_000;
  /** The text of the policy that it holds. */
  says = "";
  fingerprint = "";
  mark = "";
  #version = 0;
  #noted = 0;
  #last: Run | null = null;
  readonly #texts: ReadonlyMap<string, string>;

  constructor(name: string, bolt: HarnessBolt, texts: ReadonlyMap<string, string>) {
    this.name = name;
    this.bolt = bolt;
    this.held = firstPlacement(bolt.id);
    this.#texts = texts;
  }

  /** One check-in, and the run that follows it. */
  contact(): void {
    const reply = this.#checkIn();
    if (reply.type === "placed") {
      this.held = reply.assignment.message.placement;
      return;
    }
    if (!isServed(reply)) return;
    this.mark = reply.mark ?? this.mark;
    if (reply.wantsRun && this.#last !== null) this.#report(this.#last);
    if (reply.type === "policy") {
      this.fingerprint = reply.catalog?.fingerprint ?? "";
      this.says = this.#texts.get(this.fingerprint) ?? "";
      this.#version = reply.version;
    }
    if (this.fingerprint !== "") this.#run();
  }

  /** Reports a run of this earlier catalog, as after its guard has taken the held version back. */
  takeBack(fingerprint: string, policyVersion: number): void {
    const last = required(this.#last, "it has made no run");
    this.#last = { ...last, number: last.number + 1, fingerprint, policyVersion, refusedPolicy: this.#version };
    this.#report(this.#last);
  }

  #checkIn(): AgentReply {
    const { held, fingerprint, mark: stamp } = this;
    const shown = { held, fingerprint, reported: this.#noted, software: { ...ownSoftware, level: this.level } };
    const owed = (this.#last?.number ?? 0) > this.#noted && this.losesReports ? ({ owesReport: true } as const) : {};
    return checkIn(this.bolt, this.name, this.isOld ? shown : { ...shown, mark: stamp, ...owed });
  }

  #run(): void {
    const does = this.does(this.says);
    if (does === "dies") return void (this.isOn = false);
    const old = this.broken === null ? [] : [{ id: this.broken, result: "failed", detail: "as ever" } as const];
    const failed = Number(does === "fails") + old.length;
    const changed = Number(does === "restarts");
    const last = this.#last;
    if (last?.fingerprint === this.fingerprint && last.counts.failed === failed && changed === 0) return;
    const outcome = {
      id: "service web",
      result: does === "fails" ? "failed" : "changed",
      detail: this.detail,
    } as const;
    const number = (last?.number ?? 0) + 1;
    this.#last = {
      number,
      trigger: "interval",
      fingerprint: this.fingerprint,
      policyVersion: this.#version,
      startedMs: this.clockMs + number,
      tookMs: 1,
      counts: { ok: 1, changed, failed, skipped: 0 },
      outcomes: does === "well" ? old : [...old, outcome],
      error: null,
    };
    this.#report(this.#last);
  }

  #report(run: Run): void {
    if (this.losesReports) return;
    const reply = this.bolt.askAsAgent(envoyOf(this.name), reportOf(this.bolt, this.name, run, this.held));
    if (reply.type === "noted" && !this.missesAnswers) this.#noted = run.number;
  }
}

export class RolloutHarness {
  readonly harness: Harness;
  readonly machines: HarnessMachine[] = [];
  /** The text of each catalog, by its fingerprint. */
  readonly #texts = new Map<string, string>();

  /** Starts linked bolts with these machines, which have run the version "old" from the first bolt. */
  constructor(fleets: Readonly<Record<string, readonly string[]>>, configs: Record<string, Partial<BoltConfig>> = {}) {
    const names = Object.keys(fleets);
    this.harness = new Harness(...names);
    const pace = { checkinUs: ofMs(intervalMs), tier1Us: ofMs(5_000) };
    const bolts = names.map((name) => this.harness.bolt(name, { ...pace, ...configs[name] }));
    this.harness.link();
    this.harness.run(1_000);
    for (const bolt of bolts) for (const name of fleets[bolt.name] ?? []) this.add(name, bolt.name);
    this.publish(names[0] ?? "", "old", null);
    this.pass(2);
  }

  add(name: string, bolt: string): HarnessMachine {
    const machine = new HarnessMachine(name, this.bolt(bolt), this.#texts);
    this.machines.push(machine);
    return machine;
  }

  bolt(name: string): HarnessBolt {
    return this.harness.byName(name);
  }

  machine(name: string): HarnessMachine {
    return required(
      this.machines.find((one) => one.name === name),
      `no machine is called ${name}`,
    );
  }

  publish(at: string, says: string, plan: Plan | null, options: Partial<PublishOptions> = {}): AdminAnswer {
    const policy = { ...policySaying(says), ...(plan && { plan }) };
    this.#texts.set(new LivePolicy(policy, 0, "").fingerprintFor(hostOf("any")), says);
    const request = { policy: encodePolicy(policy), comment: says, dryRun: false, ...options };
    return this.bolt(at).execute({ type: "config-publish", ...request });
  }

  /** Lets so many check-in intervals pass. */
  pass(intervals: number): void {
    for (let left = intervals; left > 0; left--) {
      this.harness.run(intervalMs / 2);
      for (const machine of this.machines) if (machine.isOn && machine.bolt.isUp()) machine.contact();
      this.harness.run(intervalMs / 2);
    }
  }

  /** The names of the machines that hold this text. */
  holding(says: string): readonly string[] {
    return this.machines.filter((one) => one.says === says).map(({ name }) => name);
  }

  status(at: string): RolloutStatus {
    const answer = this.bolt(at).execute({ type: "rollout-status" });
    return required(answer.type === "rollout" ? answer.rollout : null, `${at} knows no rollout`);
  }

  /** Opens or closes all streams and the multicast of a bolt. */
  connect(name: string, isUp: boolean): void {
    const bolt = this.bolt(name);
    for (const other of this.harness.bolts.values()) if (other !== bolt) this.harness.setLink(bolt, other, isUp);
    this.harness.carries = (from, to) => isUp || (from !== bolt && to !== bolt);
  }

  /** Hands a machine over, and has its agent follow. */
  move(name: string, to: string): void {
    const machine = this.machine(name);
    machine.bolt.execute({ type: "reassign", envoy: hostOf(name), from: machine.bolt.name, to, dryRun: false });
    machine.contact();
    machine.bolt = this.bolt(to);
  }
}
