/** Folders of policies for the commands that need no server. */
import { mkdirSync, writeFileSync } from "node:fs";
import { dirname, join } from "node:path";
import { tempFolder } from "./temp-folder.ts";

/** A folder that gives every machine the crate `app` with these resources. `more` adds or replaces files. */
export function policyFolder(resources: readonly object[], more: Readonly<Record<string, string>> = {}): string {
  const folder = tempFolder();
  const files = {
    "envoys.vgo": '- {match: "*", crates: [app]}\n',
    "configcrates/app.vgo": `resources:\n${resources.map((one) => `  - ${JSON.stringify(one)}\n`).join("")}`,
    ...more,
  };
  for (const [path, text] of Object.entries(files)) {
    mkdirSync(dirname(join(folder, path)), { recursive: true });
    writeFileSync(join(folder, path), text);
  }
  return folder;
}
