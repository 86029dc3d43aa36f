/** vigocli: runs the program on this process. */
import "../../adapters/crypto/install-sha256.ts";
import { exitOnClosedOutput } from "../../adapters/terminal/closed-output.ts";
import { runCli } from "./program.ts";
import { processHost } from "./host.ts";

exitOnClosedOutput();
// The built vigocli is a script, so it cannot use `await` at its top level. The exit code is 1 until the command has
// finished, in case the process ends while the promise is still pending.
process.exitCode = 1;
void runCli(process.argv.slice(2), processHost).then((code) => (process.exitCode = code));
