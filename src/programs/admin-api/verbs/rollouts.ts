/**
 * The verbs that show and steer a rollout. An operator may stop one. What lets a version reach further machines, or
 * makes a new one, is for publishers.
 */
import { z } from "zod";
import { rolloutSchema } from "../../../adapters/status/rollout-json.ts";
import { answer, verb } from "../verb.ts";
import { bolt, dryRun, noInput, unconfirmed } from "./fields.ts";
import { despite, message, publishedSchema } from "./policy.ts";

const version = z.int().positive().optional().describe("Refuse the order unless this version is being rolled out.");

const orderedSchema = answer("rollout-ordered", {
  rollout: rolloutSchema,
  isNew: z.boolean().describe("False if there was nothing to do."),
  dryRun: z.boolean(),
  unconfirmed,
});

export const rolloutVerbs = {
  "rollout-status": verb({
    route: "GET /rollout",
    role: "viewer",
    about: "The newest rollout, wave by wave. What machines said is for operators.",
    input: noInput,
    output: answer("rollout", {
      rollout: rolloutSchema.nullable().describe("Null if the last 20 versions had none, apart from `unserved`."),
      unserved: z
        .number()
        .exactOptional()
        .describe("The newest version, if it was published in waves and this server does not serve it yet."),
    }),
    request: () => ({ type: "rollout-status" }),
  }),
  "rollout-halt": verb({
    route: "POST /rollout/halt",
    role: "operator",
    about: "Halts the rollout: no further machine gets its version.",
    input: z.strictObject({ reason: message.describe("What the status says of it."), version, dryRun }),
    output: orderedSchema,
    request: (input) => ({ type: "rollout-halt", ...input }),
  }),
  "rollout-resume": verb({
    route: "POST /rollout/resume",
    role: "publisher",
    about: "Ends the halts that this bolt knows of, and excuses their machines or has those that reverted try again.",
    input: z.strictObject({ version, dryRun }),
    output: orderedSchema,
    request: (input) => ({ type: "rollout-resume", ...input }),
  }),
  "rollout-skip": verb({
    route: "POST /rollout/skip",
    role: "publisher",
    about: "Lets the rollout go on without a bolt.",
    input: z.strictObject({ bolt, version, despite, dryRun }),
    output: orderedSchema,
    request: (input) => ({ type: "rollout-skip", ...input }),
  }),
  "rollout-abort": verb({
    route: "POST /rollout/abort",
    role: "publisher",
    about: "Rolls back at once to the version before the rollout.",
    input: z.strictObject({ message, version, dryRun }),
    output: publishedSchema,
    request: ({ message: comment, ...rest }) => ({ type: "rollout-abort", comment, ...rest }),
  }),
};
