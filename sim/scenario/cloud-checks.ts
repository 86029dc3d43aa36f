/** Checks what a scenario says about its cloud: a group needs a token for ephemeral machines, and a resize its group. */
import type { Complaint, Path } from "../../src/adapters/yaml/problem.ts";
import { isEphemeralPattern } from "../../src/core/pattern/ephemeral.ts";
import type { Scenario } from "./grammar.ts";

export function checkCloud({ steps }: Scenario, complain: (path: Path, complaint: Complaint) => void): void {
  const groups = steps.filter((step) => "fault" in step && step.fault === "cloud-group");
  const tokens = steps.filter((step) => "do" in step && step.do === "make-token");
  for (const [at, step] of steps.entries()) {
    if (!("fault" in step) || !("size" in step)) continue;
    const value = step.enrollment_token;
    const path = ["steps", at, "enrollment_token"];
    if (tokens.some(({ as, hostnames }) => as === value && !isEphemeralPattern(hostnames)))
      complain(path, { message: "A cloud boots ephemeral machines; put {id} into this token's hostnames.", value });
    else if (!groups.some((group) => group.enrollment_token === value && group.at <= step.at))
      complain(path, { message: "This token has no group yet; put the fault cloud-group before this.", value });
  }
}
