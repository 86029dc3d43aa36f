#!/usr/bin/env node
/** The operators' command line. */
import { run } from "./run.mjs";

await run("src/programs/cli/main.js", ["vigocli"]);
