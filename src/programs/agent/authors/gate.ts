/** The gate for signed policies (core/agent/authors-gate.ts) on the two copies of the authors in a state directory. */
import { Refused } from "../../../adapters/os/refused.ts";
import { Gate, type SavedAuthors } from "../../../core/agent/authors-gate.ts";
import type { Refusal } from "../../../core/kernel/refusal.ts";
import { refusalLine } from "../resources/resource-refusal.ts";
import { isSavedWhole, loadAuthors, saveAuthors } from "./saved.ts";

export class AuthorsGate extends Gate {
  readonly #folder: string;

  constructor(stateFolder: string) {
    super(loadAuthors(stateFolder), { save: (saved) => whyUnsaved(stateFolder, saved), lineOf: refusalLine });
    this.#folder = stateFolder;
  }

  /** Rewrites the two copies on the disk if one is damaged or differs. Throws `Refused` with the codes of storage. */
  repair(): void {
    const saved = this.sound();
    if (saved !== null && !isSavedWhole(this.#folder)) saveAuthors(this.#folder, saved);
  }
}

function whyUnsaved(folder: string, saved: SavedAuthors): Refusal | null {
  try {
    saveAuthors(folder, saved);
    return null;
  } catch (caught) {
    if (caught instanceof Refused) return caught.refusal;
    throw caught;
  }
}
