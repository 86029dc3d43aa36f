#!/usr/bin/env node
/** The agent. */
import { run } from "./run.mjs";

await run("src/programs/agent/main.js", ["vigo"]);
