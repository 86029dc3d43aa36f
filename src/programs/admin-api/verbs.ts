/**
 * All verbs of the REST API, joined from the files of their features, and the JSON of their answers. This file builds
 * every schema: clients import it with `import type` only, and take the routes from gen/routes.ts.
 */
import type { z } from "zod";
import type { Json } from "../../adapters/status/json.ts";
import type { AdminAnswer } from "../../core/protocol/admin.ts";
import { fieldNamesOf, keepNamed, type FieldNames, type Misfit } from "./named-fields.ts";
import { refusedJson } from "./refusal-json.ts";
import { answersOf, type Verb } from "./verb.ts";
import { accessVerbs } from "./verbs/access.ts";
import { authorVerbs } from "./verbs/authors.ts";
import { databaseVerbs } from "./verbs/database.ts";
import { backupVerbs } from "./verbs/backup.ts";
import { enrollmentVerbs } from "./verbs/enrollment.ts";
import { envoyVerbs } from "./verbs/envoys.ts";
import { inventoryVerbs } from "./verbs/inventory.ts";
import { journalVerbs } from "./verbs/journal.ts";
import { licenseVerbs } from "./verbs/license.ts";
import { memberVerbs } from "./verbs/members.ts";
import { placementVerbs } from "./verbs/placement.ts";
import { policyVerbs } from "./verbs/policy.ts";
import { previewVerbs } from "./verbs/preview.ts";
import { pushVerbs } from "./verbs/push.ts";
import { recoveryVerbs } from "./verbs/recovery.ts";
import { refusedSchema, type RefusedJson } from "./verbs/refusal.ts";
import { pauseVerbs } from "./verbs/pauses.ts";
import { rolloutVerbs } from "./verbs/rollouts.ts";
import { runVerbs } from "./verbs/runs.ts";
import { standbyVerbs } from "./verbs/standby.ts";
import { statusVerbs } from "./verbs/status.ts";
import { upgradeVerbs } from "./verbs/upgrades.ts";

const declared = {
  ...statusVerbs,
  ...memberVerbs,
  ...previewVerbs,
  ...recoveryVerbs,
  ...standbyVerbs,
  ...databaseVerbs,
  ...enrollmentVerbs,
  ...envoyVerbs,
  ...inventoryVerbs,
  ...runVerbs,
  ...placementVerbs,
  ...pushVerbs,
  ...upgradeVerbs,
  ...policyVerbs,
  ...rolloutVerbs,
  ...pauseVerbs,
  ...authorVerbs,
  ...licenseVerbs,
  ...journalVerbs,
  ...accessVerbs,
  ...backupVerbs,
};
type Declared = typeof declared;

export type VerbName = keyof Declared;
/** The input of a verb as a client sends it. */
export type VerbInput<Name extends VerbName> = z.input<Declared[Name]["input"]>;
/** The answer of a verb that was not refused. */
export type VerbAnswer<Name extends VerbName> = { [One in VerbName]: Json<Declared[One]["output"]> }[Name];
/** Any answer. `refused` comes with an HTTP status above 399, everything else with 200. */
export type AnswerJson = VerbAnswer<VerbName> | RefusedJson;

type Without<Value, Field extends string> = Value extends unknown ? Omit<Value, Field> : never;

/** Why the core's answer to a verb does not fit the verb's output; `never` if it fits. */
type MisfitOf<Name extends VerbName> = Declared[Name] extends {
  request: unknown;
  json?: (answer: never) => infer Fields;
}
  ? Misfit<Without<Fields, "type">, Without<VerbAnswer<Name>, "answer">>
  : never;

/**
 * If this line does not compile, an answer of the core and the output of its verb differ, and the error names the verb
 * and the field. Add the field to the output, or take it out in the verb's `json` if it is internal.
 */
export const verbs = declared satisfies {
  readonly [Name in VerbName]: [MisfitOf<Name>] extends [never] ? Verb : MisfitOf<Name>;
};

// The cast is needed because Object.keys forgets the type of the keys.
export const verbNames = Object.keys(verbs) as readonly VerbName[];

const allVerbs: readonly Verb[] = Object.values(verbs);

/** By the kind of an answer, the names of its fields. Verbs that answer with one kind share one schema. */
const fieldNames = new Map<string, FieldNames>(
  [...allVerbs.flatMap(answersOf), refusedSchema].map((schema) => [schema.shape.answer.value, fieldNamesOf(schema)]),
);

/**
 * For the answers of the core that are renamed or reshaped on their way to JSON. By the answer's `type`: the value of
 * the field `answer` in JSON, and the verb's `json` function if it has one.
 */
const reshaped = new Map(
  allVerbs.flatMap((verb) => {
    if (!("request" in verb) || (verb.from ?? verb.json) === undefined) return [];
    return answersOf(verb).map(
      ({ shape }) => [verb.from ?? shape.answer.value, [shape.answer.value, verb.json]] as const,
    );
  }),
);

/** A core's answer in the shape of its JSON, with `answer` first. It still has to pass `onlyNamed`. */
export function unfilteredJson(answer: AdminAnswer): AnswerJson {
  const [kind, json] = reshaped.get(answer.type) ?? [answer.type];
  const fields = answer.type === "refused" ? { ...refusedJson(answer.refusal), row: answer.row } : json?.(answer);
  const { type: _, ...rest }: { readonly type?: string } = fields ?? answer;
  // The `satisfies` on `verbs` proves this cast for each verb, except for bytes, which `onlyNamed` turns into hex.
  return { answer: kind, ...rest } as AnswerJson;
}

/** An answer as it may leave the server. `onUnnamed` gets each field that was left out because no schema names it. */
export function onlyNamed(answer: AnswerJson, onUnnamed: (field: string) => void): AnswerJson {
  const names: FieldNames = fieldNames.get(answer.answer) ?? new Map([["answer", new Map()]]);
  return keepNamed(answer, names, onUnnamed) as AnswerJson;
}

/** The JSON of a core's answer. */
export function answerJson(answer: AdminAnswer, onUnnamed: (field: string) => void = () => undefined): AnswerJson {
  return onlyNamed(unfilteredJson(answer), onUnnamed);
}
