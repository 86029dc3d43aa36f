/** The checksum of a record, which every release has to compute alike. */
import { createHash } from "node:crypto";
import { expect, test } from "vitest";
import { withChecksum } from "../../../../src/adapters/sqlite/columns.ts";

test.each([0, 1, 65_400, 65_536, 200_000])("ST-8 a checksum covers the table and each column, of %i bytes", (size) => {
  const columns = [new Uint8Array(size).fill(200), -7, 2 ** 53 - 1, "", "zero\0 é漢🜁 \ud800"];
  const hash = createHash("sha256").update("run");
  for (const column of columns) {
    const bytes = column instanceof Uint8Array ? column : new TextEncoder().encode(String(column));
    hash.update(`|${bytes.length}|`).update(bytes);
  }
  expect(withChecksum("run", columns)).toEqual([...columns, new Uint8Array(hash.digest().subarray(0, 16))]);
});
