/** The words by which people recognize ephemeral machines. */
import type { OwnNames } from "../../core/fleet-model/packed-facts.ts";
import { unknownFact } from "../../core/policy/facts.ts";
import { failedGroupLimits, patternOf } from "../../core/protocol/failed-groups.ts";
import { countText } from "./amount-text.ts";

/** The nodename and the address, as far as they are known. */
export function knownNames({ nodename, address }: Partial<OwnNames> = {}): string[] {
  return [nodename, address].flatMap((name) => (name === undefined || name === unknownFact ? [] : name));
}

export function failedGroupText({
  machines,
  last,
}: {
  readonly machines: number;
  readonly last: { readonly hostname: string };
}): string {
  return `${machines < failedGroupLimits.machines ? "" : "at least "}${countText(machines, "machine")} of ${patternOf(last)}`;
}
