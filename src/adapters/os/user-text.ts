/** Reads text that a person supplies, and refuses what is no text. */
import { decodeText, faultRefusal, type TextFault } from "../input/text.ts";
import { loadFile } from "./files.ts";
import { Refused } from "./refused.ts";

/** TEXT_INVALID, with its place. */
export class NotText extends Refused {
  readonly fault: TextFault;

  constructor(fault: TextFault, source: string) {
    super(faultRefusal(fault, source));
    this.fault = fault;
  }
}

/** `source` is a path, or "stdin". Throws `NotText`. */
export function userText(bytes: Uint8Array, source: string): string {
  const text = decodeText(bytes);
  if (typeof text !== "string") throw new NotText(text, source);
  return text;
}

/** As `loadFile`, as text. Throws `NotText` too. */
export function loadUserText(path: string, limitBytes: number): string | undefined {
  const bytes = loadFile(path, limitBytes);
  return bytes && userText(bytes, path);
}
