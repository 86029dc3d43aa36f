/**
 * The fields that several kinds have. Their numbers are the same in each of those kinds, so the own fields of a new
 * kind are numbered around them: 1 for its `path` or `name`, and the others from 5 on.
 */
import { envoyVariables } from "../fill.ts";
import { resourceLimits } from "../resource-limits.ts";
import { type Field, type FieldOptions, computed, onlyTrue, optional, withDefault } from "./field.ts";
import { longText, choice, list, nonEmpty, text, type Value } from "./value.ts";

const ids = list(nonEmpty(), resourceLimits.relations);

/** The values that a template or condition gets. One above `textBytes` needs the mark `usesLaterValues`. */
export function givenValues(count: number, options: FieldOptions): Field<readonly string[] | undefined, undefined> {
  const bytesMax = resourceLimits.valueBytes;
  return { ...computed(list(longText(bytesMax), count).codec, options), bytesMax };
}

/** The fields of every kind. A new one takes a number from 32 on, which no kind uses for a field of its own. */
export const common = {
  /** Ids of the resources that are applied before this one. It is skipped when one of them failed. */
  dependsOn: withDefault(ids, [], {
    number: 3,
    merge: "union",
    about: "Resources that come first, such as `package nginx`; without them this one is skipped.",
  }),
  /** Ids of the resources that are refreshed after this one changed. */
  notify: withDefault(ids, [], {
    number: 4,
    merge: "union",
    about: "Resources to refresh when this one changed: a service restarts, a command runs.",
  }),
  /** A condition (conditions/grammar.ts). A catalog has it only if the variables do not decide it. */
  when: optional(nonEmpty(), {
    number: 32,
    level: 5,
    about: 'Leaves the resource out unless this holds, as in `tls and envoy.release >= 13` or `role in ["db", "web"]`.',
  }),
  /** The variables of the condition, each as `name=value`. The value is `{{ name }}` until it is filled in. */
  whenValues: givenValues(resourceLimits.textBytes, { number: 33, level: 5, key: "when" }),
  /** Its condition asks whether a path exists, which an older program could not parse. */
  testsPaths: computed(onlyTrue, { number: 40, level: 6, key: "exists" }),
  /** It names a fact, perhaps through a variable. An agent without facts could not fill that in. */
  usesFacts: computed(onlyTrue, { number: 48, level: 5, key: "facts" }),
  /** The same for one of the `laterFactVariables`, also in its condition. */
  usesLaterFacts: computed(onlyTrue, { number: 49, level: 6, key: "envoy.address, nodename, family or major" }),
  /** Its template or condition is of edition 2, or may get a value above `textBytes`. */
  usesLaterValues: computed(onlyTrue, { number: 56, level: 6, key: "edition 2 or a value above 4 KiB" }),
};

export type Ensure = "present" | "absent";

/** The encoding has "absent" as 0, while the schema of YAML lists "present" first. */
const presence: Value<Ensure> = {
  codec: choice(["absent", "present"]).codec,
  form: choice(["present", "absent"]).form,
};
export const ensure = withDefault(presence, "present", { number: 2, about: "Whether it should be there." });

/** The variables of a crate, a line and a machine together. */
export const variablesMax: number = 2 * resourceLimits.variables + envoyVariables.length;
export const perVariable = list(text(), variablesMax).codec;

/** The secret variables that the resource uses: `{{ name }}` in a crate, their values in a catalog. */
export const secrets = computed(perVariable, { number: 7, level: 4, merge: "union" });

export const twoFieldsText = "Owner and group are two fields: `owner: root` and `group: root`.";

/** A user or a group, by name or by number. */
export const account = nonEmpty({ pattern: /^[^:]*$/u, message: twoFieldsText });
