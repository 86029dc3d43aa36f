/** Has scenarios played in the worker, one at a time. Only the outcome of the latest one is reported. */
import { signal } from "@preact/signals";
import { playElsewhere, type Outcome, type Preview, type WorkerMessage } from "../protocol.ts";

/** How long an outdated run may go on. A new worker takes about as long to start. */
const graceMs = 700;

interface Job {
  readonly text: string;
  readonly report: (news: Preview | Outcome) => void;
}

export class Runner {
  /** How far the run is, in percent; null while there is none. */
  readonly progress = signal<number | null>(null);
  readonly #scriptUrl: string;
  #worker: Worker | null = null;
  #running: Job | null = null;
  #waiting: Job | null = null;
  #graceTimer: number | undefined;

  constructor(script: string) {
    this.#scriptUrl = URL.createObjectURL(new Blob([script], { type: "text/javascript" }));
  }

  play(text: string, report: Job["report"]): void {
    this.#waiting = { text, report };
    if (this.#running === null) this.#next();
    else this.#graceTimer ??= window.setTimeout(() => this.#replaceWorker(), graceMs);
  }

  /** Ends the run whatever it is doing. It gets no outcome. */
  stop(): void {
    this.#waiting = null;
    this.#replaceWorker();
  }

  #replaceWorker(): void {
    this.#worker?.terminate();
    this.#worker = null;
    this.#next();
  }

  #next(): void {
    clearTimeout(this.#graceTimer);
    this.#graceTimer = undefined;
    this.#running = this.#waiting;
    this.#waiting = null;
    this.progress.value = this.#running === null ? null : 0;
    if (this.#running !== null) (this.#worker ??= this.#createWorker()).postMessage(this.#running.text);
  }

  #createWorker(): Worker {
    const worker = new Worker(this.#scriptUrl);
    const finish = (outcome: Outcome, isBroken: boolean): void => {
      const job = this.#waiting === null ? this.#running : null;
      if (isBroken) this.#replaceWorker();
      else this.#next();
      job?.report(outcome);
    };
    worker.addEventListener("message", ({ data }: MessageEvent<WorkerMessage>) => {
      if (worker !== this.#worker) return;
      if (typeof data === "number") this.progress.value = data;
      else if (data.type !== "preview") finish(data, false);
      else if (this.#waiting === null) this.#running?.report(data);
    });
    worker.addEventListener("error", (event) => {
      if (worker !== this.#worker) return;
      const message = `The simulator failed in this browser: ${event.message || "its worker did not start"}.`;
      finish({ type: "refused", refusal: { code: "INTERNAL", message, next: playElsewhere } }, true);
    });
    return worker;
  }
}
