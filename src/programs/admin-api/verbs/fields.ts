/** Fields that the inputs and outputs of several features share. */
import { z } from "zod";
import { sourceJson, sourceSchema, type SourceJson } from "../../../adapters/status/envoy-json.ts";
import { envoyNaming } from "../../../core/fleet-model/record.ts";
import { parseBoltId, parseRowId } from "../../../core/kernel/id.ts";
import type { EnvoySource } from "../../../core/protocol/envoys.ts";
import { unheardReasons } from "../../../core/protocol/confirmation.ts";

/** A field of an input that is null when it is left out. */
export function maybe<Field extends z.ZodType>(field: Field): z.ZodDefault<z.ZodNullable<Field>> {
  return field.nullable().default(null);
}

/** So many bytes as hex. */
export function hex(bytes: number): z.ZodString {
  return z.string().regex(new RegExp(`^[0-9a-f]{${bytes * 2}}$`, "u"), `This has ${bytes * 2} hex digits.`);
}

export const noInput = z.strictObject({});
export const dryRun = z.boolean().default(false).describe("Shows what would happen, and changes nothing.");
export const bolt = z.string().min(1).max(253).describe("A bolt: its name, its key, or the beginning of either.");
export const envoy = z.string().min(1).max(253).describe(`An envoy: ${envoyNaming}.`);
/** Milliseconds since 1970, in a query. */
export const moment = z.coerce.number().int().min(0);
export const cursor = maybe(z.string().max(40_000)).describe("`next` of the page before.");
export const rowId = z
  .string()
  .transform((text, context) => orIssue(parseRowId(text), "A row id has 64 hex digits.", context));
export const key = z
  .string()
  .transform((text, context) => orIssue(parseBoltId(text), "A key has 64 hex digits.", context));
export const cut = maybe(z.array(rowId).max(64)).describe("The bolt's last rows that still count; null: all known.");

function orIssue<T>(value: T | undefined, message: string, context: z.RefinementCtx): T {
  if (value !== undefined) return value;
  context.addIssue({ code: "custom", message });
  return z.NEVER;
}

/** The end of the answer to an order that writes a row of the roster. */
export const writtenRow = {
  row: z.string().nullable().describe("The id of the row that was written; null if none was, as in a dry run."),
  dryRun: z.boolean(),
};

export const unheardBolts = z.array(
  z
    .object({
      bolt: z.string(),
      name: z.string(),
      why: z.enum(unheardReasons).describe("`clock`: it has the freeze or hold, which by its clock is over."),
      detail: z.string().exactOptional().describe("What it has said, or the file that it lacks."),
      machines: z.number().exactOptional().describe("For a rollback or an abort: how many machines it has."),
    })
    .meta({ id: "UnheardBolt", description: "A member that has not confirmed an order." }),
);

export const unconfirmed = unheardBolts
  .exactOptional()
  .describe("The order is in force, but not safe: these members have not stored it. Left out if it is confirmed.");

/** One of several bolts that were asked. */
export const askedBolt = {
  bolt: z.string(),
  name: z.string(),
  missing: z.string().nullable().describe("Why there is no answer from it; null if there is one."),
};

export const createdBy = z
  .string()
  .nullable()
  .exactOptional()
  .describe("The name that ordered it; null if the journal of its bolt does not say, or that bolt does not answer.");

/** What an answer about several bolts is based on. */
export const sources = {
  complete: z.boolean().describe("Nothing is missing, and nothing is older than was asked for."),
  bolts: z.array(sourceSchema),
};

/** An answer of the core with its sources as JSON has them, where `version` is named `stand`. */
export function withSources<Answer extends { readonly bolts: readonly EnvoySource[] }>(
  answer: Answer,
): Omit<Answer, "bolts"> & { readonly bolts: readonly SourceJson[] } {
  return { ...answer, bolts: answer.bolts.map(sourceJson) };
}
