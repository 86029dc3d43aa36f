/** The steps of scenario files that ask how a server and its spanner are. */
import { z } from "zod";
import { problemsOf } from "../../../src/adapters/status/finding.ts";
import { checksOf } from "../../world/doctor.ts";
import { name } from "../fields.ts";
import { keyOrNull, on, simulatedStep, stepKind } from "./step.ts";

export const statusSteps = [
  simulatedStep("doctor", {
    about: "Somebody reads the checks of a server. The answer is the worst result.",
    fields: { on, check: z.string().max(300).optional().describe("Only this check, such as `peer b2`.") },
    answers: ["ok", "warning", "failed"],
    notReal: "Real servers also check their files and certificates.",
    play: (step, simulator) =>
      simulator.ask(step.on, step.id, { type: "status" }, ({ type }) => {
        const findings = checksOf(simulator.server(step.on)).filter(({ check }) => check === (step.check ?? check));
        if (type === "status") simulator.recordAnswer(step.id, problemsOf(findings)[0]?.result ?? "ok");
      }),
  }),
  stepKind("all-views", {
    about: "Every bolt is asked how it sees the others.",
    fields: { on },
    answers: ["all-views"],
    play: (step, operator) =>
      operator.give(step.on, step.id, {
        request: { type: "all-views" },
        command: ["spanner", "status", "--all-views"],
      }),
  }),
  stepKind("show-bolt", {
    about: "Somebody asks about one bolt.",
    fields: { on, bolt: name("The bolt to show.") },
    answers: ["bolt"],
    play: (step, operator) => {
      const bolt = operator.keyOf(step.bolt);
      operator.give(step.on, step.id, {
        request: { type: "bolt-show", bolt },
        command: ["spanner", "bolt", "show", bolt],
      });
    },
  }),
  simulatedStep("evidence", {
    about: "Somebody asks what odd things a bolt has seen.",
    fields: {
      on,
      bolt: name("Only those about this bolt.").optional(),
      limit: z.int().min(1).max(1_000).default(100).describe("How many at most."),
    },
    answers: ["evidence"],
    notReal: "Only the model of promises reads its answer.",
    play: (step, simulator) =>
      simulator.ask(step.on, step.id, { type: "evidence", bolt: keyOrNull(simulator, step.bolt), limit: step.limit }),
  }),
] as const;
