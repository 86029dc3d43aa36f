/** The JSON of a server's standby and primaries, which is part of its status. */
import { z } from "zod";
import { refusalSchema, type Json } from "./json.ts";

const sync = z.enum(["none", "one"]);

const partnerSchema = z
  .object({
    name: z.string(),
    bolt: z.string().nullable().describe("Null while no server has that name."),
    state: z.enum(["paired", "unknown", "one-sided", "not-accepted", "gone"]),
  })
  .meta({ id: "Partner" });
export type PartnerJson = Json<typeof partnerSchema>;

const copySchema = z.object({
  primary: z.string(),
  whole: z
    .object({
      position: z.number(),
      upToMs: z.number().describe("When the copy was last known to lack nothing."),
      sync: sync.describe("The primary's setting at that time."),
    })
    .nullable(),
  ageMs: z.number().nullable(),
  isSeeding: z.boolean(),
  bytes: z.number(),
  problem: refusalSchema.nullable(),
});

const primarySchema = z
  .object({
    ...partnerSchema.shape,
    asking: z.number().describe("How many of its agents have asked here since it was last linked."),
    copy: copySchema.nullable(),
  })
  .meta({ id: "Primary" });
export type PrimaryJson = Json<typeof primarySchema>;

const sendingSchema = z
  .object({
    standby: z.string().nullable(),
    isLinked: z.boolean(),
    state: z.enum(["unknown", "seeding", "following", "restoring", "stopped"]),
    problem: refusalSchema.nullable(),
    isSynchronous: z.boolean().describe("Whether writes wait for the standby."),
    asynchronousSinceMs: z.number().nullable().describe("When a reload ended that waiting."),
    position: z.number().describe("The number of the newest commit here."),
    acknowledged: z.number().nullable().describe("The newest commit in the copy; null if unknown or without a copy."),
    behindSinceMs: z.number().nullable(),
    lagMs: z.number().nullable().describe("The age of the oldest unacknowledged write; null if unknown."),
    waitingWrites: z.number(),
    stalledSinceMs: z.number().nullable().describe("Since when new writes are refused."),
  })
  .meta({ id: "Sending" });
export type SendingJson = Json<typeof sendingSchema>;

export const pairSchema = z
  .object({
    standby: partnerSchema.nullable(),
    sending: sendingSchema.nullable().describe("The state of the copy at the standby; null without a standby."),
    primaries: z.array(primarySchema),
    sync,
    informed: z.number().describe("How many envoys served here are known to have the standby in their fallback list."),
    conflicts: z
      .array(z.object({ hostname: z.string(), here: z.string(), there: z.string() }))
      .describe("The first hostnames that two machines have, with their keys: one here, one at the other server."),
  })
  .meta({ id: "Pair" });
export type PairJson = Json<typeof pairSchema>;
