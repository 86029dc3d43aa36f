/**
 * Packs lists and maps into the values of variables. Every release stores and fills a variable as one text, so such a
 * value is written as JSON behind a marker, and is unpacked where its parts are needed.
 *
 * The packed text loses the quotes around numbers and the order of numeric keys. Where a template needs them, they are
 * sent in a second variable, the notation, so that all releases can still read the first.
 */

export type VariableValue = string | readonly VariableValue[] | { readonly [key: string]: VariableValue };

/**
 * How a value was written. 0 says nothing, and 1 says that it is a text, whatever it looks like. A list has the
 * notations of its items. A map has a pair for each key in the written order: its place in the packed map, and the
 * notation of its value.
 */
export type Notation = number | readonly Notation[];

const marker = "\u0000json\u0000";

/** Begins the names of notations. They cannot clash, because no variable of an operator begins with `envoy.`. */
const notationPrefix = "envoy.notation.";

/** The variable that holds the notation of this one, as JSON. */
export function notationName(name: string): string {
  return `${notationPrefix}${name}`;
}

export function isNotationName(name: string): boolean {
  return name.startsWith(notationPrefix);
}

export function packValue(value: VariableValue): string {
  return typeof value === "string" ? value : `${marker}${JSON.stringify(value)}`;
}

export function isCollection(text: string): boolean {
  return text.startsWith(marker);
}

/** Undoes `packValue`: every single value is the text that was written. A marked text that is no JSON stays a text. */
export function plainValue(text: string): VariableValue {
  try {
    const asText = (_key: string, value: unknown): unknown =>
      typeof value === "object" ? (value ?? "") : `${value as string | number | boolean}`;
    return isCollection(text) ? (JSON.parse(text.slice(marker.length), asText) as VariableValue) : text;
  } catch {
    return text;
  }
}

/** Whether a text ends in a packed list or map, so that what is filled into it has to be spelled `withinJson`. */
export function holdsCollection(text: string): boolean {
  return text.includes(marker);
}

/** A text as it stands between the quotes in a packed list or map. */
export function withinJson(text: string): string {
  return JSON.stringify(text).slice(1, -1);
}

/** The truth of a single value, in templates and in conditions: false, no, off, 0 and the empty text are false. */
export function isTrueText(text: string): boolean {
  return !/^(?:false|no|off|0|)$/iu.test(text);
}

/** Whether both are words for the same boolean, as `yes` and `true` are. */
export function isSameSwitch(a: string, b: string): boolean {
  return [a, b].every((one) => /^(?:true|false|yes|no|on|off)$/iu.test(one)) && isTrueText(a) === isTrueText(b);
}

/** The text as a number or boolean if that prints the same; `3.10` and `007` stay texts. */
export function typedValue(text: string): string | number | boolean {
  if (text === "true" || text === "false") return text === "true";
  return /^-?\d+(?:\.\d+)?$/u.test(text) && String(Number(text)) === text ? Number(text) : text;
}

/** The value as a template gets it. Throws for a marked text that `packValue` did not make, or a broken notation. */
export function unpackValue(text: string, notation: string = "0"): unknown {
  return restored(isCollection(text) ? JSON.parse(text.slice(marker.length)) : text, JSON.parse(notation) as Notation);
}

function restored(value: unknown, notation: Notation = 0): unknown {
  if (typeof value === "string") return notation === 1 ? value : typedValue(value);
  if (typeof value !== "object" || value === null) return value;
  const parts = typeof notation === "number" ? [] : notation;
  if (Array.isArray(value)) return value.map((item, at) => restored(item, parts[at]));
  const entries = Object.entries(value);
  const pairs = parts as readonly (readonly [at: number, notation: Notation])[];
  const inner = new Map(pairs);
  const map = Object.fromEntries(entries.map(([key, item], at) => [key, restored(item, inner.get(at))]));
  if (pairs.length !== entries.length) return map;
  const keys = pairs.map(([at]) => entries[at]?.[0] ?? "");
  // An object lists the keys that are whole numbers first, and in rising order. Only a proxy can say otherwise.
  return new Proxy(map, { ownKeys: () => keys });
}

/** The value for people to read: lists and maps as JSON, and a text in quotes where the quotes count. */
export function shownValue(text: string, notation: string = "0"): string {
  if (!isCollection(text)) return notation === "1" ? JSON.stringify(text) : text;
  try {
    return JSON.stringify(unpackValue(text, notation));
  } catch {
    // A policy of another bolt may hold any text.
    return text.slice(marker.length);
  }
}
