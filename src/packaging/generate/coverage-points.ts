/**
 * Lists the coverage points of the core (src/core/kernel/coverage.ts), so that a campaign knows those that it never
 * reached.
 */
import { readdirSync, readFileSync } from "node:fs";
import { join } from "node:path";

export const coveragePointsFile = "sim/campaign/gen/coverage-points.ts";

export function coveragePointsSource(): string {
  const files = readdirSync("src/core", { recursive: true, encoding: "utf8" }).filter((path) => path.endsWith(".ts"));
  const names = files.flatMap((path) =>
    Array.from(
      readFileSync(join("src/core", path), "utf8").matchAll(/(?<![.#\w])cover\(\s*("[^"]+")/gu),
      ([, name]) => name,
    ),
  );
  return [
    "/** The coverage points of the core. `npm run generate` writes this file. */",
    "export const coveragePoints: readonly string[] = [",
    ...[...new Set(names)].sort().map((name) => `  ${name},`),
    "];\n",
  ].join("\n");
}
