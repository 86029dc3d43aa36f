/** The steps of scenario files that watch a rollout, and give its orders. */
import { z } from "zod";
import { unsigned } from "../../../src/core/policy/codec.ts";
import type { Override } from "../../../src/core/protocol/overrides.ts";
import type { RolloutRequest, RolloutStatus } from "../../../src/core/protocol/rollouts.ts";
import { fetchPolicy, listInForce, released, sendSigned } from "../author.ts";
import { name } from "../fields.ts";
import { typed, type Simulator } from "./operator.ts";
import { on, simulatedStep, stepKind } from "./step.ts";

interface Place {
  readonly on: string;
  readonly id?: string | undefined;
}

// Judges know an order again by its object, so each order needs a new one.
const resume = () => ({ type: "rollout-resume", dryRun: false }) as const;
const abort = () => ({ type: "rollout-abort", comment: "", dryRun: false }) as const;

export const rolloutSteps = [
  stepKind("rollout-status", {
    about: "An operator reads the status of the rollout.",
    fields: { on },
    answers: ["rollout"],
    play: (step, operator) =>
      operator.give(step.on, step.id, { request: { type: "rollout-status" }, command: ["rollout", "status"] }),
  }),
  stepKind("rollout-halt", {
    about: "An operator halts the rollout.",
    fields: { on, reason: z.string().min(1).max(200).default("by a scenario").describe("What others are told.") },
    answers: ["rollout-ordered"],
    play: ({ on: bolt, id, reason }, operator) =>
      operator.give(bolt, id, {
        request: { type: "rollout-halt", reason, dryRun: false },
        command: typed("rollout halt", { reason }),
      }),
  }),
  stepKind("rollout-resume", {
    about: "An operator has the rollout go on in spite of its halts.",
    fields: { on },
    answers: ["rollout-ordered"],
    play: (step, operator) =>
      operator.give(step.on, step.id, { request: resume(), command: typed("rollout resume", {}) }),
  }),
  stepKind("rollout-skip", {
    about: "An operator has the rollout go on without a bolt.",
    fields: {
      on,
      bolt: name("The bolt that nobody is to wait for."),
      despite: z.literal("BOLT_CUT_OFF").optional().describe("As --despite: the refusal to waive."),
    },
    answers: ["rollout-ordered"],
    play: (step, operator) => {
      const bolt = operator.keyOf(step.bolt);
      operator.give(step.on, step.id, {
        request: skip(bolt, step.despite),
        command: typed("rollout skip", { despite: step.despite }, bolt),
      });
    },
  }),
  stepKind("rollout-abort", {
    about: "An operator rolls back to the base of the rollout. That is signed if authors are on there.",
    fields: { on },
    answers: ["published"],
    play: (step, operator) => {
      const simulator = operator.simulator?.();
      if (simulator !== undefined) return abortAt(step, simulator);
      operator.give(step.on, step.id, { request: abort(), command: typed("rollout abort", {}) });
    },
  }),
  simulatedStep("tend-rollout", {
    about:
      "An operator does what the status of the rollout tells him: he ends a halt, goes on without a bolt that is " +
      "off, and publishes again for other canaries. He waits for silent machines that are running.",
    fields: { on, halted: z.enum(["resume", "abort"]).default("resume").describe("What he does about a halt.") },
    answers: ["rollout"],
    notReal: "it decides by the answers of a simulated bolt",
    play: (step, simulator) =>
      readStatus(step, simulator, (status) => {
        const isBack = (hostname: string): boolean => simulator.machines(hostname).some((one) => one.isHealthy());
        if (status.halts.some(({ why, hostnames }) => why !== "silent" || !hostnames.every(isBack)))
          return step.halted === "resume" ? simulator.ask(step.on, step.id, resume()) : abortAt(step, simulator);
        if (status.unfitCanaries.length > 0) return publishAgain(step, null, simulator);
        for (const bolt of simulator.world.processes)
          if (status.heldBy.includes(bolt.name) && !bolt.isUp())
            simulator.ask(step.on, step.id, skip(bolt.id, "BOLT_CUT_OFF"));
      }),
  }),
] as const;

function skip(bolt: string, waived?: Override): RolloutRequest {
  return { type: "rollout-skip", bolt, dryRun: false, ...(waived && { despite: [waived] }) };
}

function readStatus({ on: bolt, id }: Place, simulator: Simulator, then: (status: RolloutStatus) => void): void {
  simulator.ask(bolt, id, { type: "rollout-status" }, (answer) => {
    if (answer.type === "rollout" && answer.rollout !== null) then(answer.rollout);
  });
}

/** Where authors are on, vigocli has them sign a rollback to the base. */
function abortAt(place: Place, simulator: Simulator): void {
  simulator.ask(place.on, place.id, abort(), (answer) => {
    if (answer.type !== "refused" || answer.refusal.code !== "AUTHOR_NEEDED") return;
    readStatus(place, simulator, ({ base, baseRow }) =>
      base === null ? undefined : publishAgain(place, base, simulator, baseRow),
    );
  });
}

/** Publishes the live version once more, or goes back to the one with this number. */
export function publishAgain(place: Place, version: number | null, simulator: Simulator, row?: string): void {
  fetchPolicy(simulator, place, null, (live) =>
    fetchPolicy(simulator, place, version === null ? null : (row ?? `${version}`), (policy) => {
      if (policy === null) return;
      const options = { comment: "again", ...(version !== null && { rollback: { to: version, push: true } }) };
      if (listInForce(simulator, live) === undefined) return sendSigned(simulator, place, unsigned(policy), options);
      const signed = released(simulator, unsigned(policy), live?.signing?.lists ?? [], "enough");
      sendSigned(simulator, place, signed, { ...options, sent: "release" });
    }),
  );
}
