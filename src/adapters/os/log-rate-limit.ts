/**
 * Limits the log lines of one kind (T43): the first few of a minute are written, and the next line counts the
 * suppressed ones. Metrics count all of them.
 */

const linesPerMinute = 10;
const minuteMs = 60_000;

interface Window {
  beganMs: number;
  lines: number;
  suppressed: number;
}

export class LogRateLimit {
  readonly #windows = new Map<string, Window>();

  /** Whether to write this line, and how many before it were suppressed. `what` comes from a fixed vocabulary. */
  take(what: string, nowMs: number): { readonly isWritten: boolean; readonly suppressed: number } {
    const window = this.#windows.get(what);
    if (window === undefined || nowMs - window.beganMs >= minuteMs) {
      this.#windows.set(what, { beganMs: nowMs, lines: 1, suppressed: 0 });
      return { isWritten: true, suppressed: window?.suppressed ?? 0 };
    }
    if (window.lines < linesPerMinute) {
      window.lines++;
      return { isWritten: true, suppressed: 0 };
    }
    window.suppressed++;
    return { isWritten: false, suppressed: 0 };
  }
}
