/** The causes for which the checks `owners` and `machine addresses` may warn after the repairs. */
import type { Finding } from "../../../src/adapters/status/finding.ts";
import { nameWithId } from "../../../src/core/pattern/ephemeral.ts";
import { matches, parsePattern } from "../../../src/core/pattern/glob.ts";
import { isHostname } from "../../../src/core/pattern/hostname.ts";
import type { StatusReport } from "../../../src/core/protocol/status.ts";
import { enrolledAs, type Spanner } from "./spanner.ts";

interface Warning {
  readonly spanner: Spanner;
  readonly status: StatusReport;
  readonly finding: Finding;
}

/** Each part of a finding ends with a colon and its names. */
function namesIn({ says }: Finding): string[] {
  return says
    .split("; ")
    .flatMap((part) => part.slice(part.lastIndexOf(": ") + 2).split(", "))
    .filter((name) => name !== "...");
}

export function areUnclaimed({ status, finding }: Warning): boolean {
  const patterns = status.bolts.flatMap((bolt) => bolt.patterns).map((text) => parsePattern(text));
  if (status.bolts.some(({ takesRest }) => takesRest)) return false;
  return namesIn(finding)
    .map((name) => nameWithId(name, `${"0".repeat(8)}-${"0".repeat(16)}`))
    .every((name) => isHostname(name) && !patterns.some((one) => one.ok && matches(one.value, name)));
}

/** Bolts compare the times of two clocks, and one that was restored has forgotten check-ins. */
export function knowNoMember({ spanner, finding }: Warning): boolean {
  const { history, world } = spanner.scene;
  const isUnsure =
    history.hasRewoundSince(0, world.processes) ||
    history.events.some((one) => "fault" in one && one.fault.startsWith("clock"));
  const stranded = spanner.absentMachines().filter(({ saved }) => {
    const known = [
      saved?.receipt.message.placement.owner,
      ...(saved?.fallback?.message.endpoints ?? []).map(({ bolt }) => bolt),
    ];
    return isUnsure || !spanner.members.some(({ id }) => known.includes(id));
  });
  return namesIn(finding).every((name) => stranded.some((one) => enrolledAs(one) === name || one.hostname === name));
}
