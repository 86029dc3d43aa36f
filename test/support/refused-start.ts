/** Starts of a real vigosrv that end with a refusal. */
import { rmSync } from "node:fs";
import { eventually, type TrialServer } from "../../src/programs/trial/trial.ts";
import { waitTimeoutMs } from "./timeouts.ts";

interface RefusedStart {
  readonly code: number | string;
  /** All that it wrote. */
  readonly log: string;
  /** The same without the lines of JSON. */
  readonly err: string;
}

/** Starts it with an empty log. Waits for its end and for the refusal, which may reach the log later. */
export async function refusedStart(server: TrialServer, args: readonly string[] = []): Promise<RefusedStart> {
  rmSync(server.logFile, { force: true });
  server.start(args);
  await eventually(
    () => Promise.resolve(server.exitCode !== null && /^[A-Z_]+: .*\n/mu.test(server.log())),
    waitTimeoutMs,
    () => `it did not end with a refusal:\n${server.log()}`,
  );
  const log = server.log();
  const said = log.split("\n").filter((line) => !line.startsWith("{"));
  return { code: server.exitCode ?? "", log, err: said.join("\n") };
}
