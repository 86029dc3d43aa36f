/** Decides the conditions of a catalog, fills in the machine's own variables, unescapes braces, and checks the order. */
import { fillAll, fillText, namesIn, unescapeBraces, type EnvoyVariable } from "../../core/policy/fill.ts";
import { sortResources } from "../../core/policy/order.ts";
import { resourceId, type Resource } from "../../core/policy/resource.ts";
import { Refused } from "../../adapters/os/refused.ts";
import { foldersFirst } from "./resources/files/folder-order.ts";
import { conditionOf, isWanted, selectResources, type Known } from "../../core/policy/conditions/selection.ts";
import { openDeclarations, turnsOf } from "./path-conditions.ts";
import { assertionOf, stoppedText } from "../../core/policy/assertion.ts";
import { hidePrivateKeys } from "../../core/policy/private-keys.ts";
import { isStrictMark, withoutMark } from "../../core/policy/strict-mark.ts";
import { unknownFactIn, withoutUnknown, withUnknownTagged } from "../../core/policy/unknown-facts.ts";
import { pathOf } from "../../core/policy/subject.ts";
import type { FilledResource } from "./resources/unknown-fact.ts";

/** The last result for each catalog, which stays right until a fact changes. */
const lastFilled = new WeakMap<readonly Resource[], { readonly key: string; readonly filled: readonly Resource[] }>();

/**
 * The resources as they are applied. Throws `Refused` when a variable has no value (VARIABLE_UNKNOWN) or the resources
 * cannot be ordered (CATALOG_BAD), which also happens when values give two conflicting resources the same id.
 * Declarations whose condition waits for a path keep it, and stand side by side (path-conditions.ts).
 */
export function fillCatalog(
  resources: readonly Resource[],
  values: Readonly<Record<EnvoyVariable, string>>,
): readonly Resource[] {
  const key = JSON.stringify(values);
  const last = lastFilled.get(resources);
  const filled = last?.key === key ? last.filled : fillAnew(resources, values);
  lastFilled.set(resources, { key, filled });
  return filled;
}

/** The same, but where an assertion fails, its refusal is returned beside no resources. */
export function fillOrStop(...given: Parameters<typeof fillCatalog>): {
  readonly filled: readonly Resource[];
  readonly stop: Refused | null;
} {
  try {
    return { filled: fillCatalog(...given), stop: null };
  } catch (caught) {
    if (caught instanceof Refused && caught.refusal.code === "ASSERTION_FAILED") return { filled: [], stop: caught };
    throw caught;
  }
}

function fillAnew(
  resources: readonly Resource[],
  values: Readonly<Record<EnvoyVariable, string>>,
): readonly Resource[] {
  const known = new Map<string, string>(Object.entries(values));
  const valueOf: Known = (name) => known.get(name);
  const isStrict = resources.some(isStrictMark);
  const printed = isStrict ? withoutUnknown(valueOf) : valueOf;
  const unknown = new Set<string>();
  const fill = (text: string): string => {
    for (const name of namesIn(text)) if (!known.has(name)) unknown.add(name);
    return unescapeBraces(fillText(text, printed));
  };
  const selected = selectResources(withoutMark(resources), valueOf);
  const undecided = selected.find((one) => isWanted(one, valueOf, () => false) === undefined);
  if (undecided !== undefined) {
    const message =
      "The catalog has a condition that this machine cannot evaluate. Correct the policy and publish it again.";
    throw new Refused({ code: "CATALOG_BAD", message, value: undecided.when ?? "", next: "vigocli config validate" });
  }
  const [broken] = selected.flatMap((one) => (one.when === undefined ? assertionOf(one) : undefined) ?? []);
  if (broken !== undefined) {
    const next = "correct the crate, or take it from this machine in envoys.vgo";
    throw new Refused({
      code: "ASSERTION_FAILED",
      message: stoppedText + hidePrivateKeys(fill(fillText(broken, valueOf))),
      next,
    });
  }
  const lacked = new Map<string, string>();
  const filled = selected.map((given) => {
    // Most resources have nothing to fill in, and testing for that costs much less than copying them.
    if (!JSON.stringify(given).includes("{{")) return given;
    const one = isStrict ? withUnknownTagged(given, valueOf) : given;
    const whole = { ...fillAll(one, fill), ...conditionOf(one) };
    const fact = isStrict ? unknownFactIn(one, valueOf) : undefined;
    if (fact !== undefined) lacked.set(resourceId(whole), fact);
    return whole;
  });
  const ordered = sortResources(turnsOf(filled));
  const [name] = unknown;
  if (name !== undefined) {
    const message = "The policy uses a variable that has no value. Set the variable and publish again.";
    throw new Refused({ code: "VARIABLE_UNKNOWN", message, value: name, next: "vigocli config validate" });
  }
  if (ordered.ok) {
    const open = openDeclarations(filled);
    const turns = foldersFirst(ordered.resources, isStrict);
    const all = open.size === 0 ? turns : turns.flatMap((one) => open.get(resourceId(one)) ?? one);
    return lacked.size === 0 ? all : withLacks(all, lacked);
  }
  const why = {
    unknown: "refers to a resource that it does not contain",
    twice: "has conflicting definitions of one resource",
    cycle: "has a dependency cycle",
  };
  const value = ordered.type === "cycle" ? ordered.cycle.join(" -> ") : ordered.id;
  const message = `The catalog ${why[ordered.type]}. Correct the policy and publish it again.`;
  throw new Refused({ code: "CATALOG_BAD", message, value, next: "vigocli config validate" });
}

/**
 * Notes the unknown facts, which are given by the ids of their resources. `paths` and `users` spare what other resources
 * name, so they lack a fact too while it hides such a name.
 */
function withLacks(resources: readonly Resource[], lacked: ReadonlyMap<string, string>): readonly FilledResource[] {
  const factIn = (names: readonly string[]): string | undefined =>
    [...lacked.values()].find((fact) => names.some((name) => namesIn(name).includes(fact)));
  const ofKind: Partial<Record<Resource["kind"], string | undefined>> = {
    paths: factIn(resources.flatMap((one) => pathOf(one) ?? [])),
    users: factIn(resources.flatMap((one) => (one.kind === "user" ? one.name : []))),
  };
  return resources.map((one) => {
    const lacks = lacked.get(resourceId(one)) ?? ofKind[one.kind];
    return lacks === undefined ? one : { ...one, lacks };
  });
}
