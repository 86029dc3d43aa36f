/** Fails a resource that would print a fact which the machine does not tell (core/policy/unknown-facts.ts). */
import { Refused } from "../../../adapters/os/refused.ts";
import { pathOrName, type Resource } from "../../../core/policy/resource.ts";

/** A resource as it is applied. One that `lacks` a fact must not be; its fields still have the name of that fact. */
export type FilledResource = Resource & { readonly lacks?: string };

export function lackedFact({ lacks }: FilledResource): string | undefined {
  return lacks;
}

export function factUnknown(resource: Resource, fact: string): Refused {
  const message = `This needs ${fact}, which is unknown on this machine, so nothing was changed.`;
  const next = `write {{ ${fact} | default: "VALUE" }}, or add \`when: ${fact} != "unknown"\`, unless the fact is missing only for now`;
  return new Refused({ code: "FACT_UNKNOWN", message, value: pathOrName(resource), next });
}
