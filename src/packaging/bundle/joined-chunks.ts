/**
 * Joins the chunks of a split build into one script, in which each is a function. V8 compiles and caches only the
 * chunks that a run imports. Without chunks, each start would create every function of the whole program.
 */
import { basename } from "node:path";
import type { Plugin } from "esbuild";

const loader = `const loaded = new Map();
function load(name) {
  if (!name.startsWith("./")) return require(name);
  if (!loaded.has(name)) {
    loaded.set(name, { exports: {} });
    chunks[name](loaded.get(name), load);
  }
  return loaded.get(name).exports;
}
load("./main.js");`;

/** For a build of main.ts that is not written yet. Its only output becomes `outfile`, between `head` and `foot`. */
export function joinedChunks(outfile: string, head: string, foot: string): Plugin {
  return {
    name: "joined-chunks",
    setup(plugin) {
      plugin.onEnd(async (result) => {
        const { errors, outputFiles = [], metafile } = result;
        if (errors.length > 0 || metafile === undefined) return;
        const chunks = outputFiles.map(async ({ path, text }) => {
          const { code } = await plugin.esbuild.transform(text, {
            format: "cjs",
            supported: { "dynamic-import": false },
          });
          return `"./${basename(path)}"(module, require) {\n${code}}`;
        });
        const text = `${head}\nconst chunks = {\n${(await Promise.all(chunks)).join(",\n")}};\n${loader}\n${foot}\n`;
        result.outputFiles = [{ path: outfile, text, contents: Buffer.from(text), hash: "" }];
        metafile.outputs = { [outfile]: { bytes: text.length, inputs: {}, imports: [], exports: [] } };
      });
    },
  };
}
