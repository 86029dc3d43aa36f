/**
 * A store in memory, for tests and for servers without a disk. It keeps every promise of the port except durability.
 *
 *   open --close--> closed: every later commit fails with "stopped"
 */
import type { FilePort, StorePort } from "../../core/driver/ports.ts";
import type { LoadPage, LoadQuery, SavedState, StoreFailure, Write } from "../../core/protocol/durable.ts";
import { StoredState } from "./stored-state.ts";
import type { FileOperation, FileOutcome } from "../../core/protocol/files.ts";

export class MemoryStore implements StorePort, FilePort {
  readonly #state: StoredState;
  #isClosed = false;

  /** Begins with what was kept before, or with nothing. */
  constructor(state: StoredState = new StoredState()) {
    this.#state = state;
  }

  /** Takes the batch over at once; the outcome comes in a later microtask, in order with all others. */
  commit(writes: readonly Write[], done: (failure: StoreFailure | null) => void): void {
    const failure = this.#isClosed ? "stopped" : null;
    if (failure === null) this.#state.apply(writes);
    queueMicrotask(() => done(failure));
  }

  load(query: LoadQuery, done: (page: LoadPage) => void): void {
    const page = this.#state.load(query);
    queueMicrotask(() => done(page));
  }

  perform(operation: FileOperation, done: (outcome: FileOutcome) => void): void {
    const outcome = this.#state.files.perform(operation);
    queueMicrotask(() => done(outcome));
  }

  /** The state that a start with this store loads. */
  saved(): SavedState {
    return this.#state.saved();
  }

  /** A store that begins with what this one holds now. */
  reopened(): MemoryStore {
    return new MemoryStore(this.#state.copy());
  }

  close(): void {
    this.#isClosed = true;
  }
}
