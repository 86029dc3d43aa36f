/**
 * Where the built vigo begins: sets V8 up for a program that is short or idle, then runs main.ts, which .ci/bundle.mjs
 * has joined into one script.
 */
import "./require-node.ts";
import { createRequire } from "node:module";
import { CachedScript } from "../../adapters/os/cached-script.ts";
import { tuneEngine } from "./engine.ts";

const load = createRequire(import.meta.url);
tuneEngine();
const script = new CachedScript(load.resolve("./program.cjs"));
// By the end of a run all that runs need is compiled. Other commands leave the disk alone.
if (process.argv[2] === "run" && !process.argv.some((word) => ["--dry-run", "--help", "-h"].includes(word))) {
  process.once("exit", (code) => code === 0 && script.save());
}
(script.run() as (require: NodeJS.Require) => void)(load);
