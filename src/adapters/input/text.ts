/** Turns people's files and pipes into text: UTF-8, or the encoding that a byte order mark names. */
import { getBOMEncoding } from "@exodus/bytes/encoding-lite.js";
import type { Refusal } from "../../core/kernel/refusal.ts";
import { splitLines } from "../../core/kernel/text.ts";

/** Why bytes are no text. */
export interface TextFault {
  /** From 1. */
  readonly line: number;
  /** What that line has. */
  readonly cause: string;
}

/** The text without its byte order mark, or its first fault. */
export function decodeText(bytes: Uint8Array): string | TextFault {
  const whole = decoded(bytes, false);
  const text = whole ?? textBeforeBadBytes(bytes);
  const zero = text.indexOf("\0");
  if (zero < 0) return whole ?? faultAfter(text, `bytes that are not ${encodingOf(bytes).toUpperCase()}`);
  return faultAfter(text.slice(0, zero), "a zero character, as in UTF-16 without a byte order mark");
}

/** For a file that Vigo or the system keeps. Bad bytes become U+FFFD, and the file's reader judges the damage. */
export function storedText(bytes: Uint8Array): string {
  return new TextDecoder(encodingOf(bytes)).decode(bytes);
}

/** The message of a problem at the fault's line. */
export function faultText({ cause }: TextFault): string {
  return `This line has ${cause}; save the file as UTF-8.`;
}

export function faultRefusal({ line, cause }: TextFault, source: string): Refusal {
  return { code: "TEXT_INVALID", message: `Line ${line} has ${cause}.`, value: source, next: "save it as UTF-8" };
}

function encodingOf(bytes: Uint8Array): string {
  return getBOMEncoding(bytes) ?? "utf-8";
}

/** With `stream`, the bytes may end within a character. */
function decoded(bytes: Uint8Array, stream: boolean): string | undefined {
  try {
    return new TextDecoder(encodingOf(bytes), { fatal: true }).decode(bytes, { stream });
  } catch {
    return undefined;
  }
}

/** The decoder does not say where it fails, so this bisects. */
function textBeforeBadBytes(bytes: Uint8Array): string {
  let good = 0;
  for (let step = 2 ** Math.floor(Math.log2(bytes.length)); step >= 1; step /= 2)
    if (decoded(bytes.subarray(0, good + step), true) !== undefined) good += step;
  return decoded(bytes.subarray(0, good), true) ?? "";
}

function faultAfter(text: string, cause: string): TextFault {
  return { line: splitLines(text).length, cause };
}
