/** The result of one check, as `doctor`, `status`, log, metrics and the pages show it. */
import type { Refusal } from "../../core/kernel/refusal.ts";
import type { CheckName } from "./check-names.ts";
import type { Json } from "./json.ts";
import type { findingSchema } from "./status-json.ts";

export type Finding = Json<typeof findingSchema>;

/** The best first. */
export const results: readonly Finding["result"][] = ["ok", "warning", "failed"];

/** Makes a server read server.yaml, TLS files and licenses again. */
export const reloadCommand = "systemctl reload vigosrv (without systemd, send vigosrv the signal SIGHUP)";

/** The troubles of the check `convergence`, the worst first. Its title is that of the worst one that it has found. */
export const convergenceTitles = {
  failing: "Envoys are failing",
  diverged: "Envoys are changed back in every run",
  behind: "Envoys lack the live policy",
} as const;

export function ok(check: CheckName, says: string): Finding {
  return { check, result: "ok", says, next: "" };
}

export function failedBy(check: CheckName, { code, message, value, next }: Refusal, title: string = code): Finding {
  const about = value === undefined ? "" : ` (${value})`;
  return { check, result: "failed", title, says: `${code}: ${message}${about}`, next: next ?? "" };
}

/** The findings that need a person, the worst first. */
export function problemsOf(findings: readonly Finding[]): Finding[] {
  const problems = findings.filter(({ result }) => result !== "ok");
  return problems.sort((a, b) => results.indexOf(b.result) - results.indexOf(a.result));
}

/** Whether a finding may name crates and paths, which viewers must not see (AC-2). */
export function quotesPolicy({ check, result }: Pick<Finding, "check" | "result">): boolean {
  return check === "policy" && result === "failed";
}
