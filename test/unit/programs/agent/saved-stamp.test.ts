/** The stamp of a version on the disk of an agent. */
import { copyFileSync, readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { expect, test } from "vitest";
import { catalogOf } from "../../../../src/core/policy/live.ts";
import { StateDir } from "../../../../src/programs/agent/state-dir.ts";
import { tempFolder } from "../../../support/temp-folder.ts";

const work = { policy: { version: 1, catalog: catalogOf([]) }, queue: [], last: null };

function stateDir(): StateDir {
  return new StateDir(tempFolder(), () => undefined);
}

test("a stamp is kept beside the work, whose file stays as older agents read it", () => {
  const stamped = stateDir();
  const plain = stateDir();
  stamped.saveWork({ ...work, mark: "0a0b" });
  plain.saveWork(work);
  expect(stamped.loadWork()?.mark).toBe("0a0b");
  expect(readFileSync(join(stamped.folder, "work"))).toEqual(readFileSync(join(plain.folder, "work")));
  stamped.saveWork(work);
  expect(stamped.loadWork()).toEqual(work);
});

test("a stamp is dropped when it is damaged, or an older agent has taken another catalog since", () => {
  const state = stateDir();
  const older = stateDir();
  state.saveWork({ ...work, mark: "0a0b" });
  older.saveWork({ ...work, policy: { version: 2, catalog: null } });
  copyFileSync(join(older.folder, "work"), join(state.folder, "work"));
  expect(state.loadWork()).not.toHaveProperty("mark");
  writeFileSync(join(state.folder, "mark"), "none 0a0\n");
  expect(state.loadWork()).not.toHaveProperty("mark");
});
