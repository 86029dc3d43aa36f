/**
 * The REST verbs for operators: each with route, role and input. Server, client, CLI and the OpenAPI document use
 * this table.
 */
import { z } from "zod";
import { duration } from "../../adapters/yaml/amounts.ts";
import { enrollmentTokenLimits } from "../../core/protocol/enrollment-tokens.ts";
import { authInputs, authVerbs } from "./auth-verbs.ts";
import { envoyInputs, envoyVerbs } from "./envoy-verbs.ts";
import { configInputs, configVerbs } from "./config-verbs.ts";
import { journalInputs, journalVerbs } from "./journal-verbs.ts";
import { placementInputs, placementVerbs } from "./placement-verbs.ts";
import { copyInputs, copyVerbs } from "./copy-verbs.ts";
import { pushInputs, pushVerbs } from "./push-verbs.ts";
import { upgradeInputs, upgradeVerbs } from "./upgrade-verbs.ts";
import { webInputs, webVerbs } from "./web-verbs.ts";
import { keyInputs, keyVerbs } from "./key-verbs.ts";
import { bolt, cut, dryRun, hex, key, rowId, type Verb } from "./words.ts";
import { stacksInputs, stacksVerbs } from "./stacks-verbs.ts";

const invite = z.string().min(1).max(64).describe("An invite: its id or the beginning of it.");

/** Inputs by verb. Path parameters and body are one object. */
export const inputs = {
  identity: z.strictObject({}),
  status: z.strictObject({}),
  views: z.strictObject({}),
  verify: z.strictObject({}),
  init: z.strictObject({
    recoveryKey: key.optional().describe("Its public half; without it the server makes one."),
    dryRun,
  }),
  "bolt-show": z.strictObject({ bolt }),
  invite: z.strictObject({
    ttl: duration({ min: "1m", max: "30d" }).prefault("24h").describe("How long it may be used."),
    bound: z
      .strictObject({
        key: key.describe("The joiner's key, from vigocli spanner identity."),
        name: z.string().min(1).max(63).describe("The joiner's name."),
        patterns: z.array(z.string().max(253)).max(64).describe("The joiner's patterns."),
      })
      .nullable()
      .default(null)
      .describe("Binds the invite to one key; null: whoever carries it."),
    dryRun,
  }),
  "invite-list": z.strictObject({}),
  "invite-show": z.strictObject({ invite }),
  "invite-revoke": z.strictObject({ invite, dryRun }),
  join: z.strictObject({
    code: z.string().max(16_384).describe("The invite, as vigocli spanner bolt invite printed it."),
    from: z.array(z.string().max(300)).max(16).default([]).describe("URLs of members; those in the invite by default."),
    allowAddress: z.boolean().default(false).describe("Also asks link-local addresses."),
    dryRun,
  }),
  leave: z.strictObject({
    successor: z
      .strictObject({ key, consent: hex(64).describe("From spanner consent on the successor.") })
      .nullable()
      .default(null),
    dryRun,
  }),
  consent: z.strictObject({ genesis: rowId, leaver: key }),
  remove: z.strictObject({
    bolt,
    cut,
    recoverySeed: hex(32)
      .nullable()
      .default(null)
      .describe("The recovery key itself; a draft of the removal spares sending it."),
    dryRun,
  }),
  repoint: z.strictObject({ bolt, address: z.string().max(300).describe("host:port of its gRPC port."), dryRun }),
  "route-explain": z.strictObject({ hostname: z.string().max(1_000) }),
  "token-create": z.strictObject({
    pattern: z.string().min(1).max(253).describe("A hostname, or a pattern of hostnames, that may enroll with it."),
    count: z.number().int().min(1).max(100_000).default(1).describe("How many agents it lets in at each owner."),
    ttl: duration(enrollmentTokenLimits.lifetime).prefault("24h").describe("How long it may be used."),
    dryRun,
  }),
  "token-list": z.strictObject({}),
  expected: z.strictObject({}),
  "token-revoke": z.strictObject({
    token: z.string().min(1).max(64).describe("A token: its id or the beginning of it."),
    terms: z
      .strictObject({
        id: hex(32).describe("SHA-256 of the signed bytes."),
        issuer: key.describe("The bolt that made it."),
        pattern: z.string().min(1).max(253),
        count: z.number().int().min(1).max(100_000),
        expiresMs: z.number().int().min(0),
      })
      .nullable()
      .default(null)
      .describe("What the text of the token says; then it is withdrawn also while the bolt that made it is away."),
    dryRun,
  }),
  licence: z.strictObject({}),
  evidence: z.strictObject({
    bolt: z.string().max(253).nullable().default(null),
    limit: z.coerce.number().int().min(1).max(1_000).default(100),
  }),
  ...authInputs,
  ...envoyInputs,
  ...placementInputs,
  ...journalInputs,
  ...copyInputs,
  ...pushInputs,
  ...upgradeInputs,
  ...keyInputs,
  ...configInputs,
  ...stacksInputs,
  ...webInputs,
} as const;

export type VerbName = keyof typeof inputs;
/** The input as a client sends it. */
export type VerbInput<Name extends VerbName> = z.input<(typeof inputs)[Name]>;
/** The input after the checks, with defaults. */
export type ParsedInput<Name extends VerbName> = z.output<(typeof inputs)[Name]>;

/** Routes by verb. GET reads; POST changes something. */
export const verbs: { readonly [Name in VerbName]: Verb } = {
  identity: { method: "GET", path: "/spanner/identity", role: "viewer", about: "This server's key, name and pins." },
  status: { method: "GET", path: "/spanner/status", role: "viewer", about: "What this bolt knows of its spanner." },
  views: { method: "GET", path: "/spanner/views", role: "viewer", about: "The status of every reachable bolt." },
  verify: {
    method: "GET",
    path: "/spanner/verify",
    role: "viewer",
    about: "Compares the rosters of all reachable bolts.",
  },
  init: { method: "POST", path: "/spanner/init", role: "owner", about: "Founds a spanner." },
  "bolt-show": { method: "GET", path: "/spanner/bolts/{bolt}", role: "viewer", about: "One bolt as seen from here." },
  invite: {
    method: "POST",
    path: "/spanner/invites",
    role: "owner",
    about: "Mints an invite; the answer holds its text.",
  },
  "invite-list": { method: "GET", path: "/spanner/invites", role: "owner", about: "All invites known here." },
  "invite-show": { method: "GET", path: "/spanner/invites/{invite}", role: "owner", about: "One invite." },
  "invite-revoke": {
    method: "POST",
    path: "/spanner/invites/{invite}/revoke",
    role: "owner",
    about: "Withdraws an invite.",
  },
  join: {
    method: "POST",
    path: "/spanner/join",
    secretInputs: ["code"],
    role: "owner",
    about: "Joins a spanner with an invite.",
  },
  leave: { method: "POST", path: "/spanner/leave", role: "owner", about: "Leaves the spanner for good." },
  consent: { method: "POST", path: "/spanner/consent", role: "owner", about: "Consents to succeed a leaver." },
  remove: {
    method: "POST",
    path: "/spanner/bolts/{bolt}/remove",
    secretInputs: ["recoverySeed"],
    role: "owner",
    about: "Removes a bolt for good.",
  },
  repoint: {
    method: "POST",
    path: "/spanner/bolts/{bolt}/repoint",
    role: "owner",
    about: "Notes another address of a bolt here.",
  },
  "route-explain": {
    method: "GET",
    path: "/spanner/routes/{hostname}",
    role: "viewer",
    about: "Who owns a hostname, and why.",
  },
  "token-create": {
    method: "POST",
    path: "/envoys/tokens",
    role: "enroller",
    about: "Lets agents enroll; the answer holds the text.",
  },
  "token-list": {
    method: "GET",
    path: "/envoys/tokens",
    role: "enroller",
    about: "Tokens that agents can enroll with, of all bolts.",
  },
  expected: {
    method: "GET",
    path: "/envoys/expected",
    role: "viewer",
    about: "Who enrolled and has not checked in, at any bolt.",
  },
  "token-revoke": {
    method: "POST",
    path: "/envoys/tokens/{token}/revoke",
    role: "enroller",
    about: "Withdraws a token for agents.",
  },
  licence: {
    method: "GET",
    path: "/license",
    role: "viewer",
    about: "What counts against the license of this bolt, by bolt.",
  },
  evidence: { method: "GET", path: "/spanner/evidence", role: "viewer", about: "Oddities this bolt kept." },
  ...authVerbs,
  ...envoyVerbs,
  ...placementVerbs,
  ...journalVerbs,
  ...copyVerbs,
  ...pushVerbs,
  ...upgradeVerbs,
  ...keyVerbs,
  ...configVerbs,
  ...stacksVerbs,
  ...webVerbs,
};
