/** Where the built vigocli begins: runs main.ts, which .ci/bundle.mjs has joined into one script (CL-34). */
import { CachedScript } from "../../adapters/os/cached-script.ts";

const load = process.getBuiltinModule("node:module").createRequire(import.meta.url);
const script = new CachedScript(load.resolve("./program.cjs"));
process.once("exit", (code) => code === 0 && script.save());
(script.run() as (require: NodeJS.Require) => void)(load);
