/** One side of `vigosim compare`: reads a run from stdin, and writes its events no faster than they are read. */
import { readFileSync, writeFileSync } from "node:fs";
import { deserialize } from "node:v8";
import { lineProbe } from "../report/event-lines.ts";
import { play } from "../play/play.ts";

const [scenario, options] = deserialize(readFileSync(0)) as Parameters<typeof play>;
play(scenario, { ...options, probeOf: (run) => lineProbe(run, (line) => writeFileSync(1, `${line}\n`)) });
