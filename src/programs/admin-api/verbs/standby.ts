/** The verbs for a bolt that dies: the copy of its database at a standby, its fence, and its return. */
import { z } from "zod";
import { strings } from "../../../adapters/status/json.ts";
import { copiedTables } from "../../../core/protocol/copy.ts";
import { answer, verb } from "../verb.ts";
import { bolt, dryRun, maybe, writtenRow, unconfirmed } from "./fields.ts";

export const standbyVerbs = {
  "peer-check": verb({
    route: "GET /peer/check",
    role: "operator",
    about: "Compares some pages of the database with the standby's copy.",
    input: z.strictObject({
      table: z.enum(copiedTables).default(copiedTables[0]).describe("`next.table` of an answer."),
      after: z
        .string()
        .regex(/^[0-9a-f ]{0,1024}$/u)
        .default("")
        .describe("`next.after` of an answer."),
    }),
    output: answer("peer-checked", {
      position: z.number(),
      tables: z
        .array(z.object({ table: z.string(), records: z.number(), isEqual: z.boolean() }))
        .describe("One for each page that was compared."),
      next: z.object({ table: z.enum(copiedTables), after: z.string() }).nullable(),
    }),
    request: (from) => ({ type: "peer-check", from }),
  }),
  "peer-reseed": verb({
    route: "POST /peer/reseed",
    role: "owner",
    about: "Replaces the standby's copy by a new one.",
    input: z.strictObject({ dryRun }),
    output: answer("peer-reseeding", {
      position: z.number(),
      replaces: z.number().nullable().describe("The position of the copy that is set aside; null without one."),
      dryRun: z.boolean(),
    }),
    request: (input) => ({ type: "peer-reseed", ...input }),
  }),
  takeover: verb({
    route: "POST /spanner/bolts/{bolt}/takeover",
    role: "owner",
    about: "Fences a bolt that is dead.",
    input: z.strictObject({ bolt, dryRun }),
    output: answer("fenced", { target: z.string(), ...writtenRow }),
    request: (input) => ({ type: "takeover", ...input }),
  }),
  promote: verb({
    route: "POST /peer/promote",
    role: "owner",
    about: "Takes over from a dead primary.",
    input: z.strictObject({
      bolt: maybe(bolt).describe("The primary; null: the only one."),
      withoutCopy: z.boolean().default(false).describe("Also without a whole copy of its database."),
      dryRun,
    }),
    output: answer("promoted", { target: z.string(), ...writtenRow }),
    request: (input) => ({ type: "promote", ...input }),
  }),
  return: verb({
    route: "POST /spanner/bolts/{bolt}/return",
    role: "owner",
    about: "Lifts the fence of a bolt that is back.",
    input: z.strictObject({ bolt, dryRun }),
    output: answer("returned", { bolt: z.string(), takeovers: strings, ...writtenRow, unconfirmed }),
    request: (input) => ({ type: "return", ...input }),
  }),
};
