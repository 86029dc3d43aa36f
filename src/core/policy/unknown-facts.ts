/**
 * Keeps the word `unknown` off a machine whose catalog is strict, where it stands for a fact (FA-110). A resource that has
 * such a fact in a field fails. A template may only test the fact or replace it, which shows when it is rendered. So in
 * its values the word is followed by a "tag": the name of the fact between two Unicode noncharacters.
 */
import { mayBeUnknown, unknownFact } from "./facts.ts";
import { fillText } from "./fill.ts";
import type { Resource } from "./resource.ts";
import { printedNamesOf } from "./strict-rules.ts";
import type { Known } from "./conditions/selection.ts";

const tags = /\ufdee([^\ufdef]*)\ufdef/gu;

function isUnknown(name: string, known: Known): boolean {
  return known(name) === unknownFact && mayBeUnknown(name);
}

/** `known` without the facts that the machine does not tell. */
export function withoutUnknown(known: Known): Known {
  return (name) => (isUnknown(name, known) ? undefined : known(name));
}

/** The resource with the unknown facts filled into the values of its template, and tagged. */
export function withUnknownTagged(resource: Resource, known: Known): Resource {
  if (resource.kind !== "file" || resource.values === undefined) return resource;
  const valueOf: Known = (name) => (isUnknown(name, known) ? tagged(unknownFact, name) : undefined);
  return { ...resource, values: resource.values.map((text) => fillText(text, valueOf)) };
}

/** An unknown fact that is still to be filled into a field of the resource. */
export function unknownFactIn(resource: Resource, known: Known): string | undefined {
  return printedNamesOf(resource).find((name) => isUnknown(name, known));
}

export function tagged(text: string, fact: string): string {
  return `${text}\ufdee${fact}\ufdef`;
}

/** The fact of the first tag in a text; undefined without one, and for any other value. */
export function taggedFact(value: unknown): string | undefined {
  return typeof value === "string" && value.includes("\ufdee") ? [...value.matchAll(tags)][0]?.[1] : undefined;
}

/** The value as tests see it. */
export function untagged<T>(value: T): T {
  return typeof value === "string" && value.includes("\ufdee") ? (value.replace(tags, "") as T) : value;
}
