/**
 * Declares one kind of step: its form in scenario files, and how it is played in the simulator and on real processes.
 */
import { z } from "zod";
import { required } from "../../../src/core/kernel/assert.ts";
import type { BoltId } from "../../../src/core/kernel/id.ts";
import { moment, name } from "../fields.ts";
import type { Operator, Simulator } from "./operator.ts";

const at = moment.describe("When, counted from the beginning.");
const id = name("A name for expectations to ask for its answer.").optional();
// The states have their own schema, which `load.ts` applies. Here it would be repeated for each kind of step.
export const when = z
  .record(z.string(), z.unknown())
  .optional()
  .describe("A state, as in expect. The step waits from its moment on until that holds.");
export const dryRun = z
  .union([z.literal(true), z.literal("first")])
  .optional()
  .describe("With true its orders are only dry runs; with first each is given after its dry run.");

type Shape = z.core.$ZodLooseShape;
type Form<Verb extends string, Fields extends Shape> = z.ZodObject<
  { at: typeof at; id: typeof id; when: typeof when; dry_run: typeof dryRun; do: z.ZodLiteral<Verb> } & Fields,
  z.core.$strict
>;

export interface StepKind<Verb extends string, Fields extends Shape> {
  /** Its descriptions are what `vigosim faults`, the reference and editors show. */
  readonly form: Form<Verb, Fields>;
  /** The words that expectations see as its answer, unless it is refused. The first one means success. */
  readonly answers?: readonly string[];
  readonly play: (step: z.output<Form<Verb, Fields>>, operator: Operator) => void;
  /** Why real processes cannot play it, if they cannot. */
  readonly notReal?: string;
}

export function stepKind<Verb extends string, Fields extends Shape>(
  verb: Verb,
  { about, fields, ...rest }: { about: string; fields: Fields } & Omit<StepKind<Verb, Fields>, "form">,
): StepKind<Verb, Fields> {
  return {
    form: z.strictObject({ at, id, when, dry_run: dryRun, do: z.literal(verb), ...fields }).describe(about),
    ...rest,
  };
}

/** Declares a kind of step that only the simulator can play, for the reason `notReal`. */
export function simulatedStep<Verb extends string, Fields extends Shape>(
  verb: Verb,
  kind: {
    about: string;
    fields: Fields;
    answers?: readonly string[];
    notReal: string;
    play: (step: z.output<Form<Verb, Fields>>, simulator: Simulator) => void;
  },
): StepKind<Verb, Fields> {
  return stepKind(verb, {
    ...kind,
    play: (step, operator) => kind.play(step, required(operator.simulator?.(), "real processes play no such step")),
  });
}

export const hosts = z.string().max(300).describe("Hostnames of agents, as a pattern.");

export const site = name("A place of their own on the network, which faults of links can name like a bolt.").optional();

/** A hostname with its number filled in. */
export function numbered(hostname: string, number: number | string): string {
  return hostname.replaceAll("{n}", String(number));
}

/** The field of most steps that says where the order is given. */
export const on = name("The bolt that gets the request.");

/** The key of a server that a step may leave out. */
export function keyOrNull(operator: Operator, server: string | undefined): BoltId | null {
  return server === undefined ? null : operator.keyOf(server);
}

/** The answer of a step whose `when` never holds. */
export const neverBegan = "never began";
/** The answers of a step that has not happened, although no bolt has refused it. */
export const undoneAnswers: readonly string[] = ["no process", "no token", "no backup", "not drained", neverBegan];
