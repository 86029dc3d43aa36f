/**
 * Lists and maps as values of variables. Every release stores and fills a variable as one text, so they are JSON behind
 * a mark, which only templates look into.
 */

export type VariableValue = string | readonly VariableValue[] | { readonly [key: string]: VariableValue };

const mark = "\u0000json\u0000";

export function packValue(value: VariableValue): string {
  return typeof value === "string" ? value : `${mark}${JSON.stringify(value)}`;
}

export function isCollection(text: string): boolean {
  return text.startsWith(mark);
}

/** The value with each of its texts converted. Throws for a marked text that `packValue` did not make. */
export function unpackValue(text: string, convert: (text: string) => unknown): unknown {
  if (!isCollection(text)) return convert(text);
  return JSON.parse(text.slice(mark.length), (_key, one: unknown) => (typeof one === "string" ? convert(one) : one));
}
