/** Keeps a JUnit report true while its job runs: until the job has ended by itself, the file has a failed case. */
import { statSync } from "node:fs";
import { writePieces } from "../host/out-file.ts";
import { junitText, type JunitSuites } from "./junit.ts";
import { nextSaveMs } from "./save-times.ts";
import { stoppedBy } from "./signals.ts";

export class JunitFile {
  readonly #path: string;
  readonly #soFar: () => JunitSuites;
  #saveAtMs = 0;
  readonly #save = (): void => {
    const beganMs = performance.now();
    saveUnfinished(this.#path, this.#soFar());
    this.#saveAtMs = nextSaveMs(beganMs);
  };

  /** Replaces the report of an earlier job at once. */
  constructor(path: string, soFar: () => JunitSuites) {
    this.#path = path;
    this.#soFar = soFar;
    process.prependOnceListener("exit", this.#save);
    this.#save();
  }

  saveIfDue(): void {
    if (performance.now() >= this.#saveAtMs) this.#save();
  }

  /** Returns why the file was not written, or null. */
  finish(): string | null {
    process.off("exit", this.#save);
    const signal = stoppedBy();
    const report = signal === null ? this.#soFar() : unfinished(this.#soFar(), `The job was stopped by ${signal}.`);
    return writePieces(this.#path, [junitText(report)]);
  }
}

/** Writes the report that stays if the job never comes to its end. A pipe gets none: it could not be replaced. */
export function saveUnfinished(path: string, soFar: JunitSuites = { name: "vigosim", suites: [] }): void {
  if (statSync(path, { throwIfNoEntry: false })?.isFile() === false) return;
  writePieces(path, [junitText(unfinished(soFar, "The job was killed or broke down before its end."))]);
}

function unfinished(report: JunitSuites, message: string): JunitSuites {
  const failure = { message, text: `${message} Runs are missing from this report; the job's log may say more.` };
  const cases = [{ classname: "vigosim", name: "all runs are played", failure }];
  return { ...report, suites: [...report.suites, { name: "the job", cases }] };
}
