/** A resource as one machine has it: with the machine's own variables filled in, and its template rendered. */
import { renderingOf, Template, TemplateFault } from "../../src/adapters/template/template.ts";
import { sampleFacts, unknownFact, type Facts } from "../../src/core/policy/facts.ts";
import { envoyValues, fillAll, fillText, unescapeBraces } from "../../src/core/policy/fill.ts";
import type { Resource } from "../../src/core/policy/resource.ts";
import { taggedFact, unknownFactIn, withUnknownTagged } from "../../src/core/policy/unknown-facts.ts";

/** Null when its template fails on this machine. */
export function renderedFor(resource: Resource, hostname: string, facts: Facts = sampleFacts): Resource | null {
  const filled = fillAll(resource, (text) => filledFor(text, hostname, facts));
  if (filled.kind !== "file" || filled.template === undefined) return filled;
  const { template, values = [], notations } = filled;
  try {
    const parsed = new Template(filled.content, renderingOf(template, notations));
    return { ...filled, content: parsed.render(template.map((name, at) => [name, values[at] ?? "", notations?.[at]])) };
  } catch (caught) {
    if (caught instanceof TemplateFault) return null;
    throw caught;
  }
}

/** Whether it is a template that reads variables of the machine. A publish has rendered all others already. */
export function mayFailToRender(resource: Resource): boolean {
  return resource.kind === "file" && resource.values?.some((value) => value.includes("{{")) === true;
}

/** Whether it would print a fact that the machine does not tell, for which a strict catalog fails it. */
export function printsUnknown(resource: Resource, hostname: string, facts: Facts): boolean {
  if (!Object.values(facts).includes(unknownFact)) return false;
  const values = new Map<string, string>(Object.entries(envoyValues(hostname, facts)));
  const one = withUnknownTagged(resource, (name) => values.get(name));
  const made = renderedFor(one, hostname, facts);
  const inContent = made?.kind === "file" ? taggedFact(made.content) : undefined;
  return (inContent ?? unknownFactIn(one, (name) => values.get(name))) !== undefined;
}

/** Every simulated machine is a Linux on x64. */
export function filledFor(text: string, hostname: string, facts: Facts = sampleFacts): string {
  if (!text.includes("{{")) return text;
  const values: Readonly<Record<string, string>> = envoyValues(hostname, facts);
  return unescapeBraces(fillText(text, (name) => (Object.hasOwn(values, name) ? values[name] : undefined)));
}
