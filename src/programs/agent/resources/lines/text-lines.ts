/** The lines of a text file. One character is one byte (latin1), so files in any encoding keep their bytes. */

export interface TextLine {
  readonly text: string;
  /** `\n` or `\r\n`; less in a last line that does not end. */
  readonly end: string;
}

export interface TextFile {
  /** A byte order mark, or nothing. */
  readonly mark: string;
  readonly lines: readonly TextLine[];
}

const byteOrderMark = "\u00ef\u00bb\u00bf";

export function readLines(bytes: Buffer): TextFile {
  const all = bytes.toString("latin1");
  const mark = all.startsWith(byteOrderMark) ? byteOrderMark : "";
  const lines = all.slice(mark.length).match(/[^\n]*\n|[^\n]+$/g) ?? [];
  return { mark, lines: lines.map(readLine) };
}

/** The bytes of the file with other lines. The last one ends only where the last one of the file did. */
export function bytesWith({ mark, lines: old }: TextFile, lines: readonly TextLine[]): Buffer {
  const usual = old.find(isEnded)?.end ?? "\n";
  const last = old.at(-1);
  const isOpen = last !== undefined && !isEnded(last);
  const texts = lines.map((line, at) => {
    // An empty last line keeps its line break, or it would vanish.
    if (isOpen && at === lines.length - 1 && line.text !== "")
      return isEnded(line) ? line.text : `${line.text}${line.end}`;
    return `${line.text}${isEnded(line) ? line.end : line.end === "\r" ? "\r\n" : usual}`;
  });
  return Buffer.from(`${mark}${texts.join("")}`, "latin1");
}

/** Converts a text of the policy to the form of these lines: one character for each byte of its UTF-8. */
export function inBytes(text: string): string {
  return Buffer.from(text, "utf8").toString("latin1");
}

function readLine(line: string): TextLine {
  const end = /\r?\n?$/.exec(line)?.[0] ?? "";
  return { text: line.slice(0, line.length - end.length), end };
}

function isEnded({ end }: TextLine): boolean {
  return end.endsWith("\n");
}
