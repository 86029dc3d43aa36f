/** Operators' requests about the placement of envoys. */
import { assertNever } from "../../src/core/kernel/assert.ts";
import type { AdminRequest } from "../../src/core/protocol/admin.ts";
import type { PushSelection } from "../../src/core/protocol/push.ts";
import type { ScenarioRun } from "./scenario-run.ts";
import type { Step } from "./steps.ts";

type Move = Extract<
  Step,
  {
    do:
      | "reassign"
      | "take-out"
      | "admit-envoy"
      | "pin"
      | "takeover"
      | "promote"
      | "return"
      | "rebalance"
      | "drain"
      | "drain-order"
      | "push";
  }
>;

const real = { dryRun: false } as const;

/** The request of a step. */
export function moveRequest(run: ScenarioRun, step: Move): AdminRequest {
  switch (step.do) {
    case "reassign": {
      const from = run.bolt(step.from).id;
      const to = run.bolt(step.to).id;
      return { type: "reassign", envoy: step.envoy, from, to, ...real };
    }
    case "take-out":
      return { type: "take-out", envoy: step.envoy, kind: step.replace ? "replace" : "remove", ...real };
    case "admit-envoy":
      return { type: "envoy-admit", envoy: step.envoy, ...real };
    case "pin": {
      const to = step.to === undefined ? null : run.bolt(step.to).id;
      return { type: "pin", hostname: step.hostname, to, ...real };
    }
    case "takeover":
    case "return":
      return { type: step.do, bolt: run.bolt(step.bolt).id, ...real };
    case "promote": {
      const bolt = step.bolt === undefined ? null : run.bolt(step.bolt).id;
      return { type: "promote", bolt, withoutCopy: step.without_copy, ...real };
    }
    case "rebalance":
      return { type: "rebalance", request: { type: "rebalance", perS: step.rate, ...real } };
    case "drain": {
      const request = { type: "start", to: null, perS: step.rate, ...real } as const;
      const to = step.to === undefined ? null : run.bolt(step.to).id;
      return { type: "drain", bolt: run.bolt(step.bolt).id, to, request };
    }
    case "drain-order": {
      const request = { type: step.order, ...real } as const;
      return { type: "drain", bolt: run.bolt(step.bolt).id, to: null, request };
    }
    case "push": {
      const bolt = step.bolt === undefined ? null : run.bolt(step.bolt).id;
      const choice: PushSelection =
        step.envoys === undefined ? { type: "all" } : { type: "pattern", pattern: step.envoys };
      return { type: "push", bolt, choice, ...real };
    }
    default:
      return assertNever(step);
  }
}
