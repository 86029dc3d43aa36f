/** Sentences about versions of the policy that were published side by side, or that only machines still have. */
import { countText, shortId } from "./amount-text.ts";

export interface NamedVersion {
  readonly version: number;
  readonly row: string | null;
  readonly bolt: string;
}

interface Rivals {
  readonly live: NamedVersion;
  readonly newest: NamedVersion;
  readonly count: number;
}

export function rivalsText({ live, newest, count }: Rivals): string {
  const others = count === 1 ? "" : ` and ${countText(count - 1, "other")}`;
  const lost = `version ${newest.version} of ${newest.bolt}${others}`;
  return `version ${live.version} of ${live.bolt} is live, but was published without knowledge of ${lost}, whose changes it may lack`;
}

export function rivalsAdvice({ newest }: Rivals): string {
  const look = `review the other version with \`vigocli config history\` and \`vigocli config diff ${shortId(newest.row)}\``;
  return (
    `${look}. Run \`vigocli config pull\` and add any missing changes. ` +
    "Then, even if none were missing, run vigocli config publish"
  );
}

export function aheadText(
  ahead: { readonly machines: number; readonly hostnames: readonly string[]; readonly version: number },
  served: number | null,
): string {
  const { machines, hostnames, version } = ahead;
  const names = `${hostnames.join(", ")}${machines > hostnames.length ? ", ..." : ""}`;
  const own = served === null ? "serves no policy" : `serves version ${served}`;
  const kept = machines === 1 ? "keeps" : "keep";
  return `${countText(machines, "machine")} (${names}) ${kept} version ${version}, which this server cannot serve; it ${own}`;
}

export const aheadAdvice: string =
  "start the server that published that version. " +
  "If that server is lost, make the same changes in stacks/ and replace the version with vigocli config publish";
