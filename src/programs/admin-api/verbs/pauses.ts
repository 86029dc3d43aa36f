/** The verbs of freezes and holds. An operator may stop machines. Ending a freeze lets versions through, as a publish does. */
import { z } from "zod";
import { pauseSchema } from "../../../adapters/status/pause-json.ts";
import { duration } from "../../../adapters/yaml/amounts.ts";
import { toMs } from "../../../core/kernel/time.ts";
import { patternLimit } from "../../../core/pattern/glob.ts";
import { pauseLimits } from "../../../core/roster/pause-rows.ts";
import { answer, verb } from "../verb.ts";
import { dryRun, envoy, maybe, noInput, unconfirmed, unheardBolts } from "./fields.ts";

const reason = z
  .string()
  .trim()
  .min(1, "A reason is needed, to be shown to other operators.")
  .max(pauseLimits.reasonBytes)
  .refine((text) => Buffer.byteLength(text) <= pauseLimits.reasonBytes, `At most ${pauseLimits.reasonBytes} bytes.`)
  .describe("What lists and checks say of it; every role can read it.");
const pattern = z.string().min(1).max(patternLimit);

const orderedSchema = answer("pause-ordered", {
  pauses: z.array(pauseSchema).describe("Those that the order begins or ends; none if there was nothing to end."),
  left: z.array(pauseSchema).describe("After an end: the other freezes, or the machine's own hold."),
  missing: unheardBolts.describe("The bolts that do not follow the order yet; in a dry run, those out of reach."),
  dryRun: z.boolean(),
  unconfirmed,
});

export const pauseVerbs = {
  pauses: verb({
    route: "GET /pauses",
    role: "viewer",
    about: "The freezes and holds that are in force, as far as this bolt knows.",
    input: noInput,
    output: answer("pauses", { pauses: z.array(pauseSchema), more: z.number().describe("How many are not listed.") }),
    request: () => ({ type: "pauses" }),
  }),
  "config-freeze": verb({
    route: "POST /config/freeze",
    role: "operator",
    about: "Machines get no new version; their drift is still repaired.",
    input: z.strictObject({
      pattern: pattern.default("*").describe("The hostnames that are frozen, or the short name of one machine."),
      reason,
      for: maybe(duration({ min: "1s", max: "365d" })).describe("How long; null: until it is ended."),
      dryRun,
    }),
    output: orderedSchema,
    request: ({ for: span, ...rest }) => ({
      type: "freeze",
      by: "",
      forMs: span === null ? null : toMs(span),
      ...rest,
    }),
  }),
  "config-unfreeze": verb({
    route: "POST /config/unfreeze",
    role: "publisher",
    about: "Ends freezes that this bolt knows of. Their machines get the live version at their next check-in.",
    input: z.strictObject({
      freeze: maybe(pattern).describe("Its id or its pattern; null: the only one."),
      all: z.boolean().default(false).describe("Without `freeze`: all of them."),
      dryRun,
    }),
    output: orderedSchema,
    request: ({ freeze: which, ...rest }) => ({ type: "unfreeze", which, ...rest }),
  }),
  "envoy-hold": verb({
    route: "POST /envoys/{envoy}/hold",
    role: "operator",
    about: "A machine makes no run for some time.",
    input: z.strictObject({
      envoy,
      reason,
      for: duration({ min: "1s", max: "30d" }).prefault("1h").describe("How long."),
      dryRun,
    }),
    output: orderedSchema,
    request: ({ for: span, ...rest }) => ({ type: "hold", by: "", forMs: toMs(span), ...rest }),
  }),
  "envoy-release": verb({
    route: "POST /envoys/{envoy}/release",
    role: "operator",
    about: "Ends the holds of a machine, except one that was given on the machine itself.",
    input: z.strictObject({ envoy, dryRun }),
    output: orderedSchema,
    request: (input) => ({ type: "release", ...input }),
  }),
};
