/** HTML templates. Every value is escaped unless it is markup already, so none is forgotten. */
import { sanitizeForTerminal } from "../../src/core/kernel/text.ts";

/** Text that is safe as HTML. Make it with `markup`: the constructor does not escape `parts`. */
export class Markup {
  readonly #text: string;

  constructor(parts: readonly string[], values: readonly Piece[]) {
    this.#text = parts.map((part, at) => part + pieceText(values[at])).join("");
  }

  toString(): string {
    return this.#text;
  }
}

type Piece = string | number | Markup | readonly Markup[] | undefined;

/** A template whose values are escaped, so that they are safe between tags and inside double quotes. */
export function markup(parts: TemplateStringsArray, ...values: readonly Piece[]): Markup {
  return new Markup(parts, values);
}

function pieceText(piece: Piece): string {
  if (piece === undefined) return "";
  if (typeof piece === "number") return String(piece);
  if (typeof piece === "string") return escaped(piece);
  return piece instanceof Markup ? piece.toString() : piece.map(String).join("\n");
}

const entities: Readonly<Record<string, string>> = {
  "&": "&amp;",
  "<": "&lt;",
  ">": "&gt;",
  '"': "&quot;",
  "'": "&#39;",
};

function escaped(text: string): string {
  return sanitizeForTerminal(text).replace(/[&<>"']/gu, (character) => entities[character] ?? "");
}
