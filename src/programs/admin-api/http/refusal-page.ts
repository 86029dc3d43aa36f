/**
 * Refusals of an address that a person opened in a browser: a short page in place of JSON. It needs no other file,
 * because it is also sent where the pages are off, and under names for which they are not served.
 */
import { createHash } from "node:crypto";
import type { FastifyReply } from "fastify";
import type { Refusal } from "../../../core/kernel/refusal.ts";
import { refusedJson } from "../refusal-json.ts";

const style =
  ":root{color-scheme:light dark}body{max-width:34rem;margin:12vh auto;padding:0 1rem;" +
  "font:1rem/1.5 system-ui,sans-serif;overflow-wrap:anywhere}h1{font-size:1.375rem;font-weight:600}";

const wayBack =
  '<a href="/">Go to the overview</a></p><p>Behind a reverse proxy, the pages need a host name of their own, and do ' +
  "not work below a path such as /vigo/.";

/** Sends a page to a browser that asks for one outside the API, and JSON to everyone else. */
export function sendRefusal(reply: FastifyReply, status: number, refusal: Refusal): FastifyReply {
  const { method, url, headers } = reply.request;
  const isForPerson = method === "GET" && !url.startsWith("/api/") && headers.accept?.includes("text/html") === true;
  if (!isForPerson) return reply.status(status).send(refusedJson(refusal));
  const styleHash = createHash("sha256").update(style).digest("base64");
  const policy = `default-src 'none'; style-src 'sha256-${styleHash}'; frame-ancestors 'none'`;
  void reply.status(status).header("content-security-policy", policy);
  return reply.type("text/html; charset=utf-8").send(pageOf(refusal, url.startsWith("/sign-in/")));
}

function pageOf({ code, message, value, next }: Refusal, isOfSignIn: boolean): string {
  // The next step of these two is meant for programmers.
  const isAstray = code === "NOT_FOUND" || code === "REQUEST_INVALID";
  const advice = isAstray ? wayBack : escaped(next === undefined ? "" : `Next: ${next}.`);
  const back = isOfSignIn ? '<p><a href="/sign-in">Back to the sign-in page</a></p>' : "";
  return (
    '<!doctype html><html lang="en"><meta charset="utf-8">' +
    '<meta name="viewport" content="width=device-width, initial-scale=1">' +
    `<title>Vigo Spanner</title><style>${style}</style>` +
    `<main><h1>${escaped(message)}</h1><p>${advice}</p>${back}<p><code>${code} ${escaped(value ?? "")}</code></p></main></html>`
  );
}

function escaped(text: string): string {
  return text.replace(/[&<>"']/gu, (character) => `&#${character.charCodeAt(0)};`);
}
