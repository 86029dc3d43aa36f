/** What `vigo enroll` says of a pipe that holds no token. */
import { spawnSync } from "node:child_process";
import { expect, test } from "vitest";
import { programs } from "../support/run-program.ts";
import { tempFolder } from "../support/temp-folder.ts";

test("a token on stdin is refused when it is no text, or far too long", () => {
  const args = [programs.vigo, "enroll", "--token-file", "-", "--root", tempFolder()];
  const refusalOf = (input: Buffer): string => spawnSync(process.execPath, args, { input, encoding: "utf8" }).stderr;
  expect(refusalOf(Buffer.from("vigot1-a", "utf16le"))).toMatch(/^TEXT_INVALID: Line 1 has a zero character/u);
  expect(refusalOf(Buffer.alloc(70_000, "a"))).toMatch(/^INPUT_TOO_LARGE/u);
});
