/** A simulated rollout in groups of ephemeral machines, which a test ends and boots as it goes. The oracles watch. */
import { expect } from "vitest";
import { beginPlay, type Playing } from "../../sim/play/play.ts";
import { eventSchema, scenarioSchema } from "../../sim/scenario/grammar.ts";
import type { SimEnvoy } from "../../sim/world/envoy.ts";
import { required } from "../../src/core/kernel/assert.ts";
import type { RolloutStatus } from "../../src/core/protocol/rollouts.ts";

const secondUs = 1_000_000;

export class GroupRollout {
  readonly #playing: Playing;
  readonly #bolts: number;

  /** `groups` has the size of each, by a name like `web.b1`. They run the version "old" when this returns. */
  constructor(groups: Readonly<Record<string, number>>, base: object = {}) {
    this.#bolts = Object.keys(groups).some((name) => name.endsWith("b2")) ? 2 : 1;
    const steps = [
      { at: "0s", do: "found", on: "b1" },
      ...(this.#bolts > 1 ? [{ at: "1s", do: "admit", bolts: "b2", by: "b1" }] : []),
      { at: "3s", do: "publish", on: "b1", says: "old", ...base },
      ...Object.entries(groups).flatMap(([name, envoys]) => {
        const [as, on] = name.split(".");
        return [
          { at: "4s", do: "make-token", on, as, hostnames: `{id}.${name}.example.com`, uses: 100 },
          { at: "5s", do: "enroll-with", enrollment_token: as, envoys, hostname: "{id}" },
        ];
      }),
      // The oracles of rollouts watch only a scenario that has a plan.
      { at: "1d", do: "publish", on: "b1", says: "never", staged: true },
    ];
    const scenario = scenarioSchema.parse({
      name: "groups",
      bolts: { count: this.#bolts, tier1: "5s", checkin: "10s" },
      steps,
    });
    this.#playing = beginPlay(scenario, { seed: 1, inBytes: this.#bolts > 1, realCrypto: false, keepRecords: 0 });
    this.pass(20);
  }

  pass(seconds: number): this {
    const { world, checker } = this.#playing.run;
    this.#playing.advance(world.loop.nowUs + seconds * secondUs);
    expect([...world.bugs, ...checker.violations()]).toEqual([]);
    return this;
  }

  /** Plays a step or a fault, and gives its answer. */
  play(event: object): string | undefined {
    const { world, answers } = this.#playing.run;
    const at = `${world.loop.nowUs / 1_000 + 1}ms`;
    this.#playing.insert(eventSchema.parse({ at, ...event, ...("on" in event && { id: "last" }) }));
    this.pass(1);
    return answers.get("last");
  }

  publish(plan: object = {}, more: object = {}): this {
    const step = { do: "publish", on: "b1", says: "new", plan: { waves: [{ canaries: 1 }, "rest"], ...plan }, ...more };
    expect(this.play(step)).toBe("published");
    return this.pass(3);
  }

  /** As the last bolt shows it. */
  get status(): RolloutStatus {
    return required(this.#playing.run.bolt(`b${this.#bolts}`).rolloutStatus(), "there is no rollout");
  }

  until(isReached: (status: RolloutStatus) => boolean): this {
    for (let left = 400; left > 0 && !isReached(this.status); left--) this.pass(1);
    expect(this.status).toSatisfy(isReached);
    return this;
  }

  /** The status once the rollout has finished or halted. */
  outcome(): RolloutStatus {
    return this.until(({ state }) => state !== "running").status;
  }

  /** The running machines that hold this version. */
  holding(version: number): SimEnvoy[] {
    return this.#playing.run.world.envoys.filter((one) => one.isUp() && one.work?.policy?.version === version);
  }

  /** Returns their names. */
  end(machines: readonly SimEnvoy[], fault: "agent-leave" | "agent-crash" = "agent-leave"): string[] {
    for (const { hostname } of machines) this.play({ fault, envoys: hostname });
    return machines.map(({ hostname }) => hostname);
  }

  /** Returns the new machines after their first check-in. */
  boot(token: string, envoys = 1): SimEnvoy[] {
    this.play({ do: "enroll-with", enrollment_token: token, envoys, hostname: "{id}" });
    return this.#playing.run.world.envoys.slice(-envoys);
  }
}
