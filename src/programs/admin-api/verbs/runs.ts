/** The verbs that show runs: what happened when agents applied their policy. */
import { z } from "zod";
import { runStatusSchema } from "../../../adapters/status/envoy-json.ts";
import type { Json } from "../../../adapters/status/json.ts";
import { envoyNaming } from "../../../core/fleet-model/record.ts";
import { runPageMax } from "../../../core/protocol/durable.ts";
import { answer, verb } from "../verb.ts";
import { envoyWords } from "../words.ts";
import { bolt, cursor, envoy, maybe, moment, noInput, sources, withSources } from "./fields.ts";

const outcomeSchema = z.object({
  id: z.string(),
  result: z.enum(["changed", "failed", "skipped"]),
  detail: z.string().describe("What was changed, or why it failed or was skipped. The machine wrote it: escape it."),
});

const runSchema = z
  .object({
    envoy: z.string(),
    hostname: z.string().nullable(),
    bolt: z.string().describe("The bolt that stores the run."),
    boltName: z.string(),
    number: z.number(),
    status: runStatusSchema,
    trigger: z.enum(["interval", "policy", "push", "operator"]),
    startedMs: z.number(),
    tookMs: z.number(),
    heldMs: z.number(),
    policyVersion: z.number(),
    refusedPolicy: z.number().exactOptional().describe("A later version, which the agent was too old to read."),
    fingerprint: z.string(),
    counts: z.object({ ok: z.number(), changed: z.number(), failed: z.number(), skipped: z.number() }),
    error: z.string().nullable(),
    outcomes: z.array(outcomeSchema),
  })
  .meta({ id: "Run" });
export type RunJson = Json<typeof runSchema>;

const failureSchema = z.object({
  resource: z.string().nullable().describe("Null: nothing could be applied."),
  envoys: z.number(),
  example: z
    .object({ envoy: z.string(), hostname: z.string(), number: z.number() })
    .describe("The newest of these runs."),
  detail: z.string().describe("Why it failed in that run. The machine wrote it: escape it."),
  sinceMs: z.number().describe("When the oldest of these runs began, by its machine's clock."),
});

const runFailuresSchema = z.object({
  failures: z.array(failureSchema).describe("Resources that failed in newest runs, those of most envoys first."),
  failing: z.number().describe("How many envoys failed or are degraded, by the copies of the asked bolt."),
  more: z.boolean().describe("Not all of these envoys are counted in `failures`, or not all resources are listed."),
});

export const runVerbs = {
  runs: verb({
    route: "GET /runs",
    role: "viewer",
    about: "A page of the runs that all bolts keep, the newest first.",
    input: z.strictObject({
      bolt: maybe(bolt).describe("Only the runs that this bolt stores."),
      envoy: maybe(envoy).describe(`Only the runs of this envoy: ${envoyNaming}.`),
      status: maybe(z.enum(envoyWords.status)).describe("Only the runs that ended so."),
      sinceMs: maybe(moment).describe("Begun at this moment or later, by the machine's clock, in ms since 1970."),
      beforeMs: maybe(moment).describe("Begun before this moment."),
      cursor,
      limit: z.coerce.number().int().min(1).max(runPageMax).default(100),
    }),
    output: answer("runs", {
      runs: z.array(runSchema),
      next: z.string().nullable().describe("The cursor of the next page; null after the last."),
      ...sources,
    }),
    request: ({ bolt, cursor, ...query }) => ({ type: "runs", bolt, query: { ...query, number: null }, cursor }),
    json: (page) => withSources(page),
  }),
  "run-failures": verb({
    route: "GET /runs/failures",
    role: "operator",
    about: "Which resources fail now, and on how many envoys.",
    input: noInput,
    output: answer("run-failures", { ...runFailuresSchema.shape, ...sources }),
    request: () => ({ type: "run-failures" }),
    json: (failures) => withSources(failures),
  }),
  "run-show": verb({
    route: "GET /envoys/{envoy}/run",
    role: "operator",
    about: "A run with what became of each resource.",
    input: z.strictObject({
      envoy,
      number: maybe(z.coerce.number().int().min(1)).describe("Which of its runs; null: the newest."),
    }),
    output: answer("run", { run: runSchema, ...sources }),
    request: (input) => ({ type: "run-show", ...input }),
    json: (found) => withSources(found),
  }),
};
