/** Archives as any tar reads them. */
import { spawnSync } from "node:child_process";
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { expect, test } from "vitest";
import { tarOf } from "../../../../src/programs/server/tar.ts";
import { tempFolder } from "../../../support/temp-folder.ts";

test("files of any size and name come out of tar as they went in, and equal files give equal bytes", () => {
  const long = `${"folder/".repeat(20)}${"n".repeat(90)}.js`;
  const sizes = [0, 1, 511, 512, 513, 100_000];
  const files = [
    ...sizes.map((size) => ({ name: `size-${size}`, bytes: new Uint8Array(size).fill(size % 251) })),
    { name: long, bytes: new Uint8Array([1, 2, 3]) },
  ];
  const folder = tempFolder();
  const done = spawnSync("tar", ["-xf", "-", "-C", folder], { input: tarOf(files) });
  expect(done.status).toBe(0);
  expect(String(done.stderr)).toBe("");
  for (const { name, bytes } of files) expect(new Uint8Array(readFileSync(join(folder, name)))).toEqual(bytes);
  expect(tarOf(files)).toEqual(tarOf(files));
  expect(() => tarOf([{ name: "x".repeat(300), bytes: new Uint8Array(0) }])).toThrow("no tar takes");
});
