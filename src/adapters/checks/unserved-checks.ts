/** The checks for machines that the loss of a server has left behind: with no server, or with its standby. */
import type { Finding } from "../status/finding.ts";
import type { StatusJson } from "../status/status-json.ts";
import { countText } from "../wording/amount-text.ts";
import { fateText } from "../wording/unserved-text.ts";

const boltsNamed = 3;

export function unservedFindings({ unserved, notReturned = {}, bolts }: StatusJson): Finding[] {
  const isAway = (name: string): boolean => bolts.every((bolt) => bolt.name !== name || bolt.linkUp === false);
  return [
    ...(unserved === undefined ? [] : [waiting(unserved)]),
    ...Object.entries(notReturned).map(([name, count]) => stayed(name, count, isAway(name))),
  ];
}

function waiting(bolts: NonNullable<StatusJson["unserved"]>): Finding {
  const count = bolts.reduce((sum, { counters, enrolled }) => sum + counters.envoys + enrolled, 0);
  const parts = bolts.slice(0, boltsNamed).map(({ name, why, counters, enrolled, hostnames }) => {
    const all = counters.envoys + enrolled;
    return `${countText(all, "machine")} of ${fateText(name, why)}: ${hostnames.join(", ")}${all > hostnames.length ? ", ..." : ""}`;
  });
  const more =
    bolts.length > boltsNamed ? `; and those of ${countText(bolts.length - boltsNamed, "other server")}` : "";
  const says = `no server is managing ${parts.join("; ")}${more}`;
  const next =
    "wait for these machines to get a server at their next check-in. To list them, run vigocli envoys expected. " +
    "If a machine no longer exists, run vigocli envoys remove HOST";
  return { check: "unserved", result: "warning", title: "Machines have lost their server", says, next, count };
}

function stayed(name: string, count: number, isAway: boolean): Finding {
  const state = isAway ? "which cannot be reached" : "although that server is accepting machines again";
  const says = `this standby serves ${countText(count, "machine")} of server ${name}, ${state}`;
  const title = `Machines of ${name} are at its standby`;
  const next = `${isAway ? `start vigosrv on ${name}, then run ` : ""}vigocli peer return ${name}`;
  return { check: `machines of ${name}`, result: "warning", title, says, next, count };
}
