/**
 * Small edits to the text of a scenario that leave all else as its author wrote it. Printing the parsed document anew
 * would keep the comments, but not the line breaks and the alignment.
 */
import { isCollection, isMap, isNode, isPair, isScalar, isSeq, parseDocument, stringify } from "yaml";
import type { Path } from "../../src/adapters/yaml/problem.ts";
import { textMax } from "./protocol.ts";

/**
 * Undefined also for a text that is no YAML, which an edit would damage further, or too long. This runs in the page,
 * where nothing can stop it, so it does without the parser's checks that take quadratic time.
 */
function nodeAt(text: string, path: Path): unknown {
  if (text.length > textMax) return undefined;
  try {
    const document = parseDocument(text, { uniqueKeys: false, prettyErrors: false });
    return document.errors.length === 0 ? document.getIn(path, true) : undefined;
  } catch {
    // The parser runs out of stack in a deeply nested text.
    return undefined;
  }
}

/** The value at a path, as plain data; undefined if there is none. */
export function valueAt(text: string, path: Path): unknown {
  const value = nodeAt(text, path);
  return isNode(value) ? value.toJSON() : value;
}

/** Sets a key of the map at `path`. Without such a map, the text stays as it is. */
export function withKey(text: string, path: Path, key: string, value: unknown): string {
  const map = nodeAt(text, path);
  if (!isMap(map)) return text;
  const entry = `${key}: ${inline(value)}`;
  const pair = map.items.find((item) => isScalar(item.key) && item.key.value === key);
  if (pair === undefined) return withEntry(text, map, entry);
  return text.slice(0, startOf(pair.key)) + entry + text.slice(endOf(text, pair));
}

/** Adds an item to the end of the list at `path`. Without such a list, the text stays as it is. */
export function withItem(text: string, path: Path, item: unknown): string {
  const list = nodeAt(text, path);
  return isSeq(list) ? withEntry(text, list, `${list.flow === true ? "" : "- "}${inline(item)}`) : text;
}

function withEntry(text: string, collection: { items: unknown[]; flow?: boolean }, entry: string): string {
  const insert = (at: number, piece: string): string => text.slice(0, at) + piece + text.slice(at);
  const start = startOf(collection);
  if (collection.items.length === 0) return insert(start + 1, entry);
  const end = endOf(text, collection.items.at(-1));
  if (collection.flow === true) return insert(end, `, ${entry}`);
  const indent = " ".repeat(start - text.slice(0, start).lastIndexOf("\n") - 1);
  // A comment on the last line stays with that line.
  return insert(`${text}\n`.indexOf("\n", end), `\n${indent}${entry}`);
}

function inline(value: unknown): string {
  const style = { collectionStyle: "flow", flowCollectionPadding: false, lineWidth: 0 } as const;
  return stringify(value, { ...style, aliasDuplicateObjects: false }).trimEnd();
}

function startOf(node: unknown): number {
  return isNode(node) ? (node.range?.[0] ?? 0) : 0;
}

/** The offset after the last character of a node's own text. The range of a block includes the comments after it. */
function endOf(text: string, node: unknown): number {
  if (isPair(node)) return endOf(text, node.value ?? node.key);
  if (isCollection(node) && node.flow !== true) return endOf(text, node.items.at(-1));
  return text.slice(0, isNode(node) ? node.range?.[1] : 0).trimEnd().length;
}
