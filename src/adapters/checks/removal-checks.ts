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
  says: "has caught up with no other bolt since its start, so it may accept removed machines and revoked tokens",
  next: "start another bolt, or mend the link to it; if the others are gone for good, vigocli spanner bolt remove B",
};

function shared(hostnames: readonly string[]): Finding {
  const says = `two keys are served under each of these hostnames: ${hostnames.join(", ")}`;
  const next = `vigocli envoys list --hostname ${hostnames[0] ?? "HOST"} -o wide; vigocli envoys remove KEY for the wrong one`;
  return { check: "hostnames", result: "warning", title: "Two machines have one hostname", says, next };
}
