/** The file of the bolts that have proven their key. */
import { rmSync } from "node:fs";
import { join } from "node:path";
import { expect, test } from "vitest";
import { provenBoltsIn } from "../../../../src/programs/agent/proven-bolts.ts";
import { StateDir } from "../../../../src/programs/agent/state-dir.ts";
import { east } from "../../../support/agent-harness.ts";
import { tempFolder } from "../../../support/temp-folder.ts";

test("a running agent asks for no proof once the file is removed, until it has had one again", () => {
  const state = new StateDir(tempFolder(), () => undefined);
  const proven = provenBoltsIn(state);
  proven.add(east);
  expect(proven.has(east)).toBe(true);
  rmSync(join(state.folder, "proven"));
  expect(proven.has(east)).toBe(false);
  proven.add(east);
  expect(provenBoltsIn(state).has(east)).toBe(true);
});
