/**
 * Finds checks, codes and texts in a state that can never match, so that `never` would pass whatever happens. They are
 * warnings, because a scenario of an earlier release has to go on loading (RL-7).
 */
import { checkName } from "../../src/adapters/status/finding.ts";
import type { Complaint } from "../../src/adapters/yaml/problem.ts";
import { errorCatalog } from "../../src/core/kernel/errors/catalog.ts";
import type { State } from "./expectation-forms.ts";
import { unknown } from "./unknown-name.ts";

/** The checks of docs/reference/checks.md, as `checkName` gives them. */
const plainChecks = [
  "license",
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
  "multicast",
  "member list",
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
];
/** The name of a bolt follows these. */
const boltChecks = [
  "peer",
  "link to",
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
];
const machineCheck = /^(?:envoy|hostname) \S+$/u;

export function isCode(answer: string): boolean {
  return /^[A-Z_]+$/u.test(answer);
}

/** The complaint about a state whose check does not exist for these bolts; else null. */
export function unknownCheck(state: State, bolts: readonly string[]): Complaint | null {
  if (!("check" in state) || machineCheck.test(state.check)) return null;
  const known = [...plainChecks, ...boltChecks.flatMap((check) => bolts.map((bolt) => `${check} ${bolt}`))];
  if (known.includes(checkName(state.check))) return null;
  return { ...unknown("check", state.check, known), message: "There is no such check, so it always counts as ok." };
}

/** `names` has all that the scenario's bolts and policies are ever called. */
export function checkWords(
  state: State,
  names: { readonly bolts: readonly string[]; readonly policies: readonly string[] },
  warn: (field: string, complaint: Complaint) => void,
): void {
  const complaint = unknownCheck(state, names.bolts);
  if (complaint !== null) warn("check", complaint);
  if ("applied" in state && !names.policies.includes(state.applied))
    warn("applied", unknown("policy", state.applied, names.policies));
  const answers = "refused" in state ? state.refused : "answer" in state ? state.is : [];
  const code = answers.find((one) => isCode(one) && !Object.hasOwn(errorCatalog, one));
  if (code === undefined) return;
  const message = "No refusal has this code.";
  warn("refused" in state ? "refused" : "is", { ...unknown("code", code, Object.keys(errorCatalog)), message });
}
