/** Builds a program from the sources of a checkout with a bug planted. No file is written (MU-2). */
import { createRequire } from "node:module";
import { join } from "node:path";
import type * as Esbuild from "esbuild";
import type { Mutant } from "./catalog.ts";

/** The text of a CommonJS script that begins at `entry`. Rejects when the mutant does not compile. */
export async function buildMutant(root: string, entry: string, { sources }: Pick<Mutant, "sources">): Promise<string> {
  // esbuild starts a native program that lies beside its own files, so it cannot be bundled into vigosim.
  const { build } = createRequire(join(root, "package.json"))("esbuild") as typeof Esbuild;
  const plant: Esbuild.Plugin = {
    name: "plant",
    setup: (bundler) =>
      bundler.onLoad({ filter: /\.ts$/ }, ({ path }) => {
        const contents = sources.get(path);
        return contents === undefined ? undefined : { contents, loader: "ts" };
      }),
  };
  const { outputFiles } = await build({
    absWorkingDir: root,
    entryPoints: [entry],
    bundle: true,
    platform: "node",
    target: "node20",
    banner: { js: '"use strict";' },
    write: false,
    logLevel: "silent",
    plugins: [plant],
  });
  return outputFiles.map(({ text }) => text).join("");
}
