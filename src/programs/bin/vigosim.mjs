#!/usr/bin/env node
/** The simulator. */
import { run } from "./run.mjs";

// These commands start other programs.
const needsAll = ["real", "bench", "import", "compare"].includes(process.argv[2]);

await run("sim/main.js", needsAll ? undefined : [process.argv[2] === "playground" ? "playground" : "vigosim"]);
