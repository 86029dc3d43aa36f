/**
 * Keeps out of a run's report the secrets of its catalog and of earlier ones, private keys, and the lines of files that
 * contain or once contained a secret (SC-4, SC-5, SC-10, SC-11).
 */
import { escapeUnsafe } from "../../core/kernel/text.ts";
import { fillAll } from "../../core/policy/fill.ts";
import { hidePrivateKeys, privateKeysIn } from "../../core/policy/private-keys.ts";
import { leavesContent, type Resource } from "../../core/policy/resource.ts";
import { hiddenText, maskOf, secretsOf } from "../../core/policy/secrets.ts";
import { pathOf } from "../../core/policy/subject.ts";
import { formerSecretsIn } from "./former-secrets.ts";
import { plainText } from "./resources/commands/program-output.ts";
import { RunNotes } from "./run-notes.ts";

/** How many Base64 characters of a secret are searched for. Fewer than `shortest` occur in other words by chance. */
const encodedPiece = { longest: 8, shortest: 4 } as const;
/** Only long pieces of keys are hidden, because keys of one type begin alike and contain their public key. */
const keyPiece = 24;

export class RunSecrets {
  readonly #stateFolder: string | null;
  /** Built when the first text is reported, which a run without a change never does. */
  #hideSecrets: ((text: string) => string) | null = null;
  readonly #catalog: readonly Resource[];
  /** The Base64 lines of the private keys found so far. */
  readonly #keys = new Set<string>();
  #hideKeys: ((text: string) => string) | null = null;
  readonly #notes: RunNotes<{ readonly path: string }> | null;
  /** The files that may hold a secret, of this policy or an earlier one. `#notes` keeps them between runs. */
  readonly #paths: Set<string>;

  constructor(catalog: readonly Resource[], stateFolder: string | null) {
    const users = catalog.filter((resource) => secretsOf(resource).length > 0);
    this.#stateFolder = stateFolder;
    this.#catalog = catalog;
    this.#notes =
      stateFolder === null ? null : new RunNotes(stateFolder, "secret-files", ({ path }) => typeof path === "string");
    const earlier = this.#notes?.entries.map(({ path }) => path) ?? [];
    this.#paths = new Set([...earlier, ...users.flatMap((resource) => pathOf(resource) ?? [])]);
  }

  hide(text: string): string {
    if (text === "") return text;
    this.#hideSecrets ??= this.#search();
    this.#hideKeys ??= maskOf([...this.#keys], keyPiece);
    return this.#hideSecrets(this.#hideKeys(hidePrivateKeys(text)));
  }

  /** Notes the keys of the catalog, and returns a function that hides the secrets. */
  #search(): (text: string) => string {
    // `fillAll` is used only to visit every text of the catalog.
    fillAll(this.#catalog, (one) => this.#addKeysIn(one));
    const former = this.#stateFolder === null ? [] : formerSecretsIn(this.#stateFolder);
    const values = [...new Set([...this.#catalog.flatMap(secretsOf), ...former])];
    const hidePlain = maskOf(values.flatMap(spellingsOf));
    const hideEncoded = base64MaskOf(values);
    return (text) => hidePlain(hideEncoded(text));
  }

  /**
   * Also hides the private keys in the content of a file, which may come from a `source` and so not be in the catalog.
   * A `check` program that refuses a file often quotes a line of it.
   */
  addKeysOf(content: Uint8Array): void {
    if (!content.includes(0)) this.#addKeysIn(Buffer.from(content).toString("latin1"));
  }

  #addKeysIn(text: string): string {
    for (const line of privateKeysIn(text).flatMap((key) => key.match(/[A-Za-z0-9+/]{16,}/gu) ?? [])) {
      if (!this.#keys.has(line)) this.#hideKeys = null;
      this.#keys.add(line);
    }
    return text;
  }

  /** Whether the file of this resource may hold a secret, of this policy or of an earlier one. */
  areInFileOf(resource: Resource): boolean {
    return this.#paths.has(pathOf(resource) ?? "");
  }

  /** Called when the machine matches this resource. If it is a whole file without secrets, any earlier one is gone. */
  onApplied(resource: Resource): void {
    if (this.#paths.size === 0 || resource.kind !== "file" || secretsOf(resource).length > 0) return;
    if (!leavesContent(resource)) this.#paths.delete(pathOf(resource) ?? "");
  }

  save(): void {
    this.#notes?.save([...this.#paths].map((path) => ({ path })));
  }
}

/** The forms in which programs are likely to print a value. */
function spellingsOf(value: string): readonly string[] {
  const base64 = Buffer.from(value).toString("base64");
  const escaped = [value, plainText(value)].flatMap((one) => [one, one.split("\n").map(escapeUnsafe).join("\n")]);
  return [...escaped, escapeUnsafe(value), JSON.stringify(value).slice(1, -1), encodeURIComponent(value), base64];
}

/**
 * A function that hides each word of Base64 in which one of the values is encoded, whatever stands around it: three
 * bytes make four characters, so a value has three spellings. The word goes whole, since the characters at the edges of
 * a value hold some of its bits.
 */
function base64MaskOf(values: readonly string[]): (text: string) => string {
  const pieces = new Set<string>();
  for (const value of values) {
    const bytes = Buffer.from(value);
    for (const before of [0, 1, 2]) {
      const all = Buffer.concat([Buffer.alloc(before), bytes]).toString("base64");
      const own = all.slice(Math.ceil((before * 4) / 3), Math.floor(((before + bytes.length) * 4) / 3));
      const length = Math.max(encodedPiece.shortest, Math.min(own.length, encodedPiece.longest));
      for (let at = 0; at + length <= own.length; at++) pieces.add(own.slice(at, at + length));
    }
  }
  if (pieces.size === 0) return (text) => text;
  return (text) => text.replace(wrappedBase64, (words) => hideWords(words, pieces));
}

/** Base64 is wrapped at any width, also indented, in JSON, or behind the `>` of a trace. */
const wrap = String.raw`(?:\r?\n|(?:\\r)?\\n|\\u000a)[ \t]*(?:[<>] )?`;
const base64Word = String.raw`(?:[\w+/-]|%2[BbFf]|\\/)+(?:=|%3[Dd]){0,2}`;
const wrappedBase64 = new RegExp(`${base64Word}(?:${wrap}${base64Word})*`, "gu");
const atWraps = new RegExp(`(${wrap})`, "u");

function hideWords(wrapped: string, pieces: ReadonlySet<string>): string {
  // The parts alternate: words have even indexes, and the line breaks between them odd ones.
  const parts = wrapped.split(atWraps);
  const words = parts.map((part, at) =>
    at % 2 === 1 ? "" : part.replaceAll(/-|%2b/giu, "+").replaceAll(/_|%2f|\\\//giu, "/"),
  );
  const joined = words.join("");
  const isHidden = new Uint8Array(joined.length);
  for (let at = 0; at < joined.length; at++) {
    for (let length = encodedPiece.shortest; length <= encodedPiece.longest; length++)
      if (pieces.has(joined.slice(at, at + length))) isHidden.fill(1, at, at + length);
  }
  let end = 0;
  const shown = words.map(({ length }, at) =>
    isHidden.subarray(end, (end += length)).includes(1) ? hiddenText : parts[at],
  );
  return shown.join("");
}
