/**
 * The server of api_listen: the REST verbs for operators, the join port for new bolts, health and metrics. TLS only;
 * everything but join, health and signing in needs a credential and a role (AM-1, AM-2, AC-1).
 */
import type { FastifyInstance, FastifyReply, FastifyRequest } from "fastify";
import type { IpRange } from "../../adapters/yaml/ip-address.ts";
import { Bug } from "../../core/kernel/assert.ts";
import { allows, roleRefusal, type Role } from "../../core/protocol/access.ts";
import { frameBytesMax } from "../../core/wire/frame.ts";
import { refusedJson } from "./refusal-json.ts";
import { addBootstrap, type BootstrapOptions } from "./bootstrap/bootstrap-routes.ts";
import { addBackup, type BackupSource } from "./http/backup-route.ts";
import { addInventories } from "./inventory/inventory-routes.ts";
import type { ServerParts } from "./server-parts.ts";
import type { Caller } from "./access/caller.ts";
import { Guard, unauthorized, type Credentials } from "./access/guard.ts";
import { isJournaled, orderOf, recordOrder } from "./journaling.ts";
import { listenLocally } from "./http/local-socket.ts";
import { awaitUpload, createApp, listen, vouchFor, type Listening, type TlsPair } from "./http/https-app.ts";
import { broken, refuse } from "./http/http-errors.ts";
import { verbNames, verbs, type AnswerJson, type VerbName } from "./verbs.ts";
import { answerVerb, type Answerer } from "./answer-verb.ts";
import { Makers } from "./access/makers.ts";
import { Questions } from "./questions/questions.ts";
import { describeRoutes } from "./openapi.ts";
import { verbSchema } from "./verb-schema.ts";
import type { WebFiles } from "./web-files.ts";
import { addLive, type LivePages } from "./web/web-live.ts";
import { readQuestion } from "./web/question-address.ts";
import { addSigns, addWebRoutes, admitSocket, WebHosts, type WebOptions } from "./web/web-routes.ts";
import { installCommand } from "./bootstrap/bootstrap-script.ts";
import { isPageOrder, planHeader } from "./web/page-orders.ts";
import { WebPlans, type PageRequest } from "./web/web-plans.ts";
import { SignInRoutes } from "./sign-in/sign-in-routes.ts";

/** The parts behind the routes. */
export interface AdminServerOptions extends ServerParts {
  readonly host: string;
  /** 0: any free one. */
  readonly port: number;
  readonly tls: TlsPair;
  /** Answers a frame of a bolt that wants to join; rejects when the server is stopping. */
  readonly join: (frame: Uint8Array, source: string) => Promise<Uint8Array>;
  readonly ready: () => { readonly ready: boolean; readonly why: string };
  readonly metrics: () => Promise<string>;
  readonly bootstrap: BootstrapOptions;
  readonly web: WebOptions;
  /** Without it there is no such route. */
  readonly backup?: BackupSource;
  /** Gets unexpected errors; the client gets only a general message. */
  readonly onBroken: (error: unknown) => void;
  /** Called for each wrong token or code of a link, with the client's address. */
  readonly onWrongToken: (source: string) => void;
  /** Connections at once; `ConnectionSlots` shares them out. */
  readonly connectionsMax: number;
  readonly trustedProxies?: readonly IpRange[];
  readonly version: string;
}

/** The options, with the state that all routes share. */
interface Guarded extends AdminServerOptions, Pick<Answerer, "makers" | "questions" | "onUnnamed"> {
  readonly guard: Guard;
  readonly hosts: WebHosts;
  /** The WebSockets of browser pages: one item for each port that serves pages. */
  readonly live: LivePages[];
  readonly plans: WebPlans;
  readonly signInRoutes: SignInRoutes | undefined;
}

export interface AdminServer extends Listening {
  /** Opens the pages at an address of their own; the port, or 0 without pages. Rejects with the system's error. */
  openPages(at: { readonly host: string; readonly port: number }): Promise<number>;
  /** Answers at the local socket too. Rejects when that cannot be made. */
  openLocal(path: string): Promise<void>;
  /** How many browser pages are connected for live updates. */
  livePages(): number;
}

/** Join requests under way at once. */
const joinsMax = 64;

/** Starts it. Rejects with the system's error when the port is taken. */
export async function openAdminServer(options: AdminServerOptions): Promise<AdminServer> {
  const app = createApp(options);
  await describeRoutes(app, options.version);
  const live: LivePages[] = [];
  const hosts = new WebHosts(options.tls.cert);
  const guard = new Guard({ ...options, sessions: options.web.sessions, hosts });
  const plans = new WebPlans(() => options.web.sessions.nowMs());
  const guarded = {
    ...options,
    guard,
    hosts,
    live,
    plans,
    signInRoutes: options.signIns && new SignInRoutes({ ...options, signIns: options.signIns, hosts }),
    makers: new Makers(options.ask),
    questions: new Questions(options.ask),
    onUnnamed: reportOnce(options),
  };
  addJoin(app, options);
  guarded.signInRoutes?.addToApi(app);
  addBootstrap(app, options.bootstrap, (reply, status, refusal) => reply.status(status).send(refusedJson(refusal)));
  const { place } = options.web;
  // The API's port accepts the session cookies of browsers only if it serves the pages too.
  const opens = place.at === "api" ? "both" : "token";
  addOpen(app, guarded, opens);
  if (options.backup !== undefined) addBackup(app, options.backup, guarded);
  addInventories(app, { ...guarded, opens });
  for (const name of verbNames) addVerb(app, name, guarded, isForPages(name) ? opens : "token");
  // Browsers get a quarter of the connections: as WebSockets at this port, or as all connections of their own port.
  const pagesMax = Math.ceil(options.connectionsMax / 4);
  if (place.at === "api") addPages(app, guarded, place.files, pagesMax);
  else addSigns(app, options.web);
  const connectionsMax = options.connectionsMax - (place.at === "apart" ? pagesMax : 0);
  const api = await listen(app, { ...options, connectionsMax }, options.trustedProxies);
  let pages: Listening | null = null;
  let closeLocal: (() => Promise<void>) | null = null;
  return {
    port: api.port,
    openLocal: async (path) => {
      closeLocal = await listenLocally(path, (request, response) => app.routing(request, response));
    },
    openPages: async (at) => {
      if (place.at === "off") return 0;
      pages = await openPages(guarded, place.files, { ...at, connectionsMax: pagesMax });
      return pages.port;
    },
    setTls: (tls) => {
      guarded.hosts.follow(tls.cert);
      api.setTls(tls);
      pages?.setTls(tls);
    },
    livePages: () => live.reduce((sum, one) => sum + one.count(), 0),
    close: async () => {
      live.forEach((one) => one.end());
      await Promise.all([api.close(), pages?.close(), closeLocal?.()]);
      options.tokens.flush();
    },
  };
}

/** A field of an answer that its schema does not name is a bug. It is logged once, and the request does not fail. */
function reportOnce({ onBroken }: AdminServerOptions): Answerer["onUnnamed"] {
  const reported = new Set<string>();
  return (kind, field) => {
    const message = `the field ${field} was left out of the answer ${kind}, whose schema does not name it`;
    if (!reported.has(message)) onBroken(new Bug(message));
    reported.add(message);
  };
}

/** Opens a separate port for the browser pages. It has the verbs that pages use, and accepts only sessions for them. */
async function openPages(options: Guarded, files: WebFiles, at: Parameters<typeof listen>[1]): Promise<Listening> {
  const app = createApp(options);
  const questions = verbNames.filter(isForPages);
  for (const name of questions) addVerb(app, name, options, "session");
  // WebSockets may take only half of the connections. The rest stay free for loading pages, because a browser whose
  // connection is closed unread can show no explanation.
  addPages(app, options, files, Math.ceil(at.connectionsMax / 2));
  return listen(app, at, options.trustedProxies);
}

function isForPages(name: VerbName): boolean {
  return verbs[name].method === "GET" || isPageOrder(name);
}

/** Adds the files of the pages, the routes for signing in, and the WebSocket for live updates. */
function addPages(app: FastifyInstance, options: Guarded, files: WebFiles, socketsMax: number): void {
  const { web, hosts, tokens, guard } = options;
  options.signInRoutes?.addToPages(app);
  addWebRoutes(app, {
    ...web,
    issuer: () => options.signIns?.settings.people?.issuer,
    hosts,
    files,
    tokens,
    install: () => installCommand(options.bootstrap.url(), options.bootstrap.tlsPin()),
    record: (order, outcome) => recordOrder(options.ask, order, outcome),
    holdBack: (request, reply) => guard.holdBack(request, reply),
  });
  const live = addLive(app.server, {
    admit: (request, address) => admitSocket(request, address, { sessions: web.sessions, hosts }),
    ask: (address, caller) => answerQuestion(address, options, caller),
    socketsMax,
  });
  options.live.push(live);
}

/** Health without a token; metrics and the API's description with one. */
function addOpen(app: FastifyInstance, options: Guarded, opens: Credentials): void {
  const needs =
    (role: Role) =>
    async (request: FastifyRequest, reply: FastifyReply): Promise<void> => {
      const caller = await options.guard.identify(request, reply, opens);
      const refusal = caller === null ? unauthorized : roleRefusal(caller.actor.role, role);
      if (refusal !== null) await sendJson(reply, refusedJson(refusal));
    };
  const open = { security: [] };
  app.get("/healthz", { schema: { ...open, operationId: "health", summary: "Whether the process answers." } }, () => ({
    ok: true,
  }));
  app.get(
    "/readyz",
    { schema: { ...open, operationId: "readiness", summary: "Whether it may be asked; 503 when not." } },
    (_request, reply) => {
      const { ready, why } = options.ready();
      return reply.status(ready ? 200 : 503).send({ ready, why });
    },
  );
  const metrics = {
    onRequest: needs("metrics"),
    schema: { operationId: "metrics", summary: "Metrics as Prometheus reads them." },
  };
  app.get("/metrics", metrics, async (_request, reply) => {
    return reply.type("text/plain; version=0.0.4").send(await options.metrics());
  });
  const description = { onRequest: needs("viewer"), schema: { operationId: "openapi", summary: "This description." } };
  app.get("/api/v1/openapi.json", description, () => app.swagger());
}

/** The join port: a frame in, a frame out. */
function addJoin(app: FastifyInstance, options: AdminServerOptions): void {
  let open = 0;
  app.addContentTypeParser(
    "application/octet-stream",
    { parseAs: "buffer", bodyLimit: frameBytesMax },
    (_, body, done) => done(null, body),
  );
  const summary = "The join port: a frame in, a frame out, as application/octet-stream.";
  app.post("/api/v1/join", { schema: { security: [], operationId: "join-port", summary } }, async (request, reply) => {
    if (!(request.body instanceof Uint8Array)) {
      const message = "A join is a frame of bytes, sent as application/octet-stream.";
      return reply
        .status(415)
        .send(refusedJson({ code: "REQUEST_INVALID", message, next: "vigocli spanner bolt join" }));
    }
    if (open >= joinsMax) {
      const busy = { code: "BUSY", message: "Too many joins are under way here.", retryAfterS: 5 } as const;
      return reply.status(503).header("retry-after", "5").send(refusedJson(busy));
    }
    open++;
    try {
      const answer = await options.join(new Uint8Array(request.body), request.ip);
      return await reply.type("application/octet-stream").send(Buffer.from(answer));
    } finally {
      open--;
    }
  });
}

/**
 * Adds the route of one verb. `onRequest` checks the caller before the body is read, `onError` journals orders that
 * could not be read or that failed, and `handler` answers.
 */
function addVerb(app: FastifyInstance, name: VerbName, options: Guarded, opens: Credentials): void {
  const { method, path, role, bodyBytes } = verbs[name];
  const callers = new WeakMap<FastifyRequest, Caller>();
  app.route({
    method,
    url: `/api/v1${path.replace(/\{(\w+)\}/gu, ":$1")}`,
    schema: verbSchema(name),
    ...(bodyBytes === undefined ? {} : { bodyLimit: bodyBytes }),
    onRequest: async (request, reply) => {
      const caller = await options.guard.identify(request, reply, opens);
      if (caller === null) await sendJson(reply, refusedJson(unauthorized));
      // The role is too low. `answerVerb` is called only to journal the attempt and to word the refusal.
      else if (!allows(caller.actor.role, role))
        await sendJson(reply, await answerVerb(name, request.params as object, options, caller));
      else {
        callers.set(request, caller);
        if (method !== "GET") awaitUpload(request.raw);
      }
    },
    // The body stays out of the journal: in an invalid one, any part could be a secret.
    onError: async (request, _reply, { statusCode = 500 }) => {
      const actor = method === "GET" ? undefined : callers.get(request)?.actor;
      const refusal =
        statusCode < 500 ? ({ code: "REQUEST_INVALID", message: "The input was not valid." } as const) : broken;
      if (actor === undefined || !isJournaled(name, request.body ?? {})) return;
      await recordOrder(options.ask, orderOf(name, request.params as object, actor, options.tokens), refusal);
    },
    handler: async (request, reply) => {
      const caller = callers.get(request);
      // The caller's token may have been revoked while the body was being received.
      if (caller?.isValid() !== true) return sendJson(reply, refusedJson(unauthorized));
      const { params, query, body } = request;
      const input = { ...((method === "GET" ? query : body) as object), ...(params as object) };
      const ask = (verb: VerbName, given: object): Promise<AnswerJson> => answerVerb(verb, given, options, caller);
      const plan = String(request.headers[planHeader]);
      const record: PageRequest["record"] = (refusal) =>
        recordOrder(options.ask, orderOf(name, input, caller.actor, options.tokens), refusal);
      // An order from a browser must match a preview that the browser was shown, which `plans` checks.
      const isOfPage = caller.signInAgeMs !== null && isPageOrder(name);
      const coming = isOfPage ? options.plans.answer({ name, input, plan, caller, ask, record }) : ask(name, input);
      const answer = await coming.finally(vouchFor(request.socket));
      // The order may have ended sessions, as by revoking a token. Their pages are disconnected at once.
      if (method !== "GET") options.live.forEach((one) => one.sweep());
      return sendJson(reply, answer);
    },
  });
}

/** Answers a GET that a browser page follows over its WebSocket, as the route of `address` would; never rejects. */
async function answerQuestion(address: string, options: Guarded, caller: Caller): Promise<AnswerJson> {
  const question = readQuestion(address);
  if (!question.ok) return refusedJson(question.refusal);
  // This refusal is not journaled: the server repeats it every second, in the name of any page of that role.
  const forbidden = roleRefusal(caller.actor.role, verbs[question.value.name].role);
  if (forbidden !== null) return refusedJson(forbidden);
  if (isJournaled(question.value.name, {}))
    return refusedJson({
      code: "FORBIDDEN",
      message: "This request is written to the audit log each time, so a page may not repeat it as a live query.",
      next: "ask for it once, by GET",
    });
  try {
    const answer = await answerVerb(question.value.name, question.value.input, options, caller);
    if (answer.answer !== "envoys") return answer;
    // With `lastSeen`, every check-in would be a change to send.
    const { lastSeen: _seen, roughlySeen: _rough, ...steady } = answer;
    return steady;
  } catch (caught) {
    options.onBroken(caught);
    return refusedJson(broken);
  }
}

function sendJson(reply: FastifyReply, answer: AnswerJson): FastifyReply {
  return answer.answer === "refused" ? refuse(reply, answer) : reply.send(answer);
}
