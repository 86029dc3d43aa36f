/** What the programs import before they begin. */
import { readFileSync } from "node:fs";
import ts from "typescript";
import { expect, test } from "vitest";
import { parse, resolve } from "./source.ts";

/** The files and packages that are loaded with a file, without those that it imports as types or later. */
function loadedWith(path: string, loaded = new Set<string>()): ReadonlySet<string> {
  if (loaded.has(path)) return loaded;
  loaded.add(path);
  if (!path.startsWith("src/")) return loaded;
  for (const statement of parse({ path, text: readFileSync(path, "utf8") }).statements) {
    if (!ts.isImportDeclaration(statement) || !ts.isStringLiteral(statement.moduleSpecifier)) continue;
    if (statement.importClause?.phaseModifier === ts.SyntaxKind.TypeKeyword) continue;
    const { text } = statement.moduleSpecifier;
    loadedWith(text.startsWith(".") ? resolve(path, text) : text, loaded);
  }
  return loaded;
}

test("vigocli builds no schema of a verb at its start, and the pages have no zod at all", () => {
  const ofAllSchemas = ["src/adapters/status/json.ts", "src/programs/admin-api/verb.ts"];
  expect([...loadedWith("src/programs/admin-api/verbs.ts")]).toEqual(expect.arrayContaining([...ofAllSchemas, "zod"]));
  const cli = loadedWith("src/programs/cli/main.ts");
  expect(cli).toContain("src/programs/admin-api/gen/routes.ts");
  expect(ofAllSchemas.filter((file) => cli.has(file))).toEqual([]);
  expect(loadedWith("src/programs/web/main.tsx")).not.toContain("zod");
});
