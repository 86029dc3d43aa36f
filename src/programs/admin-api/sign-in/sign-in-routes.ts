/**
 * The routes for signing in through a provider. They are no verbs, since their callers have no credential yet.
 *
 *   browser: /sign-in/start -> provider -> /sign-in/callback -> /sign-in#CODE, which is an ordinary sign-in link
 *   vigocli: the same, but the page shows the code, and vigocli exchanges it for a token
 *   job:     exchanges its identity token for a token
 */
import { randomBytes } from "node:crypto";
import type { FastifyInstance, FastifyReply, FastifyRequest } from "fastify";
import { z } from "zod";
import type { PeopleSettings } from "../../../adapters/config/sign-in.ts";
import { Refused } from "../../../adapters/os/refused.ts";
import { errorOf } from "../../../core/kernel/errors/catalog.ts";
import type { OrderInput } from "../../../core/protocol/journal.ts";
import { hashOf } from "../access/caller.ts";
import { sendRefusal } from "../http/refusal-page.ts";
import { recordOrder } from "../journaling.ts";
import type { ServerParts } from "../server-parts.ts";
import { hostRefusal, type WebHosts } from "../web/web-routes.ts";
import { surplusOf, type Grant } from "../web/web-sessions.ts";
import { signInPaths, type SignInAnswers } from "../words.ts";
import { entitlementOf, factsOf, noRole, type Identity } from "./claims.ts";
import { RefusedWithFacts, signInOff, signInRefused } from "./refusals.ts";
import type { Admitted, SignIns } from "./sign-ins.ts";
import { Trips, type Aim } from "./trips.ts";

interface Parts extends Pick<ServerParts, "ask" | "web"> {
  readonly signIns: SignIns;
  readonly hosts: WebHosts;
}

/** A sign-in that waits for the vigocli whose secret has the hash `challenge`. */
interface Waiting extends Grant {
  readonly admitted: Admitted;
  readonly challenge: string;
}

const codeLimits = { goodMs: 5 * 60_000, waiting: 200 } as const;

const proof = z.union([
  z.strictObject({
    jobToken: z.string().min(1).max(32_768).describe("The job's identity token, a JWT."),
    dryRun: z.boolean().default(false),
  }),
  z.strictObject({ code: z.string().min(1).max(256), verifier: z.string().min(1).max(256) }),
]);

const ending = z.strictObject({ token: z.string().min(1).max(256).describe("The token that the exchange gave.") });

/** A caller whom the provider knows, and no rule. */
class WithoutRole extends RefusedWithFacts {
  constructor(identity: Identity, { settings }: SignIns) {
    super(noRole(identity), factsOf(identity, settings));
  }
}

export class SignInRoutes {
  readonly #parts: Parts;
  readonly #trips = new Trips();
  /** By the hash of the code. */
  readonly #waiting = new Map<string, Waiting>();

  constructor(parts: Parts) {
    this.#parts = parts;
  }

  addToApi(app: FastifyInstance): void {
    const offer = {
      security: [],
      operationId: "sign-in-offer",
      summary: "Where a person signs in through the identity provider.",
    };
    app.get(
      signInPaths.offer,
      { schema: offer },
      this.#handler(() => this.#offer()),
    );
    const summary = "Exchanges a job's identity token, or a code of the sign-in page, for a short-lived bearer token.";
    const exchange = this.#handler(({ body, ip }) => this.#exchange(body as z.output<typeof proof>, ip));
    app.post(
      signInPaths.exchange,
      { schema: { security: [], operationId: "sign-in-exchange", summary, body: proof } },
      exchange,
    );
    const end = this.#handler(({ body, ip }) => this.#end(body as z.output<typeof ending>, ip));
    app.post(
      signInPaths.end,
      { schema: { security: [], operationId: "sign-out", summary: "Ends a sign-in by its token.", body: ending } },
      end,
    );
  }

  /** These two are reached from other sites, so the trip's cookie stands in for the check of the origin. */
  addToPages(app: FastifyInstance): void {
    const options = { schema: { hide: true }, exposeHeadRoute: false };
    app.get(
      signInPaths.start,
      options,
      this.#handler((request, reply) => this.#start(request, reply)),
    );
    app.get(
      signInPaths.callback,
      options,
      this.#handler((request, reply) => this.#finish(request, reply)),
    );
  }

  /** Sends the answer of `work`, or redirects to the address that it gives. Its refusals are logged. */
  #handler(work: (request: FastifyRequest, reply: FastifyReply) => object | Promise<object | string>) {
    return async (request: FastifyRequest, reply: FastifyReply): Promise<FastifyReply> => {
      void reply.header("referrer-policy", "no-referrer");
      let outcome: object | string;
      try {
        outcome = await work(request, reply);
      } catch (caught) {
        if (!(caught instanceof Refused)) throw caught;
        const { refusal } = caught;
        const { signIns, ask } = this.#parts;
        const input: OrderInput = [
          ["address", request.ip],
          ...(caught instanceof RefusedWithFacts ? caught.facts : []),
        ];
        signIns.options.onRefused(refusal, input);
        if (caught instanceof WithoutRole) await recordOrder(ask, { verb: "sign-in", actor: null, input }, refusal);
        return sendRefusal(reply, errorOf(refusal.code).http, refusal);
      }
      return typeof outcome === "string" ? reply.redirect(outcome, 303) : reply.send(outcome);
    };
  }

  #offer(): SignInAnswers["offer"] {
    const { place, url } = this.#parts.web;
    const { issuer } = this.#people();
    if (place.at === "off") throw new Refused(place.why);
    return { answer: "sign-in-offer", issuer, url: url() + signInPaths.start };
  }

  async #start(request: FastifyRequest, reply: FastifyReply): Promise<string> {
    const { signIns, web } = this.#parts;
    const url = this.#urlOf(request);
    const people = this.#people();
    const { trip, cookie } = this.#trips.begin(aimOf(url), url.origin + signInPaths.callback, web.sessions.nowMs());
    const address = await (await signIns.providers()).authorizationUrl(people, trip);
    void reply.header("set-cookie", cookie);
    return address;
  }

  async #finish(request: FastifyRequest, reply: FastifyReply): Promise<string> {
    const { signIns, web } = this.#parts;
    const { search, searchParams } = this.#urlOf(request);
    const people = this.#people();
    const nowMs = web.sessions.nowMs();
    const { trip, cookie } = this.#trips.end(searchParams.get("state") ?? "", request.headers.cookie ?? "", nowMs);
    void reply.header("set-cookie", cookie);
    const identity = await (await signIns.providers()).person(people, trip, search, nowMs - trip.beganMs);
    const admitted = this.#admit(identity, request.ip);
    const { aim } = trip;
    if (aim.is === "terminal") {
      const code = randomBytes(16).toString("hex");
      for (const hash of surplusOf(this.#waiting, codeLimits.waiting)) this.#waiting.delete(hash);
      this.#waiting.set(hashOf(code), { by: admitted.caller, usedMs: nowMs, admitted, challenge: aim.challenge });
      return `/sign-in?for=terminal#${code}`;
    }
    // A provider lets a browser through without a question for days, so its `auth_time` counts, and not this moment.
    const provedAgoMs = aim.is === "again" ? 0 : Date.now() - 1_000 * (Number(identity.claims["auth_time"]) || 0);
    const code = web.sessions.makeCode({ ...admitted.caller, signedInAtMs: nowMs - Math.max(0, provedAgoMs) });
    return `/sign-in?${aim.is === "again" ? "for=again" : `to=${encodeURIComponent(aim.to)}`}#${code}`;
  }

  async #exchange(given: z.output<typeof proof>, address: string): Promise<SignInAnswers["exchange"]> {
    if ("code" in given) return this.#handOut(this.#spend(given.code, given.verifier), address);
    const { signIns } = this.#parts;
    const { jobs } = signIns.settings;
    if (jobs.length === 0) throw signInOff("jobs");
    const identity = await (await signIns.providers()).job(jobs, given.jobToken);
    if (!given.dryRun) return this.#handOut(this.#admit(identity, address), address);
    const entitled = entitlementOf(identity, signIns.settings);
    if (entitled === null) throw new WithoutRole(identity, signIns);
    return { answer: "signed-in", name: entitled.name, role: entitled.role, expiresMs: null, token: null };
  }

  async #handOut({ caller, handOutToken }: Admitted, address: string): Promise<SignInAnswers["exchange"]> {
    const { actor, vouched, expiresMs } = caller;
    const order = { verb: "sign-in", actor: { ...actor, address }, input: vouched?.facts ?? [] };
    await recordOrder(this.#parts.ask, order, "by the identity provider");
    return { answer: "signed-in", name: actor.name, role: actor.role, expiresMs, token: handOutToken() };
  }

  /** The answer is the same for any token, so it confirms no guess, and a sign-in that has ended is no error. */
  async #end({ token }: z.output<typeof ending>, address: string): Promise<SignInAnswers["end"]> {
    const { signIns, ask } = this.#parts;
    const caller = signIns.use(token, address);
    signIns.signOut(token);
    if (caller !== null) await recordOrder(ask, { verb: "sign-out", actor: caller.actor, input: [] });
    return { answer: "signed-out" };
  }

  #spend(code: string, verifier: string): Admitted {
    const waiting = this.#waiting.get(hashOf(code));
    this.#waiting.delete(hashOf(code));
    const isGood = waiting?.challenge === hashOf(verifier) && waiting.by.isValid();
    if (isGood && this.#parts.web.sessions.nowMs() - waiting.usedMs < codeLimits.goodMs) return waiting.admitted;
    const cause = "the code is wrong, used, older than five minutes or meant for another login";
    throw signInRefused(cause, "run the command again, and open its new link");
  }

  #admit(identity: Identity, address: string): Admitted {
    const admitted = this.#parts.signIns.admit(identity, address);
    if (admitted === null) throw new WithoutRole(identity, this.#parts.signIns);
    return admitted;
  }

  #people(): PeopleSettings {
    const { people } = this.#parts.signIns.settings;
    if (people === undefined) throw signInOff("people");
    return people;
  }

  #urlOf({ host, url }: FastifyRequest): URL {
    if (!this.#parts.hosts.isOwn(host)) throw new Refused(hostRefusal(host));
    // A request line may name a host of its own, so only its query is taken.
    return new URL(url.replace(/^[^?]*/u, "/"), `https://${host}`);
  }
}

function aimOf({ searchParams, origin }: URL): Aim {
  const challenge = searchParams.get("terminal");
  if (challenge !== null) {
    if (/^[\da-f]{64}$/u.test(challenge)) return { is: "terminal", challenge };
    throw signInRefused("the link is incomplete", "copy the whole link that vigocli login prints");
  }
  if (searchParams.has("again")) return { is: "again" };
  const to = searchParams.get("to") ?? "/";
  if (!to.startsWith("/") || URL.parse(to, origin)?.origin !== origin)
    throw signInRefused("its return address is not a page of this server", "begin at this server's sign-in page");
  // Browsers drop a cookie of more than 4 KiB, and nginx an answer whose headers together have more.
  return { is: "page", to: encodeURIComponent(to).length > 1_500 ? "/" : to };
}
