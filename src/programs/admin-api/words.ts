/** Words and forms of inputs that both the verbs and vigocli need. This file loads no schemas. */

/** The filters and sort keys of envoys. Runs are filtered by `status` too. */
export const envoyWords = {
  status: ["no-data", "converged", "degraded", "failed"],
  drift: ["none", "changed", "diverged"],
  reachability: ["online", "offline"],
  policyState: ["applied", "pending", "no-policy", "unknown", "waiting"],
  sort: ["hostname", "status", "drift", "reachability", "policy", "last-run"],
} as const;

/** The next step in refusals of requests. Terminal and pages leave it out. */
export const apiDescription = "every request is described at /api/v1/openapi.json";

export const tokenLifetime = { min: "1s", max: "3650d", usual: "90d" } as const;

/** An answer has this header if the token of its request ends soon. It gives the seconds that are left. */
export const tokenEndHeader = "vigo-token-ends-in";

/** The token of a person or job that has signed in through a provider begins with this. */
export const signInTokenPrefix = "vigo_sso_";

export const signInPaths = {
  offer: "/api/v1/auth/provider",
  exchange: "/api/v1/auth/exchange",
  end: "/api/v1/auth/sign-out",
  start: "/sign-in/start",
  callback: "/sign-in/callback",
} as const;

export interface SignInAnswers {
  readonly offer: { readonly answer: "sign-in-offer"; readonly issuer: string; readonly url: string };
  readonly end: { readonly answer: "signed-out" };
  /** A dry run gives no token and no expiry. */
  readonly exchange: {
    readonly answer: "signed-in";
    readonly name: string;
    readonly role: string;
    readonly expiresMs: number | null;
    readonly token: string | null;
  };
}

/** A name is shorter than the text of any token, so a token pasted in its place is never stored as a name. */
export const tokenName = {
  form: /^[A-Za-z0-9][\w.@-]{0,62}$/u,
  rule: "The name of a token has up to 63 letters, digits and . _ @ -, and begins with a letter or digit.",
} as const;

/** The name of a token, or of a person: `sso:alice:1f3a9c0e`, `sso:alice` or `alice`. */
export const revokedName = {
  form: /^(?:[A-Za-z0-9\u00c0-\uffff][\w.@+\u00c0-\uffff-]{0,62}|sso:[^\s:/]{1,48}|sso:[^\s:/]{0,48}:[\da-f]{8})$/u,
  rule: `${tokenName.rule} A person is named as in sso:alice:1f3a9c0e.`,
} as const;

/** Decodes a policy or a file, up to the first character that is not hex. */
export function bytesOfHex(hex: string): Uint8Array {
  return new Uint8Array(Buffer.from(hex, "hex"));
}
