#!/usr/bin/env node
/** Issues licenses. */
import { run } from "./run.mjs";

await run("src/programs/vigolicense/main.js", ["vigolicense"]);
