/** The generated documents: JSON Schemas for editors and scripts, and the pages of the reference. */
import { scenarioJsonSchema } from "../../../sim/scenario/grammar.ts";
import { serverJsonSchema } from "../../adapters/config/schema.ts";
import { rolloutJsonSchema } from "../../adapters/compiler/rollout.ts";
import { crateJsonSchema, envoysJsonSchema } from "../../adapters/compiler/schema.ts";
import { vigocliSchemaText, vigoSchemaText } from "./output-schemas.ts";
import { referencePages } from "./reference.ts";

/** Their texts, by their paths in the checkout. */
export function documents(): Map<string, string> {
  const schemas = {
    server: serverJsonSchema(),
    configcrate: crateJsonSchema(),
    envoys: envoysJsonSchema(),
    rollout: rolloutJsonSchema(),
    scenario: scenarioJsonSchema(),
  };
  const files = new Map([
    ["docs/schemas/vigocli.schema.json", vigocliSchemaText(process.cwd())],
    ["docs/schemas/vigo.schema.json", vigoSchemaText(process.cwd())],
  ]);
  for (const [name, schema] of Object.entries(schemas)) {
    files.set(`docs/schemas/${name}.schema.json`, `${JSON.stringify(schema, null, 2)}\n`);
  }
  for (const [name, text] of Object.entries(referencePages())) files.set(`docs/reference/${name}`, text);
  return files;
}
