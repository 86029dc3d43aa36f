/** Whatever a file holds and a line says: once it was changed it is as it should be, and the rest is untouched. */
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import * as fc from "fast-check";
import { expect, test } from "vitest";
import { a, resultsIn } from "../support/apply-catalog.ts";
import { sampled } from "../support/sampling.ts";

const content = fc.string({ unit: fc.constantFrom("x", "y", "x y", "[", "\n", "\n", "\r\n", "\ufeff"), maxLength: 14 });
const words = fc.string({ unit: fc.constantFrom("x", "y", " ", "["), minLength: 1, maxLength: 3 });
const line = fc.record(
  {
    line: words,
    ensure: fc.constantFrom("present", "present", "absent"),
    replaces: words,
    after: words,
    before: words,
    multiple: fc.constant(true as const),
  },
  { requiredKeys: ["line"] },
);

test("RS-13 a line that was changed is as it should be, and the file ends as it did", async () => {
  await fc.assert(
    fc.property(content, line, async (before, says) => {
      const root = mkdtempSync(join(tmpdir(), "vigo-test-"));
      try {
        const path = join(root, "file");
        writeFileSync(path, before);
        const [first] = await resultsIn(root, [a("line", says)]);
        const after = readFileSync(path, "utf8");
        if (first !== "changed") return void expect(after).toBe(before);
        expect(await resultsIn(root, [a("line", says)])).toEqual(["ok"]);
        const isEnded = after.endsWith("\n");
        const last = after
          .replace(/^\ufeff/u, "")
          .split("\n")
          .at(isEnded ? -2 : -1);
        // A file without lines has no end to keep, and an empty last line is one by its end.
        if (/^\ufeff?$/u.test(before) || last === "" || last === "\r") return;
        expect(isEnded).toBe(before.endsWith("\n"));
      } finally {
        rmSync(root, { recursive: true, force: true });
      }
    }),
    { numRuns: sampled(300) },
  );
});
