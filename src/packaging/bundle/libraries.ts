/** Lists the packages that were joined into the programs, with their terms, which must go wherever their code goes. */
import { readdirSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { replaceFile, runDir } from "./part.ts";

interface Manifest {
  readonly license?: string;
  readonly repository?: string | { readonly url: string };
}

/** The folders of the packages that these files belong to. */
export function packagesIn(files: readonly string[]): string[] {
  return [...new Set(files.flatMap((path) => /^(.*node_modules\/(?:@[^/]+\/)?[^/]+)\//u.exec(path)?.[1] ?? []))];
}

/** Writes LIBRARIES and LICENSES into .build/run. */
export function writeLibraries(packages: readonly string[]): void {
  const folders = [...new Set(packages)].sort();
  const terms = folders.flatMap((folder) => termsOf(folder));
  replaceFile(join(runDir, "LIBRARIES"), folders.join("\n"));
  replaceFile(join(runDir, "LICENSES"), terms.join(`\n${"-".repeat(80)}\n\n`));
}

/** The terms of the package in this folder of the checkout, one text for each file. */
export function termsOf(folder: string, checkout = "."): string[] {
  const read = (name: string): string => readFileSync(join(checkout, folder, name), "utf8");
  const names = readdirSync(join(checkout, folder)).filter((name) => /^(licen[cs]e|notice|copying)/iu.test(name));
  if (names.length > 0) return names.map((name) => `${folder}/${name}\n\n${read(name).trim()}\n`);
  const { license = "none", repository = "" } = JSON.parse(read("package.json")) as Manifest;
  const where = typeof repository === "string" ? repository : repository.url;
  return [`${folder}/package.json\n\nThis package has no file of terms. It declares: ${license}\n${where}\n`];
}
