/**
 * Ends this process with its exit code once its output is written. Otherwise a pending attempt to connect to an address
 * that drops packets would keep the process alive for two minutes, although nobody waits for the outcome.
 */
export function endProcess(): void {
  // A failed write emits its error only after its callback, so setImmediate lets the error handlers run first.
  process.stdout.write("", () => process.stderr.write("", () => setImmediate(() => process.exit())));
}
