/**
 * Reads stacks/rollout.vgo, the plan by which a version reaches machines in waves, and refuses a plan that cannot work.
 * Only a server knows whether a plan fits the fleet; `fitWarnings` turns its findings into warnings with file and line.
 */
import { z } from "zod";
import { toMs } from "../../core/kernel/time.ts";
import { matches, parsePattern, type Pattern } from "../../core/pattern/glob.ts";
import { isHostname } from "../../core/pattern/hostname.ts";
import { shareText } from "../../core/pattern/overlap.ts";
import {
  defaultPlan,
  planFault,
  planLimits,
  wholeShare,
  type Plan,
  type Tolerance,
  type WaveMachines,
} from "../../core/policy/plan.ts";
import { spanText, type PlanFit } from "../../core/policy/plan-review.ts";
import type { PolicyLine } from "../../core/policy/policy.ts";
import { duration, percent } from "../yaml/amounts.ts";
import { warningText, type Path, type Problem } from "../yaml/problem.ts";
import { readYaml, type YamlFile } from "../yaml/read-yaml.ts";
import { pattern } from "../config/pattern-type.ts";

const bake = duration({ max: "30d" });
const kinds = ["canaries", "match", "share", "rest"] as const;

const longWave = z.strictObject({
  canaries: z
    .int()
    .min(1)
    .max(planLimits.canaries)
    .optional()
    .describe("So many for each crate or value that changes."),
  match: z
    .union([pattern(), z.array(pattern()).min(1).max(planLimits.patterns)])
    .optional()
    .describe("The machines whose hostnames match one of these patterns."),
  share: percent().optional().describe("This share of all machines, earlier shares included."),
  rest: z.literal(true).optional().describe("All others."),
  bake: bake.optional().describe("In place of the bake of the plan."),
});
type LongWave = z.output<typeof longWave>;

export const rolloutFile = z.strictObject({
  waves: z
    .array(z.union([z.literal("rest"), longWave]))
    .min(1)
    .max(planLimits.waves)
    .optional()
    .describe("A machine goes with the first wave that takes it. Unless given: canaries, 10%, 50%, the rest."),
  bake: bake.optional().describe("How long each machine has to stay healthy; at least two check-ins."),
  tolerate: z
    .union([z.int().min(0).max(1_000_000), percent().transform((share) => ({ share }))])
    .optional()
    .describe("How many machines of a wave may fail without a halt: a number, or a share such as 2%."),
  budgets: z
    .boolean()
    .optional()
    .describe("Whether reboots and passing failures leave the rollout running; true unless tolerate is given."),
  guard: duration({ min: "5s", max: "1d" })
    .optional()
    .describe("How long a machine may reach no bolt before it takes the version back; 10m unless given."),
});
export type RolloutFile = z.output<typeof rolloutFile>;

/** The JSON Schema of rollout.vgo, for editors. */
export function rolloutJsonSchema(): object {
  return { ...z.toJSONSchema(rolloutFile, { io: "input" }), title: "rollout.vgo of Vigo Spanner" };
}

/** The text of a plan, and its name in problems. */
export interface PlanFile {
  readonly file: string;
  readonly text: string;
}

export interface PlanRead {
  /** Undefined if there are problems. */
  readonly plan?: Plan;
  readonly problems: readonly Problem[];
  readonly warnings: readonly Problem[];
}

const limits = { characters: 262_144, depth: 6, nodes: 10_000 };

export function readPlan({ file, text }: PlanFile): PlanRead {
  const read = readYaml(text, { file, schema: rolloutFile, limits });
  if (!read.ok) return { problems: read.problems, warnings: [] };
  const plan = planOf(read.value);
  const misshapen = shapeProblems(read);
  const problems = misshapen.length > 0 ? misshapen : [...faultProblems(read, plan), ...repeatProblems(read)];
  return problems.length > 0 ? { problems, warnings: [] } : { plan, problems, warnings: warningsOf(read, plan) };
}

/** The plan that a file says; `planFault` may still find fault with it. */
export function planOf({ waves, bake: bakeUs, tolerate, budgets, guard }: RolloutFile): Plan {
  const written = waves?.map(longForm).map((wave) => ({
    machines: machinesOf(wave),
    bakeMs: wave.bake === undefined ? null : Math.ceil(toMs(wave.bake)),
  }));
  return {
    waves: written ?? defaultPlan.waves,
    bakeMs: bakeUs === undefined ? 0 : Math.ceil(toMs(bakeUs)),
    tolerate: { ...toleranceOf(tolerate), ...((budgets ?? tolerate === undefined) && { hasBudgets: true }) },
    ...(guard !== undefined && { guardMs: Math.ceil(toMs(guard)) }),
  };
}

function longForm(wave: LongWave | "rest"): LongWave {
  return wave === "rest" ? { rest: true } : wave;
}

/** A share of 100% and the pattern `*` leave no machine, as `rest` does. */
function machinesOf({ canaries, match, share }: LongWave): WaveMachines {
  if (canaries !== undefined) return { type: "canaries", count: canaries };
  const patterns = [match ?? []].flat();
  if (patterns.length > 0 && !patterns.includes("*")) return { type: "match", patterns };
  const basisPoints = Math.round((share ?? 1) * wholeShare);
  return basisPoints < wholeShare ? { type: "share", basisPoints } : { type: "rest" };
}

function toleranceOf(tolerate: RolloutFile["tolerate"] = 0): Tolerance {
  if (typeof tolerate === "number") return { unit: "machines", amount: tolerate };
  const amount = Math.round(tolerate.share * wholeShare);
  return { unit: amount === 0 ? "machines" : "basisPoints", amount };
}

function shapeProblems({ value, problemAt }: YamlFile<RolloutFile>): Problem[] {
  return (value.waves ?? []).map(longForm).flatMap((wave, at) => {
    const [first, second] = kinds.filter((kind) => wave[kind] !== undefined);
    const allowed = "canaries: NUMBER, match: PATTERNS, share: PERCENT, or rest";
    if (first === undefined) return problemAt(["waves", at], { message: "This wave names no machines.", allowed });
    const message = `A wave takes its machines in one way, and this one has ${first} too; make two waves of it.`;
    return second === undefined ? [] : problemAt(["waves", at, second], { message });
  });
}

function faultProblems({ value, problemAt }: YamlFile<RolloutFile>, plan: Plan): Problem[] {
  const fault = planFault(plan);
  if (fault === null) return [];
  // The schema has checked all that is not about a wave, except for the end of the list.
  const last = plan.waves.length - 1;
  if (fault.wave === null)
    return [
      problemAt(["waves", last], { message: "The other machines would never get it: end with the wave `rest`." }),
    ];
  const wave = longForm(value.waves?.[fault.wave] ?? "rest");
  const key = kinds.filter((kind) => kind !== "rest" && wave[kind] !== undefined);
  const message = `${fault.why.charAt(0).toUpperCase()}${fault.why.slice(1)}.`;
  return [problemAt(["waves", fault.wave, ...key], { message })];
}

function repeatProblems({ value, problemAt }: YamlFile<RolloutFile>): Problem[] {
  const all = patternsIn(value);
  const first = new Map(all.toReversed().map((one) => [one.text, one]));
  const message = "This pattern stands here twice, and a machine goes with the first wave that takes it.";
  return all.flatMap((one) => (first.get(one.text) === one ? [] : problemAt(one.path, { message, value: one.text })));
}

function patternsIn({ waves = [] }: RolloutFile): { readonly text: string; readonly path: Path }[] {
  return waves.map(longForm).flatMap(({ match = [] }, at) => {
    if (typeof match === "string") return [{ text: match, path: ["waves", at, "match"] }];
    return match.map((text, place) => ({ text, path: ["waves", at, "match", place] }));
  });
}

/** Warns of plans that are valid but protect no machine. */
function warningsOf({ problemAt }: YamlFile<RolloutFile>, { waves, tolerate }: Plan): Problem[] {
  const warnings: Problem[] = [];
  if (waves.length === 1)
    warnings.push(problemAt(["waves", 0], { message: "All machines are in one wave; put `canaries: 1` before it." }));
  if (tolerate.unit === "basisPoints" && tolerate.amount === wholeShare)
    warnings.push(problemAt(["tolerate"], { message: "With this share, only a canary can halt the rollout." }));
  return warnings;
}

/** Warns of bakes that are shorter than two check-ins, and of patterns that take no machine. */
export function fitWarnings({ file, text }: PlanFile, fit: PlanFit, interval = "checkin.interval"): Problem[] {
  const read = readYaml(text, { file, schema: rolloutFile, limits });
  if (!read.ok) return [];
  const { value, problemAt } = read;
  const leastMs = 2 * fit.checkinMs;
  const bakes = [
    ...(value.waves ?? []).map((wave, at) => ({ us: longForm(wave).bake, path: ["waves", at, "bake"] })),
    { us: value.bake, path: ["bake"] },
  ];
  const tooShort = `This bake is shorter than two check-ins (${interval}), so ${spanText(leastMs)} is used.`;
  const idle = "This pattern takes no machine: none matches it, or an earlier pattern takes them all.";
  const unmatched = new Set(fit.idlePatterns);
  return [
    ...patternsIn(value).flatMap((one) =>
      unmatched.has(one.text) ? problemAt(one.path, { message: idle, value: one.text }) : [],
    ),
    ...bakes.flatMap(({ us, path }) =>
      us !== undefined && toMs(us) < leastMs ? problemAt(path, { message: tooShort }) : [],
    ),
  ];
}

/** What reading a folder has left for the answer to its publish. */
export interface FolderWarnings {
  readonly warnings?: readonly string[] | undefined;
  readonly planFile?: PlanFile | undefined;
}

/** The answer to a publish, with the warnings about its folder if there are any. */
export function withWarnings<Answer extends { readonly planFit?: PlanFit; readonly warnings?: readonly string[] }>(
  answer: Answer,
  { warnings: found = [], planFile }: FolderWarnings,
): Answer {
  const { planFit } = answer;
  const misfits = planFile === undefined || planFit === undefined ? [] : fitWarnings(planFile, planFit);
  const warnings = [...found, ...misfits.map(warningText)];
  return warnings.length === 0 ? answer : { ...answer, warnings };
}

/** The most pairs of a plan's pattern and a line that are compared. */
const pairsMax = 200_000;

/** Without a server: the patterns of a plan that have no hostname in common with any line of the policy. */
export function patternsBesideLines({ waves }: Plan, lines: readonly PolicyLine[]): string[] {
  const texts = waves.flatMap(({ machines }) => (machines.type === "match" ? machines.patterns : []));
  if (texts.length * lines.length > pairsMax) return [];
  const parsed = (text: string): Pattern[] => {
    const one = parsePattern(text);
    return one.ok ? [one.value] : [];
  };
  const ofLines = lines.map(({ match }) => (isHostname(match) ? match : parsed(match)));
  const meetsLine = (own: Pattern): boolean =>
    ofLines.some((line) => (typeof line === "string" ? matches(own, line) : line.some((one) => shareText(own, one))));
  return texts.filter((text) => !parsed(text).some(meetsLine));
}
