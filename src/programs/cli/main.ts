/** vigocli: runs the program on this process. */
import { exitOnClosedOutput } from "../../adapters/terminal/closed-output.ts";
import { runCli } from "./program.ts";
import { processHost } from "./host.ts";

exitOnClosedOutput();
// The built vigocli is a script, which cannot wait at its top level. A command that never ends has not succeeded.
process.exitCode = 1;
void runCli(process.argv.slice(2), processHost).then((code) => (process.exitCode = code));
