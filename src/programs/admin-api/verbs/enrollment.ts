/** The verbs that let machines in and take them out. In JSON an enrollment token is named `voucher`. */
import { z } from "zod";
import { refusalSchema, strings } from "../../../adapters/status/json.ts";
import { foreignTokenRefusal } from "../../../adapters/wording/foreign-token.ts";
import { duration } from "../../../adapters/yaml/amounts.ts";
import { enrollmentTokenId } from "../../../core/fleet-model/statement.ts";
import { done, refused, type Outcome } from "../../../core/kernel/refusal.ts";
import { toMs } from "../../../core/kernel/time.ts";
import type { AdminRequest } from "../../../core/protocol/admin.ts";
import { enrollmentTokenLimits } from "../../../core/protocol/enrollment-tokens.ts";
import { orderInput } from "../../../core/protocol/relayed-orders.ts";
import { removalLimits } from "../../../core/protocol/removals.ts";
import { encodeToken } from "../../../core/wire/token-text.ts";
import { isStranger } from "../questions/foreign-token.ts";
import { refusedJson } from "../refusal-json.ts";
import { answer, serverVerb, verb, type CoreAnswer } from "../verb.ts";
import { bolt, createdBy, dryRun, envoy, hex, key, maybe, noInput, rowId, unconfirmed } from "./fields.ts";
import { goneReasons } from "../../../core/protocol/unserved.ts";
import { checkBan, namesAt } from "../questions/mistyped-ban.ts";
import { isBannable } from "../../../core/pattern/ephemeral.ts";

const voucherSchema = z
  .object({
    id: z.string().describe("SHA-256 of its bytes, 64 hex digits."),
    issuer: z.string(),
    issuerName: z.string(),
    pattern: z.string(),
    count: z.number(),
    expiresMs: z.number(),
  })
  .meta({ id: "Voucher", description: "A token that agents enroll with, without its text." });

const doorSchema = z.object({
  bolt: z.string(),
  addresses: strings.describe("host:port for agents, in the order to try."),
  tlsPin: z.string().describe("SHA-256 of the public key of its TLS certificate, as hex; empty if unknown."),
});

const envoyAtBolt = z.object({ envoy: z.string(), hostname: z.string(), bolt: z.string(), boltName: z.string() });
const more = z.boolean().describe("There are others than those listed.");
const missing = strings.describe("The names of the bolts that did not answer.");

const takenOutSchema = answer("taken-out", {
  bolt: z.string(),
  name: z.string(),
  missing: strings,
  envoy: z.string(),
  hostname: z.string(),
  kind: z.enum(["remove", "replace"]),
  dryRun: z.boolean(),
  unconfirmed,
});

const tokenId = z.string().min(1).max(64).describe("A token: its id or the beginning of it.");
const tokenCount = z.number().int().min(1).max(100_000);

const isTotal = z
  .literal(true)
  .exactOptional()
  .describe("Set if its count holds for all bolts together. Otherwise it holds at each bolt.");

const madeSchema = answer("voucher", {
  voucher: voucherSchema.omit({ issuer: true, issuerName: true }).nullable(),
  doors: z.array(doorSchema).describe("The bolts that agents may present it to."),
  token: z.string().nullable().describe("The text that agents enroll with."),
  install: z.string().exactOptional().describe("The bootstrap line of this server, up to the token."),
  isTotal,
  lines: z
    .object({ all: z.string().nullable(), some: strings })
    .exactOptional()
    .describe("With {id}: the line of the live policy that matches all its names, and earlier ones that match some."),
  terms: z
    .object({ pattern: z.string(), count: z.number(), ttlMs: z.number() })
    .exactOptional()
    .describe("What the dry run of a renewal would have made."),
  dryRun: z.boolean(),
  unconfirmed,
});

function madeJson({ token, endpoints: doors, ...rest }: CoreAnswer<"token-created">) {
  const common = { doors, ...rest };
  if (token === null) return { ...common, voucher: null, token: null };
  const { pattern, count, expiresMs } = token.message;
  const voucher = { id: enrollmentTokenId(token), pattern, count, expiresMs };
  return { ...common, voucher, token: encodeToken({ token, endpoints: doors }) };
}

export const enrollmentVerbs = {
  "token-create": verb({
    route: "POST /envoys/tokens",
    role: "enroller",
    about: "Lets agents enroll; the answer holds the text.",
    input: z.strictObject({
      pattern: z
        .string()
        .min(1)
        .max(253)
        .describe(
          "A hostname, or a pattern of hostnames, that may enroll with it. With {id} in it, the token names its machines.",
        ),
      count: tokenCount.default(1).describe("How many agents it lets in, in total; with {id}, at once at each bolt."),
      ttl: duration(enrollmentTokenLimits.lifetime).prefault("24h").describe("How long it may be used."),
      dryRun,
    }),
    output: madeSchema,
    request: ({ pattern, count, ttl, dryRun }) => ({ type: "token-create", pattern, count, ttlMs: toMs(ttl), dryRun }),
    from: "token-created",
    json: madeJson,
  }),
  "token-renew": verb({
    route: "POST /envoys/tokens/{token}/renew",
    role: "enroller",
    about: "Makes a new token on the terms of another, which stays as it is; the answer holds the text.",
    input: z.strictObject({
      token: tokenId,
      count: maybe(tokenCount).describe("As for a new token; else the count of the old one."),
      ttl: maybe(duration(enrollmentTokenLimits.lifetime)).describe(
        "How long it may be used; else as long as the old one.",
      ),
      dryRun,
    }),
    output: madeSchema,
    request: ({ ttl, ...rest }) => ({ type: "token-renew", ...rest, ttlMs: ttl === null ? null : toMs(ttl) }),
    from: "token-created",
    json: madeJson,
  }),
  "token-list": verb({
    route: "GET /envoys/tokens",
    role: "enroller",
    about: "Tokens that agents can enroll with, of all bolts.",
    input: noInput,
    output: answer("vouchers", {
      vouchers: z.array(
        voucherSchema.extend({
          used: z.number().nullable(),
          isTotal,
          usesLeft: z
            .number()
            .nullable()
            .describe("The machines that it still lets in; without `isTotal`, the most at one bolt."),
          madeMs: z.number(),
          isRevoked: z.boolean(),
          createdBy,
          keptBy: z.string().exactOptional().describe("The bolt that has listed it, if its issuer did not."),
          asOfMs: z.number().exactOptional().describe("When that bolt last knew the tokens of its issuer."),
          heir: z.string().exactOptional().describe("The standby that has inherited it, so that it stays good."),
          cancelled: z
            .enum(["left", "removed", "orphaned"])
            .exactOptional()
            .describe("What became of its issuer, if it lets nobody in for that reason. `isRevoked` is then true."),
        }),
      ),
      more,
      missing,
      copies: z
        .array(z.object({ bolt: z.string(), name: z.string(), keptBy: z.string(), asOfMs: z.number() }))
        .describe("The dead bolts whose tokens and uses come from the copy at their standby."),
      install: z.string().exactOptional().describe("The bootstrap line of this server, up to the token."),
    }),
    request: () => ({ type: "token-list" }),
    from: "token-list",
    json: ({ tokens, more, missing, copies }) => ({
      vouchers: tokens.map(({ bolts: _bolts, isTotal: total, ...token }) => ({
        ...token,
        ...(total && { isTotal: total }),
      })),
      more,
      missing,
      copies,
    }),
  }),
  "token-revoke": verb({
    route: "POST /envoys/tokens/{token}/revoke",
    role: "enroller",
    about: "Withdraws a token for agents.",
    input: z.strictObject({
      token: tokenId,
      terms: maybe(
        z.strictObject({
          id: hex(32).describe("SHA-256 of the signed bytes."),
          issuer: key.describe("The bolt that made it."),
          pattern: z.string().min(1).max(253),
          count: tokenCount,
          expiresMs: z.number().int().min(0),
        }),
      ).describe("What the text of the token says; then it is withdrawn also while the bolt that made it is away."),
      dryRun,
    }),
    output: answer("voucher-revoked", {
      voucher: voucherSchema,
      unheard: z
        .array(z.string())
        .readonly()
        .optional()
        .describe("The bolts that have not confirmed the revocation, and may still accept the token."),
      dryRun: z.boolean(),
      unconfirmed,
    }),
    request: async (input, { ask }): Promise<Outcome<AdminRequest>> =>
      input.terms !== null && (await isStranger(input.terms.issuer, ask))
        ? refused(foreignTokenRefusal(input.terms.id))
        : done({ type: "token-revoke", ...input }),
    from: "token-revoked",
    json: ({ token, ...rest }) => ({ voucher: token, ...rest }),
  }),
  "token-envoys": verb({
    route: "GET /envoys/tokens/{token}/envoys",
    role: "enroller",
    about: "The envoys that came by a token.",
    input: z.strictObject({
      token: z.string().regex(/^[0-9a-f]{8,64}$/u, "This is the id of a token, or eight or more digits that begin it."),
      after: hex(32).optional().describe("`next` of the page before."),
    }),
    output: answer("token-envoys", {
      envoys: z.array(envoyAtBolt).describe("Each with the bolt that let it in."),
      next: z.string().nullable().describe("`after` for the next page; null after the last."),
      missing,
    }),
    request: ({ token, after = "" }) => ({ type: "token-envoys", token, after }),
  }),
  expected: verb({
    route: "GET /envoys/expected",
    role: "viewer",
    about: "The envoys that enrolled at any bolt and have not checked in, and those that have lost their bolt.",
    input: noInput,
    output: answer("expected", {
      envoys: z.array(
        envoyAtBolt.extend({
          why: z.enum(["enrolled", "moved", "unconfirmed"]),
          unserved: z.enum(goneReasons).exactOptional().describe("What became of `bolt`; left out while it serves."),
          isOverdue: z.literal(true).exactOptional().describe("It enrolled so long ago that it is listed as offline."),
        }),
      ),
      more,
      missing,
    }),
    request: () => ({ type: "expected" }),
  }),
  "envoy-admit": verb({
    route: "POST /envoys/{envoy}/admit",
    role: "enroller",
    about: "Lets in a machine of a removed bolt that is missing from that bolt's last known fleet.",
    input: z.strictObject({
      envoy,
      hostname: z.string().max(253).optional().describe("Only under this hostname."),
      dryRun,
    }),
    output: answer("envoy-admitted", { envoy: z.string(), hostname: z.string(), dryRun: z.boolean() }),
    request: (input) => ({ type: "envoy-admit", ...input }),
  }),
  "envoy-remove": verb({
    route: "POST /envoys/{envoy}/remove",
    role: "owner",
    about: "Takes an envoy out of the fleet.",
    input: z.strictObject({ envoy, dryRun }),
    output: takenOutSchema,
    request: (input) => ({ type: "take-out", kind: "remove", ...input }),
  }),
  "envoys-remove": serverVerb({
    route: "POST /envoys/remove",
    role: "owner",
    about: "Takes several envoys out of the fleet. Each is an order of its own, and may be refused alone.",
    input: z.strictObject({
      envoys: z.array(hex(32)).min(1).max(removalLimits.envoys).describe("Their keys."),
      dryRun,
    }),
    output: answer("envoys-removed", {
      refused: z.array(z.object({ envoy: z.string(), refusal: refusalSchema })).describe("Those that have stayed."),
      dryRun: z.boolean(),
      unconfirmed,
    }),
    journal: "each",
    answer: async ({ envoys, dryRun }, { ask }, { actor }) => {
      // Orders that are given together share their commits, and the page of the removal log that confirms them.
      const remove = async (envoy: string) => {
        const order = dryRun ? undefined : { verb: "envoy-remove", actor, input: orderInput({ envoy }) };
        return { envoy, got: await ask(actor.name, { type: "take-out", kind: "remove", envoy, dryRun }, order) };
      };
      const all = [];
      for (const left = [...new Set(envoys)]; left.length > 0;)
        all.push(...(await Promise.all(left.splice(0, removalLimits.envoysAtOnce).map(remove))));
      const lacking = all.flatMap(({ got }) => (got.type === "taken-out" ? (got.unconfirmed ?? []) : []));
      return {
        answer: "envoys-removed" as const,
        refused: all.flatMap(({ envoy, got }) =>
          got.type === "refused" ? { envoy, refusal: refusedJson(got.refusal).refusal } : [],
        ),
        dryRun,
        ...(lacking.length > 0 && { unconfirmed: [...new Map(lacking.map((one) => [one.bolt, one])).values()] }),
      };
    },
  }),
  "envoy-replace": verb({
    route: "POST /envoys/{envoy}/replace",
    role: "owner",
    about: "Takes an envoy out so that another key may come under its hostname, with the same token too.",
    input: z.strictObject({ envoy, dryRun }),
    output: takenOutSchema,
    request: (input) => ({ type: "take-out", kind: "replace", ...input }),
  }),
  "envoy-ban": verb({
    route: "POST /envoys/bans",
    role: "owner",
    about: "Shuts out an ephemeral machine, or all of a token, for good, whether or not they are forgotten.",
    input: z.strictObject({
      name: z.string().min(1).max(253).describe("The name of a machine, or the pattern of a token as lists show it."),
      dryRun,
    }),
    output: answer("banned", {
      name: z.string(),
      missing: strings.describe("The bolts that have not confirmed the ban."),
      dryRun: z.boolean(),
      unconfirmed,
    }),
    request: async (input, { ask }): Promise<Outcome<AdminRequest>> => {
      const checked = isBannable(input.name.toLowerCase()) ? await checkBan(input.name, namesAt(ask)) : null;
      return checked?.ok === false ? checked : done({ type: "envoy-ban", ...input });
    },
  }),
  "removals-undo": verb({
    route: "POST /spanner/bolts/{bolt}/undo-removals",
    role: "owner",
    about: "Undoes the removals of envoys that were ordered at a removed bolt after a cut.",
    input: z.strictObject({
      bolt,
      cut: z.array(rowId).min(1).max(64).describe("The bolt's last rows that still count."),
      sinceMs: maybe(z.number().int().min(0)).describe("Undoes those from this time on instead."),
      dryRun,
    }),
    output: answer("removals-undone", {
      count: z.number(),
      envoys: z
        .array(z.object({ envoy: z.string(), hostname: z.string(), isNameTaken: z.boolean() }))
        .describe("The first 1,000. One whose hostname another key has stays removed."),
      dryRun: z.boolean(),
      unconfirmed,
    }),
    request: (input) => ({ type: "removals-undo", ...input }),
  }),
};
