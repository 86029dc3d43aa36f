/** The form of a rollout's progress on disk. Stored by 0.3.0: also `turnover`, which is not read. */
import type { RolesOutcome, Substitution } from "../../../protocol/rollout-roles.ts";
import type { MissingMachines, WaveCounts } from "../../../protocol/rollouts.ts";
import type { SavedProgress } from "./state.ts";
import {
  isFlag,
  isNumber,
  isText,
  listForm,
  optionalForm,
  recordForm,
  textForm,
  wordForm,
  type Form,
} from "../../../kernel/json-form.ts";

const countsForm = recordForm<WaveCounts>({
  given: isNumber,
  applied: isNumber,
  healthy: isNumber,
  failed: isNumber,
  silent: isNumber,
  off: isNumber,
  failingBefore: isNumber,
  paused: optionalForm(isNumber),
});

const rolesForm = recordForm<RolesOutcome>({
  substitutes: optionalForm(listForm(recordForm<Substitution>({ lost: textForm(), substitute: textForm() }))),
  went: optionalForm(isNumber),
  withoutFirstBoot: optionalForm(listForm(isText)),
});

const missingForm = recordForm<MissingMachines>({
  machines: isNumber,
  first: listForm(recordForm<MissingMachines["first"][number]>({ hostname: textForm(), why: textForm() })),
});

export const progressForm: Form<SavedProgress> = recordForm<SavedProgress>({
  of: textForm(),
  passed: isNumber,
  firstTried: optionalForm(isNumber),
  witnessed: listForm(textForm()),
  returned: optionalForm(listForm(textForm())),
  passedMs: listForm(isNumber),
  isHalted: isFlag,
  final: optionalForm(listForm(countsForm)),
  finalRoles: optionalForm(rolesForm),
  missing: optionalForm(missingForm),
  hasLeftovers: optionalForm(wordForm([true])),
});
