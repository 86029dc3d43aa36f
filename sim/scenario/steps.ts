/** All kinds of steps that operators take in scenarios. Each is declared in one of the files in steps/. */
import { z } from "zod";
import { required } from "../../src/core/kernel/assert.ts";
import { authorSteps } from "./steps/author-steps.ts";
import { configSteps } from "./steps/config-steps.ts";
import { damageSteps } from "./steps/damage-steps.ts";
import { enrollmentSteps } from "./steps/enrollment-steps.ts";
import { fleetSteps } from "./steps/fleet-steps.ts";
import { memberSteps } from "./steps/member-steps.ts";
import type { Operator } from "./steps/operator.ts";
import { pauseSteps } from "./steps/pause-steps.ts";
import { policySteps } from "./steps/policy-steps.ts";
import { processSteps } from "./steps/process-steps.ts";
import { factSteps } from "./steps/fact-steps.ts";
import { readSteps } from "./steps/read-steps.ts";
import { removalSteps } from "./steps/removal-steps.ts";
import { repairSteps } from "./steps/repair-steps.ts";
import { rolloutSteps } from "./steps/rollout-steps.ts";
import { statusSteps } from "./steps/status-steps.ts";
import { upgradeSteps } from "./steps/upgrade-steps.ts";

const bySubject = {
  "members, invites and standbys": memberSteps,
  "enrolling machines": enrollmentSteps,
  "moving machines": fleetSteps,
  "publishing and pushing": policySteps,
  "policy folders and versions": configSteps,
  rollouts: rolloutSteps,
  "freezes and holds": pauseSteps,
  "signed policies": authorSteps,
  upgrades: upgradeSteps,
  "status and checks": statusSteps,
  "lists, runs and the audit log": readSteps,
  facts: factSteps,
  repairs: repairSteps,
  "backups and damage": damageSteps,
  removals: removalSteps,
  processes: processSteps,
};
const kinds = Object.values(bySubject).flat();
type Form = (typeof kinds)[number]["form"];

export const stepForms = kinds.map(({ form }) => form) as [Form, ...Form[]];
export const stepSchema = z.discriminatedUnion("do", stepForms);
export type Step = z.infer<typeof stepSchema>;

/**
 * A kind of step, whatever its form. `play` is a method because TypeScript then accepts a kind that takes only its own
 * form. That is safe, as `kindOf` passes each kind only the steps of its form.
 */
interface AnyKind {
  play(step: Step, operator: Operator): void;
  readonly answers?: readonly string[];
  readonly notReal?: string;
}

const kindsByVerb = new Map<Step["do"], AnyKind>(kinds.map((kind) => [kind.form.shape.do.value, kind]));

function kindOf(step: Step): AnyKind {
  return required(kindsByVerb.get(step.do), "every form of a step comes from a kind");
}

/** The heading under which a step is listed. */
export function subjectOfStep(verb: Step["do"]): string {
  return Object.entries(bySubject).find(([, some]) => some.some(({ form }) => form.shape.do.value === verb))?.[0] ?? "";
}

export const stepAnswers: readonly string[] = [...new Set(kinds.flatMap(({ answers = [] }) => answers))];

/** The answer of this step when it succeeds; empty if it has none. */
export function successOf(step: Step): string {
  return kindOf(step).answers?.[0] ?? "";
}

export function playStep(step: Step, operator: Operator): void {
  kindOf(step).play(step, operator);
}

/** Why real processes cannot play this step; undefined when they can. */
export function whyNotReal(step: Step): string | undefined {
  if (step.when !== undefined) return "Only the simulator plays when.";
  if ("off" in step && step.off !== undefined) return "Only the simulator plays off; use agent-crash.";
  if ("harm" in step && step.harm !== undefined) return "Only simulated machines suffer harm; use resource-fails.";
  if ("site" in step && step.site !== undefined)
    return "Real machines have no site. Add an idle server to bolts.also, and write beside with its name in place of site.";
  return step.dry_run === undefined ? kindOf(step).notReal : "Only the simulator plays dry_run.";
}
