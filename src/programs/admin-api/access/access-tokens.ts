/**
 * The tokens that give access to one server's API: named ones, and the admin token for emergencies (AC-3 to AC-6). The
 * "text" of a token is the secret that its holder sends. This class keeps only its hash, whose first ten digits are the
 * token's id. A change is on disk before it is answered. Methods that change something throw `Refused`.
 *
 *   active --rotate--> active, with another text
 *   active --lifetime ends--> expired --rotate--> active
 *   active --a restore that cannot tell whether it was revoked--> suspended --confirm | rotate--> active
 *   active | expired | suspended --revoke--> revoked; listed until a new token takes its name, or the list is full
 */
import { randomBytes } from "node:crypto";
import { replaceAdminToken } from "../../../adapters/os/admin-token.ts";
import { Refused } from "../../../adapters/os/refused.ts";
import type { Refusal } from "../../../core/kernel/refusal.ts";
import type { Role } from "../../../core/protocol/access.ts";
import { isInFuture, type MadeInFuture } from "../../../core/protocol/future.ts";
import type { AccessTokenJson } from "./access-json.ts";
import { hashOf, type Caller } from "./caller.ts";
import {
  loadTokenFile,
  saveTokenFile,
  saveTokenFileInBackground,
  type StoredToken,
  type TokenFile,
} from "./token-file.ts";

export const accessTokensMax = 1_000;
/** The time of a token's last use is saved at most this often, and at a stop: a metrics scrape is not worth a sync. */
const saveUseEveryMs = 60_000;
/** Uses that come within this time share a write. */
const gatherUsesMs = 1_000;
const adminName = "admin";
const localName = "local";

export interface AccessTokensOptions {
  readonly dataDir: string;
  /** The key of this server. */
  readonly server: string;
  readonly adminToken: string;
  /** Wall time that does not go back with the clock. */
  readonly nowMs: () => number;
}

interface Change {
  readonly name: string;
  /** The name of the actor. */
  readonly by: string;
  readonly dryRun: boolean;
  /** From `drawSecret`, so that a dry run reports the id that the token will have. */
  readonly secret?: string | undefined;
}

/** `token`: its text; null in a dry run. */
interface Issued {
  readonly info: AccessTokenJson;
  readonly token: string | null;
}

export class AccessTokens {
  readonly #dataDir: string;
  readonly #now: () => number;
  #file: TokenFile;
  #adminHash: string;
  /** False while `#file` has changes that are not on disk. */
  #isSaved = true;
  #flushedMs = -Infinity;
  /** The save of last uses that is planned or under way; null once a save of everything has overtaken it. */
  #savingUses: NodeJS.Timeout | null = null;

  constructor({ dataDir, server, adminToken, nowMs }: AccessTokensOptions) {
    this.#dataDir = dataDir;
    this.#now = () => Math.floor(nowMs());
    this.#file = loadTokenFile(dataDir, server);
    this.#adminHash = hashOf(adminToken);
  }

  /** The caller who has this token, or null if it is not valid. The token counts as used. */
  use(text: string, address: string): Caller | null {
    const hash = hashOf(text);
    const named = this.#openedBy(hash);
    if (named === undefined && hash !== this.#adminHash) return null;
    const noteUse = (from: string): void => {
      const atMs = this.#now();
      const used = named === undefined ? this.#file.admin : (this.#openedBy(hash) ?? named);
      const isFirst = used.lastUse === null;
      used.lastUse = { atMs, address: from };
      this.#isSaved = false;
      if (isFirst || Math.abs(atMs - this.#flushedMs) >= saveUseEveryMs) this.#saveUses();
    };
    noteUse(address);
    const { name, role, expiresMs } = named ?? this.#adminInfo();
    return {
      actor: { name, role, address, credential: `token:${idOf(hash)}` },
      expiresMs: named?.previous?.hash === hash ? named.previous.untilMs : expiresMs,
      signInAgeMs: null,
      isValid: () => hash === this.#adminHash || this.#openedBy(hash) !== undefined,
      noteUse,
    };
  }

  /**
   * The caller at the local socket, who is an owner without a token. Such a caller could read the admin token from
   * disk, so browsers that it signs in are signed out when the admin token is rotated.
   */
  local(user: string | null): Caller {
    const hash = this.#adminHash;
    const name = user === null ? localName : `${localName}:${user}`;
    const actor = { name, role: "owner", address: localName, credential: "socket" } as const;
    return { actor, expiresMs: null, signInAgeMs: null, isValid: () => hash === this.#adminHash };
  }

  /** Whether the admin token is in this text. It has no prefix as other tokens do, so any 64 hex digits are tried. */
  hasAdminToken(text: string): boolean {
    return [text, ...(text.match(/[\da-f]{64}/gu) ?? [])].some((part) => hashOf(part) === this.#adminHash);
  }

  /** The current time, by the clock that tokens expire by. */
  nowMs(): number {
    return this.#now();
  }

  /** The admin token first, then the oldest first. */
  list(): readonly AccessTokenJson[] {
    return [this.#adminInfo(), ...this.#file.tokens.map((one) => this.#infoOf(one))];
  }

  /** `ttlMs` null: it never expires. */
  create(change: Change & { readonly role: Role; readonly ttlMs: number | null }): Issued {
    const { name, role, ttlMs } = change;
    if (/^[\da-f]{10}$/u.test(name)) throw new Refused(nameLikeId(name));
    const active = this.list().filter(({ state }) => state === "active");
    if (name === localName || active.some((one) => one.name === name)) throw new Refused(nameTaken(name));
    if (active.length > accessTokensMax) throw new Refused(tooMany);
    return this.#issue(change, { role, previous: null }, ttlMs);
  }

  /**
   * Gives a token a new text. With `ttlMs` undefined, its lifetime is as long as the last time. The old text is still
   * accepted for `graceMs`, but not beyond its own expiry.
   */
  rotate(change: Change & { readonly ttlMs: number | null | undefined; readonly graceMs: number }): Issued {
    const { ttlMs, graceMs } = change;
    if (this.#isAdmin(change.name)) {
      if (graceMs > 0 || typeof ttlMs === "number")
        throw new Refused(adminRefusal("cannot have an expiry or a grace period"));
      return this.#rotateAdmin(change);
    }
    const { name, role, hash, createdMs, createdBy, expiresMs, revokedMs } = this.#findUnrevoked(change.name);
    const previous =
      graceMs === 0 || revokedMs !== null
        ? null
        : { hash, untilMs: Math.min(this.#now() + graceMs, expiresMs ?? Infinity) };
    const lifetimeMs = expiresMs === null ? null : expiresMs - createdMs;
    // A token that rotates itself keeps its maker, so that it can still be traced back to that maker.
    const by = change.by === name ? createdBy : change.by;
    return this.#issue({ ...change, name, by }, { role, previous }, ttlMs === undefined ? lifetimeMs : ttlMs);
  }

  /** Takes effect in memory first, so a failing disk cannot keep a stolen token valid. A later `flush` saves it. */
  revoke({ name, dryRun }: Omit<Change, "by">): AccessTokenJson {
    if (this.#isAdmin(name)) throw new Refused(adminRefusal("can be rotated, but not revoked"));
    const token = this.#find(name);
    if (dryRun) return this.#infoOf(token);
    token.revokedMs ??= this.#now();
    delete token.isSuspended;
    this.#isSaved = false;
    const failure = this.flush();
    if (failure === null) return this.#infoOf(token);
    const message =
      "The token is revoked, but the revocation could not be saved to disk, so a restart may make it valid again.";
    throw new Refused({ ...failure, message, next: "fix the disk, then repeat this command" });
  }

  /** Ends the suspension of a token. One that is not suspended stays as it is. */
  confirm({ name, dryRun }: Omit<Change, "by">): AccessTokenJson {
    if (this.#isAdmin(name)) return this.#adminInfo();
    const token = this.#findUnrevoked(name);
    const { isSuspended: _, ...confirmed } = { ...token, revokedMs: null };
    if (!dryRun)
      this.#save({ ...this.#file, tokens: this.#file.tokens.map((one) => (one === token ? confirmed : one)) });
    return this.#infoOf(confirmed);
  }

  /** The tokens that got their text after `clockMs` and are not revoked. */
  madeInFuture(clockMs: number): MadeInFuture[] {
    return this.#file.tokens
      .filter((one) => isInFuture(one.createdMs, clockMs) && this.#stateOf(one) !== "revoked")
      .map(({ name, hash }) => ({ kind: "access-token", id: idOf(hash), name }));
  }

  /** Whether a token, in any state, has this name or id. */
  has(value: string): boolean {
    return this.#isAdmin(value) || this.#file.tokens.some(({ name, hash }) => name === value || idOf(hash) === value);
  }

  /** Writes what is only in memory; returns why that failed. */
  flush(): Refusal | null {
    this.#flushedMs = this.#now();
    try {
      if (!this.#isSaved) this.#save(this.#file);
      return null;
    } catch (caught) {
      if (caught instanceof Refused) return caught.refusal;
      throw caught;
    }
  }

  /** No request waits for this, or a scrape of the metrics would stop a server whose disk hangs. */
  #saveUses(): void {
    this.#flushedMs = this.#now();
    const timer = setTimeout(() => {
      const isWanted = (): boolean => this.#savingUses === timer;
      if (isWanted()) void saveTokenFileInBackground(this.#dataDir, this.#file, isWanted);
    }, gatherUsesMs).unref();
    this.#savingUses = timer;
  }

  #save(file: TokenFile): void {
    this.#savingUses = null;
    saveTokenFile(this.#dataDir, file);
    this.#file = file;
    this.#isSaved = true;
  }

  /** Makes a new text and saves the token, in place of any earlier token of that name. */
  #issue(
    { name, by, dryRun, secret }: Change,
    kept: Pick<StoredToken, "role" | "previous">,
    ttlMs: number | null,
  ): Issued {
    const token = `vigo_${secret ?? drawSecret()}`;
    const createdMs = this.#now();
    const made: StoredToken = {
      name,
      ...kept,
      hash: hashOf(token),
      createdMs,
      createdBy: by,
      expiresMs: ttlMs === null ? null : createdMs + ttlMs,
      revokedMs: null,
      lastUse: null,
    };
    if (dryRun) return { info: { ...this.#infoOf(made), ...(secret === undefined && { id: "" }) }, token: null };
    const others = this.#file.tokens.filter((one) => one.name !== name);
    // In a full list, the oldest token that is expired or revoked makes room.
    const dropped = others.length < accessTokensMax ? null : others.find((one) => this.#stateOf(one) !== "active");
    this.#save({ ...this.#file, tokens: [...others.filter((one) => one !== dropped), made] });
    return { info: this.#infoOf(made), token };
  }

  #rotateAdmin({ dryRun, secret }: Change): Issued {
    const id = idOf(secret === undefined ? this.#adminHash : hashOf(secret));
    if (dryRun) return { info: { ...this.#adminInfo(), id }, token: null };
    const token = secret ?? drawSecret();
    replaceAdminToken(this.#dataDir, token);
    this.#adminHash = hashOf(token);
    return { info: this.#adminInfo(), token };
  }

  /** The active token whose text has this hash, be it the current text or the old one during its grace period. */
  #openedBy(hash: string): StoredToken | undefined {
    const found = this.#file.tokens.find(
      (one) => one.hash === hash || (one.previous?.hash === hash && this.#now() < one.previous.untilMs),
    );
    return found !== undefined && this.#stateOf(found) === "active" ? found : undefined;
  }

  #isAdmin(nameOrId: string): boolean {
    return nameOrId === adminName || nameOrId === idOf(this.#adminHash);
  }

  /** By name, or else by id. */
  #find(value: string): StoredToken {
    const { tokens } = this.#file;
    const found = tokens.find(({ name }) => name === value) ?? tokens.find(({ hash }) => idOf(hash) === value);
    if (found !== undefined) return found;
    const message = "This server has no such token; a token is known only to the server that made it.";
    const next = "vigocli auth token list, with --server for another server";
    throw new Refused({ code: "AUTH_TOKEN_UNKNOWN", message, value, next });
  }

  #findUnrevoked(value: string): StoredToken {
    const token = this.#find(value);
    if (this.#stateOf(token) === "revoked") throw new Refused(revokedAlready(token.name, token.role));
    return token;
  }

  #stateOf({ revokedMs, isSuspended, expiresMs }: StoredToken): AccessTokenJson["state"] {
    if (revokedMs !== null) return isSuspended === true ? "suspended" : "revoked";
    return expiresMs !== null && this.#now() >= expiresMs ? "expired" : "active";
  }

  #infoOf(token: StoredToken): AccessTokenJson {
    const { name, role, hash, createdMs, createdBy, expiresMs, previous } = token;
    const state = this.#stateOf(token);
    const graceUntilMs =
      state === "active" && previous !== null && this.#now() < previous.untilMs ? previous.untilMs : null;
    return { name, id: idOf(hash), role, state, createdMs, createdBy, expiresMs, graceUntilMs, ...useOf(token) };
  }

  #adminInfo(): AccessTokenJson {
    return {
      name: adminName,
      id: idOf(this.#adminHash),
      role: "owner",
      state: "active",
      createdMs: null,
      createdBy: null,
      expiresMs: null,
      graceUntilMs: null,
      ...useOf(this.#file.admin),
    };
  }
}

export function drawSecret(): string {
  return randomBytes(32).toString("hex");
}

function idOf(hash: string): string {
  return hash.slice(0, 10);
}

function useOf({ lastUse }: TokenFile["admin"]): Pick<AccessTokenJson, "lastUsedMs" | "lastUsedFrom"> {
  return { lastUsedMs: lastUse?.atMs ?? null, lastUsedFrom: lastUse?.address ?? null };
}

function nameTaken(value: string): Refusal {
  const next =
    value === localName
      ? "choose another name"
      : `choose another name, or replace the existing token with vigocli auth token rotate ${value}`;
  return { code: "AUTH_TOKEN_EXISTS", message: "This name is in use at this server.", value, next };
}

/** Such a name could catch a revocation meant for the token with that id, or pass for the admin token. */
function nameLikeId(value: string): Refusal {
  const message = "Ten hex digits are the id of a token, so they cannot be a name.";
  return { code: "REQUEST_INVALID", message, value, next: "choose another name" };
}

function revokedAlready(value: string, role: Role): Refusal {
  const next = `vigocli auth token create ${value} --role ${role}`;
  return {
    code: "AUTH_TOKEN_REVOKED",
    message: "This token was revoked, so it cannot be rotated or confirmed.",
    value,
    next,
  };
}

function adminRefusal(what: string): Refusal {
  return { code: "REQUEST_INVALID", message: `The admin token ${what}.`, next: "vigocli auth token rotate admin" };
}

const tooMany: Refusal = {
  code: "TOO_MANY_AUTH_TOKENS",
  message: `A server has at most ${accessTokensMax} active tokens.`,
  next: "vigocli auth token list, then revoke those that are not used",
};
