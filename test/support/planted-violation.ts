/** A simulator that always finds something wrong, in a copy of the built programs. */
import { readdirSync, readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { expect } from "vitest";

/** From now on every scenario breaks I9. */
export function plantViolation(folder: string): void {
  const shared = join(folder, ".build", "run", "shared");
  const found = readdirSync(shared).filter((name) => {
    const text = readFileSync(join(shared, name), "utf8");
    // The bundler numbers a name that two files use.
    const broken = text.replace(/(waiting\d*) > rowsWaitingMax/u, "$1 >= 0");
    if (broken !== text) writeFileSync(join(shared, name), broken);
    return broken !== text;
  });
  expect(found).toHaveLength(1);
}
