/**
 * The people and jobs that have signed in through a provider. They are kept in memory alone, and tokens only as hashes.
 * A browser's session and a token of vigocli both rest on a sign-in, and end with it.
 *
 *   signed in --lifetime | no rule covers it any more | signed out | ended by an owner | restart--> gone
 */
import { randomBytes } from "node:crypto";
import type { SignInSettings } from "../../../adapters/config/sign-in.ts";
import type { Refusal } from "../../../core/kernel/refusal.ts";
import { allows, type Actor } from "../../../core/protocol/access.ts";
import { isInFuture } from "../../../core/protocol/future.ts";
import type { OrderInput } from "../../../core/protocol/journal.ts";
import { isSameActor } from "../../../core/protocol/sign-ins.ts";
import type { WebSessionJson } from "../access/access-json.ts";
import { drawSecret } from "../access/access-tokens.ts";
import { hashOf, type Caller } from "../access/caller.ts";
import { surplusOf, type Grant } from "../web/web-sessions.ts";
import { signInTokenPrefix } from "../words.ts";
import { AuthTimes } from "./auth-times.ts";
import { entitlementOf, factsOf, type Identity } from "./claims.ts";
import type { Providers } from "./providers.ts";
import type { Surroundings } from "./issuer.ts";

export interface SignInOptions extends Surroundings {
  /** Wall time that does not go back with the clock. */
  readonly nowMs: () => number;
  /** For the server's log. Neither argument has a secret. */
  readonly onRefused: (refusal: Refusal, facts: OrderInput) => void;
}

interface SignIn extends Grant {
  readonly id: string;
  readonly beganMs: number;
  identity: Identity;
  endMs: number;
  /** Whether its token was handed out. That of a browser's sign-in never is. */
  hasToken: boolean;
}

export interface Admitted {
  readonly caller: Caller;
  readonly handOutToken: () => string;
}

const signInsMax = 2_000;

export class SignIns {
  readonly options: SignInOptions;
  readonly #authTimes: AuthTimes;
  #settings: SignInSettings;
  #providers: Promise<Providers> | null = null;
  /** By the hash of the token. */
  readonly #open = new Map<string, SignIn>();

  constructor(settings: SignInSettings, options: SignInOptions) {
    this.#settings = settings;
    this.options = options;
    this.#authTimes = new AuthTimes(options.dataDir);
  }

  get settings(): SignInSettings {
    return this.#settings;
  }

  /** Takes the settings of a reload. What they do not cover ends for good (AC-23). */
  follow(settings: SignInSettings): void {
    this.#settings = settings;
    this.#providers = null;
    for (const one of this.#open.values()) this.#judge(one);
  }

  /** The libraries are loaded here, when the first caller needs them. */
  providers(): Promise<Providers> {
    return (this.#providers ??= import("./providers.ts").then(
      ({ Providers }) => new Providers(this.options, this.#authTimes),
    ));
  }

  /** Null if no rule gives a role. A person's new claims also hold for their earlier sign-ins. */
  admit(identity: Identity, address: string): Admitted | null {
    for (const [hash, one] of this.#open) {
      if (isSamePerson(one.identity, identity)) this.#judge(Object.assign(one, { identity }));
      if (!one.by.isValid()) this.#open.delete(hash);
    }
    const entitled = entitlementOf(identity, this.#settings);
    if (entitled === null) return null;
    for (const hash of surplusOf(this.#open, signInsMax)) this.#open.delete(hash);
    const token = signInTokenPrefix + drawSecret();
    const hash = hashOf(token);
    const id = randomBytes(5).toString("hex");
    const beganMs = this.#now();
    const endMs = beganMs + Math.ceil(entitled.lifetimeMs);
    const caller: Caller = {
      actor: { name: entitled.name, role: entitled.role, address, credential: `session:${id}` },
      vouched: { kind: identity.kind, facts: factsOf(identity, this.#settings) },
      expiresMs: endMs,
      signInAgeMs: null,
      isValid: () => this.#now() < (this.#open.get(hash)?.endMs ?? 0),
    };
    const signIn: SignIn = { by: caller, id, identity, beganMs, usedMs: beganMs, endMs, hasToken: false };
    this.#open.set(hash, signIn);
    const handOutToken = (): string => {
      signIn.hasToken = true;
      return token;
    };
    return { caller, handOutToken };
  }

  /** The caller who has this token, or null. */
  use(token: string, address: string): Caller | null {
    const one = this.#open.get(hashOf(token));
    if (one?.by.isValid() !== true) return null;
    one.usedMs = this.#now();
    return { ...one.by, actor: { ...one.by.actor, address }, expiresMs: one.endMs };
  }

  /** The sign-ins of terminals and jobs. `WebSessions` lists those of browsers. */
  list(): WebSessionJson[] {
    const nowMs = this.#now();
    const listed = [...this.#open.values()].filter(({ by, hasToken }) => hasToken && by.isValid());
    return listed.map(({ id, by, beganMs, usedMs }) => {
      const { name, role, address: source } = by.actor;
      return { id, name, role, source, browser: "vigocli", ageMs: nowMs - beganMs, idleMs: nowMs - usedMs };
    });
  }

  /** Ends the sign-in of this token. */
  signOut(token: string): void {
    this.#open.delete(hashOf(token));
  }

  /** Ends one by its id, or all. */
  end(id: string | null): void {
    for (const [hash, one] of this.#open) if (id === null || one.id === id) this.#open.delete(hash);
  }

  /** Ends all of one person, under whichever label, with their browsers and the codes that they have not used. */
  endPerson(name: string): void {
    for (const [hash, one] of this.#open) if (isSameActor(one.by.actor.name, name)) this.#open.delete(hash);
  }

  /** Ends those that began after `clockMs`. */
  endFuture(clockMs: number): void {
    for (const [hash, one] of this.#open) if (isInFuture(one.beganMs, clockMs)) this.#open.delete(hash);
  }

  /** Who has signed in, also by a code that is not used yet. */
  actors(): Actor[] {
    return [...this.#open.values()].map(({ by }) => by.actor);
  }

  /** A sign-in never gains time or rights. */
  #judge(one: SignIn): void {
    const entitled = entitlementOf(one.identity, this.#settings);
    const isCovered = entitled !== null && allows(entitled.role, one.by.actor.role);
    one.endMs = isCovered ? Math.min(one.endMs, one.beganMs + Math.ceil(entitled.lifetimeMs)) : 0;
  }

  #now(): number {
    return Math.floor(this.options.nowMs());
  }
}

/** Jobs of one subject differ in their other claims, so they never count as the same. */
function isSamePerson(a: Identity, b: Identity): boolean {
  return a.kind === "person" && b.kind === "person" && a.issuer === b.issuer && a.subject === b.subject;
}
