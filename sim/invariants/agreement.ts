/**
 * Compares what members that can talk have to agree on (I12). Equal digests are not enough, because a digest covers
 * only the rows that count, while a view also reads the others. The lists `undone`, `orphans` and `alarms` are local.
 */
import { required } from "../../src/core/kernel/assert.ts";
import type { Hostname } from "../../src/core/pattern/hostname.ts";
import type { Roster } from "../../src/core/roster/roster.ts";
import { rosterGaps } from "../world/names.ts";
import type { SimProcess } from "../world/process.ts";
import { ownersOf } from "./owners.ts";
import type { Violation } from "./violation.ts";
import type { Finding } from "./oracle.ts";

type Reading = (roster: Roster, hostnames: readonly Hostname[]) => readonly unknown[];

/** Causes come before their effects, so that the first difference is the most telling one. */
const agreed: readonly (readonly [part: string, Reading])[] = [
  ["recovery key", (roster) => [roster.view().recoveryKey]],
  ["members", (roster) => roster.view().members.map(({ id }) => id)],
  ["routes", ownersOf],
  ["versions", (roster) => roster.view().policies.map(({ version, row }) => `${version} of ${row}`)],
  ["spent invites", (roster) => [...roster.view().consumedTokens]],
  ["checksum", (roster) => [roster.digest()]],
];

/** The words by which `isDivergence` knows a violation. */
export const stillDiffers = "roster still differs";

/** The first part in which the two differ, and what each has there. Routes are compared for these hostnames. */
export function disagreement(
  one: Roster,
  other: Roster,
  hostnames: readonly Hostname[],
): { readonly part: string; readonly ours: string; readonly theirs: string } | null {
  for (const [part, read] of agreed) {
    const ours = read(one, hostnames);
    const theirs = read(other, hostnames);
    if (ours.length !== theirs.length || ours.some((item, at) => item !== theirs[at]))
      return { part, ours: `[${ours.join(", ")}]`, theirs: `[${theirs.join(", ")}]` };
  }
  return null;
}

/** Compares two running members at the end of a run. Their routes are left to I7. */
export function divergenceFindings(process: SimProcess, other: SimProcess): Finding[] {
  const rosterOf = (one: SimProcess): Roster => required(one.bolt(), "a member is not running").roster;
  const differs = `its ${stillDiffers} from that of ${other.name}`;
  if (rosterOf(process).digest() !== rosterOf(other).digest())
    return [["I12", `${differs}; ${rosterGaps([process, other])}`]];
  const found = disagreement(rosterOf(process), rosterOf(other), []);
  if (found === null) return [];
  return [["I12", `${differs} in its ${found.part}; it has ${found.ours}, and the other ${found.theirs}`]];
}

/** Whether a run or a history has ended with members that can talk and still differ. */
export function isDivergence({ oracle, text }: Pick<Violation, "oracle" | "text">): boolean {
  return oracle === "I12" && text.includes(stillDiffers);
}
