/** The verbs about access tokens and the caller, which the server answers without its bolt. */
import { z } from "zod";
import { Refused } from "../../adapters/os/refused.ts";
import { duration } from "../../adapters/yaml/amounts.ts";
import { toMs, type Micros } from "../../core/kernel/time.ts";
import { roles } from "../../core/protocol/access.ts";
import type { AccessTokens } from "./access/access-tokens.ts";
import { refusedJson, type AnswerJson } from "./answer-json.ts";
import type { Caller } from "./access/caller.ts";
import { dryRun, type Verb } from "./words.ts";

export const tokenLifetime = { min: "1s", max: "3650d", usual: "90d" } as const;
/** Shorter than the text of any token, so that one which is pasted in its place is not written down as a name. */
export const tokenName = {
  form: /^[A-Za-z0-9][\w.@-]{0,62}$/u,
  rule: "The name of a token has up to 63 letters, digits and . _ @ -, and begins with a letter or digit.",
} as const;

const name = z.string().regex(tokenName.form, tokenName.rule);
const known = name.describe("A token: its name or its id.");
const ttl = duration(tokenLifetime).nullable();

export const authInputs = {
  whoami: z.strictObject({}),
  "auth-token-create": z.strictObject({
    name: name.describe("Who or what will use it."),
    role: z.enum(roles),
    ttl: ttl.prefault(tokenLifetime.usual).describe("How long it may be used; null: without end."),
    dryRun,
  }),
  "auth-token-list": z.strictObject({}),
  "auth-token-revoke": z.strictObject({
    name: known,
    cascade: z.boolean().default(false).describe("Also revokes the invites and tokens that were made with it here."),
    dryRun,
  }),
  "auth-token-rotate": z.strictObject({
    name: known,
    ttl: ttl.optional().describe("How long from now on; null: without end; left out: as long as the last time."),
    grace: duration({ max: "7d" }).prefault("0s").describe("How long the old text still counts."),
    dryRun,
  }),
} as const;

export type AuthVerb = keyof typeof authInputs;

export const authVerbs: { readonly [Name in AuthVerb]: Verb } = {
  whoami: { method: "GET", path: "/auth/whoami", role: "metrics", about: "Name and role of the caller." },
  "auth-token-create": {
    method: "POST",
    path: "/auth/tokens",
    role: "owner",
    about: "Makes a token for this server; the answer holds its text.",
  },
  "auth-token-list": { method: "GET", path: "/auth/tokens", role: "owner", about: "The tokens of this server." },
  "auth-token-revoke": {
    method: "POST",
    path: "/auth/tokens/{name}/revoke",
    role: "owner",
    about: "Ends a token, signs its browsers out, and names or revokes what was made with it.",
  },
  "auth-token-rotate": {
    method: "POST",
    path: "/auth/tokens/{name}/rotate",
    role: "owner",
    about: "Gives a token another text, which the answer holds.",
  },
};

export function isAuthVerb(verb: string): verb is AuthVerb {
  return verb in authInputs;
}

type Answering<Input> = (input: Input, tokens: AccessTokens, caller: Caller) => AnswerJson;

const answers: { readonly [Name in AuthVerb]: Answering<z.output<(typeof authInputs)[Name]>> } = {
  whoami: (_input, _tokens, { actor, expiresMs, signInAgeMs }) => ({
    answer: "whoami",
    ...actor,
    expiresMs,
    signInAgeMs,
  }),
  "auth-token-create": (input, tokens, { actor }) => {
    const issued = tokens.create({ ...input, by: actor.name, ttlMs: input.ttl === null ? null : wholeMs(input.ttl) });
    return { answer: "auth-token", ...issued, dryRun: input.dryRun };
  },
  "auth-token-list": (_input, tokens) => ({ answer: "auth-tokens", tokens: tokens.list() }),
  "auth-token-revoke": (input, tokens) => {
    const info = tokens.revoke(input);
    return { answer: "auth-token-revoked", info, created: [], dryRun: input.dryRun };
  },
  "auth-token-rotate": (input, tokens, { actor }) => {
    const ttlMs = input.ttl === null || input.ttl === undefined ? input.ttl : wholeMs(input.ttl);
    const issued = tokens.rotate({ ...input, by: actor.name, ttlMs, graceMs: wholeMs(input.grace) });
    return { answer: "auth-token", ...issued, dryRun: input.dryRun };
  },
};

export function answerAuthVerb(verb: AuthVerb, input: object, tokens: AccessTokens, caller: Caller): AnswerJson {
  try {
    return (answers[verb] as Answering<object>)(input, tokens, caller);
  } catch (caught) {
    if (caught instanceof Refused) return refusedJson(caught.refusal);
    throw caught;
  }
}

function wholeMs(span: Micros): number {
  return Math.ceil(toMs(span));
}
