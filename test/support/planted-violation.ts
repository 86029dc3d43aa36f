/** Plants bugs in the simulator, in a copy of the built programs. */
import { readdirSync, readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { expect } from "vitest";

/** From now on every scenario breaks I9. */
export function plantViolation(folder: string): void {
  // The bundler numbers a name that two files use.
  plantInBuild(folder, /(waiting\d*) > rowsWaitingMax/u, "$1 >= 0");
}

export function plantInBuild(folder: string, code: RegExp, bug: string): void {
  const shared = join(folder, ".build", "run", "shared");
  const found = readdirSync(shared).filter((name) => {
    if (!name.startsWith("simulator-")) return false;
    const text = readFileSync(join(shared, name), "utf8");
    const broken = text.replace(code, bug);
    if (broken !== text) writeFileSync(join(shared, name), broken);
    return broken !== text;
  });
  expect(found).toHaveLength(1);
}
