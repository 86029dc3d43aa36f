/** The entry point of the built vigo: tunes V8, then runs main.ts, which the build has bundled into one script. */
import "./require-node.ts";
import { createRequire } from "node:module";
import { CachedScript } from "../../adapters/os/cached-script.ts";
import { tuneEngine } from "./engine.ts";

const load = createRequire(import.meta.url);
// `vigo apply` has a script of its own, with the compiler of policies, which profits from the optimizer.
const isApply = process.argv[2] === "apply";
if (!isApply) tuneEngine();
const script = new CachedScript(load.resolve(isApply ? "./apply.cjs" : "./program.cjs"));
// The compile cache is written after a real run, which has compiled all that runs need. Other commands write nothing.
if (process.argv[2] === "run" && !process.argv.some((word) => ["--dry-run", "--help", "-h"].includes(word))) {
  process.once("exit", (code) => code === 0 && script.save());
}
(script.run() as (require: NodeJS.Require) => void)(load);
