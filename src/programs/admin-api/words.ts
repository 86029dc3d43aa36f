/** Shared by the tables of verbs: the type of a verb, and fields of several inputs. */
import { z } from "zod";
import { envoyNaming } from "../../core/fleet-model/record.ts";
import type { Role } from "../../core/protocol/access.ts";
import { parseBoltId, parseRowId } from "../../core/kernel/id.ts";

export const dryRun = z.boolean().default(false).describe("Shows what would happen, and changes nothing.");
export const bolt = z.string().min(1).max(253).describe("A bolt: its name, its key, or the beginning of either.");
/** A bolt that may be left out. */
export const target = bolt.nullable().default(null);
export const envoy = z.string().min(1).max(253).describe(`An envoy: ${envoyNaming}.`);
export const rowId = z
  .string()
  .transform((text, context) => orIssue(parseRowId(text), "A row id has 64 hex digits.", context));
export const key = z
  .string()
  .transform((text, context) => orIssue(parseBoltId(text), "A key has 64 hex digits.", context));
export const hex = (bytes: number): z.ZodString =>
  z.string().regex(new RegExp(`^[0-9a-f]{${bytes * 2}}$`, "u"), `This has ${bytes * 2} hex digits.`);
export const cut = z
  .array(rowId)
  .max(64)
  .nullable()
  .default(null)
  .describe("Last rows of it that still count; null: all held.");

function orIssue<T>(value: T | undefined, message: string, context: z.RefinementCtx): T {
  if (value !== undefined) return value;
  context.addIssue({ code: "custom", message });
  return z.NEVER;
}

/** Filters and sort keys of envoys; runs use the first. */
export const envoyWords = {
  status: ["no-data", "converged", "degraded", "failed"],
  drift: ["none", "changed", "diverged"],
  reachability: ["online", "offline"],
  sort: ["hostname", "status", "drift", "reachability", "policy", "last-run"],
} as const;

export interface Verb {
  readonly method: "GET" | "POST";
  /** Below /api/v1; parts in braces are taken from the input. */
  readonly path: string;
  /** What a caller needs for it, dry runs included (AC-1). */
  readonly role: Role;
  /** Fields of the input whose values stay out of the journal (JO-2). */
  readonly secretInputs?: readonly string[];
  readonly about: string;
  /** The largest body, where that is more than usual. */
  readonly bodyBytes?: number;
}
