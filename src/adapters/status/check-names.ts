/** The names of all checks (docs/reference/checks.md), as JSON and metrics have them. */

/** Those that a server makes, and sends with its status. */
export const serverChecks = [
  "licence",
  "certificate",
  "CA certificate",
  "disk",
  "disk space",
  "acknowledged writes",
  "database",
  "run history",
  "backup",
  "restore",
  "reload",
  "patterns",
  "hostname",
  "time",
  "access tokens",
  "enrollment tokens",
  "ephemeral machines",
  "failed machines",
  "owners",
  "token addresses",
  "machine addresses",
  "phase",
  "isolation",
  "service",
  "multicast",
  "roster",
  "clock",
  "removals",
  "copy",
  "policy",
  "policy conflict",
  "policy of machines",
  "policy coverage",
  "policy patterns",
  "policy.accept",
  "rollout",
  "freeze",
  "hold",
  "fleet",
  "convergence",
  "hostnames",
  "unserved",
  "unconfirmed",
  "enrollments",
] as const;

/** The name of a bolt follows these. */
export const boltChecks = [
  "peer",
  "link to",
  "port of",
  "release of",
  "disk of",
  "bolt",
  "patterns of",
  "drain of",
  "clock of",
  "journal of",
  "standby",
  "primary",
  "copy of",
  "role of",
  "license for",
  "machines of",
] as const;

/** A hostname follows these. */
export const machineChecks = ["envoy", "hostname"] as const;

/** Only `doctor` makes these, from the files and ports of its own host. */
type LocalCheck =
  | "config"
  | "file modes"
  | "file system"
  | "tokens"
  | "stacks"
  | "sign-in"
  | "server"
  | "IPv6"
  | `port ${number}`;

export type CheckName =
  | (typeof serverChecks)[number]
  | `${(typeof boltChecks)[number] | (typeof machineChecks)[number]} ${string}`
  | LocalCheck;

/** A check as people read it; JSON and metrics keep the names that were released. */
export function checkName(check: string): string {
  return check === "licence" ? "license" : check === "roster" ? "member list" : check;
}
