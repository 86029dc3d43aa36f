/** The health check for ephemeral machines of any bolt that have failed and are forgotten. */
import { wallText } from "../../core/kernel/time.ts";
import type { Finding } from "../status/finding.ts";
import type { StatusJson } from "../status/status-json.ts";
import { failedGroupText } from "../wording/machine-text.ts";

const tokensNamed = 3;

export function failedMachineFindings({ failedAndGone: groups = [] }: StatusJson): Finding[] {
  const last = groups[0]?.last;
  if (last === undefined) return [];
  const named = groups.slice(0, tokensNamed).map(failedGroupText).join(", ");
  const more = groups.length > tokensNamed ? ", and those of other tokens," : "";
  const says = `${named}${more} could not apply the policy and then went away, most recently at ${wallText(last.forgottenMs)}`;
  const next = `vigocli runs show ${last.hostname}`;
  const count = groups.reduce((sum, { machines }) => sum + machines, 0);
  return [
    { check: "failed machines", result: "warning", title: "Machines have failed and are gone", says, next, count },
  ];
}
