#!/usr/bin/env node
/** The simulator. */
import { run } from "./run.mjs";

// These commands start the other programs.
const needsAll = ["real", "bench", "import"].includes(process.argv[2]);

await run("sim/main.js", needsAll ? undefined : [process.argv[2] === "playground" ? "playground" : "vigosim"]);
