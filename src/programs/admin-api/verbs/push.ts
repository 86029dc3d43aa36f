/** The verbs that push envoys: they ask agents to check in and apply their policy at once. */
import { z } from "zod";
import { strings } from "../../../adapters/status/json.ts";
import { envoyNaming } from "../../../core/fleet-model/record.ts";
import { refused } from "../../../core/kernel/refusal.ts";
import { pushLimits } from "../../../core/protocol/push.ts";
import { answer, verb } from "../verb.ts";
import { bolt, dryRun, maybe } from "./fields.ts";

const result = z.enum(["delivered", "queued", "unreachable"]);

const pushedSchema = answer("pushed", {
  report: z.object({
    counts: z.object({ delivered: z.number(), queued: z.number(), unreachable: z.number() }),
    envoys: z
      .array(z.object({ envoy: z.string(), hostname: z.string(), result }))
      .describe(`At most ${pushLimits.listed}.`),
    unknown: strings.describe("The names for which no envoy was found."),
  }),
  missing: z.array(z.object({ bolt: z.string(), name: z.string(), why: z.string() })),
  dryRun: z.boolean(),
});

const name = z.string().min(1).max(pushLimits.nameBytes);

export const pushVerbs = {
  "envoys-push": verb({
    route: "POST /envoys/push",
    role: "operator",
    about: "Envoys check in and apply their policy now.",
    input: z.strictObject({
      names: z
        .array(name)
        .max(pushLimits.names)
        .default([])
        .describe(`Envoys, each by ${envoyNaming}; none: those of the pattern.`),
      pattern: maybe(name).describe("A hostname pattern; null: those that are named."),
      dryRun,
    }),
    output: pushedSchema,
    request: ({ names, pattern, dryRun }) => {
      if (pattern === null) return { type: "push", bolt: null, choice: { type: "names", names }, dryRun };
      if (names.length === 0) return { type: "push", bolt: null, choice: { type: "pattern", pattern }, dryRun };
      const message = "Envoys are given by name or by a pattern, not by both.";
      return refused({ code: "REQUEST_INVALID", message, value: pattern });
    },
  }),
  "bolt-push": verb({
    route: "POST /spanner/bolts/{bolt}/push",
    role: "operator",
    about: "All envoys of a bolt check in and apply their policy now.",
    input: z.strictObject({ bolt, dryRun }),
    output: pushedSchema,
    request: (input) => ({ type: "push", choice: { type: "all" }, ...input }),
  }),
};
