/** The verbs about which bolt serves an envoy: routes, pins, hand-overs, drains and rebalances. */
import { z } from "zod";
import { placedBySchema } from "../../../adapters/status/envoy-json.ts";
import { strings, type Json } from "../../../adapters/status/json.ts";
import type { AdminRequest } from "../../../core/protocol/admin.ts";
import { drainLimits } from "../../../core/protocol/moves.ts";
import { answer, verb } from "../verb.ts";
import { askedBolt, bolt, dryRun, envoy, maybe, noInput, writtenRow, unconfirmed } from "./fields.ts";
import { unservedReasons } from "../../../core/protocol/unserved.ts";

/** The bolt that a hostname is pinned to. */
const pinTargetSchema = z.object({
  bolt: z.string(),
  name: z.string(),
  state: z.enum(["active", "draining", "leaving", "fenced", "out"]),
});

const claimSchema = z.object({ bolt: z.string(), name: z.string(), pattern: z.string() });

const routeSchema = z
  .object({
    hostname: z.string(),
    owner: z.string().nullable(),
    ownerName: z.string().nullable(),
    standIn: z
      .object({ bolt: z.string(), name: z.string() })
      .optional()
      .describe("The bolt that enrolls the hostname while the one that claims it is drained or dead."),
    pattern: z.string().nullable(),
    pin: pinTargetSchema
      .nullable()
      .describe("Where operators pinned it; patterns decide while that bolt is not active."),
    because: z.string(),
    others: z.array(claimSchema.extend({ why: z.string() })),
    nearest: z.array(claimSchema),
    wouldChange: strings,
  })
  .meta({ id: "Route", description: "Which bolt a hostname goes to, and why." });

const placementSchema = z
  .object({
    fence: z.number().describe("Raised by one when a bolt adopts the envoy of a dead one."),
    generation: z.number().describe("Raised by one with each hand-over; 0 after an adoption."),
    owner: z.string(),
  })
  .meta({ id: "Placement" });

const foundSchema = z.object({
  envoy: z.string(),
  hostname: z.string(),
  bolt: z.string().describe("The bolt it belongs to, by the highest placement on record."),
  name: z.string(),
  placement: placementSchema,
  is: z
    .enum(["served", "promised", "removed", "unknown to its owner"])
    .describe("`promised`: its agent has not been there yet."),
  placedBy: placedBySchema,
  misplaced: z
    .object({ to: z.string(), by: z.enum(["pin", "pattern"]), name: z.string() })
    .nullable()
    .describe("Where routing would put it; null if it is there."),
  unserved: z
    .enum(unservedReasons)
    .exactOptional()
    .describe("What became of `bolt`, if it is gone; `is` is then as last known."),
});

const whereSchema = z.object({
  found: foundSchema.nullable().describe("Null if no bolt that answered knows the envoy."),
  missing: strings.describe("The bolts that did not answer."),
});

const movesSchema = z
  .object({
    bolt: z.string(),
    state: z.enum(["active", "draining", "paused", "drained", "rebalancing"]),
    left: z.number().describe("Envoys that have yet to go: all in a drain, the misplaced ones in a rebalance."),
    underway: z.number().describe("Envoys that were handed over, and not yet seen at their target."),
    unawaited: z
      .number()
      .exactOptional()
      .describe("Those under way that are offline, and that the move does not wait for."),
    began: z.number().exactOptional().describe("The number of envoys that a drain began with, where that is known."),
    plan: z
      .array(z.object({ to: z.string(), reason: z.enum(["ordered", "pattern", "spread", "pin"]), envoys: z.number() }))
      .describe("Where the envoys that are left would go, by target and reason."),
    barred: strings
      .exactOptional()
      .describe("The bolts where further envoys belong, and that `policy.accept` leaves out."),
    stragglers: z
      .array(z.object({ envoy: z.string(), hostname: z.string(), why: z.string() }))
      .describe("Envoys whose hand-over was refused, with the code, then those that are awaited; at most 100."),
  })
  .meta({ id: "Moves", description: "The progress of a drain or a rebalance at one bolt." });
export type MovesJson = Json<typeof movesSchema>;

const drainSchema = answer("drain", { report: movesSchema });
const rebalanceSchema = answer("rebalance", {
  bolts: z.array(z.object({ ...askedBolt, report: movesSchema.nullable() })),
  complete: z.boolean(),
});
const pinnedSchema = answer("pinned", {
  hostname: z.string(),
  bolt: z.string().nullable(),
  ...writtenRow,
  unconfirmed,
});

const hostname = z.string().min(1).max(1_000).describe("A hostname.");
const rate = z
  .number()
  .int()
  .min(1)
  .max(drainLimits.perS)
  .default(drainLimits.perSDefault)
  .describe("Hand-overs begun a second.");
const steeringInput = z.strictObject({ bolt, dryRun });

/** The declaration of an order that steers a drain, but for its route and description. */
function steering(type: "pause" | "resume" | "cancel" | "activate"): {
  readonly role: "operator";
  readonly input: typeof steeringInput;
  readonly output: typeof drainSchema;
  readonly request: (input: z.output<typeof steeringInput>) => AdminRequest;
} {
  return {
    role: "operator",
    input: steeringInput,
    output: drainSchema,
    request: ({ bolt, dryRun }) => ({ type: "drain", bolt, to: null, request: { type, dryRun } }),
  };
}

export const placementVerbs = {
  "route-explain": verb({
    route: "GET /spanner/routes/{hostname}",
    role: "viewer",
    about: "Which bolt owns a hostname, and why.",
    input: z.strictObject({ hostname: z.string().max(1_000) }),
    output: answer("route", { route: routeSchema }),
    request: (input) => ({ type: "route-explain", ...input }),
  }),
  where: verb({
    route: "GET /envoys/{envoy}/place",
    role: "viewer",
    about: "Which bolt serves an envoy.",
    input: z.strictObject({ envoy }),
    output: answer("where", { where: whereSchema }),
    request: (input) => ({ type: "where", ...input }),
    json: ({ where: { found, missing } }) => {
      if (found === null) return { where: { found, missing } };
      const { envoy, hostname, bolt, name, placement, state, ...rest } = found;
      return { where: { found: { envoy, hostname, bolt, name, placement, is: state, ...rest }, missing } };
    },
  }),
  reassign: verb({
    route: "POST /envoys/{envoy}/reassign",
    role: "operator",
    about: "Hands an envoy over to another bolt.",
    input: z.strictObject({
      envoy,
      from: bolt.describe("The bolt that serves it; when another does, nothing is changed."),
      to: bolt.describe("The bolt it moves to."),
      dryRun,
    }),
    output: answer("reassigned", {
      envoy: z.string(),
      hostname: z.string(),
      placement: placementSchema,
      dryRun: z.boolean(),
    }),
    request: (input) => ({ type: "reassign", ...input }),
  }),
  drain: verb({
    route: "POST /spanner/bolts/{bolt}/drain",
    role: "operator",
    about: "Hands all envoys of a bolt over.",
    input: z.strictObject({
      bolt,
      to: maybe(bolt).describe("All envoys go there; null: each goes where it belongs."),
      rate,
      dryRun,
    }),
    output: drainSchema,
    request: ({ bolt, to, rate, dryRun }) => ({
      type: "drain",
      bolt,
      to,
      request: { type: "start", to: null, perS: rate, dryRun },
    }),
  }),
  "drain-status": verb({
    route: "GET /spanner/bolts/{bolt}/drain",
    role: "viewer",
    about: "How far the drain of a bolt is.",
    input: z.strictObject({ bolt }),
    output: drainSchema,
    request: ({ bolt }) => ({ type: "drain", bolt, to: null, request: { type: "status" } }),
  }),
  "drain-pause": verb({
    route: "POST /spanner/bolts/{bolt}/drain/pause",
    about: "Pauses a drain.",
    ...steering("pause"),
  }),
  "drain-resume": verb({
    route: "POST /spanner/bolts/{bolt}/drain/resume",
    about: "Goes on with a drain.",
    ...steering("resume"),
  }),
  "drain-cancel": verb({
    route: "POST /spanner/bolts/{bolt}/drain/cancel",
    about: "Stops a drain half way.",
    ...steering("cancel"),
  }),
  activate: verb({
    route: "POST /spanner/bolts/{bolt}/activate",
    about: "Ends a drain: the bolt takes envoys again.",
    ...steering("activate"),
  }),
  pin: verb({
    route: "POST /spanner/pins/{hostname}",
    role: "operator",
    about: "Says which bolt a hostname belongs to.",
    input: z.strictObject({ hostname, to: bolt.describe("The bolt it belongs to from now on."), dryRun }),
    output: pinnedSchema,
    request: (input) => ({ type: "pin", ...input }),
  }),
  unpin: verb({
    route: "POST /spanner/pins/{hostname}/remove",
    role: "operator",
    about: "Lets patterns decide again.",
    input: z.strictObject({ hostname, dryRun }),
    output: pinnedSchema,
    request: (input) => ({ type: "pin", to: null, ...input }),
  }),
  pins: verb({
    route: "GET /spanner/pins",
    role: "viewer",
    about: "Every hostname that is pinned.",
    input: noInput,
    output: answer("pins", {
      pins: z.array(
        pinTargetSchema.extend({
          hostname: z.string(),
          row: z.string(),
          by: z.string(),
          byName: z.string(),
          wallMs: z.number(),
        }),
      ),
    }),
    request: () => ({ type: "pins" }),
  }),
  rebalance: verb({
    route: "POST /spanner/rebalance",
    role: "operator",
    about: "Moves misplaced envoys to where they belong.",
    input: z.strictObject({ rate, dryRun }),
    output: rebalanceSchema,
    request: ({ rate, dryRun }) => ({ type: "rebalance", request: { type: "rebalance", perS: rate, dryRun } }),
  }),
  "rebalance-stop": verb({
    route: "POST /spanner/rebalance/stop",
    role: "operator",
    about: "Stops a rebalance half way.",
    input: z.strictObject({ dryRun }),
    output: rebalanceSchema,
    request: ({ dryRun }) => ({ type: "rebalance", request: { type: "rebalance-stop", dryRun } }),
  }),
  "rebalance-status": verb({
    route: "GET /spanner/rebalance",
    role: "viewer",
    about: "The misplaced envoys, and the progress of their moves.",
    input: noInput,
    output: rebalanceSchema,
    request: () => ({ type: "rebalance", request: { type: "rebalance-status" } }),
  }),
};
