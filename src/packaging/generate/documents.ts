/** The generated documents: JSON Schemas for editors and scripts, and the pages of the reference. */
import { scenarioJsonSchema } from "../../../sim/scenario/grammar.ts";
import { serverJsonSchema } from "../../adapters/config/schema.ts";
import { crateJsonSchema, envoysJsonSchema } from "../../adapters/config/stacks-schema.ts";
import { referencePages } from "./reference.ts";

const script = (name: string): Promise<unknown> => import(new URL(`../../../.ci/${name}.mjs`, import.meta.url).href);
const { vigocliJsonSchema, vigoJsonSchema } = (await script("type-schema")) as Record<
  "vigocliJsonSchema" | "vigoJsonSchema",
  () => object
>;

/** Their texts, by their paths in the checkout. */
export function documents(): Map<string, string> {
  const schemas = {
    server: serverJsonSchema(),
    configcrate: crateJsonSchema(),
    envoys: envoysJsonSchema(),
    scenario: scenarioJsonSchema(),
    vigocli: vigocliJsonSchema(),
    vigo: vigoJsonSchema(),
  };
  const files = new Map<string, string>();
  for (const [name, schema] of Object.entries(schemas)) {
    files.set(`docs/schemas/${name}.schema.json`, `${JSON.stringify(schema, null, 2)}\n`);
  }
  for (const [name, text] of Object.entries(referencePages())) files.set(`docs/reference/${name}`, text);
  return files;
}
