/**
 * What the agent remembers of accounts from run to run: the names that a directory service has answered for, and what
 * an account had before it was closed. A dry run reads them and adds none.
 */
import { RunNotes } from "../../run-notes.ts";

export interface NotesOptions {
  readonly stateFolder: string | null;
  readonly dryRun: boolean;
}

interface Answered {
  /** `user erik` or `group 20000`, in lower case. */
  readonly id: string;
  /** The sources that nsswitch.conf named when the directory answered. */
  readonly sources: readonly string[];
}

export interface Closed {
  readonly name: string;
  readonly expiry: string;
  /** Whether it was the agent that locked its password. */
  readonly isLocked: boolean;
  readonly groups: readonly string[];
}

export class AccountNotes {
  readonly #answeredFile: RunNotes<Answered> | null = null;
  readonly #closedFile: RunNotes<Closed> | null = null;
  readonly #answered: Map<string, Answered>;
  readonly #closed: Map<string, Closed>;
  readonly #dryRun: boolean;

  constructor({ stateFolder, dryRun }: NotesOptions) {
    if (stateFolder !== null) {
      this.#answeredFile = new RunNotes<Answered>(
        stateFolder,
        "directory-names",
        (one) => areTexts([one.id]) && areTexts(one.sources),
      );
      this.#closedFile = new RunNotes<Closed>(
        stateFolder,
        "closed-users",
        (one) => areTexts([one.name, one.expiry]) && areTexts(one.groups),
      );
    }
    this.#answered = new Map(this.#answeredFile?.entries.map((one) => [one.id, one]));
    this.#closed = new Map(this.#closedFile?.entries.map((one) => [one.name, one]));
    this.#dryRun = dryRun;
  }

  /** Records that a directory service knows an account. `keys` are its names and its number. */
  onAnswer(kind: string, keys: readonly string[], sources: readonly string[]): void {
    const news = keys
      .map((key) => idOf(kind, key))
      .filter((id) => this.#answered.get(id)?.sources.join() !== sources.join());
    for (const id of news) this.#answered.set(id, { id, sources });
    if (news.length > 0) this.#saveAnswered();
  }

  /** Forgets a name that has become a local account. */
  onLocal(kind: string, name: string): void {
    if (this.#answered.delete(idOf(kind, name))) this.#saveAnswered();
  }

  /** Whether a directory once knew this account. False once nsswitch.conf lacks one of the sources that it had then. */
  wasInDirectory(kind: string, key: string, sources: readonly string[]): boolean {
    return this.#answered.get(idOf(kind, key))?.sources.every((one) => sources.includes(one)) === true;
  }

  closed(name: string): Closed | undefined {
    return this.#closed.get(name);
  }

  /** Records what an account had before it was closed; null once it is open again or removed. */
  setClosed(name: string, closed: Closed | null): void {
    if (closed === null) this.#closed.delete(name);
    else this.#closed.set(name, closed);
    this.#closedFile?.save([...this.#closed.values()]);
  }

  #saveAnswered(): void {
    if (!this.#dryRun) this.#answeredFile?.save([...this.#answered.values()]);
  }
}

function idOf(kind: string, key: string): string {
  return `${kind} ${key.toLowerCase()}`;
}

function areTexts(value: unknown): boolean {
  return Array.isArray(value) && value.every((one) => typeof one === "string");
}
