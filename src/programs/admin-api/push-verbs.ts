/** The verbs that push envoys: inputs, routes and requests, which join the tables of all verbs. */
import { z } from "zod";
import { envoyNaming } from "../../core/fleet-model/record.ts";
import { done, type Outcome } from "../../core/kernel/refusal.ts";
import type { AdminRequest } from "../../core/protocol/admin.ts";
import { pushLimits } from "../../core/protocol/push.ts";
import { bolt, dryRun, type Verb } from "./words.ts";

const name = z.string().min(1).max(pushLimits.nameBytes);

export const pushInputs = {
  "envoys-push": z.strictObject({
    names: z
      .array(name)
      .max(pushLimits.names)
      .default([])
      .describe(`Envoys, each by ${envoyNaming}; none: those of the pattern.`),
    pattern: name.nullable().default(null).describe("A hostname pattern; null: those that are named."),
    dryRun,
  }),
  "bolt-push": z.strictObject({ bolt, dryRun }),
} as const;

type PushVerb = keyof typeof pushInputs;

export const pushVerbs: { readonly [Name in PushVerb]: Verb } = {
  "envoys-push": {
    method: "POST",
    path: "/envoys/push",
    role: "operator",
    about: "Envoys check in and apply their policy now.",
  },
  "bolt-push": {
    method: "POST",
    path: "/spanner/bolts/{bolt}/push",
    role: "operator",
    about: "The same for all envoys of a bolt.",
  },
};

type RequestBuilders = {
  readonly [Name in PushVerb]: (input: z.output<(typeof pushInputs)[Name]>) => Outcome<AdminRequest>;
};

export const pushRequests: RequestBuilders = {
  "envoys-push": ({ names, pattern, dryRun: isDry }) => {
    if (pattern === null) return done({ type: "push", bolt: null, choice: { type: "names", names }, dryRun: isDry });
    if (names.length === 0)
      return done({ type: "push", bolt: null, choice: { type: "pattern", pattern }, dryRun: isDry });
    const message = "Envoys are given by name or by a pattern, not by both.";
    return { ok: false, refusal: { code: "REQUEST_INVALID", message, value: pattern } };
  },
  "bolt-push": ({ bolt: which, dryRun: isDry }) =>
    done({ type: "push", bolt: which, choice: { type: "all" }, dryRun: isDry }),
};
