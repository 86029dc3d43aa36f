/** The log of a run for people: steps, faults, answers and notes of bolts, each with its event. */

/** One line of the log. Texts may contain data from the network. */
export interface LogEntry {
  readonly atUs: number;
  readonly event: number;
  readonly type: "step" | "fault" | "answer" | "refusal" | "note" | "process";
  /** The bolt concerned; empty for the whole spanner. */
  readonly bolt: string;
  readonly text: string;
}

/** Later entries are dropped. */
const entriesMax = 50_000;

export class EventLog {
  readonly #entries: LogEntry[] = [];

  add(entry: LogEntry): void {
    if (this.#entries.length < entriesMax) this.#entries.push(entry);
  }

  /** In chronological order. */
  entries(): readonly LogEntry[] {
    return this.#entries;
  }
}
