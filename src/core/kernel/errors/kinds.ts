/**
 * The kinds of error. A kind fixes the exit code, the HTTP status and whether to retry, so that an entry of the catalog
 * only adds its meaning, its next step and any traits (CN-6).
 */

/**
 * Whether to send the same request again.
 * - `no`: it fails in the same way until somebody removes the cause.
 * - `later`: the cause usually passes by itself.
 * - `check first`: the order may have been carried out, wholly or in part.
 */
export type Retry = "no" | "later" | "check first";

/** A property that several codes share, and that a program decides by. */
export type Trait =
  /** The code often comes without a next step, as between bolts, so a terminal adds that of the catalog. */
  | "shows-next"
  /** The bolt that was asked did nothing for a reason of its own, so another bolt may accept the same order. */
  | "try-another-bolt"
  /** The answer to a join does not say whether the invite was spent. `try-another-bolt` implies that too. */
  | "invite-undecided"
  /** The enrollment has failed for certain: no bolt has given the machine the hostname. */
  | "hostname-denied"
  /** The disk or its permissions are at fault, and not the content of a file. */
  | "storage"
  /** The server's database is at fault. */
  | "database"
  /** The cause lies in the policy or in how the agent is run, so no earlier resource of the run can mend it. */
  | "lasting"
  /** The resource needs something that a package, installed earlier in the run, may bring. */
  | "package-may-mend"
  /** The failure depends on the machine's settings for services, packages, users or groups. */
  | `${"service" | "package" | "user" | "group"}-settings`;

export const kinds = {
  /** Something is broken, and somebody has to mend it. */
  failed: { exit: "failed", http: 409, retry: "no" },
  /** The cause usually passes by itself. */
  passing: { exit: "failed", http: 409, retry: "later" },
  /** The command failed, but its order may have been carried out. */
  uncertain: { exit: "failed", http: 409, retry: "check first" },
  /** The command was called in a way that cannot work. */
  misused: { exit: "badUsage", http: 409, retry: "no" },
  /** The input has the wrong form. */
  invalid: { exit: "badUsage", http: 400, retry: "no" },
  /** The input names something that does not exist. */
  notFound: { exit: "badUsage", http: 404, retry: "no" },
  /** Only a part of the work or of the answer is there. */
  partial: { exit: "partial", http: 409, retry: "check first" },
  /** A rule or a limit stands against the order. */
  denied: { exit: "refused", http: 409, retry: "no" },
  /** The caller lacks the right. */
  forbidden: { exit: "refused", http: 403, retry: "no" },
  /** A bolt or an agent that is needed cannot be asked. */
  unanswered: { exit: "timedOut", http: 409, retry: "later" },
  /** No answer came, and the order may have been carried out. */
  timedOut: { exit: "timedOut", http: 409, retry: "check first" },
  /** The order does not fit the present state. */
  conflict: { exit: "conflict", http: 409, retry: "no" },
  /** The order does not fit the present state, which is about to change. */
  notYet: { exit: "conflict", http: 409, retry: "later" },
  /** The rollout that the command waited for has stopped short of its end. */
  halted: { exit: "halted", http: 409, retry: "check first" },
  /** The command was asked to fail if it finds a difference, and has found one. */
  differs: { exit: "differs", http: 409, retry: "no" },

  // The remaining kinds exist for an HTTP status of their own, and have few codes each.
  redirected: { exit: "failed", http: 307, retry: "no" },
  badAnswer: { exit: "failed", http: 400, retry: "no" },
  keyRejected: { exit: "refused", http: 400, retry: "no" },
  unauthenticated: { exit: "refused", http: 401, retry: "no" },
  untrusted: { exit: "failed", http: 403, retry: "no" },
  throttled: { exit: "refused", http: 429, retry: "later" },
  bug: { exit: "failed", http: 500, retry: "check first" },
  unsupported: { exit: "failed", http: 501, retry: "no" },
  unavailable: { exit: "failed", http: 503, retry: "later" },
  pending: { exit: "failed", http: 503, retry: "check first" },
  unwritable: { exit: "failed", http: 507, retry: "no" },
  writeUncertain: { exit: "failed", http: 507, retry: "check first" },
} as const;
