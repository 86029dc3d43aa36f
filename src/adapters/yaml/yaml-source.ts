/**
 * YAML as plain values with positions, in the subset that means what JSON means (T47): one document, text keys, no
 * aliases, anchors, tags, merge keys or directives, no key twice, finite numbers, bounded size, depth and count.
 *
 *   text -> size, characters -> lexemes (depth and count are bounded here) -> tree -> plain values
 *
 * Bounds come before the tree is built: the composer is recursive, and deep nesting would end the stack. Most files
 * are read by common-yaml.ts instead, and the library sees them only when a position is asked for.
 */
import {
  Composer,
  CST,
  isMap,
  isPair,
  isScalar,
  isSeq,
  Lexer,
  LineCounter,
  Parser,
  type Node,
  type Pair,
  type YAMLMap,
} from "yaml";
import { Bug } from "../../core/kernel/assert.ts";
import { readCommonYaml } from "./common-yaml.ts";
import type { Complaint, Path, Position } from "./problem.ts";

/** Bounds of one file. */
export interface YamlLimits {
  readonly characters: number;
  /** Lists and maps inside each other. */
  readonly depth: number;
  /** Keys, values and list items in all. */
  readonly nodes: number;
  /** Items of the list or map at a path; none may have more than the empty path allows. */
  readonly items?: (path: Path) => number;
  /** A sentence that says what to do about a file that is too large. */
  readonly advice?: string;
}

/** The default limits of a file. */
export const ordinaryLimits: YamlLimits = { characters: 1_048_576, depth: 32, nodes: 100_000 };

/** A complaint with the place it is about. */
export interface PlacedComplaint extends Complaint {
  readonly place: Position;
  readonly path: Path;
}

/** A parsed file: its plain value, and the position of each part of it. */
export interface YamlSource {
  /** Maps are objects without prototype surprises, an empty file is an empty map. */
  readonly value: unknown;
  /** The position of the value at a path; if it is missing, that of its nearest enclosing key. */
  readonly positionOf: (path: Path) => Position;
  /** The position of the key itself. */
  readonly positionOfKey: (path: Path) => Position;
}

export type YamlOutcome =
  | { readonly ok: true; readonly source: YamlSource }
  | { readonly ok: false; readonly complaints: readonly PlacedComplaint[] };

/** The most complaints that are reported about one file; with more, the file is wrong as a whole. */
export const complaintLimit = 100;

/** Whether the value at that path is meant as a text: it stays as it was written, such as 3.10 and True. */
export type IsText = (path: Path) => boolean;
const never: IsText = () => false;

/** Parses the text, or says everything that keeps it from being read. Never throws on any text. */
export function parseYaml(
  text: string,
  limits: YamlLimits = ordinaryLimits,
  isText: IsText = never,
  mayBeEmpty: (path: Path) => boolean = never,
): YamlOutcome {
  const { characters, depth, nodes, items } = limits;
  const options = { depth, nodes, lexemes: nodes * lexemesOfNode, isText, mayBeEmpty };
  const value = text.length > characters || items !== undefined ? undefined : readCommonYaml(text, options);
  if (value === undefined) return parseWithLibrary(text, limits, isText, mayBeEmpty);
  let parsed: YamlOutcome | undefined;
  const placed = (): YamlSource => {
    parsed ??= parseWithLibrary(text, limits, isText, mayBeEmpty);
    if (!parsed.ok) throw new Bug("the library refuses a file that was read");
    return parsed.source;
  };
  const positionOf = (path: Path): Position => placed().positionOf(path);
  return { ok: true, source: { value, positionOf, positionOfKey: (path) => placed().positionOfKey(path) } };
}

/** Every node is several lexemes (its indent, its indicator, its text). */
const lexemesOfNode = 8;

/** Like `parseYaml`, without the fast way. */
export function parseWithLibrary(
  text: string,
  limits: YamlLimits,
  isText: IsText,
  mayBeEmpty: (path: Path) => boolean,
): YamlOutcome {
  if (text.length > limits.characters) {
    const message = withAdvice(
      `The file has ${text.length} characters; at most ${limits.characters} are read.`,
      limits,
    );
    return { ok: false, complaints: [{ message, place: { line: 1, column: 1 }, path: [] }] };
  }
  // The parser would take a file whose lines end in CR alone for one line.
  const reader = new YamlReader(text.includes("\n") ? text : text.replaceAll("\r", "\n"), limits, isText, mayBeEmpty);
  const value = reader.read();
  if (reader.complaints.length > 0) return { ok: false, complaints: reader.complaints };
  return { ok: true, source: { value, positionOf: reader.positionOf, positionOfKey: reader.positionOfKey } };
}

function withAdvice(message: string, { advice }: YamlLimits): string {
  return advice === undefined ? message : `${message} ${advice}`;
}

/** Our messages for common mistakes, where the parser's own do not help. */
const inOurWords: ReadonlyMap<string, string> = new Map([
  ["NON_STRING_KEY", "A key must be a plain text; a value that begins with { must be in quotes."],
  ["BAD_SCALAR_START", 'A value that begins with this character must be in quotes, as in "@daily".'],
  ["TAG_RESOLVE_FAILED", "Tags (!name) are not supported."],
  ["BLOCK_AS_IMPLICIT_KEY", "This line is indented too far, or a text with a colon is not in quotes."],
]);

const bracketInText = 'A text with { or [ in it must be in quotes here, as in "find -exec rm {} +".';
const bareAddress = 'YAML reads [ as the start of a list, so put this address in quotes, as in "[::]:1530".';

/** Ends reading early, when going on would cost much and reveal little. */
class Enough extends Error {
  override readonly name: string = "Enough";
}

// eslint-disable-next-line no-control-regex -- control characters are what this looks for
const controlCharacter = /[\u0000-\u0008\u000b\u000c\u000e-\u001f\u007f\ufffe\uffff]/;

/** An indented fence counts only at the start of the file, since further down it may be part of a value. */
const markdownFence = /(?:^|(?<![^])\s+)(```|~~~)/mu;

class YamlReader {
  readonly complaints: PlacedComplaint[] = [];
  readonly #text: string;
  readonly #limits: YamlLimits;
  readonly #isText: IsText;
  readonly #mayBeEmpty: (path: Path) => boolean;
  readonly #lines = new LineCounter();
  #root: unknown = null;
  #nodes = 0;
  /** The offset of the first quoted text that is never closed. */
  #openQuoteAt: number | undefined;

  constructor(text: string, limits: YamlLimits, isText: IsText, mayBeEmpty: (path: Path) => boolean) {
    this.#mayBeEmpty = mayBeEmpty;
    this.#text = text;
    this.#isText = isText;
    this.#limits = limits;
  }

  read(): unknown {
    try {
      return this.#read();
    } catch (caught) {
      if (caught instanceof Enough) return undefined;
      throw caught;
    } finally {
      if (this.#root === null && this.complaints.length > 0) this.#preferFence();
    }
  }

  /** If the text has a Markdown code fence, that caused the parser's errors, so it is reported in their place. */
  #preferFence(): void {
    const fence = markdownFence.exec(this.#text);
    if (fence === null) return;
    const [whole, mark = ""] = fence;
    this.complaints.length = 0;
    const message = `This line is Markdown, copied with the text; take out the lines with ${mark}.`;
    this.#complain(message, fence.index + whole.length - mark.length, []);
  }

  readonly positionOf = (path: Path): Position => {
    const { pair, node } = this.#find(path);
    return this.#place(offsetOf(node) ?? offsetOf(pair?.key) ?? 0);
  };

  readonly positionOfKey = (path: Path): Position => {
    const { pair, node } = this.#find(path);
    return this.#place(offsetOf(pair?.key) ?? offsetOf(node) ?? 0);
  };

  #read(): unknown {
    this.#lines.addNewLine(0);
    const control = controlCharacter.exec(this.#text);
    this.#countLines();
    if (control !== null) this.#stop("This control character is not allowed in a file.", control.index, control[0]);
    const composer = new Composer({
      version: "1.2",
      schema: "core",
      merge: false,
      stringKeys: true,
      // `#map` finds duplicate keys in linear time; the library would compare every key with every other.
      uniqueKeys: false,
      strict: true,
      prettyErrors: false,
      logLevel: "silent",
      resolveKnownTags: false,
      lineCounter: this.#lines,
    });
    const documents = [...composer.compose(this.#tokens(), true, this.#text.length)];
    for (const { errors } of documents) {
      for (const { pos, code } of errors.slice(0, 1)) this.#stopAtTab(pos[0], code);
    }
    const linesWithVariable = new Set<number>();
    for (const document of documents) {
      // Warnings are about tags, which `#refuseProperties` refuses with their position.
      for (const { code, message, pos } of document.errors) {
        if (this.#explainsByVariable(pos[0], linesWithVariable)) continue;
        const at = /^Missing closing .quote/u.test(message) ? this.#openQuoteAt : undefined;
        if (at !== undefined) this.#openQuoteAt = undefined;
        const ours = /^Unexpected flow-(?:map|seq)-start at node end/u.test(message)
          ? bracketInText
          : /^\]:\d/u.test(this.#text.slice(pos[0] - 1, pos[0] + 2))
            ? bareAddress
            : inOurWords.get(code);
        this.#complain(ours ?? sentence(message), at ?? pos[0], []);
      }
    }
    const [first, second] = documents;
    if (second !== undefined)
      this.#complain("A file holds one document; a second one begins here.", second.range[0], []);
    if (this.complaints.length > 0 || first === undefined) return undefined;
    this.#root = first.contents;
    return this.#plain(first.contents, []) ?? (offsetOf(first.contents) === undefined ? {} : null);
  }

  /** YAML takes `{{ name }}` without quotes for a map in a map. If that is why a line fails, says so, once a line. */
  #explainsByVariable(errorAt: number, told: Set<number>): boolean {
    const { line } = this.#place(errorAt);
    if (told.has(line)) return true;
    const from = this.#lines.lineStarts[line - 1] ?? 0;
    const text = this.#text.slice(from, this.#lines.lineStarts[line]);
    const unquoted = text.replaceAll(/"(?:[^"\\]|\\.)*"|'[^']*'|\s#.*/gu, (quoted) => " ".repeat(quoted.length));
    const found = /\{\{\s*[a-z][\w.-]*\s*(?:\}\}|\|)/u.exec(unquoted);
    if (found === null || from + found.index > errorAt + 1) return false;
    told.add(line);
    const message = /\bwhen: +$/u.test(unquoted.slice(0, found.index))
      ? "A condition names its variables without braces: `port == 80`."
      : 'YAML reads { as the start of a map, so put this whole value in quotes, as in "{{ name }}".';
    this.#complain(message, from + found.index, []);
    return true;
  }

  /** A tab ends a text or a list of several lines, and the parser then complains of what follows from that. */
  #stopAtTab(errorAt: number, code: string): void {
    const from = this.#lines.lineStarts[this.#place(errorAt).line - 1] ?? 0;
    const indent = /^ *\t/u.exec(this.#text.slice(from))?.[0];
    if (indent === undefined || (errorAt > from + indent.length && !code.endsWith("INDENT"))) return;
    this.#stop("Tabs are not allowed as indentation; replace this tab with spaces.", from + indent.length - 1);
  }

  /** Lines are counted before anything can be refused, so that every refusal has its place. */
  #countLines(): void {
    for (let at = this.#text.indexOf("\n"); at >= 0; at = this.#text.indexOf("\n", at + 1)) {
      this.#lines.addNewLine(at + 1);
    }
  }

  /** Lexes and parses the text piece by piece, and stops as soon as it is too deep or too long. */
  *#tokens(): Generator<TokenOf> {
    const parser = new Parser();
    let lexemes = 0;
    // Commas that follow another comma; each is an error of its own.
    let commas = 0;
    let isLost = false;
    let previous = "";
    let hasAnchor = false;
    const itemsMax = this.#limits.items?.([]) ?? Infinity;
    const lexemesMax = this.#limits.nodes * lexemesOfNode;
    for (const lexeme of new Lexer().lex(this.#text)) {
      const at = parser.offset;
      // The lexer announces the text of a scalar, which may begin with anything.
      const type = previous === CST.SCALAR ? null : CST.tokenType(lexeme);
      // Once the parser has lost its place it complains of every word, so the rest is left unread.
      if (isLost || commas > complaintLimit) break;
      if (type === "comma" && previous === ",") commas++;
      const isQuoted = type === "single-quoted-scalar" || type === "double-quoted-scalar";
      if (isQuoted && !lexeme.slice(1).endsWith(lexeme.charAt(0))) this.#openQuoteAt ??= at;
      previous = lexeme;
      hasAnchor ||= type === "anchor";
      if (type === "alias" && !hasAnchor) this.#complainOfStar(at);
      for (const token of parser.next(lexeme)) {
        isLost ||= token.type === "error";
        if (token.type === "directive") this.#stop("Directives (%...) are not supported.", token.offset, token.source);
        yield token;
      }
      // The document itself and the scalar at hand are on the stack, too.
      if (parser.stack.length > this.#limits.depth + 2) {
        this.#stop(`Lists and maps are at most ${this.#limits.depth} deep.`, at);
      }
      const open = parser.stack.at(-1);
      // A last comma or comment counts as one more item here.
      if (CST.isCollection(open) && open.items.length > itemsMax + 1)
        this.#stop(`This has more than ${itemsMax} items.`, open.offset);
      if (++lexemes > lexemesMax) this.#stopAtCount(at);
    }
    // The parser's own messages about values that begin with * would only mislead.
    if (this.complaints.length > 0) throw new Enough();
    yield* parser.end();
  }

  /** In a file without an anchor, a leading * means a pattern or a schedule, not an alias. Complains once a line. */
  #complainOfStar(offset: number): void {
    if (this.complaints.at(-1)?.place.line === this.#place(offset).line) return;
    this.#complain(
      'A value that begins with * must be in quotes, as in "*.example.com" and "*/5 * * * *".',
      offset,
      [],
    );
  }

  /** Turns a node of the tree into a plain value, and complains of everything outside the supported subset. */
  #plain(node: unknown, path: Path): unknown {
    if (++this.#nodes > this.#limits.nodes) {
      this.#stopAtCount(offsetOf(node) ?? 0);
    }
    if (path.length >= this.#limits.depth && (isSeq(node) || isMap(node))) {
      this.#stop(`Lists and maps are at most ${this.#limits.depth} deep.`, offsetOf(node) ?? 0);
    }
    const items = this.#limits.items?.(path) ?? Infinity;
    if ((isSeq(node) || isMap(node)) && node.items.length > items)
      this.#stop(`This has ${node.items.length} items; at most ${items} are read here.`, offsetOf(node) ?? 0);
    if (node === null || node === undefined) return null;
    this.#refuseProperties(node as Node, path);
    if (isScalar(node)) return this.#scalar(node.value, node.source, offsetOf(node) ?? 0, path);
    if (isSeq(node)) return node.items.map((item, at) => this.#plain(item, [...path, at]));
    if (isMap(node)) return this.#map(node, path);
    this.#complain("Aliases (*name) are not supported; write the value again.", offsetOf(node) ?? 0, path);
    return null;
  }

  #map(node: YAMLMap, path: Path): unknown {
    const value: Record<string, unknown> = {};
    const seen = new Map<string, number>();
    for (const { key, value: inner } of node.items) {
      const offset = offsetOf(key) ?? offsetOf(node) ?? 0;
      const name = isScalar(key) && typeof key.value === "string" ? key.value : "";
      const here = [...path, name];
      if (isScalar(key)) this.#refuseProperties(key, here);
      const before = seen.get(name);
      if (before !== undefined) {
        const message = `This key appears twice; the other one is on line ${this.#place(before).line}.`;
        this.#complain(message, offset, here);
      } else if (name === "<<") {
        this.#complain("Merge keys (<<) are not supported; write the keys out.", offset, here);
      } else if (name === "__proto__") {
        this.#complain("This key is not allowed.", offset, here);
      } else {
        seen.set(name, offset);
        const plain = this.#plain(inner, here);
        if (plain !== null || !this.#mayBeEmpty(here)) value[name] = plain;
      }
    }
    return value;
  }

  #scalar(value: unknown, written: string | undefined, offset: number, path: Path): unknown {
    if (typeof value === "number") {
      if (!Number.isFinite(value)) this.#complain("This is not a finite number.", offset, path, written);
      else if (written !== undefined && this.#isText(path)) return written;
      else if (Number.isInteger(value) && !Number.isSafeInteger(value)) {
        this.#complain("This whole number is too large to be kept exactly.", offset, path, written);
      }
      return value;
    }
    if (typeof value === "boolean" && written !== undefined && this.#isText(path)) return written;
    if (typeof value === "string" || typeof value === "boolean" || value === null) return value;
    this.#complain("This value is of a kind that is not supported.", offset, path, written);
    return null;
  }

  /** Anchors are refused where they are set: unused they are noise, used they need an alias. */
  #refuseProperties(node: Node, path: Path): void {
    const offset = node.range?.[0] ?? 0;
    if ("anchor" in node && node.anchor !== undefined) {
      this.#complain("Anchors (&name) are not supported.", offset, path, node.anchor);
    }
    if (node.tag !== undefined) this.#complain("Tags (!name) are not supported.", offset, path, node.tag);
  }

  #find(path: Path): Found {
    let found: Found = { node: this.#root };
    for (const step of path) {
      const { node } = found;
      if (isSeq(node) && typeof step === "number" && step < node.items.length) {
        found = { node: node.items[step] };
      } else if (isMap(node)) {
        const pair = node.items.find(({ key }) => isScalar(key) && String(key.value) === String(step));
        if (pair === undefined) return found;
        found = { pair, node: pair.value };
      } else {
        return found;
      }
    }
    return found;
  }

  #complain(message: string, offset: number, path: Path, value?: unknown): void {
    if (this.complaints.length >= complaintLimit) throw new Enough();
    this.complaints.push({ message, path, place: this.#place(offset), ...(value === undefined ? {} : { value }) });
  }

  #stopAtCount(offset: number): never {
    this.#stop(withAdvice(`The file has more than ${this.#limits.nodes} values.`, this.#limits), offset);
  }

  #stop(message: string, offset: number, value?: unknown): never {
    this.#complain(message, offset, [], value);
    throw new Enough();
  }

  #place(offset: number): Position {
    const { line, col } = this.#lines.linePos(offset);
    return line === 0 ? { line: 1, column: 1 } : { line, column: col };
  }
}

type TokenOf = Parameters<Composer["next"]>[0];

interface Found {
  readonly pair?: Pair;
  readonly node: unknown;
}

/** The start of a node; undefined for an empty value. */
function offsetOf(node: unknown): number | undefined {
  if (typeof node !== "object" || node === null || isPair(node) || !("range" in node)) return undefined;
  if (!Array.isArray(node.range)) return undefined;
  const [start, end] = node.range as readonly unknown[];
  return typeof start === "number" && start !== end ? start : undefined;
}

function sentence(text: string): string {
  return /[.!?]$/.test(text) ? text : `${text}.`;
}
