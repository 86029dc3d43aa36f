/** Looks for the worst moment of a scenario's own lasting fault: some seeds move it to just after one of the orders. */
import { sha256Hex } from "../../../src/core/kernel/digest.ts";
import type { ScenarioEvent } from "../../scenario/grammar.ts";
import { ScenarioRandom } from "../scenario-random.ts";
import { timeText, type Script, type WrittenStep } from "./trial.ts";

const lastingKinds: ReadonlySet<string> = new Set(["crash", "power-cut", "stop", "pause", "isolate", "partition"]);
/** A fault that came before one of these would leave another spanner, and not the same one at a worse moment. */
const setUp = /^(?:found|admit|invite|join|start|grow|enroll|make-token|backup|restore|mark)/u;
/** From the write of an order, over its way to the others, to a slow transfer. */
const reachesUs = [2_000, 20_000, 200_000, 3_000_000];

/** The written steps. Every second seed has one lasting fault earlier, if there is one that follows orders. */
export function withEarlierFault({ content, scenario }: Script, seed: number): readonly WrittenStep[] {
  const { steps } = scenario;
  const moves = steps.flatMap((fault, place) => ordersBefore(fault, steps).map((order) => ({ fault, place, order })));
  if (seed % 2 === 1 || moves.length === 0) return content.steps;
  const random = new ScenarioRandom(Number.parseInt(sha256Hex(`${seed} earlier`, 12), 16));
  const { fault, place, order } = random.pick(moves);
  const at = timeText(Math.min(fault.at, order.at + random.between(1, random.pick(reachesUs))));
  return content.steps.map((step, index) => (index === place ? { ...step, at } : step));
}

/** The steps since the set-up and the fault before, if this event is a fault without an end. */
function ordersBefore(event: ScenarioEvent, steps: readonly ScenarioEvent[]): ScenarioEvent[] {
  if (!("fault" in event) || !lastingKinds.has(event.fault) || ("until" in event && event.until !== undefined))
    return [];
  const earlier = steps.filter((one) => one !== event && one.at <= event.at);
  const sinceUs = Math.max(0, ...earlier.filter((one) => "fault" in one || setUp.test(one.do)).map(({ at }) => at));
  return earlier.filter((one) => one.at > sinceUs && one.at < event.at);
}
