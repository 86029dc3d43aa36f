/** Lists the marks of the core (src/core/kernel/mark.ts), so that a campaign knows those that it never reached. */
import { readdirSync, readFileSync } from "node:fs";
import { join } from "node:path";

export const marksFile = "sim/campaign/gen/marks.ts";

export function marksSource(): string {
  const files = readdirSync("src/core", { recursive: true, encoding: "utf8" }).filter((path) => path.endsWith(".ts"));
  const names = files.flatMap((path) =>
    Array.from(
      readFileSync(join("src/core", path), "utf8").matchAll(/(?<![.#\w])mark\(\s*("[^"]+")/gu),
      ([, name]) => name,
    ),
  );
  return [
    "/** The marks of the core. `npm run generate` writes this file. */",
    "export const marks: readonly string[] = [",
    ...[...new Set(names)].sort().map((name) => `  ${name},`),
    "];\n",
  ].join("\n");
}
