/**
 * The signals of vigosrv. A signal during the start is neither lost nor fatal, but takes effect once the server runs.
 * A second TERM or INT ends the process at once (T54).
 */

export class Signals {
  /** Resolves at the first TERM or INT. */
  readonly stop: Promise<void>;
  #reload: (() => void) | null = null;
  #isReloadDue = false;

  constructor() {
    this.stop = new Promise((resolve) => {
      process.once("SIGTERM", resolve);
      process.once("SIGINT", resolve);
    });
    process.on("SIGHUP", () => {
      if (this.#reload === null) this.#isReloadDue = true;
      else this.#reload();
    });
  }

  /** Sets the handler of HUP; an earlier signal calls it at once. Null: signals wait for the next handler. */
  onReload(reload: (() => void) | null): void {
    this.#reload = reload;
    if (reload === null || !this.#isReloadDue) return;
    this.#isReloadDue = false;
    reload();
  }
}
