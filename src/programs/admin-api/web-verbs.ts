/**
 * The verbs that the server answers without its bolt: a link that signs a browser in, the sessions that are open, and
 * the fingerprint of its machine.
 */
import { z } from "zod";
import { refusedJson, type AnswerJson } from "./answer-json.ts";
import type { Caller } from "./access/caller.ts";
import type { Refusal } from "../../core/kernel/refusal.ts";
import type { WebFiles } from "./web-files.ts";
import { webSessionLimits, type WebSessions } from "./web/web-sessions.ts";
import { dryRun, type Verb } from "./words.ts";

export const webInputs = {
  "web-link": z.strictObject({}),
  "web-sessions": z.strictObject({}),
  "license-fingerprint": z.strictObject({}),
  "web-sessions-end": z.strictObject({
    session: z.string().min(1).max(64).nullable().default(null).describe("Its id; null: all of them."),
    dryRun,
  }),
} as const;

export type WebVerb = keyof typeof webInputs;

export const webVerbs: { readonly [Name in WebVerb]: Verb } = {
  "web-link": {
    method: "POST",
    path: "/web/links",
    role: "viewer",
    about: "A link that signs one browser in, within a minute.",
  },
  "web-sessions": { method: "GET", path: "/web/sessions", role: "owner", about: "Browsers that are signed in here." },
  "license-fingerprint": {
    method: "GET",
    path: "/license/fingerprint",
    role: "viewer",
    about: "What its licenses are bound to.",
  },
  "web-sessions-end": { method: "POST", path: "/web/sessions/end", role: "owner", about: "Signs browsers out." },
};

export function isWebVerb(name: string): name is WebVerb {
  return name in webInputs;
}

/** Beside the REST API, at an address of their own, or nowhere. */
export type WebPlace =
  { readonly at: "api" | "apart"; readonly files: WebFiles } | { readonly at: "off"; readonly why: Refusal };

export interface WebParts {
  readonly place: WebPlace;
  /** Where browsers find them, unless they are off. */
  readonly url: () => string;
  readonly sessions: WebSessions;
  /** What licenses for this machine are bound to; null without a machine id. */
  readonly fingerprint: () => string | null;
}

/** With a link a session could outlive its end, and pass for a new sign-in. */
const noLinkForPages: Refusal = {
  code: "FORBIDDEN",
  message: "A browser cannot sign another one in.",
  next: "vigocli web",
};

export function answerWebVerb(
  name: WebVerb,
  input: object,
  { sessions, fingerprint, place, url }: WebParts,
  caller: Caller,
): AnswerJson {
  switch (name) {
    case "web-link": {
      if (place.at === "off") return refusedJson(place.why);
      if (caller.signInAgeMs !== null) return refusedJson(noLinkForPages);
      const link = `${url()}/sign-in#${sessions.makeCode(caller)}`;
      return { answer: "web-link", url: link, goodForS: webSessionLimits.codeMs / 1_000 };
    }
    case "web-sessions":
      return { answer: "web-sessions", sessions: sessions.list() };
    case "license-fingerprint": {
      const text = fingerprint();
      if (text !== null) return { answer: "license-fingerprint", fingerprint: text };
      const message = "The machine has no machine id, which its fingerprint needs.";
      const refusal: Refusal = { code: "FINGERPRINT_INCOMPLETE", message, next: "vigocli license fingerprint" };
      return { answer: "refused", refusal, row: null };
    }
    case "web-sessions-end": {
      const { session, dryRun: isDryRun } = input as z.output<(typeof webInputs)["web-sessions-end"]>;
      const found = sessions.list().filter(({ id }) => session === null || id === session);
      if (session !== null && found.length === 0) {
        const refusal: Refusal = { code: "SESSION_UNKNOWN", message: "There is no such session.", value: session };
        return { answer: "refused", refusal: { ...refusal, next: "vigocli web sessions" }, row: null };
      }
      if (!isDryRun) sessions.end(session);
      return { answer: "web-sessions-ended", sessions: found, dryRun: isDryRun };
    }
  }
}
