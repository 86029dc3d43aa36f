/** Builds a program from the sources of a checkout with a bug planted. No file is written (MU-2). */
import { readFileSync } from "node:fs";
import { createRequire } from "node:module";
import { join, relative } from "node:path";
import type * as Esbuild from "esbuild";
import type { Mutant } from "./catalog.ts";
import { withCountedLoops } from "./counted-loops.ts";
import { compilerOf, watchName } from "./syntax.ts";

/** The sources without a bug, with counted loops, by absolute path. They are the same in the build of every mutant. */
const counted = new Map<string, string>();

/** The text of a CommonJS script that begins at `entry`. Rejects when the mutant does not compile. */
export function buildMutant(root: string, entry: string, { sources }: Pick<Mutant, "sources">): Promise<string> {
  return bundle(root, entry, (path) => sources.get(path));
}

/** As `buildMutant`, with loops that the watch can end. */
export function buildWatched(root: string, entry: string, { sources }: Pick<Mutant, "sources">): Promise<string> {
  const ts = compilerOf(root);
  return bundle(root, entry, (path) => {
    const file = relative(root, path);
    const changed = sources.get(path);
    if (changed !== undefined) return withCountedLoops(ts, file, changed);
    if (!counted.has(path)) counted.set(path, withCountedLoops(ts, file, readFileSync(path, "utf8")));
    return counted.get(path);
  });
}

async function bundle(root: string, entry: string, textOf: (path: string) => string | undefined): Promise<string> {
  const watchImport = `import { watch as ${watchName} } from ${JSON.stringify(join(root, "sim/mutants/watch.ts"))};`;
  // esbuild starts a native program that lies beside its own files, so it cannot be bundled into vigosim.
  const { build } = createRequire(join(root, "package.json"))("esbuild") as typeof Esbuild;
  const plant: Esbuild.Plugin = {
    name: "plant",
    setup: (bundler) =>
      bundler.onLoad({ filter: /\.ts$/ }, ({ path }) => {
        const text = textOf(path);
        if (text === undefined) return undefined;
        return { contents: text.includes(watchName) ? watchImport + text : text, loader: "ts" };
      }),
  };
  const { outputFiles } = await build({
    absWorkingDir: root,
    entryPoints: [entry],
    bundle: true,
    platform: "node",
    target: "node26",
    banner: { js: '"use strict";' },
    write: false,
    logLevel: "silent",
    plugins: [plant],
  });
  return outputFiles.map(({ text }) => text).join("");
}
