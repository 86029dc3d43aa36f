/** The versions of the topic `rollouts`. They differ in the ports of their lines, so each changes some machines or all. */
import { matchesText } from "../../../src/core/pattern/glob.ts";
import { survivedHarms } from "../../world/harms.ts";
import { someBolt } from "../config-events.ts";
import { momentText, type EventInput, type GeneratorContext } from "../event-group.ts";

export type Publish = Extract<EventInput, { do: "publish-crates" }>;
type AnyPlan = NonNullable<Publish["plan"]>;
export type PlanInput = AnyPlan & { waves: NonNullable<AnyPlan["waves"]> };
export type HarmInput = Extract<Publish["harm"], { does: string }>;

/** The machines that have a line of their own. */
const namedMax = 3;

export class Versions {
  readonly checkinMs: number;
  /** The hostnames of the machines that are there from the beginning. */
  readonly machines: readonly string[];
  /** The port of each line, by its pattern. */
  #ports = new Map<string, number>();
  readonly #hasFiles: boolean;
  #port = 8_000;

  constructor({ actors, random }: GeneratorContext, checkinMs: number) {
    this.checkinMs = checkinMs;
    this.machines = [...actors.envoys.keys()].slice(0, 20);
    this.#hasFiles = random.percent(15);
    const named = Array.from({ length: namedMax }, () => random.pick(this.machines));
    for (const match of [...named, "*"]) this.#ports.set(match, this.#port);
  }

  /** Gives a further machine a line of its own in the versions from now on. */
  addLine(hostname: string): void {
    this.#ports = new Map([[hostname, this.#port], ...this.#ports]);
  }

  /** A version that changes the lines that `isChanged` picks, and keeps the others of the last one. */
  next(context: GeneratorContext, isChanged: (match: string) => boolean = () => true): Publish {
    this.#port++;
    for (const match of this.#ports.keys()) if (isChanged(match)) this.#ports.set(match, this.#port);
    const lines = Array.from(this.#ports, ([match, port]): Publish["lines"][number] => {
      return { match, port, crates: this.#hasFiles && match === "*" ? ["web", "assets"] : ["web"] };
    });
    return { do: "publish-crates", on: someBolt(context), says: "ports", lines, edition: this.#port % 50 };
  }

  /** A harm of the last version that shows at once, within the shortest bake, or after any. */
  harm({ random }: GeneratorContext, given: Partial<HarmInput> = {}): HarmInput {
    const after = momentText(random.pick([0, 0, 0.5, 1, 1.5, 6, 12]) * this.checkinMs);
    const drawn = random.pick(["*", "*", "web1.*", random.pick(this.machines), `*.b${random.between(1, 2)}.*`]);
    // A scenario file with a pattern that matches no machine could not be read again.
    const envoys = this.machines.some((hostname) => matchesText(drawn, hostname)) ? drawn : "*";
    const port = { resource: "file /etc/site.conf", contains: `listen ${this.#port};` };
    const does = given.does ?? random.pick(survivedHarms);
    const isFitful = given.does === undefined && does === "fails" && random.percent(30);
    return { does, ...port, after, envoys, ...(isFitful && { runs: "40%" }), ...given };
  }

  plan(context: GeneratorContext): PlanInput {
    const { random } = context;
    const bake = (): { bake?: string } =>
      random.percent(25) ? { bake: momentText(random.pick([2, 4, 6]) * this.checkinMs) } : {};
    const patterns = ["web1.*", "web2.*", `*.${someBolt(context)}.example.com`, random.pick(this.machines), "none.*"];
    let share = 0;
    const middle = Array.from({ length: random.pick([0, 1, 1, 2]) }, () => {
      if (random.percent(50)) return { match: [random.pick(patterns)], ...bake() };
      return { share: `${(share += random.pick([10, 25, 45]))}%`, ...bake() };
    });
    const canaries = random.percent(70) ? [{ canaries: random.pick([1, 1, 2]), ...bake() }] : [];
    const tolerate = random.percent(35) ? { tolerate: random.pick([0, 0, 1, 2, "50%"]) } : {};
    const budgets = "tolerate" in tolerate && random.percent(35) && { budgets: true };
    return { waves: [...canaries, ...middle, "rest"], ...bake(), ...tolerate, ...budgets };
  }
}
