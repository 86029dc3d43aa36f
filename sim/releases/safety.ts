/** What is judged while releases are mixed, and which known limitations of ab8d57b0 let a finding pass. */
import type { AdminRequest } from "../../src/core/protocol/admin.ts";
import type { LimitationId } from "../invariants/limitations/all.ts";
import type { Concern } from "../invariants/violation.ts";
import type { History } from "../promises/history.ts";

/** The oracles that also assert progress, counts or warnings. Of these, only findings with a concern are about safety. */
const beyondSafety: ReadonlySet<string> = new Set(
  "I1 I8 I12 I13 I17 I18 I19 I21 I22 I23 I24 P1 P2 P3 P4 P5 P6 P9 P10 R2 R3 O1 O2 O6 O7 O8 O9 O10".split(" "),
);

export function isAboutSafety(oracle: string, concern: Concern | undefined): boolean {
  return concern === undefined ? !beyondSafety.has(oracle) : concern !== "records";
}

/** Whether a server, and whether an agent, has had ab8d57b0 in this run. What it did then outlasts its upgrade. */
export interface OldestUse {
  readonly onServer: boolean;
  readonly onAgent: boolean;
}

export function limitationFor(
  oracle: string,
  concern: Concern | undefined,
  { onServer, onAgent }: OldestUse,
  { requests, events }: Pick<History, "requests" | "events">,
): LimitationId | null {
  const hadOrder = (type: AdminRequest["type"]): boolean => requests.some(({ request }) => request.type === type);
  const hadFault = (fault: string): boolean => events.some((one) => "fault" in one && one.fault === fault);
  if (concern === "versions") return onServer || onAgent ? "old-release-goes-back" : null;
  if (onAgent && (oracle === "R3" || (oracle === "P3" && concern === "records"))) return "old-records-incomplete";
  if (!onServer) return null;
  switch (concern ?? oracle) {
    case "refusals":
      return "old-refusal-uncertain";
    case "withdrawals":
      return "old-bolt-readmits";
    case "hostnames":
      return "old-bolt-shares-hostname";
    case "drains":
    case "P7":
      return "old-drain-untrue";
    case "departures":
    case "I7":
    case "P8":
      return hadOrder("remove") || hadOrder("remove-signed") ? "old-bolt-misreads-removal" : null;
    case "completeness":
      return hadFault("agent-old-image") || hadFault("agent-clone") ? "old-records-incomplete" : null;
    case "records":
    case "P4":
    case "P9":
      return "old-records-incomplete";
    default:
      return null;
  }
}
