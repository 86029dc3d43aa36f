/** The forms in which a standalone server, which writes no rows, stores its versions and the acts about them. */
import type { Act, Halt, HaltedMachine, Stage } from "../roster/rollout-rows.ts";
import type { RecordedAct, Version } from "./rollout.ts";
import {
  eitherForm,
  isFlag,
  isNumber,
  isText,
  listForm,
  nullableForm,
  optionalForm,
  recordForm,
  textForm,
  wordForm,
  type Form,
} from "../kernel/json-form.ts";

const haltForm = recordForm<Halt>({
  type: wordForm(["halt"]),
  why: textForm(),
  wave: isNumber,
  machines: listForm(recordForm<HaltedMachine>({ envoy: textForm(), hostname: textForm() })),
  detail: isText,
});

const stageForm = recordForm<Stage>({
  kind: wordForm(["stage"]),
  tree: isText,
  base: nullableForm(recordForm<NonNullable<Stage["base"]>>({ version: isNumber, tree: isText })),
  canaries: listForm(textForm()),
  leftOut: listForm(isText),
  sizes: listForm(isNumber),
  halt: nullableForm(haltForm),
  frozen: optionalForm(listForm(isText)),
});

export const versionForm: Form<Version> = recordForm<Version>({
  row: nullableForm(textForm()),
  author: nullableForm(textForm()),
  version: isNumber,
  tree: isText,
  comment: isText,
  wallMs: isNumber,
  rollback: optionalForm(recordForm<NonNullable<Version["rollback"]>>({ to: isNumber, push: isFlag })),
  stage: optionalForm(stageForm),
});

type ActOf<Type> = Extract<Act, { type: Type }>;

const actForms: { readonly [Type in Act["type"]]: Form<ActOf<Type>> } = {
  halt: haltForm,
  resume: recordForm<ActOf<"resume">>({ type: wordForm(["resume"]), halts: listForm(textForm()) }),
  lapse: recordForm<ActOf<"lapse">>({ type: wordForm(["lapse"]), halt: textForm(), envoys: listForm(textForm()) }),
  skip: recordForm<ActOf<"skip">>({ type: wordForm(["skip"]), bolt: textForm() }),
  finish: recordForm<ActOf<"finish">>({ type: wordForm(["finish"]) }),
};

export const recordedActForm: Form<RecordedAct> = recordForm<RecordedAct>({
  id: textForm(),
  of: textForm(),
  author: nullableForm(textForm()),
  wallMs: isNumber,
  act: eitherForm<Act>(Object.values(actForms)),
});
