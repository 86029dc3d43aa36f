/** `vigo hold` and its file, beside a running agent. */
import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { expect, test } from "vitest";
import { firstPlacement } from "../../../../src/core/fleet-model/placement.ts";
import { encodePauses } from "../../../../src/core/wire/agent-state.ts";
import { hold as holdHere, release } from "../../../../src/programs/agent/hold-command.ts";
import { HoldFiles } from "../../../../src/programs/agent/holds.ts";
import { StateDir } from "../../../../src/programs/agent/state-dir.ts";
import { east, savedAt } from "../../../support/agent-harness.ts";
import { tempFolder } from "../../../support/temp-folder.ts";

test("a clock that is set forward ends no hold of a running agent, and a release does", () => {
  const folder = tempFolder();
  const files = new HoldFiles(folder);
  const hold = { id: "ab".repeat(6), kind: "own-hold", by: "anna", reason: "clock", untilMs: 3_600_000 } as const;
  files.saveOwn(hold);
  expect(files.changedOwn()).toMatchObject({ id: hold.id });
  writeFileSync(join(folder, "hold"), encodePauses({ wallMs: 1, pauses: [hold], isRunning: false }));
  expect({ own: files.own(), changedOwn: files.changedOwn() }).toEqual({ own: null, changedOwn: undefined });
  files.saveOwn(null);
  expect(files.changedOwn()).toBe(null);
  expect(files.changedOwn()).toBe(undefined);
});

test("vigo hold does not say that a machine is held whose hold ended during the wait", async () => {
  const state = new StateDir(tempFolder(), () => undefined);
  state.loadPlace = () => savedAt(firstPlacement(east));
  const unlock = state.lock();
  const waiting = holdHere(state, { reason: "disks", for: "1h", timeout: "1m" });
  release(state, false);
  await expect(waiting.finally(unlock)).rejects.toThrow("the machine is not held");
});

test("a hold whose file is damaged stays in force until vigo release", () => {
  const folder = tempFolder();
  const state = new StateDir(folder, () => undefined);
  state.loadPlace = () => savedAt(firstPlacement(east));
  writeFileSync(join(folder, "hold"), "damaged");
  expect(state.holds.changedOwn()?.reason).toContain("cannot be read");
  expect({ isHeld: state.holds.isHeld(), changedOwn: state.holds.changedOwn() }).toEqual({
    isHeld: true,
    changedOwn: undefined,
  });
  expect(release(state, false)).toContain("The hold is ended.");
  expect({ isHeld: state.holds.isHeld(), changedOwn: state.holds.changedOwn() }).toEqual({
    isHeld: false,
    changedOwn: null,
  });
});
