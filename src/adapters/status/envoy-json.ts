/** The JSON of envoys, in REST answers, with `-o json`, and from vigosim. */
import { z } from "zod";
import { hindrances } from "../../core/fleet-model/upgrade.ts";
import { isHostFact, type HostFact } from "../../core/fleet-model/packed-facts.ts";
import { factNames, facts, type FactName } from "../../core/policy/facts.ts";
import type { Json } from "./json.ts";
import type { EnvoySource } from "../../core/protocol/envoys.ts";
import { unservedReasons } from "../../core/protocol/unserved.ts";
import { pauseSchema } from "./pause-json.ts";
import { failedGroupLimits } from "../../core/protocol/failed-groups.ts";

export const runStatusSchema = z.enum(["no-data", "converged", "degraded", "failed"]);
export const placedBySchema = z.enum(["route", "operator", "drain"]);

export const duplicateSchema = z.object({
  addresses: z.array(z.string()).describe("host:port of each machine, as their bolt saw them."),
  seenMs: z.number().describe("When they last took the connection from each other."),
});

const agentSchema = z.object({
  version: z.string().nullable().describe("Null if the agent reported no valid version."),
  hindrance: z
    .enum(hindrances)
    .exactOptional()
    .describe("Why it cannot upgrade itself; left out if it can, or does not say."),
  level: z.number(),
  isTooOld: z.boolean().exactOptional().describe("It cannot read its policy and keeps the one before."),
  authors: z.string().exactOptional().describe("The pin of the list of authors and of the release that it has."),
});

const schemaOfType = {
  word: z.string(),
  version: z.string(),
  address: z.string(),
  number: z.number(),
  flag: z.boolean(),
  list: z.array(z.string()),
} as const;

type SchemaOf<Name extends FactName> = (typeof schemaOfType)[(typeof facts)[Name]["type"]];

/** The fields follow from the declaration of the facts, as the type `FactValues` does. */
const factsSchema = z.object(
  Object.fromEntries(
    factNames.map((name) => {
      const schema = schemaOfType[facts[name].type];
      return [name, (isHostFact(name) ? schema.exactOptional() : schema).describe(facts[name].about)];
    }),
  ) as { [Name in FactName]: Name extends HostFact ? z.ZodExactOptional<SchemaOf<Name>> : SchemaOf<Name> },
);

export const ownNamesSchema = z.object({
  nodename: z.string().describe(facts.nodename.about),
  address: z.string().describe(facts.address.about),
});

export const failedGroupSchema = z.object({
  machines: z.number().describe(`Of one token. A bolt counts up to ${failedGroupLimits.machines}.`),
  last: z
    .object({ envoy: z.string(), hostname: z.string(), number: z.number(), forgottenMs: z.number() })
    .describe("The one that was forgotten last, with the number of its last run."),
});

export const envoySchema = z
  .object({
    envoy: z.string(),
    hostname: z.string(),
    bolt: z.string(),
    boltName: z.string(),
    status: runStatusSchema,
    drift: z.enum(["none", "changed", "diverged"]),
    reachability: z.enum(["online", "offline"]),
    policyState: z
      .enum(["applied", "pending", "no-policy", "unknown", "waiting"])
      .describe("Whether its last run had the catalog that the policy gives it."),
    misplaced: z.boolean(),
    placedBy: placedBySchema,
    fence: z.number(),
    generation: z.number(),
    policyVersion: z.number(),
    fingerprint: z.string(),
    lastRun: z.number(),
    lastRunMs: z.number(),
    offlineSinceMs: z
      .number()
      .nullable()
      .exactOptional()
      .describe("Its last check-in; null if that is not known. Left out while it is online, and at a vector."),
    duplicate: duplicateSchema.exactOptional().describe("Left out unless two machines use its key."),
    moving: z
      .object({
        from: z.string(),
        fromName: z.string(),
        sinceMs: z.number().nullable().describe("Null if that is not known."),
        isOverdue: z.literal(true).exactOptional().describe("It was offline before, or should have arrived by now."),
      })
      .exactOptional()
      .describe("Left out unless the envoy is on its way to `bolt`."),
    unserved: z
      .enum(unservedReasons)
      .exactOptional()
      .describe("What became of `bolt`; left out while it serves. The other fields are then the last known state."),
    pauses: z.array(pauseSchema).exactOptional().describe("Its first holds and freezes; left out without any."),
    facts: factsSchema
      .exactOptional()
      .describe("As its agent last told them; left out if none are known, and at a vector."),
    own: ownNamesSchema
      .exactOptional()
      .describe("In a page without facts: of an ephemeral machine, and of any that a filter has found by them."),
    agent: agentSchema.nullable().describe("As it last reported itself; null if that is not known."),
  })
  .meta({ id: "Envoy" });
export type EnvoyJson = Json<typeof envoySchema>;

export const envoyPageSchema = z.object({
  envoys: z.array(envoySchema),
  lastSeen: z
    .record(z.string(), z.number())
    .exactOptional()
    .describe("By key, the last check-in in ms since 1970, where it is known."),
  roughlySeen: z
    .array(z.string())
    .exactOptional()
    .describe("The keys of the envoys that checked in at their time in `lastSeen` or later, as a copy knows it."),
  next: z.string().nullable().describe("The cursor of the next page; null after the last."),
});

export const sourceSchema = z
  .object({
    bolt: z.string(),
    name: z.string(),
    source: z.enum(["live", "cache", "missing"]),
    ageMs: z.number().nullable().describe("How old the rows are; null if there are none."),
    stand: z.object({ incarnation: z.number(), version: z.number() }).nullable().describe("The version of the rows."),
    why: z.string().nullable().describe("Why the rows are not live, if the bolt was asked."),
    isFinal: z.boolean().exactOptional().describe("Nobody has newer rows: it is a former member, or vacant."),
    isVacant: z
      .literal(true)
      .exactOptional()
      .describe("It is drained or dead and has no machine, so it is not missed."),
    hasOlderFacts: z.boolean().exactOptional().describe("In an answer about facts: these may be older than the rows."),
  })
  .meta({ id: "Source", description: "Where the rows of one bolt in an answer come from." });
export type SourceJson = Json<typeof sourceSchema>;

export function sourceJson({ bolt, name, source, ageMs, version, why, ...flags }: EnvoySource): SourceJson {
  return { bolt, name, source, ageMs, stand: version, why, ...flags };
}
