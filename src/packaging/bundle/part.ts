/** A part of the build is made as a whole, and only when a program that needs it is started. */
import { renameSync, writeFileSync } from "node:fs";

/** All paths are relative to the checkout, which is the working directory. */
export interface Part {
  /** Sources on which the part depends although nothing imports them. A new file that matches is a change too. */
  readonly reads?: RegExp;
  build(sources: readonly string[]): Promise<Built>;
}

export interface Built {
  /** The files that went into it, those of packages too. */
  readonly inputs: readonly string[];
  readonly outputs: readonly string[];
}

export const buildDir = ".build";
/** What runs, and what is packed. */
export const runDir = ".build/run";

/** Replaces a file by a rename, because other processes may be loading it. */
export function replaceFile(path: string, content: string | Uint8Array): void {
  writeFileSync(`${path}.new`, content);
  renameSync(`${path}.new`, path);
}
