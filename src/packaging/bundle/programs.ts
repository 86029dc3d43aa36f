/**
 * Bundles the compiler's output and the packages it needs into a few files under .build/run, with esbuild. Without
 * that, Node takes longer to find and read hundreds of files than to do what most commands ask. Each entry point has
 * the same path under .build/run as under .build. Code that several of them need goes into shared chunks, and a dynamic
 * import is still loaded on demand.
 */
import { cpSync, existsSync, readFileSync, writeFileSync } from "node:fs";
import { readFile } from "node:fs/promises";
import { join, relative } from "node:path";
import { build, type BuildOptions, type Plugin } from "esbuild";

/** Where processes and threads begin. */
export const programs: readonly string[] = [
  "sim/main.js",
  "src/programs/server/main.js",
  "src/programs/trial/main.js",
  "src/programs/vigolicense/main.js",
  "src/programs/server/stacks-worker.js",
  "src/adapters/sqlite/worker.js",
  "sim/cli/play-worker.js",
  "sim/cli/rehearse-worker.js",
  "sim/cli/campaign-worker.js",
  "sim/cli/compare-process.js",
  "sim/cli/nightly/main.js",
  "sim/real/bench/main.js",
  "sim/real/bench/part-process.js",
  "sim/real/bench/bare-server.js",
  "sim/real/bench/herd-process.js",
  "sim/real/testbed/main.js",
  "sim/real/testbed/preload.js",
];

/** The programs that have to start quickly, vigo and vigocli. Each is bundled alone, by `scriptBuilds`. */
export const scriptFolders: readonly string[] = ["src/programs/agent", "src/programs/cli"];

/** Where `vigo-spanner/sim` begins. */
const library = "sim/library/main.js";

/** Packages with native code, which cannot be bundled. */
export const apart: readonly string[] = ["@photostructure/sqlite"];

/** Put before each ES module: bundled CommonJS packages still call `require` for Node's built-in modules. */
const banner = `import { createRequire as requireFrom } from "node:module";
const require = requireFrom(import.meta.url);`;

/** Resolves with the files that were joined, relative to `root`. Rejects when an imported file is not there. */
export async function joinPrograms(root: string): Promise<string[]> {
  const buildDir = join(root, ".build");
  const outdir = join(buildDir, "run");
  const entryPoints = programs.map((path) => join(buildDir, path)).filter((path) => existsSync(path));
  const common = {
    absWorkingDir: root,
    bundle: true,
    platform: "node",
    target: "node20",
    logLevel: "error",
  } as const;
  const together: BuildOptions = {
    entryPoints,
    outbase: buildDir,
    outdir,
    chunkNames: "shared/[hash]",
    splitting: true,
    format: "esm",
    external: [...apart],
    banner: { js: banner },
    plugins: [keepPlaces(buildDir)],
  };
  const scripts = scriptFolders.flatMap((folder) => scriptBuilds(buildDir, outdir, folder));
  scripts.push(...servedLauncherBuilds(buildDir, outdir));
  const builds = [together, ...scripts, ...libraryBuilds(buildDir, outdir), ...viewerBuilds(root, outdir)].map(
    (options) => build({ ...common, ...options, metafile: true }),
  );
  const built = await Promise.all(builds);
  for (const folder of scriptFolders) keepToAscii(join(outdir, folder, "program.cjs"));
  copySwitch(root, outdir);
  return built.flatMap(({ metafile }) => Object.keys(metafile.inputs));
}

/**
 * The two builds for a program of `scriptFolders`. The program becomes a single script, program.cjs, because Node 20
 * can cache the compiled code of scripts but not of ES modules. It shares no chunks, so it loads only what it uses. The
 * script is one function, which takes `require` and the launcher's URL. The launcher becomes main.js, and calls it.
 */
function scriptBuilds(buildDir: string, outdir: string, folder: string): BuildOptions[] {
  const from = join(buildDir, folder);
  const to = join(outdir, folder);
  if (!existsSync(from)) return [];
  const script: BuildOptions = {
    format: "cjs",
    banner: { js: '(function (require, launcherUrl) {"use strict";' },
    footer: { js: "})" },
    supported: { "dynamic-import": false },
    logOverride: { "empty-import-meta": "error" },
    define: { "import.meta.url": "launcherUrl" },
    plugins: [keepPlaces(buildDir)],
  };
  return [
    { entryPoints: [join(from, "launcher.js")], outfile: join(to, "main.js"), format: "esm" },
    { entryPoints: [join(from, "main.js")], outfile: join(to, "program.cjs"), ...script },
  ];
}

/** The launcher of the agent that servers hand out. As CommonJS it spares each start Node's loader of ES modules. */
function servedLauncherBuilds(buildDir: string, outdir: string): BuildOptions[] {
  const entry = join(buildDir, "src/programs/agent/launcher.js");
  const outfile = join(outdir, "src/programs/agent/launcher.cjs");
  if (!existsSync(entry)) return [];
  return [{ entryPoints: [entry], outfile, format: "cjs", define: { "import.meta.url": "__filename" } }];
}

/** The library is one file that shares no chunk, so that it can load a changed copy of itself. */
function libraryBuilds(buildDir: string, outdir: string): BuildOptions[] {
  const entry = join(buildDir, library);
  if (!existsSync(entry)) return [];
  const plugins = [keepPlaces(buildDir), privateZod];
  return [{ entryPoints: [entry], outfile: join(outdir, library), format: "esm", banner: { js: banner }, plugins }];
}

/** All copies of zod in a process share settings and schemas through `globalThis`. This keeps ours from its user's. */
const privateZod: Plugin = {
  name: "private-zod",
  setup(plugin) {
    plugin.onLoad({ filter: /[\\/]zod[\\/]v4[\\/]core[\\/](core|registries)\.js$/ }, async ({ path }) => {
      return { contents: `const globalThis = {};\n${await readFile(path, "utf8")}` };
    });
  },
};

/** The script that vigosim puts into each report. */
function viewerBuilds(root: string, outdir: string): BuildOptions[] {
  const entry = join(root, "sim/report/viewer/main.tsx");
  const outfile = join(outdir, "sim/report/viewer.js");
  if (!existsSync(entry)) return [];
  return [{ entryPoints: [entry], outfile, platform: "browser", target: "es2022", format: "iife", minify: true }];
}

/** The network switch of `vigosim real` is written in Python, so its files are only copied. */
function copySwitch(root: string, outdir: string): void {
  const from = join(root, "sim/real/network");
  const to = join(outdir, "sim/real/network");
  if (existsSync(from)) cpSync(from, to, { recursive: true, filter: (path) => path === from || path.endsWith(".py") });
}

/**
 * Escapes all characters beyond ASCII, which esbuild leaves in comments and regular expressions. A single one can make
 * Node keep the whole script at two bytes a character.
 */
function keepToAscii(path: string): void {
  if (!existsSync(path)) return;
  const escaped = (character: string): string => `\\u${character.charCodeAt(0).toString(16).padStart(4, "0")}`;
  writeFileSync(path, readFileSync(path, "utf8").replace(/[\u0080-\uffff]/g, escaped));
}

/** With a namespace import esbuild sees which parts of zod are used, and drops zod's messages in fifty languages. */
function withZodNamespace(text: string): string {
  return text.replace('import { z } from "zod"', 'import * as z from "zod"');
}

/**
 * Bundling moves code into other files, which breaks paths that are relative to `import.meta.url`. This plugin rewrites
 * that URL in each source to the path that the source would have under .build/run if it were not bundled.
 */
function keepPlaces(buildDir: string): Plugin {
  return {
    name: "keep-places",
    setup(plugin) {
      plugin.onLoad({ filter: /[\\/]\.build[\\/](src|sim|transports)[\\/].*\.js$/ }, async ({ path }) => {
        const text = withZodNamespace(await readFile(path, "utf8"));
        const place = JSON.stringify(`$1${relative(buildDir, path)}`);
        return { contents: text.replaceAll("import.meta.url", `import.meta.url.replace(/(.*\\/run\\/).*/, ${place})`) };
      });
    },
  };
}
