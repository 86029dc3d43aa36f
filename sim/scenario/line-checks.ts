/** Checks what a scenario says about its lines. */
import type { Complaint, Path } from "../../src/adapters/yaml/problem.ts";
import type { Scenario } from "./grammar.ts";
import { hasBandwidth } from "./network-forms.ts";
import { sitesOf } from "./sites.ts";
import { unknown } from "./unknown-name.ts";

export function segmentOf({ bolts }: Scenario, bolt: string): string {
  return bolts.each[bolt]?.segment ?? "lan";
}

/** Refuses the lines that connect nothing, and the settings that would have no effect. */
export function checkLines(
  scenario: Scenario,
  bolts: readonly string[],
  complain: (path: Path, complaint: Complaint) => void,
): void {
  const { network } = scenario;
  const segments = [...new Set(bolts.map((bolt) => segmentOf(scenario, bolt)))];
  const sites = [...sitesOf(scenario).keys()];
  const needsBandwidth = { message: "Only a line with a bandwidth has a queue; add one, such as bandwidth: 2Mbit/s." };
  if (network.bandwidth !== undefined && segments.length === 1)
    complain(["network", "bandwidth"], {
      message: "All bolts are in one segment, so no line has this; give a bolt a segment, or a site its own in lines.",
    });
  if (network.queue !== undefined && !hasBandwidth(network)) complain(["network", "queue"], needsBandwidth);
  const seen = new Set<string>();
  for (const [at, { between, site, bandwidth, queue }] of (network.lines ?? []).entries()) {
    const path = ["network", "lines", at];
    if ((between === undefined) === (site === undefined)) {
      complain(path, { message: "A line has either between, with two segments, or site." });
      continue;
    }
    if (site !== undefined && !sites.includes(site))
      complain([...path, "site"], {
        ...unknown("site", site, sites),
        message: "No step puts machines at this site; give an enroll step site with this name.",
      });
    for (const name of between?.filter((one) => !segments.includes(one)) ?? [])
      complain([...path, "between"], {
        ...unknown("segment", name, segments),
        message: "No bolt is in this segment; name it as the segment of a bolt under bolts.each.",
      });
    if (between !== undefined && between[0] === between[1])
      complain([...path, "between"], { message: "A line connects two different segments.", value: between[0] });
    const key = site ?? between?.toSorted().join(" ") ?? "";
    if (seen.has(key)) complain(path, { message: "This line is given twice; make one entry of the two." });
    seen.add(key);
    if (queue !== undefined && (bandwidth ?? (between && network.bandwidth)) === undefined)
      complain([...path, "queue"], needsBandwidth);
  }
}
