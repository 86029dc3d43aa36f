/**
 * What all schemas of answers share. These schemas describe the JSON that users' scripts read, so they are written
 * apart from the types of the core, whose names may change. Files with schemas load zod: vigocli and the pages import
 * them with `import type` only.
 */
import { z } from "zod";
import type { RefusalCode } from "../../core/kernel/refusal.ts";

type DeepReadonly<Value> = { readonly [Key in keyof Value]: DeepReadonly<Value[Key]> };

/** The type of the JSON that a schema describes. */
export type Json<Schema extends z.ZodType> = DeepReadonly<z.output<Schema>>;

export const strings = z.array(z.string());

/** Any text in JSON, because another release may send codes that this one does not know. */
const refusalCode = z.string() as z.ZodType<RefusalCode>;

export const refusalSchema = z
  .object({
    code: refusalCode,
    message: z.string().describe("One sentence."),
    value: z.string().exactOptional().describe("What was not right."),
    next: z.string().exactOptional().describe("What to do next."),
    retryAfterS: z.number().exactOptional().describe("Seconds to wait before asking again, where waiting helps."),
    details: strings.exactOptional().describe("Further lines, where one sentence cannot name all that is wrong."),
  })
  .meta({ id: "Refusal" });
export type RefusalJson = Json<typeof refusalSchema>;
