/** The verbs that show runs: what happened when agents applied their policy. */
import { z } from "zod";
import { runStatusSchema, failedGroupSchema, ownNamesSchema } from "../../../adapters/status/envoy-json.ts";
import type { Json } from "../../../adapters/status/json.ts";
import { envoyNaming } from "../../../core/fleet-model/record.ts";
import { runPageMax } from "../../../core/protocol/durable.ts";
import { failureRowsMax } from "../../../core/protocol/runs.ts";
import { runLimits } from "../../../core/fleet-model/run.ts";
import { wholeRun } from "../../../core/fleet-model/run-series.ts";
import { answer, verb } from "../verb.ts";
import { envoyWords } from "../words.ts";
import { bolt, cursor, envoy, maybe, moment, noInput, sources, withSources } from "./fields.ts";
import { namesakesMax } from "../../../core/protocol/last-names.ts";

const outcomeSchema = z.object({
  id: z.string(),
  result: z.enum(["changed", "failed", "skipped"]),
  detail: z.string().describe("What was changed, or why it failed or was skipped. The machine wrote it: escape it."),
});

const runSchema = z
  .object({
    envoy: z.string(),
    hostname: z.string().nullable(),
    own: ownNamesSchema.exactOptional().describe("Of an ephemeral machine, also after it is forgotten."),
    bolt: z.string().describe("The bolt that stores the run."),
    boltName: z.string(),
    number: z.number(),
    status: runStatusSchema,
    trigger: z.enum(["interval", "policy", "push", "operator"]),
    startedMs: z.number(),
    tookMs: z.number(),
    heldMs: z.number(),
    policyVersion: z.number(),
    refusedPolicy: z
      .number()
      .exactOptional()
      .describe("A version that the agent has refused or taken back; the outcome `policy` says why."),
    fingerprint: z.string(),
    counts: z.object({ ok: z.number(), changed: z.number(), failed: z.number(), skipped: z.number() }),
    error: z.string().nullable(),
    outcomes: z.array(outcomeSchema),
  })
  .meta({ id: "Run" });
export type RunJson = Json<typeof runSchema>;

const since = {
  sinceMs: z.number().describe("When the first run of the unbroken series of failures began, by its machine's clock."),
  sinceVersion: z.number().describe("The version of the policy in that run."),
  isSinceExact: z.boolean().describe("False: the run before it is not known, so the series may be older."),
};
const reason = z
  .string()
  .describe("Why it failed in that run; empty if the run has expired. The machine wrote it: escape it.");
const next = z.string().nullable().describe("The cursor of the next page; null after the last.");
const publishSchema = z.object({ version: z.number(), atMs: z.number() });

const failingSchema = z.object({
  envoy: z.string(),
  hostname: z.string(),
  bolt: z.string(),
  boltName: z.string(),
  number: z.number().describe("Of its newest run."),
  resource: z.string().nullable().describe("The newest of its failures that fit. Null: nothing could be applied."),
  resources: z.number().describe("How many resources failed in that run."),
  detail: reason,
  ...since,
});

const stepSchema = z.object({
  startedMs: z.number(),
  envoys: z.number().describe("Envoys at the end of the step; in the last step, now."),
  failing: z.number().describe("Those of them that failed or were degraded."),
  newFailures: z.number().describe("How often an envoy began to fail during the step."),
  runs: z.number().describe("Runs reported during the step. A run that is like the one before is not reported."),
  failedRuns: z.number().describe("Those of them in which something failed."),
});

const failureSchema = z.object({
  resource: z.string().nullable().describe("Null: nothing could be applied."),
  envoys: z.number(),
  example: z
    .object({ envoy: z.string(), hostname: z.string(), number: z.number() })
    .describe("The newest of these runs."),
  detail: reason,
  ...since,
});

const runFailuresSchema = z.object({
  failures: z.array(failureSchema).describe("Resources that failed in newest runs, those of most envoys first."),
  failedAndGone: z
    .array(
      failedGroupSchema.extend({
        last: failedGroupSchema.shape.last.extend({ resource: failureSchema.shape.resource }),
      }),
    )
    .exactOptional()
    .describe("The failing ephemeral machines that were lately forgotten. The other fields do not count them."),
  failing: z.number().describe("How many envoys failed or are degraded; those of a silent bolt by its last list."),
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
      forgotten: maybe(z.literal("true")).describe(
        `Seeks \`envoy\` among forgotten machines, also as a nodename or an address; up to ${namesakesMax} at each bolt.`,
      ),
      status: maybe(z.enum(envoyWords.status)).describe("Only the runs that ended so."),
      sinceMs: maybe(moment).describe("Begun at this moment or later, by the machine's clock, in ms since 1970."),
      beforeMs: maybe(moment).describe("Begun before this moment."),
      cursor,
      limit: z.coerce.number().int().min(1).max(runPageMax).default(100),
    }),
    output: answer("runs", {
      runs: z.array(runSchema),
      next,
      gaps: z
        .array(z.object({ from: z.number(), to: z.number() }))
        .exactOptional()
        .describe("In a list of all runs of one envoy: the numbers between them that no bolt has."),
      ...sources,
    }),
    request: ({ bolt, cursor, forgotten, ...query }) => ({
      type: "runs",
      bolt,
      query: { ...query, number: null, ...(forgotten !== null && { isForgotten: true }) },
      cursor,
    }),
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
  "run-failing": verb({
    route: "GET /runs/failing",
    role: "operator",
    about: "A page of the envoys that fail now, by hostname: on what, why, and since when.",
    input: z.strictObject({
      resource: maybe(z.string().min(1).max(runLimits.idBytes)).describe(
        "Only envoys on which this resource fails; `-`: on which nothing could be applied.",
      ),
      since: maybe(
        z.union([z.literal("publish"), moment], "This is `publish`, or a moment in ms since 1970."),
      ).describe("Only failures that began since the last `publish`, or since this moment in ms since 1970."),
      cursor,
      limit: z.coerce.number().int().min(1).max(failureRowsMax).default(50),
    }),
    output: answer("run-failing", {
      envoys: z.array(failingSchema),
      total: z.number().describe("The number of envoys on all pages."),
      publish: publishSchema.nullable().describe("The last publish, if `since` names it."),
      next,
      more: z.boolean().describe("Further envoys fail, of which it is not known on what. They are on no page."),
      ...sources,
    }),
    request: ({ resource, ...rest }) => ({
      type: "run-failing",
      resource: resource === "-" ? wholeRun : resource,
      ...rest,
    }),
    json: (page) => withSources(page),
  }),
  "run-trend": verb({
    route: "GET /runs/trend",
    role: "viewer",
    about: "How many envoys failed over the last day or week, with the publishes of that time.",
    input: z.strictObject({
      span: z.enum(["day", "week"]).default("day").describe("A day has steps of an hour, a week of six hours."),
    }),
    output: answer("run-trend", {
      span: z.enum(["day", "week"]),
      stepMs: z.number(),
      steps: z.array(stepSchema).describe("The oldest first. The last one is under way."),
      failingBefore: z.number().describe("How many envoys failed when the first step began."),
      publishes: z.array(publishSchema).describe("The oldest first; at most the newest 200."),
      ...sources,
    }),
    request: ({ span }) => ({ type: "run-trend", span }),
    json: (trend) => withSources(trend),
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
