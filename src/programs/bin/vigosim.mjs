#!/usr/bin/env node
/** The simulator. */
import { run } from "./run.mjs";

const command = process.argv[2];
// These commands start the other programs.
const needsAll = ["real", "bench", "import"].includes(command);

await run("sim/main.js", needsAll ? undefined : [["playground", "compare"].includes(command) ? command : "vigosim"]);
