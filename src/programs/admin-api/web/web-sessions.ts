/**
 * The sessions of signed-in browsers. They are kept in memory alone, so a restart ends them. Each ends 15 minutes after
 * its last request, and after 12 hours in any case. A browser signs in with an access token, or with the one-time code
 * in a link that `vigocli web` printed. Codes and the secrets of cookies are stored only as hashes.
 *
 *   token or code -> session --15 min idle | 12 h | signed out | ended by an owner | end of its token--> gone
 */
import { randomBytes } from "node:crypto";
import { hashOf, type Caller } from "../access/caller.ts";
import type { WebSessionJson, SessionEnd } from "../access/access-json.ts";

export const webSessionLimits = {
  idleMs: 15 * 60_000,
  longestMs: 12 * 3_600_000,
  /** Open at once; see `surplusOf`. */
  open: 100,
  codeMs: 60_000,
  /** Codes that wait to be used. */
  codes: 16,
  /** Sessions of which the server remembers why they ended. */
  ended: 1_000,
} as const;

/** A session or a code: it has the rights of whoever asked for it, as long as those last. */
export interface Grant {
  readonly by: Caller;
  usedMs: number;
}

interface OpenSession extends Grant, Pick<WebSessionJson, "id" | "source" | "browser"> {
  readonly beganMs: number;
}

export class WebSessions {
  /**
   * The prefix `__Host-` makes browsers send the cookie only to this host, and only over TLS. The name also contains
   * the start of the server's key, so that servers do not overwrite each other's cookie: browsers do not keep cookies
   * apart by port (RFC 6265, 8.5), and one address may lead to several servers in turn.
   */
  readonly cookieName: string;
  readonly #now: () => number;
  readonly #sessions = new Map<string, OpenSession>();
  readonly #codes = new Map<string, Grant>();
  /** Oldest first. */
  readonly #ended = new Map<string, SessionEnd>();

  /** `key` is the server's public key, and `now` a monotonic clock in ms. */
  constructor(key: string, now: () => number = () => performance.now()) {
    this.cookieName = `__Host-vigo-${key.slice(0, 12)}`;
    this.#now = now;
  }

  nowMs(): number {
    return this.#now();
  }

  /** Begins a session; returns its secret, for the cookie. */
  begin(by: Caller, source: string, browser: string): string {
    this.#forget();
    for (const hash of surplusOf(this.#sessions, webSessionLimits.open)) this.#close(hash, "crowded");
    const secret = randomBytes(32).toString("base64url");
    const nowMs = this.#now();
    const id = randomBytes(5).toString("hex");
    this.#sessions.set(hashOf(secret), { by, id, source, browser, beganMs: nowMs, usedMs: nowMs });
    return secret;
  }

  /** The caller who has the session with this secret, or null. The session counts as used. */
  use(secret: string, address: string): Caller | null {
    const hash = hashOf(secret);
    const session = this.#sessions.get(hash);
    if (session === undefined || !this.#isOpen(session)) return null;
    session.usedMs = this.#now();
    const { by, id, beganMs, usedMs } = session;
    by.noteUse?.(address);
    return {
      ...by,
      actor: { ...by.actor, address, credential: `session:${id}` },
      // Only the provider can make its sign-in a recent one; a link of `vigocli web` cannot.
      signedInAtMs: by.vouched === undefined ? beganMs : (by.signedInAtMs ?? beganMs - webSessionLimits.longestMs),
      signInAgeMs: Math.floor(usedMs - beganMs),
      isValid: () => this.#sessions.has(hash) && this.#isOpen(session),
    };
  }

  /** Ends the session of this secret. */
  signOut(secret: string): void {
    this.#sessions.delete(hashOf(secret));
  }

  /** Ends one by its id, or all. */
  end(id: string | null): void {
    for (const [hash, session] of this.#sessions) if (id === null || session.id === id) this.#close(hash, "ended");
  }

  /** Why the session of this secret has ended; null while it is open. */
  whyEnded(secret: string): SessionEnd | null {
    this.#forget();
    const hash = hashOf(secret);
    return this.#sessions.has(hash) ? null : (this.#ended.get(hash) ?? "unknown");
  }

  list(): readonly WebSessionJson[] {
    this.#forget();
    const nowMs = this.#now();
    return [...this.#sessions.values()].map(({ by, beganMs, usedMs, ...session }) => {
      const { name, role } = by.actor;
      return { ...session, name, role, ageMs: Math.floor(nowMs - beganMs), idleMs: Math.floor(nowMs - usedMs) };
    });
  }

  /** A code that begins one session, within a minute. */
  makeCode(by: Caller): string {
    this.#forget();
    for (const hash of surplusOf(this.#codes, webSessionLimits.codes)) this.#codes.delete(hash);
    const code = randomBytes(24).toString("base64url");
    this.#codes.set(hashOf(code), { by, usedMs: this.#now() });
    return code;
  }

  /** Uses up a code, and gives the caller who asked for it; null if the code is not valid. */
  spendCode(code: string): Caller | null {
    this.#forget();
    const by = this.#codes.get(hashOf(code))?.by;
    this.#codes.delete(hashOf(code));
    return by?.isValid() === true ? by : null;
  }

  #isOpen({ by, beganMs, usedMs }: OpenSession): boolean {
    const nowMs = this.#now();
    return nowMs - usedMs < webSessionLimits.idleMs && nowMs - beganMs < webSessionLimits.longestMs && by.isValid();
  }

  #close(hash: string, why: SessionEnd): void {
    this.#sessions.delete(hash);
    this.#ended.set(hash, why);
    const [oldest] = this.#ended.keys();
    if (oldest !== undefined && this.#ended.size > webSessionLimits.ended) this.#ended.delete(oldest);
  }

  /** Deletes the sessions that have ended and the codes that have expired. */
  #forget(): void {
    for (const [hash, session] of this.#sessions) if (!this.#isOpen(session)) this.#close(hash, endOf(session));
    for (const [hash, { usedMs }] of this.#codes)
      if (this.#now() - usedMs >= webSessionLimits.codeMs) this.#codes.delete(hash);
  }
}

/** Why a session that is not open any more has ended. The token comes first, since it will not sign in again. */
function endOf({ by, beganMs, usedMs }: OpenSession): SessionEnd {
  if (!by.isValid() && by.vouched !== undefined) return "lapsed";
  if (!by.isValid()) return by.expiresMs !== null && by.expiresMs <= Date.now() ? "expired" : "revoked";
  return usedMs + webSessionLimits.idleMs < beganMs + webSessionLimits.longestMs ? "idle" : "old";
}

/**
 * The entry to drop if the map is full: the least recently used one of the user who has most. So a viewer cannot sign an
 * owner out by signing in many times.
 */
export function surplusOf(grants: ReadonlyMap<string, Grant>, max: number): readonly string[] {
  if (grants.size < max) return [];
  const counts = new Map<string, number>();
  const countOf = ({ by }: Grant): number => counts.get(by.actor.name) ?? 0;
  for (const grant of grants.values()) counts.set(grant.by.actor.name, countOf(grant) + 1);
  const [first] = [...grants].sort(([, a], [, b]) => countOf(b) - countOf(a) || a.usedMs - b.usedMs);
  return first === undefined ? [] : [first[0]];
}
