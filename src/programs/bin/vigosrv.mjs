#!/usr/bin/env -S node --max-old-space-size=8192
/** The server. */
import { run } from "./run.mjs";

await run("src/programs/server/main.js", ["vigosrv"]);
