/** Reads the text that a person supplies in a file or a pipe. What is no text, or has no end, is refused. */
import { decodeText, faultRefusal, type TextFault } from "../input/text.ts";
import { loadFile } from "./files.ts";
import { Refused, storageRefusal } from "./refused.ts";

/** TEXT_INVALID, with its place. */
export class NotText extends Refused {
  readonly fault: TextFault;

  constructor(fault: TextFault, source: string) {
    super(faultRefusal(fault, source));
    this.fault = fault;
  }
}

/** `source` is a path, or "stdin". Throws `NotText`. */
function userText(bytes: Uint8Array, source: string): string {
  const text = decodeText(bytes);
  if (typeof text !== "string") throw new NotText(text, source);
  return text;
}

/** As `loadFile`, as text. Throws `NotText` too. */
export function loadUserText(path: string, limitBytes: number): string | undefined {
  const bytes = loadFile(path, limitBytes);
  return bytes && userText(bytes, path);
}

/**
 * All of the input as text. Throws `Refused`: INPUT_TOO_LARGE once there are more bytes, then no more are read;
 * TEXT_INVALID; and the codes of storage.
 */
export async function boundedInput(
  input: AsyncIterable<Uint8Array>,
  limitBytes: number,
  source = "stdin",
): Promise<string> {
  const chunks: Uint8Array[] = [];
  let bytes = 0;
  try {
    for await (const chunk of input) {
      bytes += chunk.length;
      if (bytes > limitBytes) throw tooLarge(limitBytes);
      chunks.push(chunk);
    }
  } catch (caught) {
    throw caught instanceof Refused ? caught : storageRefusal(source, caught);
  }
  return userText(Buffer.concat(chunks), source);
}

/** The text of a file that the user named. Throws `Refused`: FILE_MISSING with `next`, and as `loadUserText`. */
export function fileInput(path: string, limitBytes: number, next: string): string {
  const text = loadUserText(path, limitBytes);
  if (text !== undefined) return text;
  throw new Refused({ code: "FILE_MISSING", message: "There is no such file.", value: path, next });
}

function tooLarge(limitBytes: number): Refused {
  const message = `The input on stdin exceeds the limit of ${limitBytes} bytes.`;
  return new Refused({ code: "INPUT_TOO_LARGE", message, next: "check the program before the pipe, or name a file" });
}
