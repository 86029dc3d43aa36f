/**
 * An autoscaled fleet through a working day, minute by minute: 60 ephemeral machines in four groups, with the default
 * plan and intervals. The three larger groups halve in the evening. The rates are assumptions, and no oracle judges.
 */
import { required } from "../../src/core/kernel/assert.ts";
import { fateOf } from "../play/cloud.ts";
import { playUntil } from "../play/play.ts";
import type { ScenarioRun } from "../play/scenario-run.ts";
import { simOperator } from "../play/sim-operator.ts";
import { scenarioSchema } from "../scenario/grammar.ts";
import { playStep, stepSchema } from "../scenario/steps.ts";
import type { BadKind } from "./cloud-kinds.ts";
import { repeated } from "./figure.ts";

const minuteUs = 60_000_000;
/** The minutes of a run at which the working day begins and ends. */
export const workingDay = { from: 10, to: 490 } as const;
/** A job gives up on a halt, somebody resumes it, and a rollout counts as stuck, after so many minutes. */
export const patienceMin = { job: 15, operator: 45, rollout: 360 } as const;

const churns = {
  usual: { lifetime: "8h", killed: "5%/d", halvingMin: 60 },
  spot: { lifetime: "4h", killed: "50%/d", halvingMin: 5 },
} as const;

/** With one bolt it is a single server. `spot` is 1 for the churn of spot machines. */
export type Setting = Readonly<Record<"seed" | "bolts" | "spot", number>>;

/** What keeps a rollout from going on. */
export interface Stop {
  readonly isHalt: boolean;
  readonly hostnames: readonly string[];
  readonly text: string;
}

export class CloudFleet {
  readonly run: ScenarioRun;
  minute: number = workingDay.from;
  readonly #groups: readonly { readonly role: string; readonly on: string; readonly size: number }[];

  constructor({ seed, bolts, spot }: Setting, { databases = 0, mail = 2 }: Partial<BadKind> = {}) {
    this.#groups = [
      { role: "web", on: "b1", size: 32 },
      { role: "api", on: `b${Math.min(2, bolts)}`, size: 16 },
      { role: "job", on: `b${bolts}`, size: 10 },
      { role: "mail", on: "b1", size: mail },
    ];
    const { halvingMin, ...churn } = spot > 0 ? churns.spot : churns.usual;
    const evening = { at: `${workingDay.to}m`, until: `${workingDay.to + halvingMin}m` };
    const spanner = [
      { at: "0s", do: "found", on: "b1" },
      { at: "2s", do: "admit", bolts: repeated(bolts - 1, (at) => `b${at + 2}`), by: "b1" },
    ];
    const permanent = { at: "20s", do: "enroll", on: "b1", envoys: databases, hostname: "p{n}.db.b1.example.com" };
    const steps = [
      ...(bolts > 1 ? spanner : []),
      { at: "10s", ...this.#version("base 0", []), now: true },
      ...(databases > 0 ? [permanent] : []),
      ...this.#groups.flatMap(({ role, on, size }, at) => [
        {
          at: "15s",
          do: "make-token",
          on,
          as: role,
          hostnames: `{id}.${role}.${on}.example.com`,
          uses: 1_000,
          ttl: "9d",
        },
        { at: `${30 + 70 * at}s`, until: "8d", fault: "cloud-group", enrollment_token: role, size, ...churn },
        ...(size > 2 ? [{ ...evening, fault: "cloud-resize", enrollment_token: role, size: size / 2 }] : []),
      ]),
    ];
    const each = { b1: { standalone: bolts === 1 } };
    const scenario = scenarioSchema.parse({ name: "bench", bolts: { count: bolts, each }, steps });
    const options = { seed, inBytes: false, realCrypto: false, keepRecords: 0, isUnwatched: true };
    this.run = playUntil(scenario, options, this.minute * minuteUs);
  }

  passMinute(): void {
    const { world } = this.run;
    world.run(++this.minute * minuteUs);
    const [broken] = world.bugs;
    if (broken !== undefined) throw broken.bug;
  }

  /** Publishes in waves, and returns the answer. `edits` names a role once for each change that it has had. */
  publish(says: string, edits: readonly string[], harms: readonly object[] = []): string | undefined {
    const harm = harms.map((one) => ({ contains: says, ...one }));
    return this.#order({ ...this.#version(says, edits), staged: true, ...(harm.length > 0 && { harm }) });
  }

  resume(): void {
    this.#order({ do: "rollout-resume", on: "b1" });
  }

  look(): Stop | "running" | "finished" {
    const { rollout } = required(this.run.bolt("b1").status(), "the bolt that published is down");
    if (rollout === undefined) return "finished";
    const [halt] = rollout.halts;
    const hostnames = halt === undefined ? rollout.unfitCanaries : rollout.halts.flatMap((one) => one.hostnames);
    if (halt === undefined && hostnames.length === 0) return "running";
    const why = halt === undefined ? "held by a canary" : `${halt.why} in wave ${halt.wave}`;
    const fates = hostnames.map((hostname) => {
      const state = this.run.envoys.get(hostname)?.isUp() === true ? "running" : "off";
      return `${hostname.split(".")[1]} ${fateOf(this.run, hostname) ?? state}`;
    });
    return { isHalt: rollout.state === "halted", hostnames, text: `${why}: ${fates.toSorted().join(", ")}` };
  }

  #order(step: object): string | undefined {
    const { world, answers } = this.run;
    answers.delete("order");
    playStep(stepSchema.parse({ at: `${this.minute}m`, id: "order", ...step }), simOperator(this.run));
    world.run(world.loop.nowUs + minuteUs / 6);
    return answers.get("order");
  }

  #version(says: string, edits: readonly string[]): object {
    const crates = ["base", "checks"];
    const lines = this.#groups.map(({ role, on }, at) => {
      const port = 1_000 * (at + 1) + edits.filter((one) => one === role).length;
      return { match: `*.${role}.${on}.example.com`, crates, port };
    });
    return { do: "publish-crates", on: "b1", says, lines: [...lines, { match: "*", crates, port: 5_432 }] };
  }
}
