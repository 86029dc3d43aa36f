/**
 * The pages for browsers, and how one signs in: by a token, or by a link that `vigocli web` printed. A session
 * opens the GET routes of the REST API and the orders of pages (AM-14 to AM-16, OR-1).
 */
import { X509Certificate } from "node:crypto";
import type { IncomingHttpHeaders, IncomingMessage } from "node:http";
import { isIP } from "node:net";
import type { FastifyInstance, FastifyReply, FastifyRequest } from "fastify";
import { z } from "zod";
import { parseCookie, stringifySetCookie } from "cookie";
import type { Refusal } from "../../../core/kernel/refusal.ts";
import { roleRefusal } from "../../../core/protocol/access.ts";
import type { JournalOrder } from "../../../core/protocol/journal.ts";
import type { AccessTokens } from "../access/access-tokens.ts";
import { refusedJson } from "../refusal-json.ts";
import { verbNames, verbs } from "../verbs.ts";
import type { WebParts } from "../server-parts.ts";
import type { Caller } from "../access/caller.ts";
import { soonEndingMs } from "../access/token-ends.ts";
import { nothingHere } from "../http/http-errors.ts";
import { sendRefusal } from "../http/refusal-page.ts";
import type { WebFile, WebFiles } from "../web-files.ts";
import { webSessionLimits, type WebSessions } from "./web-sessions.ts";
import type { PageSession, SignInDetails } from "./page-orders.ts";

export interface WebOptions extends WebParts {
  /** What the sign-in page says of this server. Strangers read it too. */
  readonly server: () => Omit<SignInDetails, "signedOut">;
}

interface Routes extends WebOptions {
  readonly files: WebFiles;
  readonly tokens: AccessTokens;
  /** The identity provider for people, if there is one. */
  readonly issuer: () => string | undefined;
  readonly install: () => string;
  /** Counts a wrong token or code of this source, and resolves when it may be answered (AM-12). */
  readonly holdBack: (request: FastifyRequest, reply: FastifyReply) => Promise<void>;
  readonly hosts: WebHosts;
  readonly record: (order: JournalOrder, outcome: Refusal | string) => Promise<void>;
}

const pages = [
  "/",
  "/sign-in",
  "/spanner",
  "/spanner/bolts/:bolt",
  "/envoys",
  "/envoys/:envoy",
  "/runs",
  "/runs/:run",
  "/policy",
  "/license",
  "/spanner/bolts/:bolt/drain",
  "/enrollment",
  "/access",
  "/audit",
];
/** The browser shows the cookie to no script, and sends it with no request of another site. */
const cookieTraits = { path: "/", secure: true, httpOnly: true, sameSite: "strict" } as const;
const hidden = { hide: true };

const policy = [
  "default-src 'none'",
  "script-src 'self'",
  "style-src 'self'",
  "img-src 'self'",
  "connect-src 'self'",
  "form-action 'self'",
  "base-uri 'none'",
  "frame-ancestors 'none'",
].join("; ");
const pageHeaders = {
  "content-security-policy": policy,
  "cross-origin-opener-policy": "same-origin",
  "cross-origin-resource-policy": "same-origin",
  "referrer-policy": "no-referrer",
  "x-content-type-options": "nosniff",
};

/**
 * The names that the server's certificate covers. Pages are served under no other name, so an attacker gains nothing by
 * pointing a DNS name of their own at this server (T40).
 */
export class WebHosts {
  #certificate: X509Certificate;

  constructor(certPem: string) {
    this.#certificate = new X509Certificate(certPem);
  }

  /** Switches to a renewed certificate. */
  follow(certPem: string): void {
    this.#certificate = new X509Certificate(certPem);
  }

  isOwn(authority: string): boolean {
    const url = `https://${authority}`;
    const host = URL.parse(url)?.hostname.replace(/^\[|\]$/gu, "");
    if (host === undefined) return false;
    const found = isIP(host) === 0 ? this.#certificate.checkHost(host) : this.#certificate.checkIP(host);
    return found !== undefined;
  }
}

/** The caller of a request that comes from a signed-in page of this server; otherwise null. */
export function callerOfPage(request: FastifyRequest, sessions: WebSessions, hosts: WebHosts): Caller | null {
  // Browsers send the origin with every request but a GET.
  const lacksOrigin = request.method !== "GET" && request.headers.origin === undefined;
  if (lacksOrigin || originRefusal(request, hosts) !== null) return null;
  const secret = secretIn(request, sessions);
  return secret === null ? null : sessions.use(secret, request.ip);
}

export function addWebRoutes(app: FastifyInstance, routes: Routes): void {
  const { files, hosts, sessions } = routes;
  for (const path of pages) {
    app.get(path, { schema: hidden }, (request, reply) => {
      if (!hosts.isOwn(request.host)) return sendRefusal(reply, 403, hostRefusal(request.host));
      return sendFile(request, reply.headers(pageHeaders).header("cache-control", "no-cache"), files.page);
    });
  }
  addSlashes(app);
  app.get<{ Params: { name: string } }>("/assets/:name", { schema: hidden }, (request, reply) => {
    const file = files.assets.get(request.params.name);
    if (file === undefined) return reply.callNotFound();
    return sendFile(request, reply.headers(pageHeaders).header("cache-control", "max-age=31536000, immutable"), file);
  });
  app.get("/api/v1/web/server", { schema: hidden }, (request, reply) => {
    if (!hosts.isOwn(request.host)) return sendRefusal(reply, 403, hostRefusal(request.host));
    const secret = secretIn(request, sessions);
    const facts: SignInDetails = { ...routes.server(), signedOut: secret === null ? null : sessions.whyEnded(secret) };
    return reply.send({ ...facts, issuer: routes.issuer() });
  });
  addSessionRoutes(app, routes);
}

/** For the API's port when it does not serve the pages: redirects browsers to their port, or says that they are off. */
export function addSigns(app: FastifyInstance, { place, url }: Pick<WebOptions, "place" | "url">): void {
  for (const path of pages) {
    app.get(path, { schema: hidden }, (request, reply) => {
      if (place.at === "off") return sendRefusal(reply, 404, place.why);
      const elsewhere = url();
      const refusal: Refusal = { code: "PAGES_ELSEWHERE", message: `The pages of this server are at ${elsewhere}.` };
      return reply.status(307).header("location", `${elsewhere}${request.url}`).send(refusedJson(refusal));
    });
  }
  addSlashes(app);
}

/** The address of a page with a slash at its end leads to the page. */
function addSlashes(app: FastifyInstance): void {
  for (const path of pages.filter((one) => one !== "/")) {
    app.get(`${path}/`, { schema: hidden }, ({ url }, reply) => reply.redirect(url.replace(/\/(?=\?|$)/u, ""), 308));
  }
}

/** The refusal when server.yaml turns the pages off. */
export const pagesOff: Refusal = {
  code: "PAGES_OFF",
  message: "This server shows no pages.",
  next: "remove server.web_listen: off from server.yaml, and restart the server",
};

const proof = z.union([
  z.strictObject({ token: z.string().min(1).max(4_096) }),
  z.strictObject({ code: z.string().min(1).max(256) }),
]);

/** One path with three methods: POST signs in, GET tells a page about its session, and DELETE signs out. */
function addSessionRoutes(app: FastifyInstance, { sessions, hosts, tokens, record, holdBack, install }: Routes): void {
  const path = "/api/v1/web/session";
  app.post<{ Body: z.infer<typeof proof> }>(path, { schema: { ...hidden, body: proof } }, async (request, reply) => {
    const refusal = originRefusal(request, hosts);
    if (refusal !== null) return reply.status(403).send(refusedJson(refusal));
    const { body } = request;
    const isCode = "code" in body;
    const caller = isCode ? sessions.spendCode(body.code) : tokens.use(body.token, request.ip);
    if (caller === null) await holdBack(request, reply);
    if (caller === null) return reply.status(401).send(refusedJson(isCode ? codeSpent : tokenWrong));
    const forbidden = roleRefusal(caller.actor.role, "viewer");
    if (forbidden !== null) await record({ verb: "sign-in", actor: caller.actor, input: [] }, forbidden);
    if (forbidden !== null) return reply.status(403).send(refusedJson(forbidden));
    const browser = String(request.headers["user-agent"] ?? "").slice(0, 200);
    // A browser that signs in again gives up its old session.
    sessions.signOut(secretIn(request, sessions) ?? "");
    const secret = sessions.begin(caller, request.ip, browser);
    // The journal entry names the new session as its credential, and says in its detail which token began it.
    const { actor } = sessions.use(secret, request.ip) ?? caller;
    const source = `${isCode ? "a link of " : ""}${caller.actor.credential}`;
    const by = `by ${caller.signedInAtMs === undefined ? source : "the identity provider"}`;
    await record({ verb: "sign-in", actor, input: caller.vouched?.facts ?? [] }, by);
    // The cookie outlasts its session, so that the sign-in page can say why that ended.
    const keptS = (2 * webSessionLimits.longestMs) / 1_000;
    void reply.header(
      "set-cookie",
      stringifySetCookie({ name: sessions.cookieName, value: secret, ...cookieTraits, maxAge: keptS }),
    );
    return reply.send({ answer: "signed-in" });
  });
  app.get(path, { schema: hidden }, (request, reply) => {
    const caller = callerOfPage(request, sessions, hosts);
    if (caller === null) return reply.status(401).send(refusedJson(tokenWrong));
    const tokenEndMs = soonEndingMs(tokens, caller) === null ? null : caller.expiresMs;
    const session: PageSession = {
      ...caller.actor,
      tokenEndMs,
      barred: caller.vouched ? verbNames.filter((name) => verbs[name].givesLastingAccess) : [],
      install: install(),
      ...(caller.vouched && { isByProvider: true }),
    };
    return reply.send({ answer: "signed-in", ...session });
  });
  app.delete(path, { schema: hidden }, async (request, reply) => {
    const refusal = originRefusal(request, hosts);
    if (refusal !== null) return reply.status(403).send(refusedJson(refusal));
    const secret = secretIn(request, sessions);
    const caller = secret === null ? null : sessions.use(secret, request.ip);
    if (caller !== null) await record({ verb: "sign-out", actor: caller.actor, input: [] }, "");
    if (secret !== null) sessions.signOut(secret);
    void reply.header(
      "set-cookie",
      stringifySetCookie({ name: sessions.cookieName, value: "", ...cookieTraits, maxAge: 0 }),
    );
    return reply.send({ answer: "signed-out" });
  });
}

/**
 * The caller who may open the WebSocket for live updates, or a refusal. A page cannot add the header `vigo-page` to
 * such a request, so the header Origin is required instead (T40).
 */
export function admitSocket(
  { headers, url }: IncomingMessage,
  address: string,
  { sessions, hosts }: Pick<Routes, "sessions" | "hosts">,
): Caller | Refusal {
  const host = headers.host ?? "";
  if (url !== "/api/v1/web/live") return nothingHere;
  if (!hosts.isOwn(host)) return hostRefusal(host);
  if (headers.origin === undefined || !isOwnOrigin(headers, host)) return foreignPage(headers);
  const secret = secretIn({ headers }, sessions);
  return (secret === null ? null : sessions.use(secret, address)) ?? tokenWrong;
}

/** Why this request cannot be from a page of this server: another host or origin, or no page header (T39). */
function originRefusal({ headers, host }: FastifyRequest, hosts: WebHosts): Refusal | null {
  if (!hosts.isOwn(host)) return hostRefusal(host);
  return isOwnOrigin(headers, host) && headers["vigo-page"] === "1" ? null : foreignPage(headers);
}

function isOwnOrigin(headers: IncomingHttpHeaders, host: string): boolean {
  const { origin } = headers;
  const site = headers["sec-fetch-site"];
  return (origin === undefined || origin === `https://${host}`) && (site === undefined || site === "same-origin");
}

const passHost = "have the reverse proxy pass Host unchanged (nginx: proxy_set_header Host $http_host)";

function foreignPage(headers: IncomingHttpHeaders): Refusal {
  const { origin, host = "" } = headers;
  // The browser says that it asked the page's own server, so Host was changed on the way.
  if (headers["sec-fetch-site"] === "same-origin" && origin !== undefined && origin !== `https://${host}`) {
    const changed = `The page is at ${origin}, but its request arrived with the header Host: ${host}.`;
    const next = origin.startsWith("http:") ? "have the reverse proxy serve the pages over https" : passHost;
    return { code: "ORIGIN_REFUSED", message: changed, value: origin, next };
  }
  const message = "This request is accepted only from this server's own web pages.";
  const value = String(headers.origin ?? headers["sec-fetch-site"] ?? "");
  return { code: "ORIGIN_REFUSED", message, value, next: "open the page of this server" };
}

export function hostRefusal(host: string): Refusal {
  const message = "This server's certificate does not cover the name in the header Host.";
  const next = `open the address that vigocli web prints, add the name to server.tls_sans in server.yaml, or ${passHost}`;
  return { code: "HOST_REFUSED", message, value: host, next };
}

const tokenWrong: Refusal = { code: "UNAUTHORISED", message: "This token is not valid at this server." };
const codeSpent: Refusal = {
  code: "UNAUTHORISED",
  message: "This link was used, or is older than a minute.",
  next: "run vigocli web again",
};

function secretIn({ headers }: Pick<IncomingMessage, "headers">, { cookieName }: WebSessions): string | null {
  return parseCookie(headers.cookie ?? "")[cookieName] ?? null;
}

function sendFile(request: FastifyRequest, reply: FastifyReply, file: WebFile): FastifyReply {
  const taken = String(request.headers["accept-encoding"] ?? "");
  const [encoding, bytes] = /\bbr\b/u.test(taken)
    ? (["br", file.brotli] as const)
    : /\bgzip\b/u.test(taken)
      ? (["gzip", file.gzip] as const)
      : (["", file.plain] as const);
  if (encoding !== "") void reply.header("content-encoding", encoding);
  return reply.header("vary", "accept-encoding").type(file.type).send(bytes);
}
