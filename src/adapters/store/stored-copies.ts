/**
 * A standby's copies of databases in memory, for tests and the simulated disk. Tests compare `SqliteCopies` with it.
 */
import { assertNever } from "../../core/kernel/assert.ts";
import type { BoltId } from "../../core/kernel/id.ts";
import type { CopyOperation, CopyOutcome } from "../../core/protocol/durable.ts";
import { StoredState } from "./stored-state.ts";

const done: CopyOutcome = { type: "done", bytes: 0 };
const absent: CopyOutcome = { type: "failed", why: "it is not there" };

export class StoredCopies {
  readonly whole: Map<BoltId, StoredState> = new Map();
  /** The copies that `peer reseed` set aside. */
  readonly previous: Map<BoltId, StoredState> = new Map();
  isFull = false;
  readonly #seeds = new Map<BoltId, StoredState>();

  /** An independent image. */
  copy(): StoredCopies {
    const image = new StoredCopies();
    for (const [bolt, state] of this.whole) image.whole.set(bolt, state.copy());
    for (const [bolt, state] of this.previous) image.previous.set(bolt, state);
    return image;
  }

  /** The database that a bolt took back from its standby, for its next start. */
  takeRestored(self: BoltId): StoredState | undefined {
    const restored = this.whole.get(self);
    this.whole.delete(self);
    return restored;
  }

  perform(bolt: BoltId, operation: CopyOperation): CopyOutcome {
    const copy = this.whole.get(bolt);
    const seed = this.#seeds.get(bolt);
    if (this.isFull && (operation.type === "commit" || operation.type === "begin-seed"))
      return { type: "failed", why: "full" };
    switch (operation.type) {
      case "open":
        this.#seeds.delete(bolt);
        return { type: "opened", saved: copy?.saved() ?? null, bytes: 0 };
      case "close":
        return done;
      case "begin-seed":
        this.#seeds.set(bolt, new StoredState());
        return done;
      case "commit": {
        const target = operation.to === "copy" ? copy : seed;
        target?.apply(operation.writes);
        return target === undefined ? absent : done;
      }
      case "finish-seed":
        if (seed === undefined) return absent;
        seed.apply(operation.writes);
        if (operation.keepsPrevious && copy !== undefined) this.previous.set(bolt, copy);
        this.whole.set(bolt, seed);
        return this.perform(bolt, { type: "open" });
      case "load":
        return copy === undefined ? absent : { type: "loaded", page: copy.load(operation.query) };
      default:
        return assertNever(operation);
    }
  }
}
