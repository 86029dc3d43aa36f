/**
 * How long a test waits for an event before it fails. VIGO_PATIENCE_S raises it, for a slow or busy machine. It is
 * shorter than the time limit of a test, so that the test can report the missing event.
 */
export const waitTimeoutMs = 1_000 * Number(process.env["VIGO_PATIENCE_S"] ?? 120);
if (!(waitTimeoutMs > 0)) throw new Error("VIGO_PATIENCE_S is a number of seconds.");

/** Options of a test that works for minutes. Each of its waits still ends after `waitTimeoutMs`. */
export const longTest = { timeout: waitTimeoutMs + 780_000 };
