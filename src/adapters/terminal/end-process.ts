/**
 * Ends this process with its exit code once its output is written. An attempt to connect to an address that swallows
 * packets would keep it for two minutes, although nobody waits for the outcome.
 */
export function endProcess(): void {
  // The error of a write is emitted after its callback.
  process.stdout.write("", () => process.stderr.write("", () => setImmediate(() => process.exit())));
}
