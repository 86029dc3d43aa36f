/**
 * Tells the plain effects of a fault that the user has not ended from true violations. There are two such effects:
 *
 * - A machine is served by nobody, while its own bolt is down and no other has taken that bolt's place.
 * - An expectation is unmet after such a fault began, and the scenario meets all its expectations without these faults.
 *
 * Every other finding stays a violation, whatever is down.
 */
import { sanitizeForTerminal } from "../../src/core/kernel/text.ts";
import { isLost } from "../../src/core/roster/view.ts";
import { Violations, type Violation } from "../invariants/violation.ts";
import type { Verdict } from "../play/play.ts";
import type { ScenarioRun } from "../play/scenario-run.ts";
import type { Scenario, ScenarioEvent } from "../scenario/grammar.ts";
import { namerOf } from "../world/names.ts";
import type { SimProcess } from "../world/process.ts";
import type { LastingFaults } from "./protocol.ts";

/** The faults of links that clicks write. */
const cuts: readonly string[] = ["partition", "isolate", "one-way"];

/** Sees every finding of a run. Its verdict keeps only the first few of a kind, behind which a true one could hide. */
export class StandingFaults {
  readonly #run: ScenarioRun;
  readonly #violations = new Violations();
  readonly #unmet: Violation[] = [];
  /** How many machines wait for each bolt. */
  readonly #waiting = new Map<string, number>();

  constructor(run: ScenarioRun) {
    this.#run = run;
    run.checker.onViolation = (violation) => {
      const bolt = this.#awaitedBolt(violation);
      const named = (text: string): string => namerOf(run.world)(text);
      if (bolt !== undefined) this.#waiting.set(bolt.name, (this.#waiting.get(bolt.name) ?? 0) + 1);
      else if (violation.oracle === "expect") this.#unmet.push({ ...violation, text: named(violation.text) });
      else this.#violations.add(violation, named);
    };
  }

  /** Call it after the run. `replay` is used only if an expectation is unmet. */
  sorted(replay: (scenario: Scenario) => Verdict): {
    readonly violations: Violation[];
    readonly standing: LastingFaults;
  } {
    const { scenario } = this.#run;
    const faults = scenario.steps.filter((step) => isLeftStanding(step, scenario));
    const later = this.#unmet.filter(({ atUs }) => faults.some(({ at }) => at <= atUs));
    const without = { ...scenario, steps: scenario.steps.filter((step) => !faults.includes(step)) };
    const upset =
      later.length > 0 && replay(without).violations.every(({ oracle }) => oracle !== "expect") ? later : [];
    const causes = [
      ...Array.from(this.#waiting.keys(), (bolt) => this.#downText(bolt)),
      ...(upset.length === 0 ? [] : faults.map((step) => this.#faultText(step))),
    ];
    const effects = [
      ...Array.from(
        this.#waiting,
        ([bolt, count]) => `${count} ${count === 1 ? "machine waits" : "machines wait"} for ${bolt}`,
      ),
      ...upset.map(
        ({ atUs, text }) => `the scenario expected otherwise at ${atUs / 1e6} s (${sanitizeForTerminal(text)})`,
      ),
    ];
    // The findings of oracles come first, since the verdict shows only one until it is opened.
    const violations = [...this.#violations.list(), ...this.#unmet.filter((one) => !upset.includes(one))];
    return { violations, standing: { faults: [...new Set(causes)], effects } };
  }

  /** The bolt that is down, if the finding only says that one of its machines is not served. */
  #awaitedBolt({ oracle, text }: Violation): SimProcess | undefined {
    if (oracle !== "I1") return undefined;
    const { envoys, processes } = this.#run.world;
    const [envoy, namesake] = envoys.filter(({ hostname }) => text === `${hostname} is served by nobody`);
    const owner = envoy?.placement()?.owner;
    if (owner === undefined || namesake !== undefined) return undefined;
    const isReplaced = processes.some((process) => {
      const view = process.bolt()?.roster.view();
      return view !== undefined && (process.id === owner || (view.byId.has(owner) && isLost(view, owner)));
    });
    return isReplaced ? undefined : processes.find((process) => process.id === owner && !process.isUp());
  }

  #faultText(step: ScenarioEvent): string {
    return "fault" in step && step.fault === "crash" ? this.#downText(step.bolt) : "links are cut";
  }

  #downText(bolt: string): string {
    return `${bolt} ${this.#run.bolt(bolt).isUp() ? "was" : "is"} down`;
  }
}

/** A crash also counts if a later step starts the bolt, since the click on Start cannot take back what was missed. */
function isLeftStanding(step: ScenarioEvent, { steps }: Scenario): boolean {
  if (!("fault" in step) || ("until" in step && step.until !== undefined)) return false;
  const isHealed = steps.some((other) => "fault" in other && other.fault === "heal" && other.at > step.at);
  return step.fault === "crash" || (cuts.includes(step.fault) && !isHealed);
}
