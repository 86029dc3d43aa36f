/** Plants bugs in the simulator, in a copy of the built programs. */
import { readdirSync, readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { expect } from "vitest";

/** From now on every scenario breaks I9. */
export function plantViolation(folder: string): void {
  // The bundler numbers a name that two files use.
  plantInBuild(folder, /(waiting\d*) > rowsWaitingMax/u, "$1 >= 0");
}

/** The code is in the build twice: in the script of vigosim, and in a module of its threads. */
export function plantInBuild(folder: string, code: RegExp, bug: string): void {
  const run = join(folder, ".build", "run");
  const found = readdirSync(run, { recursive: true, encoding: "utf8" }).filter((name) => {
    if (!/^(?:shared\/simulator-.*|sim\/cli\/.*\.js|sim\/program\.cjs)$/u.test(name)) return false;
    const text = readFileSync(join(run, name), "utf8");
    const broken = text.replace(code, bug);
    if (broken !== text) writeFileSync(join(run, name), broken);
    return broken !== text;
  });
  expect(found).toHaveLength(2);
}
