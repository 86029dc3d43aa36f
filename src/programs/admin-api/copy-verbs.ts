/** The verbs about the copy at a standby: inputs, routes and requests, which join the tables of all verbs. */
import { z } from "zod";
import { done, type Outcome } from "../../core/kernel/refusal.ts";
import type { AdminRequest } from "../../core/protocol/admin.ts";
import { copiedTables } from "../../core/protocol/copy.ts";
import { dryRun, type Verb } from "./words.ts";

export const copyInputs = {
  "peer-check": z.strictObject({
    table: z.enum(copiedTables).default(copiedTables[0]).describe("`next.table` of an answer."),
    after: z
      .string()
      .regex(/^[0-9a-f ]{0,1024}$/u)
      .default("")
      .describe("`next.after` of an answer."),
  }),
  "peer-reseed": z.strictObject({ dryRun }),
} as const;

type CopyVerb = keyof typeof copyInputs;

export const copyVerbs: { readonly [Name in CopyVerb]: Verb } = {
  "peer-check": {
    method: "GET",
    path: "/peer/check",
    role: "operator",
    about: "Compares some pages of the database with the standby's copy.",
  },
  "peer-reseed": {
    method: "POST",
    path: "/peer/reseed",
    role: "owner",
    about: "Replaces the standby's copy by a new one.",
  },
};

export const copyRequests: {
  readonly [Name in CopyVerb]: (input: z.output<(typeof copyInputs)[Name]>) => Outcome<AdminRequest>;
} = {
  "peer-check": (from) => done({ type: "peer-check", from }),
  "peer-reseed": (input) => done({ type: "peer-reseed", ...input }),
};
