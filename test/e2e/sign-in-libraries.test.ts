/** Which of the built programs load the libraries for identity providers. */
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { expect, test } from "vitest";
import { programs } from "../support/run-program.ts";

const library = /node_modules\/(?:jose|openid-client|oauth4webapi)\//u;

function reaches(entry: string, imports: RegExp): boolean {
  const files = new Set([entry]);
  for (const file of files) {
    const text = readFileSync(file, "utf8");
    if (library.test(text)) return true;
    for (const [, path = ""] of text.matchAll(imports)) files.add(join(file, "..", path));
  }
  return false;
}

test("the libraries are bundled with the server, which loads them on demand, and not with vigocli or the agent", () => {
  const atStart = /(?:from|import) "([^"]*server-\w+\.js)"/gu;
  const ever = /"(\.[^"]*server-\w+\.js)"/gu;
  expect(reaches(programs.vigosrv, atStart)).toBe(false);
  expect(reaches(programs.vigosrv, ever)).toBe(true);
  for (const main of [programs.vigocli, programs.vigo]) expect(reaches(join(main, "../program.cjs"), ever)).toBe(false);
});
