/** Lists the packages that were joined into the programs, with their terms, which must go wherever their code goes. */
import { readdirSync, readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";

interface Manifest {
  readonly license?: string;
  readonly repository?: string | { readonly url: string };
}

/** Writes LIBRARIES and LICENSES into .build/run. `inputs` are all joined files, relative to `root`. */
export function writeLibraries(root: string, inputs: readonly string[]): void {
  const found = inputs.flatMap((path) => /^(.*node_modules\/(?:@[^/]+\/)?[^/]+)\//u.exec(path)?.[1] ?? []);
  const folders = [...new Set(found)].sort();
  const terms = folders.flatMap((folder) => termsOf(root, folder));
  writeFileSync(join(root, ".build", "run", "LIBRARIES"), folders.join("\n"));
  writeFileSync(join(root, ".build", "run", "LICENSES"), terms.join(`\n${"-".repeat(80)}\n\n`));
}

function termsOf(root: string, folder: string): string[] {
  const read = (name: string): string => readFileSync(join(root, folder, name), "utf8");
  const names = readdirSync(join(root, folder)).filter((name) => /^(licen[cs]e|notice|copying)/iu.test(name));
  if (names.length > 0) return names.map((name) => `${folder}/${name}\n\n${read(name).trim()}\n`);
  const { license = "none", repository = "" } = JSON.parse(read("package.json")) as Manifest;
  const where = typeof repository === "string" ? repository : repository.url;
  return [`${folder}/package.json\n\nThis package has no file of terms. It declares: ${license}\n${where}\n`];
}
