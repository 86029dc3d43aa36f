/** Joins the compiler's declarations of the library into one file, which needs no other file and no package. */
import { execFile } from "node:child_process";
import { mkdirSync, readFileSync, writeFileSync } from "node:fs";
import { dirname, join } from "node:path";
import { promisify } from "node:util";
import { buildDir, runDir, type Part } from "./part.ts";

const folder = "sim/library";
const files = ["main", "surface", "gen/schemas"];

/** The types of `scenarios` become `any` where fast-check is not installed, and all others still compile. */
const ofFastCheck = 'import type * as FastCheck from "fast-check";\n';
const excuse = "// @ts-ignore: only those who call `scenarios` need fast-check.\n";

export const declarations: Part = {
  async build() {
    const inputs = files.map((file) => `${folder}/${file}.ts`);
    // These files name all their types, so the compiler needs to read no others.
    const alone = ["--ignoreConfig", "--noCheck", "--noResolve", "--isolatedDeclarations"];
    const emitting = ["--declaration", "--emitDeclarationOnly", "--rootDir", ".", "--outDir", buildDir];
    const compiler = "node_modules/typescript-native/bin/tsc";
    await promisify(execFile)(process.execPath, [compiler, ...alone, ...emitting, ...inputs]).catch(
      ({ stdout, message }: { stdout: string; message: string }) => Promise.reject(new Error(stdout || message)),
    );
    const output = join(runDir, folder, "main.d.ts");
    mkdirSync(dirname(output), { recursive: true });
    writeFileSync(output, joinDeclarations());
    return { inputs, outputs: [output] };
  },
};

/** Throws when the declarations import a type from elsewhere, which would make it a part of the promise. */
function joinDeclarations(): string {
  const paths = files.map((file) => join(buildDir, folder, `${file}.d.ts`));
  const texts = paths.map((path) =>
    readFileSync(path, "utf8").replaceAll(/^import .* from "(.*)\.[jt]s";\n/gmu, (line, from: string) =>
      paths.includes(join(dirname(path), `${from}.d.ts`)) ? "" : line,
    ),
  );
  // An own module that is imported only for its effect gives no type.
  const joined = texts
    .join("\n")
    .replace(ofFastCheck, "")
    .replaceAll(/^import "\.\/.*";\n/gmu, "");
  const foreign = /^import .*|\bimport\(".*?"\)|^\/\/\/ <reference .*/mu.exec(joined);
  if (foreign !== null) throw new Error(`The types of ${folder}/main.ts must stand alone, and have ${foreign[0]}`);
  return `${excuse}${ofFastCheck}${joined}`;
}
