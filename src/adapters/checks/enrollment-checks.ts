/** The health check for machines that have a token of this spanner and are not let in, or that were removed and still call. */
import { envoyTakenOut } from "../../core/fleet-model/agent.ts";
import { wallText } from "../../core/kernel/time.ts";
import { newcomerLimits } from "../../core/protocol/newcomers.ts";
import type { Finding } from "../status/finding.ts";
import type { StatusJson } from "../status/status-json.ts";
import { countText, namesText } from "../wording/amount-text.ts";

const othersNamed = 3;

/** Explains the latest refusal, and names the others. A removed machine may call for weeks, and must hide no newcomer. */
export function enrollmentFindings({ refusedEnrollments: all = [] }: StatusJson): Finding[] {
  const [latest, ...others] = all.toSorted(
    (a, b) => Number(a.code === envoyTakenOut) - Number(b.code === envoyTakenOut),
  );
  if (latest === undefined) return [];
  const { hostname, address, code, message, next, attempts, lastMs } = latest;
  const tried = `${countText(attempts, "attempt")}, last at ${wallText(lastMs)}${address === null ? "" : ` from ${address}`}`;
  const named = others.slice(0, othersNamed).map((one) => `${one.hostname} (${one.code})`);
  const least = all.length < newcomerLimits.refused ? "" : "at least ";
  const also = others.length === 0 ? "" : ` Others (${least}${others.length}): ${namesText(named, others.length)}`;
  const says = `${hostname} is refused with ${code} (${tried}). ${message}${also}`;
  const title = code === envoyTakenOut ? "Removed machines still call" : "Machines cannot enroll";
  return [{ check: "enrollments", result: "warning", title, says, next: next ?? "vigocli spanner status" }];
}
