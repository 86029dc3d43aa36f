/**
 * The values that fields of resources can have: texts, flags, numbers and lists. A value has a codec for its bytes, and
 * a form that says how it is written in YAML. Forms are plain data, which adapters/compiler turns into a schema.
 *
 * Only a publish runs the checks of a form. Decoding checks sizes alone, so a stricter form refuses no stored policy.
 */
import { Malformed } from "../../kernel/bytes.ts";
import { encodeUtf8 } from "../../kernel/utf8.ts";
import { listOf, textOf, type Codec } from "../fields.ts";
import { resourceLimits } from "../resource-limits.ts";

export interface Value<T> {
  readonly codec: Codec<T>;
  readonly form: Form;
  /** The size of a text that may be longer than `textBytes`. */
  readonly bytesMax?: number;
}

export type Form =
  | { readonly type: "text"; readonly checks: readonly TextCheck[] }
  | { readonly type: "choice"; readonly words: readonly string[] }
  | { readonly type: "flag" }
  | { readonly type: "integer"; readonly min: number; readonly max: number }
  | { readonly type: "list"; readonly item: Form; readonly min: number; readonly max: number }
  /** A map of texts, which is read as a list of `NAME=value`. */
  | { readonly type: "assignments"; readonly name: TextCheck; readonly list: Form };

export type TextCheck =
  | TextTest
  /** A pattern also appears in the JSON Schema, so editors check it. */
  | { readonly pattern: RegExp; readonly message: string }
  | "not-empty"
  /** A line of `authorized_keys`. The adapter has this check, because it needs base64. */
  | "ssh-key";

export interface TextTest {
  readonly accepts: (text: string) => boolean;
  /** What the operator reads when the text is refused. */
  readonly message: string;
}

/** A text with no checks but these. They have to keep it within `textBytes`, as the pattern of a mode does. */
export function bareText(...checks: readonly TextCheck[]): Value<string> {
  return { codec: textOf(resourceLimits.textBytes), form: { type: "text", checks } };
}

export function atMostBytes(most: number, message = `This has more than ${most} bytes.`): TextTest {
  // No UTF-16 unit takes more than three bytes, so most texts need not be encoded.
  return { accepts: (value) => 3 * value.length <= most || encodeUtf8(value).length <= most, message };
}

/** A text of at most `textBytes` that passes these checks. */
export function text(...checks: readonly TextCheck[]): Value<string> {
  return bareText(atMostBytes(resourceLimits.textBytes), ...checks);
}

export function longText(bytesMax: number): Value<string> {
  return { codec: textOf(bytesMax), form: { type: "text", checks: [atMostBytes(bytesMax)] }, bytesMax };
}

export function nonEmpty(...checks: readonly TextCheck[]): Value<string> {
  return text("not-empty", ...checks);
}

export function absolutePath(...checks: readonly TextCheck[]): Value<string> {
  // eslint-disable-next-line no-control-regex -- no path may contain a zero byte
  const pattern = /^(\/|(?!.*\/(\.\.?)?(\/|$))\/[^\u0000]+)$/su;
  const message = "A path begins with a / and does not end with one, and holds no `..`, `.` or `//`.";
  return text({ pattern, message }, ...checks);
}

/** For a path whose variables are filled in. Without its last name, say, it would reach all of the folder above. */
export const hasAllNames: TextTest = {
  accepts: (path) => path === "/" || !/\/\.{0,2}(?:\/|$)/u.test(path),
  message: "this path has an empty name, `.` or `..`; give each variable a value, without a / at its ends.",
};

export function oneLine(...checks: readonly TextCheck[]): Value<string> {
  // eslint-disable-next-line no-control-regex -- no line of a text file may contain a zero byte
  return text({ pattern: /^[^\n\r\u0000]+$/u, message: "This is one line, and not empty." }, ...checks);
}

/** Accepts a name that matches, or that still has variables; see `whenFilled` of a field for the latter. */
export function nameMatching(pattern: RegExp, message: string): TextTest {
  return { accepts: (name) => name.includes("{{") || pattern.test(name), message };
}

export const flag: Value<boolean> = {
  codec: { write: (to, value) => to.byte(value ? 1 : 0), read: (from) => from.oneOf([false, true]) },
  form: { type: "flag" },
};

/** One of these words. It is encoded as its index, so new words go to the end. */
export function choice<const Word extends string>(words: readonly Word[]): Value<Word> {
  return {
    codec: { write: (to, word) => to.byte(words.indexOf(word)), read: (from) => from.oneOf(words) },
    form: { type: "choice", words },
  };
}

/** `what` names the number in the refusal of a decoder: "a uid or gid". */
export function integer(min: number, max: number, what: string): Value<number> {
  const codec: Codec<number> = {
    write: (to, value) => to.varint(value),
    read: (from) => {
      const value = from.varint();
      if (value > max) throw new Malformed(`${what} out of bounds`);
      return value;
    },
  };
  return { codec, form: { type: "integer", min, max } };
}

export function list<T>(item: Value<T>, max: number, min = 0): Value<readonly T[]> {
  return { codec: listOf(item.codec, max), form: { type: "list", item: item.form, min, max } };
}

/** Written as a map, stored as a list of at most `max` texts `NAME=value`. */
export function assignments(name: TextCheck, max: number): Value<readonly string[]> {
  const { codec, form } = list(text(), max);
  return { codec, form: { type: "assignments", name, list: form } };
}
