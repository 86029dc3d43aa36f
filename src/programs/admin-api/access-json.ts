/** The answers about who may ask a server, as JSON: tokens, browsers, and the caller itself. */

type RoleJson = "metrics" | "viewer" | "operator" | "enroller" | "publisher" | "owner";

export type AccessTokenJson = {
  readonly name: string;
  /** Of its current text; opens nothing. Empty in a dry run. */
  readonly id: string;
  readonly role: RoleJson;
  readonly state: "active" | "expired" | "revoked";
  /** When it was created or last rotated, and by whom; null for the admin token. */
  readonly createdMs: number | null;
  readonly createdBy: string | null;
  /** Null: never. */
  readonly expiresMs: number | null;
  /** Until then its text from before the last rotation counts too. */
  readonly graceUntilMs: number | null;
  readonly lastUsedMs: number | null;
  readonly lastUsedFrom: string | null;
};

/** An invite or token that goes back to a revoked token, and was valid until then. */
export type MadeJson = {
  readonly kind: "access-token" | "invite" | "envoy-token";
  readonly id: string;
  /** The name of an access token, the hostnames of an envoy token, or the server that an invite is bound to. */
  readonly name: string;
  readonly createdBy: string | null;
  /** Where it was made. */
  readonly boltName: string;
  /** After this order; in a dry run, as it would be. */
  readonly state: "valid" | "revoked";
  /** Why `cascade` leaves it valid. */
  readonly why: string | null;
  /** How to end one that is valid. */
  readonly next: string | null;
};

export type WebSessionJson = {
  readonly id: string;
  /** Of the token that it signed in with; left out by servers without roles. */
  readonly name?: string;
  readonly role?: RoleJson;
  readonly source: string;
  readonly browser: string;
  readonly ageMs: number;
  readonly idleMs: number;
};

export type AccessAnswerJson =
  | {
      readonly answer: "whoami";
      readonly name: string;
      readonly role: RoleJson;
      readonly address: string;
      readonly credential: string;
      readonly expiresMs: number | null;
      /** Of a browser: how long ago it signed in. */
      readonly signInAgeMs: number | null;
    }
  /** `token` is its text, shown this once; null in a dry run. */
  | {
      readonly answer: "auth-token";
      readonly info: AccessTokenJson;
      readonly token: string | null;
      readonly dryRun: boolean;
    }
  | { readonly answer: "auth-tokens"; readonly tokens: readonly AccessTokenJson[] }
  /** `created`: names of active tokens that were created or rotated with it, also through others; they go on. */
  | {
      readonly answer: "auth-token-revoked";
      readonly info: AccessTokenJson;
      readonly created: readonly string[];
      /** Those, and invites and envoy tokens. Servers of earlier releases leave this and the next two out. */
      readonly made?: readonly MadeJson[];
      /** Names of the members that joined by its invites. */
      readonly admitted?: readonly string[];
      /** Why `made` may lack something, in sentences. */
      readonly gaps?: readonly string[];
      readonly dryRun: boolean;
    }
  /** `url` holds a code that signs one browser in. */
  | { readonly answer: "web-link"; readonly url: string; readonly goodForS: number }
  | { readonly answer: "web-sessions"; readonly sessions: readonly WebSessionJson[] }
  | { readonly answer: "web-sessions-ended"; readonly sessions: readonly WebSessionJson[]; readonly dryRun: boolean };
