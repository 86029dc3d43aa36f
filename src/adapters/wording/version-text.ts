/** Sentences about versions of the policy that only machines still have. */
import { countText } from "./amount-text.ts";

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
