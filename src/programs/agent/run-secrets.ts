/** What a run must not tell: the secrets of its catalog, and the lines of files that hold or held one (SC-4, SC-5). */
import { escapeUnsafe } from "../../core/kernel/text.ts";
import type { Resource } from "../../core/policy/resource.ts";
import { maskOf, secretsOf } from "../../core/policy/secrets.ts";
import { pathOf } from "../../core/policy/subject.ts";
import { RunNotes } from "./run-notes.ts";

export class RunSecrets {
  readonly hide: (text: string) => string;
  readonly #notes: RunNotes<{ readonly path: string }> | null;
  readonly #paths: Set<string>;

  constructor(catalog: readonly Resource[], stateFolder: string | null) {
    const users = catalog.filter((resource) => secretsOf(resource).length > 0);
    this.hide = maskOf([...new Set(users.flatMap(secretsOf))].flatMap(spellingsOf));
    this.#notes =
      stateFolder === null ? null : new RunNotes(stateFolder, "secret-files", ({ path }) => typeof path === "string");
    const earlier = this.#notes?.entries.map(({ path }) => path) ?? [];
    this.#paths = new Set([...earlier, ...users.flatMap((resource) => pathOf(resource) ?? [])]);
  }

  /** Whether the file of this resource may hold a secret, of this policy or of an earlier one. */
  areInFileOf(resource: Resource): boolean {
    return this.#paths.has(pathOf(resource) ?? "");
  }

  /** The machine is as this resource says. */
  onApplied(resource: Resource): void {
    if (this.#paths.size === 0 || resource.kind !== "file" || secretsOf(resource).length > 0) return;
    this.#paths.delete(pathOf(resource) ?? "");
  }

  save(): void {
    this.#notes?.save([...this.#paths].map((path) => ({ path })));
  }
}

/** As programs are apt to print it. */
function spellingsOf(value: string): readonly string[] {
  const base64 = Buffer.from(value).toString("base64");
  return [value, escapeUnsafe(value), JSON.stringify(value).slice(1, -1), encodeURIComponent(value), base64];
}
