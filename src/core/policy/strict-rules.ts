/**
 * Finds the resources that may fail in a strict catalog (strict-mark.ts), and would not in another. A publish marks
 * their crates, and its preview lists them when they first come under a rule.
 */
import { textsOf } from "../kernel/text.ts";
import { atOnce, eachInSlices, memoizedInSlices, type Sliced } from "../kernel/slices.ts";
import { mayBeUnknown } from "./facts.ts";
import { namesIn, unescapeBraces } from "./fill.ts";
import type { Crate, Policy } from "./policy.ts";
import { namesOfKeysIn, privateKeysIn } from "./private-keys.ts";
import { secretsOf } from "./secrets.ts";
import type { Resource } from "./resource.ts";

type Owners = Pick<Policy, "lines" | "crates">;

/** The variables that have a private key, and those that have a fact which may be unknown. */
type Carriers = Readonly<Record<"keys" | "facts", ReadonlySet<string>>>;

const noCarriers: Carriers = { keys: new Set(), facts: new Set() };

/** A single test by the shell itself, which no machine lacks. */
const builtInTest = /^(?:! )?(?:test|\[|true|false)(?: [^;&|`(\n]*)?\n?$/u;

/** Why the resource may fail, a sentence for each rule. With its variables filled in, it needs no `carriers`. */
export function rulesFor(resource: Resource, { keys, facts }: Carriers = noCarriers): string[] {
  const names = printedNamesOf(resource);
  const rules: string[] = [];
  if (lacksMode(resource)) {
    const texts = resource.kind === "line" ? [resource.line] : [resource.content, ...(resource.values ?? [])];
    const hasKey = (text: string): boolean =>
      privateKeysIn(text).length > 0 || namesOfKeysIn(unescapeBraces(text)).length > 0;
    if (resource.kind === "file" && resource.url !== undefined)
      rules.push("fails if it is a private key that others can read, unless a mode is given");
    else if (secretsOf(resource).length > 0 || names.some((name) => keys.has(name)) || texts.some(hasKey))
      rules.push("fails if others can read its file, unless a mode is given");
  }
  if (names.some((name) => mayBeUnknown(name) || facts.has(name)))
    rules.push("fails if a fact that it prints is unknown");
  if (resource.kind === "command" && resource.unless !== null && !builtInTest.test(resource.unless))
    rules.push("fails if a program of its `unless` is missing");
  return rules;
}

/** Whether the resource writes into a file without saying who may read that. */
export function lacksMode(resource: Resource): resource is Extract<Resource, { readonly kind: "file" | "line" }> {
  return (
    (resource.kind === "line" || (resource.kind === "file" && resource.mode === null)) && resource.ensure === "present"
  );
}

/** The names in the fields that reach the machine. Conditions, and the ids of other resources, only look at a value. */
export function printedNamesOf(resource: Resource): string[] {
  const { when: _when, whenValues: _values, dependsOn: _before, notify: _after, ...printed } = resource;
  return textsOf(printed).flatMap(namesIn);
}

/** Finds them in a policy with a strict crate. The result is kept, so `rulesIn` takes no time afterwards. */
export const carriersInSlices: (_: null, policy: Owners) => Sliced<Carriers> = memoizedInSlices(function* (_, policy) {
  return policy.crates.some(({ isStrict }) => isStrict === true) ? yield* carriersOf(policy) : noCarriers;
});

export function* carriersOf({ lines, crates }: Owners): Sliced<Carriers> {
  const found = { keys: new Set<string>(), facts: new Set<string>() };
  // A publish has put in all variables that use others, so one step is enough.
  yield* eachInSlices([...crates, ...lines], ({ variables }) => {
    for (const [name, value] of variables) {
      if (privateKeysIn(value).length > 0) found.keys.add(name);
      if (namesIn(value).some(mayBeUnknown)) found.facts.add(name);
    }
  });
  return found;
}

/** The rules that bind a resource of this crate. */
export function rulesIn(policy: Owners, { isStrict }: Crate, resource: Resource): string[] {
  return isStrict === true ? rulesFor(resource, atOnce(carriersInSlices(null, policy))) : [];
}
