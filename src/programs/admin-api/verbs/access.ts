/** The verbs about who may use this server: the caller, access tokens, and browsers. */
import { z } from "zod";
import { strings } from "../../../adapters/status/json.ts";
import { duration } from "../../../adapters/yaml/amounts.ts";
import { toMs, type Micros } from "../../../core/kernel/time.ts";
import { roles } from "../../../core/protocol/access.ts";
import {
  type WebSessionJson,
  accessTokenSchema,
  actorSchema,
  madeSchema,
  signOutSchema,
  webSessionSchema,
} from "../access/access-json.ts";
import { otherBolts, signOutEverywhere } from "../access/people.ts";
import { refusedJson } from "../refusal-json.ts";
import { answer, serverVerb } from "../verb.ts";
import { webSessionLimits } from "../web/web-sessions.ts";
import { revokedName, tokenLifetime, tokenName } from "../words.ts";
import { dryRun, maybe, noInput } from "./fields.ts";
import type { ServerParts } from "../server-parts.ts";

const issuedSchema = answer("auth-token", {
  info: accessTokenSchema,
  token: z.string().nullable().describe("Its text, which is shown this once; null in a dry run."),
  dryRun: z.boolean(),
});

const name = z.string().regex(tokenName.form, tokenName.rule);
const known = name.describe("A token: its name or its id.");
const ttl = duration(tokenLifetime).nullable();

export const accessVerbs = {
  whoami: serverVerb({
    route: "GET /auth/whoami",
    role: "metrics",
    about: "Name and role of the caller.",
    input: noInput,
    output: answer("whoami", {
      ...actorSchema.shape,
      expiresMs: z.number().nullable(),
      signInAgeMs: z.number().nullable().describe("How long ago the caller signed in, if it is a browser."),
    }),
    answer: (_input, _parts, { actor, expiresMs, signInAgeMs }) => ({
      answer: "whoami",
      ...actor,
      expiresMs,
      signInAgeMs,
    }),
  }),
  "auth-token-create": serverVerb({
    route: "POST /auth/tokens",
    role: "owner",
    givesLastingAccess: true,
    about: "Makes a token for this server; the answer holds its text.",
    input: z.strictObject({
      name: name.describe("Who or what will use it."),
      role: z.enum(roles),
      ttl: ttl.prefault(tokenLifetime.usual).describe("How long it may be used; null: without end."),
      dryRun,
    }),
    journal: "first",
    output: issuedSchema,
    answer: (input, { tokens }, { actor }) => {
      const issued = tokens.create({ ...input, by: actor.name, ttlMs: input.ttl === null ? null : wholeMs(input.ttl) });
      return { answer: "auth-token", ...issued, dryRun: input.dryRun };
    },
  }),
  "auth-token-list": serverVerb({
    route: "GET /auth/tokens",
    role: "owner",
    about: "The tokens of this server.",
    input: noInput,
    output: answer("auth-tokens", { tokens: z.array(accessTokenSchema) }),
    answer: (_input, { tokens }) => ({ answer: "auth-tokens", tokens: tokens.list() }),
  }),
  "auth-token-revoke": serverVerb({
    route: "POST /auth/tokens/{name}/revoke",
    role: "owner",
    about:
      "Ends a token with its browsers, or a person's sign-ins at all bolts, and names or revokes what was made with it.",
    input: z.strictObject({
      name: z
        .string()
        .regex(revokedName.form, revokedName.rule)
        .describe("A token's name or id, or else a person's name."),
      cascade: z
        .boolean()
        .default(false)
        .describe("Also revokes the invites and tokens that were made with it here, or by the person anywhere."),
      dryRun,
    }),
    journal: "first",
    // access/made-with.ts fills in the lists afterwards.
    output: answer("auth-token-revoked", {
      info: accessTokenSchema,
      created: strings.describe("Access tokens that were made with it, also through others, and are still active."),
      made: z.array(madeSchema).describe("All access tokens, invites and enrollment tokens made with it."),
      admitted: strings.describe("The names of the members that joined by its invites."),
      gaps: strings.describe("Why `made` may lack something, in sentences."),
      groups: z
        .array(z.object({ pattern: z.string(), token: z.string(), next: z.string().describe("Makes a new token.") }))
        .exactOptional()
        .describe("The groups of ephemeral machines whose enrollment tokens are in `made`, if there are any."),
      signIns: signOutSchema.exactOptional().describe("Set for a person, whose name and last role are then in `info`."),
      namesakes: strings.exactOptional().describe("People who have the token's name, if any. They are not affected."),
      dryRun: z.boolean(),
    }),
    answer: async (input, parts, { actor }) => ({
      answer: "auth-token-revoked" as const,
      ...(parts.tokens.has(input.name)
        ? { info: parts.tokens.revoke(input) }
        : await signOutEverywhere(input, parts, actor)),
      created: [],
      made: [],
      admitted: [],
      gaps: [],
      dryRun: input.dryRun,
    }),
  }),
  "auth-token-rotate": serverVerb({
    route: "POST /auth/tokens/{name}/rotate",
    role: "owner",
    givesLastingAccess: true,
    about: "Gives a token another text, which the answer holds.",
    input: z.strictObject({
      name: known,
      ttl: ttl.optional().describe("How long from now on; null: without end; left out: as long as the last time."),
      grace: duration({ max: "7d" }).prefault("0s").describe("How long the old text still counts."),
      dryRun,
    }),
    journal: "first",
    output: issuedSchema,
    answer: (input, { tokens }, { actor }) => {
      const ttlMs = input.ttl === null || input.ttl === undefined ? input.ttl : wholeMs(input.ttl);
      const issued = tokens.rotate({ ...input, by: actor.name, ttlMs, graceMs: wholeMs(input.grace) });
      return { answer: "auth-token", ...issued, dryRun: input.dryRun };
    },
  }),
  "auth-token-confirm": serverVerb({
    route: "POST /auth/tokens/{name}/confirm",
    role: "owner",
    about: "Makes a token valid again that a restore has suspended. Only the local socket takes this order.",
    input: z.strictObject({ name: known, dryRun }),
    journal: "first",
    output: answer("auth-token-confirmed", { info: accessTokenSchema, dryRun: z.boolean() }),
    answer: (input, { tokens }, { actor }) => {
      if (actor.credential === "socket")
        return { answer: "auth-token-confirmed", info: tokens.confirm(input), dryRun: input.dryRun };
      const next = "run this command as root on the server's host, without --server. Or rotate the token";
      return refusedJson({ code: "FORBIDDEN", message: "A token is confirmed only at the local socket.", next });
    },
  }),
  "web-link": serverVerb({
    route: "POST /web/links",
    role: "viewer",
    about: "A link that signs one browser in, within a minute.",
    input: noInput,
    output: answer("web-link", { url: z.string(), goodForS: z.number() }),
    answer: (_input, { web }, caller) => {
      if (web.place.at === "off") return refusedJson(web.place.why);
      // With a link a session could outlive its end, and pass for a new sign-in.
      if (caller.signInAgeMs !== null)
        return refusedJson({
          code: "FORBIDDEN",
          message: "A browser cannot sign another one in.",
          next: "vigocli web",
        });
      if (caller.vouched?.kind === "job")
        return refusedJson({
          code: "FORBIDDEN",
          message: "A job cannot sign a browser in.",
          next: "sign in as a person",
        });
      const url = `${web.url()}/sign-in#${web.sessions.makeCode(caller)}`;
      return { answer: "web-link", url, goodForS: webSessionLimits.codeMs / 1_000 };
    },
  }),
  "web-sessions": serverVerb({
    route: "GET /web/sessions",
    role: "owner",
    about: "Browsers that are signed in here.",
    input: noInput,
    output: answer("web-sessions", { sessions: z.array(webSessionSchema) }),
    answer: (_input, parts) => ({ answer: "web-sessions", sessions: sessionsOf(parts) }),
  }),
  "web-sessions-end": serverVerb({
    route: "POST /web/sessions/end",
    role: "owner",
    about: "Signs browsers out.",
    input: z.strictObject({ session: maybe(z.string().min(1).max(64)).describe("Its id; null: all of them."), dryRun }),
    journal: "first",
    output: answer("web-sessions-ended", {
      sessions: z.array(webSessionSchema),
      otherBolts: strings
        .exactOptional()
        .describe("When all are ended: the other members, if any, whose sessions stay."),
      dryRun: z.boolean(),
    }),
    answer: async ({ session, dryRun }, parts) => {
      const sessions = sessionsOf(parts).filter(({ id }) => session === null || id === session);
      if (session !== null && sessions.length === 0) {
        const message = "There is no such session.";
        const next = "vigocli web sessions; to sign a person out by name, run vigocli auth token revoke NAME";
        return refusedJson({ code: "SESSION_UNKNOWN", message, value: session, next });
      }
      if (!dryRun) {
        parts.web.sessions.end(session);
        parts.signIns?.end(session);
      }
      const others = session === null ? await otherBolts(parts) : [];
      return {
        answer: "web-sessions-ended" as const,
        sessions,
        ...(others.length > 0 && { otherBolts: others }),
        dryRun,
      };
    },
  }),
};

function sessionsOf({ web, signIns }: ServerParts): WebSessionJson[] {
  return [...web.sessions.list(), ...(signIns?.list() ?? [])];
}

function wholeMs(span: Micros): number {
  return Math.ceil(toMs(span));
}
