/**
 * The schemas of `stacks/`: a configcrate, and envoys.vgo. The schemas of resources are in resources.ts. Editors
 * show the descriptions; docs/schemas has the JSON Schemas.
 */
import { z } from "zod";
import { resourceLimits } from "../../core/policy/resource-limits.ts";
import { crateName } from "../../core/policy/validity.ts";
import { policyLimits, type Variables } from "../../core/policy/policy.ts";
import { isCollection, packValue } from "../../core/policy/variable-value.ts";
import { pattern } from "../config/pattern-type.ts";
import { eachItems, anyValue, editedEntry, resourceEntry, textSchema } from "./resources.ts";
import { textMatching } from "../config/value-types.ts";
import { escapeBraces } from "../../core/policy/fill.ts";
import { hiddenText } from "../../core/policy/secrets.ts";
import { atMostBytes } from "../../core/policy/kinds/value.ts";
import { compareText } from "../../core/kernel/collections.ts";
import { hostnameLimit } from "../../core/pattern/hostname.ts";

const text = textSchema([
  atMostBytes(
    resourceLimits.textBytes,
    `This has more than ${resourceLimits.textBytes} bytes. Write it as a list, or put it into files/.`,
  ),
]);
const collection = textSchema([
  atMostBytes(
    resourceLimits.valueBytes,
    `This has more than ${resourceLimits.valueBytes} bytes as JSON; split it into several variables.`,
  ),
]);
const variableValue = anyValue
  .transform(packValue)
  .check(({ value, issues }) => {
    const [issue] = (isCollection(value) ? collection : text).safeParse(value).error?.issues ?? [];
    if (issue !== undefined) issues.push({ code: "custom", message: issue.message, input: value, continue: true });
  })
  .describe(
    "A text, a number or true or false, which is put in as text, or a list or a map. It may use other variables.",
  );
const variableName = textMatching(
  /^(?!envoy\.)[a-z][a-z0-9_.]{0,62}$/u,
  "A variable is called by a-z, 0-9, _ and dots, begins with a letter, and not with envoy.",
);
const variables = z
  .record(variableName, variableValue)
  .refine(
    (value) => Object.keys(value).length <= policyLimits.variables,
    `At most ${policyLimits.variables} variables.`,
  );
const secret = z
  .string()
  .refine((value) => !value.startsWith(hiddenText), "This only stands for a secret, as in .live/; write its value.")
  .transform(escapeBraces)
  .pipe(text);
const secrets = z
  .record(variableName, secret)
  .default({})
  .describe("Variables whose values no run, diff, log or page shows; texts only.");
const areFew = (owner: Readonly<Record<"variables" | "secrets", object>>): boolean =>
  Object.keys(owner.secrets).length === 0 ||
  Object.keys({ ...owner.variables, ...owner.secrets }).length <= policyLimits.variables;
const tooMany = { error: `At most ${policyLimits.variables} variables and secrets together.`, path: ["secrets"] };

const crates = z
  .array(textMatching(crateName, "A crate is called by a-z, 0-9, - and _."))
  .max(policyLimits.crates)
  .default([]);

const assertion = z.strictObject({
  that: z.string().min(1).describe("A condition, written as for `when`."),
  message: z.string().min(1).max(500).describe("What to tell when it does not hold."),
  each: eachItems.optional(),
});

function crateWith<Entry>(entry: z.ZodType<Entry>) {
  return z
    .strictObject({
      edition: z
        .number()
        .int()
        .min(1)
        .max(2)
        .default(2)
        .describe("The version of the language. 1 keeps the meaning of a crate that was written for 0.7.0 or earlier."),
      assert: z
        .array(assertion)
        .max(policyLimits.variables)
        .default([])
        .describe("What has to hold for each machine with this crate."),
      requires: crates.describe("Crates that each machine with this one gets too, before it."),
      variables: variables
        .default({})
        .describe("Values for {{ name }} in its resources; a line of envoys.vgo may give others."),
      secrets,
      resources: z
        .array(entry)
        .max(
          resourceLimits.resources,
          `A machine gets at most ${resourceLimits.resources} resources; bring many files as one package or archive.`,
        )
        .default([])
        .describe("In the order they are applied."),
    })
    .refine(areFew, tooMany);
}

/** A file of configcrates/. entries.ts has left out the entries that cannot be checked without their values. */
export const crateFile = crateWith(resourceEntry.optional());
export type CrateFile = z.output<typeof crateFile>;

/** Sorted by name, so that equal policies have equal digests. */
export function variablesOf(value: Readonly<Record<string, string>>): Variables {
  return Object.entries(value).sort(([a], [b]) => compareText(a, b));
}

/** A part of a `match` that layers fill in, such as `{role}`. */
export const placeholder = /\{([a-z][a-z0-9_]{0,62})\}/gu;

const plainMatch = pattern();
const match = z.string().transform((written, context) => {
  const sample = written.replace(placeholder, "x");
  const { data = "", error } = plainMatch.safeParse(sample);
  for (const issue of error?.issues ?? []) context.addIssue({ ...issue, code: "custom", input: written });
  return sample === written ? data : written;
});

const layer = z
  .string()
  .max(hostnameLimit)
  .transform((written) =>
    written
      .trim()
      .toLowerCase()
      .replace(/\s*=\s*/gu, "=")
      .split(/[\s,]+/u),
  )
  .refine(
    (pairs) =>
      pairs.every((pair) => /^[a-z][a-z0-9_]*=[a-z0-9][a-z0-9.-]*$/u.test(pair)) &&
      new Set(pairs.map((pair) => pair.split("=")[0])).size === pairs.length,
    "A layer gives each of its placeholders one value that fits into a hostname, as in `role=web` or `role=web stage=prod`.",
  );

/** envoys.vgo: the first line that matches a hostname says what its machine gets. */
export const envoysFile = z
  .array(
    z
      .strictObject({
        match: match
          .optional()
          .describe("Which hostnames. With placeholders such as {role}, layers add to this entry."),
        layer: layer.optional().describe("In place of match: a value of a placeholder, such as role=web."),
        crates: crates.describe("Crates, in the order they are applied."),
        variables: variables.default({}).describe("Values that come before those of the crates."),
        secrets,
        override_layers: z
          .boolean()
          .optional()
          .describe(
            "Beside a match with placeholders: true lets its values win over those of layers, false says that they are defaults.",
          ),
      })
      .refine(areFew, tooMany)
      .refine((entry) => entry.override_layers === undefined || entry.match?.includes("{") === true, {
        error:
          "Only a `match` with placeholders gets layers, as `db1.{role}.example.com` does; take this out, or write one.",
        path: ["override_layers"],
      })
      .refine((entry) => (entry.match === undefined) !== (entry.layer === undefined), {
        error: "An entry needs either `match` or `layer`. Each entry begins with its own hyphen.",
        path: ["match"],
      }),
  )
  .max(policyLimits.lines);
export type EnvoysFile = z.output<typeof envoysFile>;

/** A file of variables/. One in which all is commented out has no value. */
export const variablesFile = z.record(variableName, variableValue).nullable();

/** A file of secrets/. */
export const secretsFile = z
  .record(
    variableName,
    secret.refine((value) => value.trim() !== "", "A shared secret cannot be empty; write its value, or take it out."),
  )
  .nullable();

/** The JSON Schema of a configcrate, for editors. */
export function crateJsonSchema(): object {
  return { ...z.toJSONSchema(crateWith(editedEntry()), { io: "input" }), title: "configcrate of Vigo Spanner" };
}

/** The JSON Schema of envoys.vgo, for editors. */
export function envoysJsonSchema(): object {
  return { ...z.toJSONSchema(envoysFile, { io: "input" }), title: "envoys.vgo of Vigo Spanner" };
}
