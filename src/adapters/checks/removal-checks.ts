/** The checks for what a restore or a split can leave behind: missed removals, and two keys under one hostname. */
import type { Finding } from "../status/finding.ts";
import type { StatusJson } from "../status/status-json.ts";

export function removalFindings({ removalsUnchecked, sharedHostnames }: StatusJson): Finding[] {
  return [...(removalsUnchecked === true ? [unchecked] : []), ...(sharedHostnames ? [shared(sharedHostnames)] : [])];
}

const unchecked: Finding = {
  check: "removals",
  result: "warning",
  title: "Removals may be missing",
  says:
    "this server has not synchronized with another bolt since it started, " +
    "so it may accept removed machines and revoked tokens",
  next:
    "start another bolt, or repair the link to it. " +
    "If the other bolts are permanently lost, remove each with vigocli spanner bolt remove BOLT",
};

function shared(hostnames: readonly string[]): Finding {
  const says = `two keys are served under each of these hostnames: ${hostnames.join(", ")}`;
  const next =
    `to see both keys, run vigocli envoys list --hostname ${hostnames[0] ?? "HOST"} -o wide. ` +
    "Remove the wrong one with vigocli envoys remove KEY";
  return { check: "hostnames", result: "warning", title: "Two machines have one hostname", says, next };
}
