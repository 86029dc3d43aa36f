/** What an author is told when ssh-keygen does not sign. */
import { chmodSync, rmSync } from "node:fs";
import { join } from "node:path";
import { expect, test } from "vitest";
import { makeKey, publicKeyIn, sign } from "../../../../src/programs/cli/authors/ssh-keygen.ts";
import { processHost } from "../../../../src/programs/cli/host.ts";
import { refusalOf } from "../../../support/refusal-of.ts";
import { tempFolder } from "../../../support/temp-folder.ts";

test("a key that others can read is refused with its mode and the cure", () => {
  const host = { ...processHost, canConfirm: false, environment: { PATH: process.env["PATH"] } };
  const file = join(tempFolder(), "my key");
  const key = makeKey(host, file);
  const signWith = (named: string) => (): unknown => sign(host, { key, file: named }, Uint8Array.of(1), "vigo-release");
  const told = { value: expect.stringContaining("has mode 0644") as string, next: `chmod 600 '${file}'` };
  for (const path of [file, `${file}.pub`]) chmodSync(path, 0o644);
  expect(refusalOf(signWith(file))).toMatchObject(told);
  expect(refusalOf(signWith(`${file}.pub`)).next).not.toContain(".pub");
  rmSync(`${file}.pub`);
  expect(refusalOf(() => publicKeyIn(host, file))).toMatchObject(told);
});
