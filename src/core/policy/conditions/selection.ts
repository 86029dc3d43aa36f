/**
 * Selects the resources whose conditions hold. It happens twice, by the same code. A bolt decides all that the
 * variables decide, so a machine is never sent such a resource, its secret or its file. The machine decides the rest by
 * its facts, which therefore never change what it is sent.
 *
 * A resource that is left out counts as never written: others lose their `dependsOn` and `notify` of it. One whose
 * condition holds loses the condition, and is then like any other.
 */
import { fillText, namesIn, unescapeBraces } from "../fill.ts";
import { resourceId, type Resource } from "../resource.ts";
import { typedValue, plainValue, type VariableValue } from "../variable-value.ts";
import { ConditionFault, parseCondition, usesIn } from "./grammar.ts";
import { testedPath, truthOf, truthOfTest, typeOfFact, type Lookup, type Truth } from "./truth.ts";
import { hidePrivateKeys } from "../private-keys.ts";
import { editionOfCondition } from "../edition.ts";

/** The fields of a resource that make its condition. */
export type Conditional = Pick<Resource, "when" | "whenValues">;

/** Gives the values of `envoy.*` by name. */
export type Known = (name: string) => string | undefined;

/** Tells whether a path exists on the machine. */
export type Exists = (path: string) => Truth;

/** The level that conditions came with. */
export const conditionsLevel = 5;

const nothingKnown: Known = () => undefined;

/** Whether the resource is wanted; undefined while that depends on a name that `known` lacks. */
export function isWanted(resource: Conditional, known: Known = nothingKnown, exists?: Exists): Truth {
  if (resource.when === undefined) return true;
  const condition = parseCondition(resource.when);
  // A publish refuses such a text, but a policy of another bolt may hold any. Agents refuse what stays undecided.
  if (condition instanceof ConditionFault) return undefined;
  const lookup = lookupIn(resource, known);
  return truthOf(condition, (test) => {
    const path = test.type === "exists" ? testedPath(test, lookup) : undefined;
    return path === undefined ? truthOfTest(test, lookup) : path !== "" && exists?.(path);
  });
}

/** The same for a resource of a crate, whose variables are not filled in yet. */
export function isWantedWith({ when, whenValues = [] }: Conditional, values: ReadonlyMap<string, string>): Truth {
  if (when === undefined) return true;
  return isWanted({ when, whenValues: whenValues.map((entry) => fillText(entry, (name) => values.get(name))) });
}

/** The resources that are not known to be left out, in their order. Without any condition, that is the same list. */
export function selectResources(
  resources: readonly Resource[],
  known: Known = nothingKnown,
  exists?: Exists,
): readonly Resource[] {
  if (!hasConditions(resources)) return resources;
  const gone = new Set<string>();
  const kept: Resource[] = [];
  for (const one of resources) {
    const truth = isWanted(one, known, exists);
    if (truth === false) gone.add(resourceId(one));
    else kept.push(truth === true ? withoutCondition(one) : one);
  }
  for (const one of kept) gone.delete(resourceId(one));
  const isThere = (id: string): boolean => !gone.has(id);
  return kept.map((one) =>
    one.dependsOn.every(isThere) && one.notify.every(isThere)
      ? one
      : { ...one, dependsOn: one.dependsOn.filter(isThere), notify: one.notify.filter(isThere) },
  );
}

export function hasConditions(resources: readonly Resource[]): boolean {
  return resources.some(({ when }) => when !== undefined);
}

export function conditionOf({ when, whenValues }: Resource): Conditional {
  if (when === undefined) return {};
  return whenValues === undefined ? { when } : { when, whenValues };
}

export function withoutCondition(resource: Resource): Resource {
  if (resource.when === undefined) return resource;
  const { when: _when, whenValues: _values, testsPaths: _paths, ...rest } = resource;
  return rest;
}

/** The id of a resource and its condition, which tells declarations apart that only a machine can choose between. */
export function declarationId(resource: Resource): string {
  return resource.when === undefined ? resourceId(resource) : `${resourceId(resource)} when ${conditionText(resource)}`;
}

const shownCharacters = 60;

/** The condition on one line, with the values that are known: `port == 80 (port is "8080")`. */
export function conditionText(resource: Resource, known: Known = nothingKnown): string {
  const { when = "" } = resource;
  const condition = parseCondition(when);
  const lookup = lookupIn(resource, known);
  const names = condition instanceof ConditionFault ? [] : usesIn(condition).map(({ name }) => name);
  const values = [...new Set(names)].flatMap((name) => {
    const value = lookup.find(name);
    if (value === undefined) return [];
    const text = typeof value === "string" && /^[\w.+~-]+$/u.test(value) ? value : JSON.stringify(value);
    return `${name} is ${text.length > shownCharacters ? "a long value" : hidePrivateKeys(text)}`;
  });
  return `${when.trim().replace(/\s+/gu, " ")}${values.length === 0 ? "" : ` (${values.join(", ")})`}`;
}

/**
 * The values of the names in a resource's condition. A name is a fact, or an entry of `whenValues` that keys may follow,
 * as in `db.port`. A key that is missing has the empty value.
 */
export function lookupIn(conditional: Conditional, known: Known = nothingKnown): Lookup {
  const { whenValues = [] } = conditional;
  const edition = editionOfCondition(conditional);
  const find: Lookup["find"] = (name) => {
    const steps = name.split(".");
    for (let length = steps.length; length > 0; length--) {
      const start = `${steps.slice(0, length).join(".")}=`;
      const entry = whenValues.find((one) => one.startsWith(start));
      if (entry === undefined) continue;
      const text = fillText(entry.slice(start.length), known);
      return namesIn(text).length > 0
        ? undefined
        : valueAt(plainValue(unescapeBraces(text)), steps.slice(length), edition === 2);
    }
    const text = name.startsWith("envoy.") ? known(name) : undefined;
    return text !== undefined && typeOfFact(name) === "list" ? text.split(" ").filter((one) => one !== "") : text;
  };
  return { edition, find };
}

/** What these steps of a name lead to; the empty value if a key is missing. A key may have dots, and the longest counts. */
export function valueAt(value: VariableValue, steps: readonly string[], isSecond = false): VariableValue {
  if (steps.length === 0) return value;
  const byKey = new Map<string, VariableValue>(typeof value === "string" ? [] : Object.entries(value));
  if (isSecond) for (const [key, inner] of propertiesOf(value)) byKey.set(key, inner);
  for (let length = steps.length; length > 0; length--) {
    const inner = byKey.get(steps.slice(0, length).join("."));
    if (inner !== undefined) return valueAt(inner, steps.slice(length), isSecond);
  }
  return "";
}

/** What a template reads from a list or text as if it were a key. */
export function propertiesOf(value: VariableValue): readonly (readonly [string, VariableValue])[] {
  if (typeof value === "string") return typedValue(value) === value ? [["size", String(value.length)]] : [];
  if (!Array.isArray(value)) return [];
  const items = value as readonly VariableValue[];
  return Object.entries({ size: String(items.length), first: items[0] ?? "", last: items.at(-1) ?? "" });
}
