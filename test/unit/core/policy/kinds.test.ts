/** What the compiler cannot check about the declarations of resource kinds. */
import { expect, test } from "vitest";
import { softwareLevel } from "../../../../src/core/kernel/software-version.ts";
import { optional, required, withDefault } from "../../../../src/core/policy/kinds/field.ts";
import { kind, type Kind } from "../../../../src/core/policy/kinds/kind.ts";
import { common } from "../../../../src/core/policy/kinds/shared-fields.ts";
import { flag, text } from "../../../../src/core/policy/kinds/value.ts";
import { kinds } from "../../../../src/core/policy/resource.ts";

function faultsOf<R extends { readonly kind: string }>(declared: Kind<R>): string[] {
  const { name, level, positional = [], allowsSecrets } = declared;
  const fields = [...declared.fields.values()];
  const written = fields.filter(({ form }) => form !== null);
  const later = fields.filter((field) => !positional.includes(field.name));
  const faults: string[] = [];
  if (level > softwareLevel) faults.push("its level is above softwareLevel");
  if ((level === 1) !== positional.length > 0)
    faults.push("the kinds of level 1 have positional fields, and no others");
  if (!written.some(({ key }) => key === name)) faults.push("no key of YAML has its name");
  if (allowsSecrets !== undefined && !declared.fields.has("secrets")) faults.push("it lacks the field secrets");
  for (const field of written) {
    if (field.about === undefined) faults.push(`${field.name} has no description`);
    if (written.find(({ key }) => key === field.key) !== field) faults.push(`${field.name} repeats a key`);
  }
  for (const field of later) {
    const since = Math.max(level, field.level ?? level);
    if ((field.number ?? 0) < 1) faults.push(`${field.name} has no number`);
    if (later.find(({ number }) => number === field.number) !== field) faults.push(`${field.name} repeats a number`);
    if (since === 1) faults.push(`${field.name} needs a level`);
    if (since > Math.max(level, softwareLevel)) faults.push(`${field.name} has a level above softwareLevel`);
    if (since > level && field.isAlwaysStored) faults.push(`${field.name} is newer than its kind, and not optional`);
  }
  return faults.map((fault) => `${name}: ${fault}`);
}

test("kinds have distinct names, and numbers without a gap", () => {
  expect(kinds.map(({ number }) => number)).toEqual([...kinds.keys()]);
  expect(new Set(kinds.map(({ name }) => name)).size).toBe(kinds.length);
});

test("every kind can be written in YAML, and encoded so that older policies stay readable", () => {
  expect(kinds.flatMap(faultsOf)).toEqual([]);
});

test("the mistakes of a careless declaration are named", () => {
  const about = "A field.";
  const timer = kind("timer", {
    number: 99,
    level: 3,
    about: "A timer.",
    fields: {
      name: required(text(), { number: 1, about }),
      ...common,
      every: optional(text(), { number: 3, about }),
      persistent: withDefault(flag, false, { number: 5, level: 4, about }),
      jitter: optional(text(), { number: 6, level: softwareLevel + 1, key: "every" }),
    },
    allowsSecrets: (field) => field === "every",
  });
  expect(faultsOf(timer)).toEqual([
    "timer: it lacks the field secrets",
    "timer: jitter has no description",
    "timer: jitter repeats a key",
    "timer: every repeats a number",
    "timer: persistent is newer than its kind, and not optional",
    "timer: jitter has a level above softwareLevel",
  ]);
});
