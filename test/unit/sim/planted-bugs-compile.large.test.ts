/**
 * A planted bug that names something which is gone would crash, or do nothing, and then count as found or missed for the
 * wrong reason. The bundler checks no types, so the compiler is asked here.
 */
import { readdirSync } from "node:fs";
import { join, relative } from "node:path";
import ts from "typescript";
import { expect, test } from "vitest";
import { readCatalog, type Mutant } from "../../../sim/mutants/catalog.ts";
import { problemText } from "../../../src/adapters/yaml/problem.ts";
import { longTest } from "../../support/timeouts.ts";

const root = join(import.meta.dirname, "..", "..", "..");
const catalogs = ["sim/mutants", "test/support"].flatMap((folder) =>
  readdirSync(join(root, folder)).flatMap((name) => (name.endsWith(".yaml") ? join(root, folder, name) : [])),
);

/** The compiler's complaints, each with the name of its bug. Bugs in different files are compiled together. */
function complaintsAbout(mutants: readonly Mutant[]): string[] {
  const { config } = ts.readConfigFile(join(root, "tsconfig.base.json"), (path) => ts.sys.readFile(path)) as {
    config: object;
  };
  const { options } = ts.parseJsonConfigFileContent({ ...config, files: ["package.json"] }, ts.sys, root);
  const settings = { ...options, composite: false, declaration: false, emitDeclarationOnly: false, types: ["node"] };
  const host = ts.createCompilerHost({ ...settings, noEmit: true });
  const unchanged = new Map<string, ts.SourceFile | undefined>();
  const found: string[] = [];
  for (let left = mutants; left.length > 0;) {
    const planted = new Map<string, Mutant>();
    left = left.filter((mutant) => {
      const isInTheWay = [...mutant.sources.keys()].some((path) => planted.has(path));
      if (!isInTheWay) for (const path of mutant.sources.keys()) planted.set(path, mutant);
      return isInTheWay;
    });
    const getSourceFile: ts.CompilerHost["getSourceFile"] = (path, language) => {
      const text = planted.get(path)?.sources.get(path);
      if (text !== undefined) return ts.createSourceFile(path, text, language);
      if (!unchanged.has(path)) unchanged.set(path, host.getSourceFile(path, language));
      return unchanged.get(path);
    };
    const program = ts.createProgram([...planted.keys()], settings, { ...host, getSourceFile });
    for (const [path, { name }] of planted) {
      const file = program.getSourceFile(path);
      for (const { messageText } of [
        ...program.getSyntacticDiagnostics(file),
        ...program.getSemanticDiagnostics(file),
      ]) {
        found.push(`${name} in ${relative(root, path)}: ${ts.flattenDiagnosticMessageText(messageText, " ")}`);
      }
    }
  }
  return found;
}

test("every planted bug of every catalog applies to its source, and compiles", longTest, () => {
  const read = catalogs.map((file) => readCatalog(file, root));
  expect(read.flatMap(({ problems }) => problems.map((problem) => problemText(problem)))).toEqual([]);
  const mutants = read.flatMap((one) => one.mutants);
  expect(mutants.length).toBeGreaterThan(400);
  expect(complaintsAbout(mutants)).toEqual([]);
});

test.for([
  ["a name that is gone", "countOf(bytes)", /Cannot find name 'countOf'/u],
  ["a field that is gone", "bytes / transferLimits.bytesPerS", /Property 'bytesPerS' does not exist/u],
  ["a call that has changed", "clampTimeout()", /Expected 1 arguments/u],
] as const)("the compiler objects to a bug with %s", ([, text, said]) => {
  const edit = {
    bug: "A bug.",
    in: "src/core/kernel/transfer.ts",
    replace: "(1_000 * bytes) / transferLimits.leastBytesPerS",
    with: text,
  };
  const { mutants } = readCatalog("bugs.yaml", root, JSON.stringify({ area: { stale: edit } }));
  expect(complaintsAbout(mutants)).toEqual([expect.stringMatching(said)]);
});
