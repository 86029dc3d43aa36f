/** The verbs that show the spanner as this bolt and the others see it. */
import { z } from "zod";
import { strings } from "../../../adapters/status/json.ts";
import { sightSchema, statusSchema } from "../../../adapters/status/status-json.ts";
import { answer, verb } from "../verb.ts";
import { askedBolt, bolt, maybe, noInput } from "./fields.ts";

export const statusVerbs = {
  identity: verb({
    route: "GET /spanner/identity",
    role: "viewer",
    about: "This server's key, name and pins.",
    input: noInput,
    output: answer("identity", { key: z.string().nullable(), name: z.string(), patterns: strings, tlsPin: z.string() }),
    request: () => ({ type: "identity" }),
  }),
  status: verb({
    route: "GET /spanner/status",
    role: "viewer",
    about: "What this bolt knows of its spanner.",
    input: noInput,
    output: answer("status", { status: statusSchema }),
    request: () => ({ type: "status" }),
  }),
  views: verb({
    route: "GET /spanner/views",
    role: "viewer",
    about: "The status of every reachable bolt.",
    input: noInput,
    output: answer("all-views", {
      views: z.array(z.object({ ...askedBolt, sight: sightSchema.nullable() })),
      names: z.record(z.string(), z.string()).describe("By key, the names of the bolts in the views."),
      complete: z.boolean(),
    }),
    request: () => ({ type: "all-views" }),
    json: (found) => ({
      ...found,
      views: found.views.map(({ bolt, name, view, missing }) => ({ bolt, name, sight: view, missing })),
    }),
  }),
  verify: verb({
    route: "GET /spanner/verify",
    role: "viewer",
    about: "Compares the rosters of all reachable bolts.",
    input: noInput,
    output: answer("verify", {
      equal: z.boolean(),
      complete: z.boolean(),
      digests: z.array(z.object({ ...askedBolt, digest: z.string().nullable() })),
      firstDifference: z.object({ row: z.string(), heldBy: strings, missingAt: strings, says: z.string() }).nullable(),
    }),
    request: () => ({ type: "verify" }),
  }),
  "bolt-show": verb({
    route: "GET /spanner/bolts/{bolt}",
    role: "viewer",
    about: "One bolt as seen from here.",
    input: z.strictObject({ bolt }),
    output: answer("bolt", { status: statusSchema, bolt: z.string() }),
    request: (input) => ({ type: "bolt-show", ...input }),
  }),
  evidence: verb({
    route: "GET /spanner/evidence",
    role: "viewer",
    about: "Oddities this bolt kept.",
    input: z.strictObject({
      bolt: maybe(z.string().max(253)),
      limit: z.coerce.number().int().min(1).max(1_000).default(100),
    }),
    output: answer("evidence", {
      evidence: z.array(z.object({ about: z.string(), wallMs: z.number(), text: z.string() })),
    }),
    request: (input) => ({ type: "evidence", ...input }),
  }),
};
