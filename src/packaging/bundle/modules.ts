/**
 * Each source as a JavaScript module of its own, at the same path below .build. Tests and the scripts of package.json
 * load these. Oxc strips the types, because esbuild cannot turn an import of `./x.ts` into one of `./x.js`.
 */
import { copyFileSync, existsSync, mkdirSync, readFileSync, writeFileSync } from "node:fs";
import { basename, dirname, join, relative } from "node:path";
import { buildDir, type Part } from "./part.ts";

const reads = /\.(ts|html|css|svg|proto|py)$/u;

export const modules: Part = {
  reads,
  async build(sources, isChanged) {
    const inputs = sources.filter((path) => reads.test(path));
    const { transformSync } = await import("rolldown/utils");
    const typescript = { onlyRemoveTypeImports: true, rewriteImportExtensions: true };
    for (const path of inputs) {
      const [target, mapFile] = outputsOf(path);
      if (!isChanged(path) && outputsOf(path).every((output) => existsSync(output))) continue;
      mkdirSync(dirname(target), { recursive: true });
      if (mapFile === undefined) {
        copyFileSync(path, target);
        continue;
      }
      const options = { tsconfig: false, sourcemap: true, target: "node26", typescript };
      const { code, map, errors } = transformSync(path, readFileSync(path, "utf8"), options);
      if (errors.length > 0) throw new Error(errors.map(({ message }) => message).join("\n"));
      writeFileSync(target, `${code}//# sourceMappingURL=${basename(mapFile)}\n`);
      const origin = { sources: [relative(dirname(target), path)], sourcesContent: undefined };
      writeFileSync(mapFile, JSON.stringify({ ...map, ...origin }));
    }
    return { inputs, outputs: inputs.flatMap((path) => [...outputsOf(path)]) };
  },
};

function outputsOf(source: string): [copy: string] | [code: string, map: string] {
  const target = join(buildDir, source.replace(/\.ts$/u, ".js"));
  return source.endsWith(".ts") ? [target, `${target}.map`] : [target];
}
