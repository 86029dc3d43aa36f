/** Writes the output files of commands. A failure comes back as a sentence, so that no stack trace is printed. */
import { accessSync, closeSync, constants, existsSync, mkdirSync, openSync, statSync, writeFileSync } from "node:fs";
import { dirname, resolve } from "node:path";
import { codedLine } from "../../src/core/kernel/refusal.ts";
import { sanitizeForTerminal } from "../../src/core/kernel/text.ts";
import { errorCode } from "./failures.ts";

/** Why the file cannot be written, or null. Creates a missing file and its folder; an existing one keeps its content. */
export function whyUnwritable(path: string): string | null {
  // `--report *.yaml` takes the first scenario for the name of the report.
  if (/\.ya?ml$/iu.test(path) && existsSync(path)) return `it would replace the scenario ${path}`;
  return whyNot(() => closeSync(openInFolder(path, "a")));
}

function openInFolder(path: string, flag: "a" | "w"): number {
  const folder = dirname(resolve(path));
  if (!existsSync(folder)) makeFolder(folder);
  return openSync(path, flag);
}

/** Why no file can be created in the folder, or null. Creates a missing folder. */
export function whyNoFolder(path: string): string | null {
  return whyNot(() => {
    makeFolder(resolve(path));
    accessSync(path, constants.W_OK | constants.X_OK);
  });
}

/** Creates one level at a time: Node's recursive mkdir never returns in a folder such as /proc. */
function makeFolder(path: string): void {
  if (!existsSync(dirname(path))) makeFolder(dirname(path));
  try {
    mkdirSync(path);
  } catch (caught) {
    if (statSync(path, { throwIfNoEntry: false })?.isDirectory() !== true) throw caught;
  }
}

/** Creates the output folder and checks it, before hours of work depend on it. A failure makes the exit code 2. */
export function canWrite({ out, junit }: { readonly out: string; readonly junit?: string }): boolean {
  const why = whyNoFolder(out) ?? (junit === undefined ? null : whyUnwritable(junit));
  if (why === null) return true;
  process.stderr.write(unwrittenText(why));
  process.exitCode = 2;
  return false;
}

/** Replaces the file, piece by piece. Returns why it failed, or null. */
export function writePieces(path: string, pieces: Iterable<string>): string | null {
  return writeThrough(path, (write) => {
    for (const piece of pieces) write(piece);
  });
}

/** Replaces the file with the pieces that `make` writes, and creates its folder. Returns why it failed, or null. */
export function writeThrough(path: string, make: (write: (piece: string) => void) => void): string | null {
  return whyNot(() => {
    const file = openInFolder(path, "w");
    try {
      make((piece) => writeFileSync(file, piece));
    } finally {
      closeSync(file);
    }
  });
}

/** The message about an unwritten report, with a newline. */
export function unwrittenText(why: string): string {
  const next = "Next: name a place in a folder that has room and may be written";
  return codedLine("REPORT_UNWRITTEN", `The report was not written: ${sanitizeForTerminal(why, 300)}. ${next}\n`);
}

/** The message about a new file that could not be created. */
export function notWrittenText(file: string, error: unknown, next: string): string {
  const code = errorCode(error);
  const isThere = "There is such a file already, and it was not touched.";
  const why = code === "EEXIST" ? isThere : `It cannot be written (${code}).`;
  const value = sanitizeForTerminal(JSON.stringify(file), 300);
  return codedLine("FILE_NOT_WRITTEN", `${why} Value: ${value}. Next: ${next}\n`);
}

/** Why the action failed, or null. */
export function whyNot(write: () => void): string | null {
  try {
    write();
    return null;
  } catch (caught) {
    return caught instanceof Error ? caught.message : String(caught);
  }
}
