/** The output of `vigosim faults`: every step and fault with its parameters, from the schema that editors use too. */
import { z } from "zod";
import { faultForms, isEverydayFault, type Fault } from "../scenario/fault-forms.ts";
import { dryRun, when } from "../scenario/steps/step.ts";
import { stepForms, subjectOfStep } from "../scenario/steps.ts";
import { isLinkFault } from "../scenario/link-faults.ts";
import { append } from "../../src/core/kernel/collections.ts";

/** One step or fault. */
export interface FormText {
  readonly kind: string;
  /** The heading under which it is listed. */
  readonly subject: string;
  readonly about: string;
  readonly fields: readonly FieldText[];
}

export interface FieldText {
  readonly name: string;
  readonly isOptional: boolean;
  readonly about: string;
  /** The allowed words, when there is a list of them. */
  readonly words: readonly string[];
  /** The default; undefined without one. */
  readonly preset: string | undefined;
}

/** Steps, then faults, in the order in which they are written down. */
export function formTexts(): { readonly steps: readonly FormText[]; readonly faults: readonly FormText[] } {
  return {
    steps: stepForms.map((form) => formText(form.shape.do.value, subjectOfStep(form.shape.do.value), form)),
    faults: faultForms.map((form) => formText(form.shape.fault.value, subjectOfFault(form.shape.fault.value), form)),
  };
}

export const formKinds = {
  steps: stepForms.map(({ shape }): string => shape.do.value),
  faults: faultForms.map(({ shape }): string => shape.fault.value),
};

const stepsHeading = "Steps {at: 5s, do: ..., id: a name, for expectations to ask for its answer}";
const faultsHeading = "Faults {at: 5s, fault: ...}; most that name one bolt also take a list";

function subjectOfFault(fault: Fault["fault"]): string {
  if (isLinkFault({ fault }) || fault === "heal") return "the network";
  if (isEverydayFault({ fault })) return "an ordinary day in a fleet or a cloud";
  if (/^(?:agent|resource|lost)-/u.test(fault)) return "agents and their machines";
  if (/disk|image|^copy-|^wipe$/u.test(fault)) return "disks";
  if (fault.startsWith("clock-")) return "clocks";
  if (/address|tls|certificate|^move$/u.test(fault)) return "addresses and certificates";
  return /^(?:flood|clone|thief|capture|replay|noise)$/u.test(fault) ? "clones and attackers" : "processes";
}

/** In the order in which the subjects first occur. */
function bySubject(forms: readonly FormText[]): [subject: string, forms: FormText[]][] {
  const groups = new Map<string, FormText[]>();
  for (const form of forms) append(groups, form.subject, form);
  return [...groups];
}

/** The names alone. */
export function formsOverview(): string {
  const { steps, faults } = formTexts();
  const names = (forms: readonly FormText[]): string =>
    bySubject(forms)
      .map(([subject, some]) => {
        const list = wrappedList(some.map(({ kind }, at) => (at === 0 ? `${subject.toUpperCase()}: ${kind}` : kind)));
        return list.replaceAll("\n", "\n  ");
      })
      .join("\n");
  return `${stepsHeading}
${names(steps)}

${faultsHeading}
${names(faults)}

What they do, and their parameters: vigosim faults partition publish, or vigosim faults --all
`;
}

/** Words with commas between them, in indented lines of about 100 columns. */
export function wrappedList(words: readonly string[]): string {
  return words
    .join(", ")
    .replaceAll(/(.{1,98})(?: |$)/gu, "  $1\n")
    .trimEnd();
}

/** Explains the chosen steps and faults, or all if none is chosen. */
export function formsText(chosen: readonly string[] = []): string {
  const { steps, faults } = formTexts();
  const section = (forms: readonly FormText[], ...heading: string[]): string[] => {
    const lines =
      chosen.length === 0
        ? bySubject(forms).flatMap(([subject, some]) => ["", `# ${subject}`, ...some.flatMap(linesOf)])
        : forms.filter(({ kind }) => chosen.includes(kind)).flatMap(linesOf);
    return lines.length === 0 ? [] : [...heading, ...lines, ""];
  };
  return [
    ...section(
      steps,
      stepsHeading,
      `  Every step takes dry_run. ${dryRun.description ?? ""}\n  Every step takes when. ${when.description ?? ""}`,
    ),
    ...section(faults, faultsHeading),
    "Times are 200ms, 5s, 10m; a share is 20%; a range 1ms..20ms. More: docs/simulator/scenarios.md\n",
  ].join("\n");
}

function linesOf({ kind, about, fields }: FormText): string[] {
  return [`  ${kind}: ${about}`, ...fields.map((field) => `      ${fieldLine(field)}`)];
}

function fieldLine({ name, isOptional, about, words, preset }: FieldText): string {
  const choice = words.length === 0 ? "" : ` One of: ${words.join(", ")}.`;
  const unless = preset === undefined ? "" : ` Unless given: ${preset}.`;
  return `${name}${isOptional ? " (optional)" : ""}: ${about}${choice}${unless}`;
}

interface JsonSchema {
  readonly description?: string;
  readonly enum?: readonly unknown[];
  readonly const?: unknown;
  readonly default?: unknown;
  readonly properties?: Readonly<Record<string, JsonSchema>>;
  readonly required?: readonly string[];
}

/** All forms have these, and the headings show them. */
const shared: ReadonlySet<string> = new Set(["at", "id", "when", "dry_run", "do", "fault"]);

function formText(kind: string, subject: string, form: z.ZodType): FormText {
  const schema = z.toJSONSchema(form, { io: "input" }) as JsonSchema;
  const required = new Set(schema.required);
  const fields = Object.entries(schema.properties ?? {})
    .filter(([name]) => !shared.has(name))
    .map(([name, field]): FieldText => {
      const words = (field.enum ?? (field.const === undefined ? [] : [field.const])).map(String);
      const preset = typeof field.default === "string" ? field.default : JSON.stringify(field.default);
      return { name, isOptional: !required.has(name), about: field.description ?? "", words, preset };
    });
  return { kind, subject, about: schema.description ?? "", fields };
}
