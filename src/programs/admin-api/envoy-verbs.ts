/** The verbs about all envoys: their inputs, routes and requests, which join the tables of all verbs. */
import { z } from "zod";
import { envoyNaming } from "../../core/fleet-model/record.ts";
import { done, type Outcome } from "../../core/kernel/refusal.ts";
import { toMs } from "../../core/kernel/time.ts";
import { duration } from "../../adapters/yaml/amounts.ts";
import type { AdminRequest } from "../../core/protocol/admin.ts";
import { runPageMax } from "../../core/protocol/durable.ts";
import { envoyPageMax, type ReadPreference } from "../../core/protocol/envoys.ts";
import { bolt, envoy, envoyWords, type Verb } from "./words.ts";

const maybe = <T extends z.ZodType>(given: T): z.ZodDefault<z.ZodNullable<T>> => given.nullable().default(null);
const moment = z.coerce.number().int().min(0);
const yesNo = z.enum(["true", "false"]);

/** The allowed sources of an answer about the fleet. */
const readPreference = {
  source: maybe(z.enum(["local", "fanout"])).describe("From what this bolt holds, or by asking every bolt."),
  maxAge: maybe(duration({ min: "0s", max: "30d" })).describe("Cached data up to this age is used."),
  require: maybe(z.literal("fresh")).describe("Asks every bolt whose copy is stale."),
};

/** Which envoys are meant. */
const filters = {
  bolt: maybe(bolt).describe("Of this bolt alone: its name, its key, or the beginning of either."),
  hostname: maybe(z.string().min(1).max(253)).describe("A hostname or a pattern."),
  status: maybe(z.enum(envoyWords.status)),
  drift: maybe(z.enum(envoyWords.drift)),
  reachability: maybe(z.enum(envoyWords.reachability)),
  misplaced: maybe(yesNo).describe("Served by another bolt than routing gives it to."),
  policy: maybe(z.coerce.number().int().min(0)).describe("The version of the policy it ran last."),
};
const at = maybe(z.string().max(60_000)).describe("The versions to look at: the vector of another answer.");

export const envoyInputs = {
  envoys: z.strictObject({
    ...filters,
    sort: z.enum(envoyWords.sort).default("hostname"),
    falling: yesNo.default("false"),
    cursor: maybe(z.string().max(40_000)).describe("Where the page before ended, as its answer told."),
    offset: maybe(z.coerce.number().int().min(0).max(Number.MAX_SAFE_INTEGER)).describe(
      "The row of the list that the page begins with, from 0, in what this bolt holds; not with a cursor.",
    ),
    limit: z.coerce.number().int().min(1).max(envoyPageMax).default(envoyPageMax),
    at,
    ...readPreference,
  }),
  "envoy-counts": z.strictObject({ ...filters, at }),
  "envoy-show": z.strictObject({
    envoy,
    ...readPreference,
  }),
  runs: z.strictObject({
    bolt: maybe(bolt).describe("That this bolt alone keeps."),
    envoy: maybe(envoy).describe(`Of this envoy: ${envoyNaming}.`),
    status: maybe(z.enum(envoyWords.status)).describe("That ended so."),
    sinceMs: maybe(moment).describe("Begun at this moment or later, by the machine's clock, in ms since 1970."),
    beforeMs: maybe(moment).describe("Begun before this moment."),
    cursor: maybe(z.string().max(40_000)).describe("Where the page before ended, as its answer told."),
    limit: z.coerce.number().int().min(1).max(runPageMax).default(100),
  }),
  "run-failures": z.strictObject({}),
  "run-show": z.strictObject({
    envoy,
    number: maybe(z.coerce.number().int().min(1)).describe("Which of its runs; null: the newest."),
  }),
} as const;

type EnvoyVerb = keyof typeof envoyInputs;
type Parsed<Name extends EnvoyVerb> = z.output<(typeof envoyInputs)[Name]>;

export const envoyVerbs: { readonly [Name in EnvoyVerb]: Verb } = {
  envoys: { method: "GET", path: "/envoys", role: "viewer", about: "A page of the envoys of all bolts." },
  "envoy-counts": {
    method: "GET",
    path: "/envoys/counts",
    role: "viewer",
    about: "How many envoys match, from what this bolt holds.",
  },
  "envoy-show": { method: "GET", path: "/envoys/{envoy}", role: "viewer", about: "One envoy, wherever it is served." },
  runs: {
    method: "GET",
    path: "/runs",
    role: "viewer",
    about: "A page of the runs that all bolts keep, the newest first.",
  },
  "run-failures": {
    method: "GET",
    path: "/runs/failures",
    role: "operator",
    about: "Which resources fail now, and on how many envoys.",
  },
  "run-show": {
    method: "GET",
    path: "/envoys/{envoy}/run",
    role: "operator",
    about: "A run with what became of each resource.",
  },
};

export const envoyRequests: { readonly [Name in EnvoyVerb]: (input: Parsed<Name>) => Outcome<AdminRequest> } = {
  envoys: (input) => {
    const { sort, falling, cursor, offset, limit } = input;
    const order = { sort, descending: falling === "true", cursor, offset, limit };
    return done({ type: "envoys", ...choiceOf(input), ...order, readPreference: readPreferenceOf(input) });
  },
  "envoy-counts": (input) => done({ type: "envoy-counts", ...choiceOf(input) }),
  "envoy-show": (input) => done({ type: "envoy-show", envoy: input.envoy, readPreference: readPreferenceOf(input) }),
  runs: ({ bolt: which, envoy, status, sinceMs, beforeMs, cursor, limit }) => {
    const query = { envoy, number: null, status, sinceMs, beforeMs, limit };
    return done({ type: "runs", bolt: which, query, cursor });
  },
  "run-failures": () => done({ type: "run-failures" }),
  "run-show": ({ envoy, number }) => done({ type: "run-show", envoy, number }),
};

function choiceOf({
  bolt: which,
  at: versions,
  policy: policyVersion,
  misplaced,
  ...rest
}: Parsed<"envoy-counts">): Omit<Extract<AdminRequest, { type: "envoy-counts" }>, "type"> {
  const { hostname, status, drift, reachability } = rest;
  const filter = { hostname, status, drift, reachability, policyVersion };
  return {
    bolt: which,
    filter: { ...filter, misplaced: misplaced === null ? null : misplaced === "true" },
    at: versions,
  };
}

function readPreferenceOf({ source, maxAge, require }: Omit<Parsed<"envoy-show">, "envoy">): ReadPreference {
  return { source, maxAgeMs: maxAge === null ? null : toMs(maxAge), fresh: require === "fresh" };
}
