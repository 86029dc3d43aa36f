/** The verbs that list, count and show the envoys of all bolts. */
import { z } from "zod";
import { envoyPageSchema, envoySchema } from "../../../adapters/status/envoy-json.ts";
import { duration } from "../../../adapters/yaml/amounts.ts";
import { factFilterLimits } from "../../../core/fleet-model/fact-filter.ts";
import { commonFacts } from "../../../core/fleet-model/packed-facts.ts";
import { toMs } from "../../../core/kernel/time.ts";
import type { AdminRequest } from "../../../core/protocol/admin.ts";
import { envoyPageMax, factGroupsMax, type ReadPreference } from "../../../core/protocol/envoys.ts";
import { answer, verb } from "../verb.ts";
import { envoyWords } from "../words.ts";
import { bolt, cursor, envoy, maybe, sources, withSources } from "./fields.ts";

export const yesNo = z.enum(["true", "false"]);

/** The sources that the caller accepts. */
const readPreference = {
  source: maybe(z.enum(["local", "fanout"])).describe("From this bolt's copies, or by asking every bolt."),
  maxAge: maybe(duration({ min: "0s", max: "30d" })).describe("Cached data up to this age is used."),
  require: maybe(z.literal("fresh")).describe("Asks every bolt whose copy is stale."),
};

/** A filter with one word, or with several: between commas, or by repeating the parameter. */
function anyOf<const Word extends string>(words: readonly Word[]) {
  const word = z.enum(words);
  const joined = z
    .string()
    .max(100)
    .transform((text) => text.split(","))
    .pipe(z.array(word));
  const error = `This is one of ${words.join(", ")}, or several with commas.`;
  const several = z.union([joined, z.array(word).min(1).max(16)]).transform((given) => [...new Set(given)]);
  return maybe(z.union([word, several], { error })).describe(
    "One word, or several with commas, of which any may match.",
  );
}

const conditions = z.string().min(1).max(factFilterLimits.characters);

export const filters = {
  bolt: maybe(bolt).describe("Only the envoys of this bolt: its name, its key, or the beginning of either."),
  hostname: maybe(z.string().min(1).max(253)).describe("A hostname or a pattern."),
  status: anyOf(envoyWords.status),
  drift: anyOf(envoyWords.drift),
  reachability: anyOf(envoyWords.reachability),
  policyState: anyOf(envoyWords.policyState),
  misplaced: maybe(yesNo).describe("Served by another bolt than routing gives it to."),
  unserved: maybe(yesNo).describe("Its bolt is dead, was removed or has left."),
  policy: maybe(z.coerce.number().int().min(0)).describe("The version of the policy it ran last."),
  fact: maybe(z.union([conditions, z.array(conditions).min(1).max(factFilterLimits.conditions)])).describe(
    "Conditions that all have to hold, such as `release=12 kernel<6.1.0-30`, by this bolt's copies.",
  ),
};
const at = maybe(z.string().max(60_000)).describe("The versions to look at: the vector of another answer.");
const countsInput = z.strictObject({ ...filters, at });

const fleetSources = {
  ...sources,
  vector: z.string().describe("The versions of the fleets that were read; given as `at`, they give the same envoys."),
};

export const envoyVerbs = {
  envoys: verb({
    route: "GET /envoys",
    role: "viewer",
    about: "A page of the envoys of all bolts.",
    input: z.strictObject({
      ...filters,
      sort: z.enum(envoyWords.sort).default("hostname"),
      falling: yesNo.default("false"),
      cursor,
      offset: maybe(z.coerce.number().int().min(0).max(Number.MAX_SAFE_INTEGER)).describe(
        "The row of the list that the page begins with, from 0, in this bolt's copies; not with a cursor.",
      ),
      limit: z.coerce.number().int().min(1).max(envoyPageMax).default(envoyPageMax),
      facts: yesNo.default("true").describe("With false the envoys come without their facts."),
      at,
      ...readPreference,
    }),
    output: answer("envoys", { ...envoyPageSchema.shape, ...fleetSources }),
    request: (input) => {
      const { sort, falling, cursor, offset, limit } = input;
      const order = { sort, descending: falling === "true", cursor, offset, limit };
      const size = input.facts === "false" && ({ omitsFacts: true } as const);
      return { type: "envoys", ...choiceOf(input), ...order, ...size, readPreference: readPreferenceOf(input) };
    },
    json: ({ agents, ...page }) =>
      withSources({ ...page, envoys: page.envoys.map((one) => ({ ...one, agent: agents?.get(one.envoy) ?? null })) }),
  }),
  "envoy-counts": verb({
    route: "GET /envoys/counts",
    role: "viewer",
    about: "How many envoys match, by this bolt's copies. Each breakdown ignores its own filter.",
    input: countsInput.extend({
      by: anyOf(commonFacts).describe("Also counts by the values of this fact, or of several with commas."),
    }),
    output: answer("envoy-counts", {
      total: z.number().describe("With all filters."),
      status: z.object({ "no-data": z.number(), converged: z.number(), degraded: z.number(), failed: z.number() }),
      drift: z.object({ none: z.number(), changed: z.number(), diverged: z.number() }),
      reachability: z.object({ online: z.number(), offline: z.number() }),
      policyState: z.object({
        applied: z.number(),
        pending: z.number(),
        "no-policy": z.number(),
        unknown: z.number(),
        waiting: z.number().exactOptional(),
      }),
      by: z
        .object({
          facts: z.array(z.enum(commonFacts)),
          groups: z.array(
            z.object({ values: z.array(z.string()).describe("One text for each of the facts."), count: z.number() }),
          ),
          others: z.number().describe(`The envoys beyond the ${factGroupsMax} largest groups.`),
        })
        .exactOptional()
        .describe("With all filters; left out unless `by` was given."),
      ...fleetSources,
    }),
    request: (input) => ({
      type: "envoy-counts",
      ...choiceOf(input),
      ...(input.by !== null && { by: [input.by].flat() }),
    }),
    json: (counts) => withSources(counts),
  }),
  "envoy-show": verb({
    route: "GET /envoys/{envoy}",
    role: "viewer",
    about: "One envoy, wherever it is served. Its bolt is asked, unless `source` or `maxAge` allows a copy.",
    input: z.strictObject({ envoy, ...readPreference }),
    output: answer("envoy", {
      envoy: envoySchema,
      voucher: z
        .string()
        .nullable()
        .describe("The id of the token it enrolled with; null if it came another way, or its bolt is not live."),
      seenMs: z.number().nullable().describe("When its bolt last heard it; null if that is not known."),
      isRoughlySeen: z.boolean().exactOptional().describe("It was heard at `seenMs` or later, as a copy knows it."),
      download: z
        .object({
          policyVersion: z.number(),
          name: z.string(),
          heldBytes: z.number(),
          sizeBytes: z.number().nullable(),
        })
        .optional()
        .describe("The file that a run under way waited for at `seenMs`. Only the envoy's own bolt knows it."),
      ...fleetSources,
    }),
    request: (input) => ({ type: "envoy-show", envoy: input.envoy, readPreference: readPreferenceOf(input) }),
    json: ({ agent, token, ...found }) =>
      withSources({ ...found, envoy: { ...found.envoy, agent: agent ?? null }, voucher: token }),
  }),
};

export function choiceOf(
  input: z.output<typeof countsInput>,
): Omit<Extract<AdminRequest, { type: "envoy-counts" }>, "type"> {
  const { hostname, status, drift, reachability, policyState, policy: policyVersion } = input;
  const misplaced = input.misplaced === null ? null : input.misplaced === "true";
  const facts = input.fact !== null && { facts: [input.fact].flat().join(" ") };
  return {
    bolt: input.bolt,
    ...(input.unserved !== null && { unserved: input.unserved === "true" }),
    filter: { hostname, status, drift, reachability, policyState, policyVersion, misplaced, ...facts },
    at: input.at,
  };
}

function readPreferenceOf({ source, maxAge, require }: z.output<z.ZodObject<typeof readPreference>>): ReadPreference {
  return { source, maxAgeMs: maxAge === null ? null : toMs(maxAge), fresh: require === "fresh" };
}
