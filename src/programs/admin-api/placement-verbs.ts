/** The verbs about where envoys belong: their inputs, routes and requests, which join the tables of all verbs. */
import { z } from "zod";
import { done, type Outcome } from "../../core/kernel/refusal.ts";
import type { AdminRequest } from "../../core/protocol/admin.ts";
import { drainLimits } from "../../core/protocol/moves.ts";
import { bolt, dryRun, envoy, target, type Verb } from "./words.ts";

const hostname = z.string().min(1).max(1_000).describe("A hostname.");
const rate = z
  .number()
  .int()
  .min(1)
  .max(drainLimits.perS)
  .default(drainLimits.perSDefault)
  .describe("Hand-overs begun a second.");
const ordered = z.strictObject({ bolt, dryRun });

export const placementInputs = {
  reassign: z.strictObject({
    envoy,
    from: bolt.describe("The bolt that serves it; when another does, nothing is changed."),
    to: bolt.describe("The bolt it moves to."),
    dryRun,
  }),
  drain: z.strictObject({
    bolt,
    to: target.describe("Everyone goes there; null: each where it belongs."),
    rate,
    dryRun,
  }),
  "drain-status": z.strictObject({ bolt }),
  "drain-pause": ordered,
  "drain-resume": ordered,
  "drain-cancel": ordered,
  activate: ordered,
  takeover: ordered,
  promote: z.strictObject({
    bolt: target.describe("The primary; null: the only one."),
    withoutCopy: z.boolean().default(false).describe("Also without a whole copy of its database."),
    dryRun,
  }),
  return: ordered,
  pin: z.strictObject({ hostname, to: bolt.describe("The bolt it belongs to from now on."), dryRun }),
  unpin: z.strictObject({ hostname, dryRun }),
  pins: z.strictObject({}),
  rebalance: z.strictObject({ rate, dryRun }),
  "rebalance-stop": z.strictObject({ dryRun }),
  "rebalance-status": z.strictObject({}),
  where: z.strictObject({ envoy }),
  "envoy-remove": z.strictObject({ envoy, dryRun }),
  "envoy-replace": z.strictObject({ envoy, dryRun }),
} as const;

type PlacementVerb = keyof typeof placementInputs;

export const placementVerbs: { readonly [Name in PlacementVerb]: Verb } = {
  reassign: {
    method: "POST",
    path: "/envoys/{envoy}/reassign",
    role: "operator",
    about: "Hands an envoy over to another bolt.",
  },
  drain: {
    method: "POST",
    path: "/spanner/bolts/{bolt}/drain",
    role: "operator",
    about: "Hands all envoys of a bolt over.",
  },
  "drain-status": {
    method: "GET",
    path: "/spanner/bolts/{bolt}/drain",
    role: "viewer",
    about: "How far the drain of a bolt is.",
  },
  "drain-pause": {
    method: "POST",
    path: "/spanner/bolts/{bolt}/drain/pause",
    role: "operator",
    about: "Pauses a drain.",
  },
  "drain-resume": {
    method: "POST",
    path: "/spanner/bolts/{bolt}/drain/resume",
    role: "operator",
    about: "Goes on with a drain.",
  },
  "drain-cancel": {
    method: "POST",
    path: "/spanner/bolts/{bolt}/drain/cancel",
    role: "operator",
    about: "Stops a drain half way.",
  },
  pin: {
    method: "POST",
    path: "/spanner/pins/{hostname}",
    role: "operator",
    about: "Says which bolt a hostname belongs to.",
  },
  unpin: {
    method: "POST",
    path: "/spanner/pins/{hostname}/remove",
    role: "operator",
    about: "Lets patterns decide again.",
  },
  pins: { method: "GET", path: "/spanner/pins", role: "viewer", about: "Every hostname that is pinned." },
  rebalance: {
    method: "POST",
    path: "/spanner/rebalance",
    role: "operator",
    about: "Moves misplaced envoys to where they belong.",
  },
  "rebalance-stop": {
    method: "POST",
    path: "/spanner/rebalance/stop",
    role: "operator",
    about: "Stops a rebalance half way.",
  },
  "rebalance-status": {
    method: "GET",
    path: "/spanner/rebalance",
    role: "viewer",
    about: "Misplaced envoys, and how far they are.",
  },
  where: { method: "GET", path: "/envoys/{envoy}/place", role: "viewer", about: "Which bolt serves an envoy." },
  "envoy-remove": {
    method: "POST",
    path: "/envoys/{envoy}/remove",
    role: "owner",
    about: "Takes an envoy out of the fleet.",
  },
  "envoy-replace": {
    method: "POST",
    path: "/envoys/{envoy}/replace",
    role: "owner",
    about: "Takes an envoy out so that another key may come under its hostname, with the same token too.",
  },
  takeover: {
    method: "POST",
    path: "/spanner/bolts/{bolt}/takeover",
    role: "owner",
    about: "Fences a bolt that is dead.",
  },
  promote: { method: "POST", path: "/peer/promote", role: "owner", about: "Takes over from a dead primary." },
  return: {
    method: "POST",
    path: "/spanner/bolts/{bolt}/return",
    role: "owner",
    about: "Lifts the fence of a bolt that is back.",
  },
  activate: {
    method: "POST",
    path: "/spanner/bolts/{bolt}/activate",
    role: "operator",
    about: "Ends a drain: the bolt takes envoys again.",
  },
};

type RequestBuilders = {
  readonly [Name in PlacementVerb]: (input: z.output<(typeof placementInputs)[Name]>) => Outcome<AdminRequest>;
};

export const placementRequests: RequestBuilders = {
  reassign: ({ envoy: which, from, to, dryRun: isDry }) =>
    done({ type: "reassign", envoy: which, from, to, dryRun: isDry }),
  drain: ({ bolt: which, to, rate: perS, dryRun: isDry }) =>
    done({ type: "drain", bolt: which, to, request: { type: "start", to: null, perS, dryRun: isDry } }),
  "drain-status": ({ bolt: which }) => done({ type: "drain", bolt: which, to: null, request: { type: "status" } }),
  "drain-pause": (input) => ordering("pause", input),
  "drain-resume": (input) => ordering("resume", input),
  "drain-cancel": (input) => ordering("cancel", input),
  activate: (input) => ordering("activate", input),
  pin: ({ hostname: name, to, dryRun: isDry }) => done({ type: "pin", hostname: name, to, dryRun: isDry }),
  unpin: ({ hostname: name, dryRun: isDry }) => done({ type: "pin", hostname: name, to: null, dryRun: isDry }),
  promote: (input) => done({ type: "promote", ...input }),
  pins: () => done({ type: "pins" }),
  takeover: ({ bolt: which, dryRun: isDry }) => done({ type: "takeover", bolt: which, dryRun: isDry }),
  return: ({ bolt: which, dryRun: isDry }) => done({ type: "return", bolt: which, dryRun: isDry }),
  rebalance: ({ rate: perS, dryRun: isDry }) =>
    done({ type: "rebalance", request: { type: "rebalance", perS, dryRun: isDry } }),
  "rebalance-stop": ({ dryRun: isDry }) =>
    done({ type: "rebalance", request: { type: "rebalance-stop", dryRun: isDry } }),
  "rebalance-status": () => done({ type: "rebalance", request: { type: "rebalance-status" } }),
  where: ({ envoy: which }) => done({ type: "where", envoy: which }),
  "envoy-remove": ({ envoy: which, dryRun: isDry }) =>
    done({ type: "take-out", envoy: which, kind: "remove", dryRun: isDry }),
  "envoy-replace": ({ envoy: which, dryRun: isDry }) =>
    done({ type: "take-out", envoy: which, kind: "replace", dryRun: isDry }),
};

function ordering(
  type: "pause" | "resume" | "cancel" | "activate",
  { bolt: which, dryRun: isDry }: z.output<typeof ordered>,
): Outcome<AdminRequest> {
  return done({ type: "drain", bolt: which, to: null, request: { type, dryRun: isDry } });
}
