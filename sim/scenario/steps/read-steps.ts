/** The steps of scenario files that only ask. */
import { z } from "zod";
import { name } from "../fields.ts";
import { listRequest } from "./operator.ts";
import { on, stepKind } from "./step.ts";

export const readSteps = [
  stepKind("list-envoys", {
    about: "Somebody asks for all envoys.",
    fields: {
      on,
      source: z.enum(["local", "fanout"]).default("fanout").describe("From its copies, or by asking every bolt."),
    },
    answers: ["envoys", "partial"],
    play: (step, operator) =>
      operator.give(step.on, step.id, {
        request: listRequest(null, step.source),
        command: ["envoys", "list", `--source=${step.source}`],
      }),
  }),
  stepKind("compare-answers", {
    about: "Every member is asked for all envoys at one vector, both ways; the answers have to agree.",
    fields: {
      on: name("The bolt that gives the vector."),
      source: z.enum(["local", "fanout"]).default("local").describe("How that bolt gets the vector."),
    },
    answers: ["equal", "alone", "differ"],
    play: (step, operator) => operator.compareAnswers(step.on, step.id, step.source),
  }),
  stepKind("verify", {
    about: "The rosters of all reachable bolts are compared.",
    fields: { on },
    answers: ["verify"],
    play: (step, operator) =>
      operator.give(step.on, step.id, {
        request: { type: "verify" },
        command: ["spanner", "status", "--verify"],
      }),
  }),
] as const;
