/** Most tests play scenarios, so each worker tunes V8 as vigosim does. */
import { tuneEngine } from "../../sim/cli/engine-flags.ts";

tuneEngine();
