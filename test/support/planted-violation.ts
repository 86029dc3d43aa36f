/** Plants bugs in the simulator, in a copy of the built programs. */
import { readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { expect } from "vitest";

/** From now on every scenario breaks I9. */
export function plantViolation(folder: string): void {
  // The bundler numbers a name that two files use.
  plantInBuild(folder, /(waiting\d*) > rowsWaitingMax/u, "$1 >= 0");
}

export function plantInBuild(folder: string, code: RegExp, bug: string): void {
  const script = join(folder, ".build/run/sim/program.cjs");
  const text = readFileSync(script, "utf8");
  expect(code.test(text)).toBe(true);
  writeFileSync(script, text.replace(code, bug));
}
