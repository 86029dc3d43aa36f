/** Most tests play scenarios, so each worker tunes V8 as vigosim does. */
import { flushCompileCache } from "node:module";
import { tuneEngine } from "../../sim/cli/engine-flags.ts";

tuneEngine();
// A worker ends by a signal, so Node would never write what it has compiled for the files before this one.
flushCompileCache();
