/** Checks the output of programs with `-o json` against the published schemas (CL-17). */
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { expect } from "vitest";
import { z } from "zod";
import type { AgentStatus } from "../../src/programs/agent/status.ts";

type JsonSchema = z.core.JSONSchema.JSONSchema;

const folder = join(import.meta.dirname, "..", "..", "docs", "schemas");
const published = JSON.parse(readFileSync(join(folder, "vigocli.schema.json"), "utf8")) as {
  readonly $defs: Readonly<Record<string, JsonSchema>>;
};
const schemas = new Map<string, z.ZodType>();

/** The commands that have a schema, and `error`. The capitalized definitions are parts that those share. */
export const schemaNames: readonly string[] = Object.keys(published.$defs).filter((name) => /^[a-z]/u.test(name));

/** Looks at the output of one command line, if it is one JSON document; words before the command are options. */
export function expectPublished(
  args: readonly string[],
  { out, err }: { readonly out: string; readonly err: string },
): void {
  const form = args.findIndex((word) => word === "-o" || word === "--output");
  if (form < 0 || args[form + 1] !== "json") return;
  const line = ` ${args.join(" ")} `;
  const at = (name: string): number => line.indexOf(` ${name} `);
  // The value of an option may be the name of another command.
  const [verb] = schemaNames.filter((name) => at(name) >= 0).sort((a, b) => at(a) - at(b));
  if (out !== "" && verb !== undefined) expectSchema(verb, out);
  // Remarks may come before a refusal.
  const refusal = err.slice(Math.max(0, err.indexOf("{\n")));
  if (refusal.startsWith('{\n  "error"')) expectSchema("error", refusal);
}

function expectSchema(name: string, text: string): void {
  const schema = schemas.get(name) ?? z.fromJSONSchema({ $defs: published.$defs, $ref: `#/$defs/${name}` });
  schemas.set(name, schema);
  const { error } = schema.safeParse(JSON.parse(text));
  expect(error === undefined ? "" : `${name}: ${z.prettifyError(error)}\n${text}`).toBe("");
}

const agentStatus = z.fromJSONSchema(JSON.parse(readFileSync(join(folder, "vigo.schema.json"), "utf8")) as JsonSchema);

/** Reads what `vigo status -o json` printed, if it is as the schema says (CL-17). */
export function readAgentStatus(text: string): AgentStatus {
  const { error, data } = agentStatus.safeParse(JSON.parse(text));
  expect(error === undefined ? "" : z.prettifyError(error)).toBe("");
  return data as AgentStatus;
}
