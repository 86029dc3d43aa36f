/** Advice that names a command has to keep what the refused command was given. */
import { expect, test } from "vitest";
import { runProgram } from "../support/run-program.ts";
import { tempFolder } from "../support/temp-folder.ts";

test("an agent below --root is not sent to the agent of the machine itself", async () => {
  const root = tempFolder();
  const { err } = await runProgram("vigo", ["run", "--once", "--root", root]);
  expect(err).toContain(`Next: vigo enroll (vigo with --root ${root})`);
});
