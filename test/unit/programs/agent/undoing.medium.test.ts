/** Resources that undo each other, run after run. */
import { mkdirSync, readFileSync, rmSync, symlinkSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { expect, test } from "vitest";
import type { Resource } from "../../../../src/core/policy/resource.ts";
import type { ApplyResult } from "../../../../src/programs/agent/apply.ts";
import { a, applyIn, refreshesInMemory } from "../../../support/apply-catalog.ts";
import { tempFolder } from "../../../support/temp-folder.ts";

const notify = ["command restart"];
const file = a("file", { path: "/run/x", content: "one\n", notify });
const edit = a("command", { run: "echo two > run/x" });

/** A machine on which /var leads to /run, and whose restarts are counted. */
class Machine {
  readonly root = tempFolder();
  readonly #stateFolder = tempFolder();
  readonly #refreshes = refreshesInMemory();
  readonly #catalog: readonly Resource[];

  constructor(resources: readonly Resource[]) {
    this.#catalog = [...resources, a("command", { name: "restart", run: "echo >> restarts", refreshOnly: true })];
    mkdirSync(join(this.root, "run"));
    symlinkSync("run", join(this.root, "var"));
    writeFileSync(join(this.root, "restarts"), "");
  }

  /** The last of so many runs. */
  async run(times = 1, over: object = {}): Promise<ApplyResult> {
    const undoing = { stateFolder: this.#stateFolder, fingerprint: "1", isRetry: false, ...over };
    const result = await applyIn(this.root, this.#catalog, { undoing, refreshes: this.#refreshes });
    return times === 1 ? result : this.run(times - 1, over);
  }

  text(path: string): string {
    return readFileSync(join(this.root, path), "utf8");
  }
}

const line = (path: string, text: string): Resource => a("line", { path, line: text, replaces: "k", notify });

test.each([
  ["two paths to a file", [file, { ...file, path: "/var/x", content: "two\n" }], 1, 0, "two\n"],
  ["two lines", [line("/run/x", "k 1"), line("/var/x", "k 2")], 2, 0, "k 2\n"],
  ["a command with a guard", [file, { ...edit, unless: "grep two run/x", notify }], 2, 0, "two\n"],
  [
    "a command that is notified",
    [
      { ...file, notify: [...notify, "command command"] },
      { ...edit, refreshOnly: true },
    ],
    2,
    0,
    "two\n",
  ],
  ["a command without a guard", [file, edit], 2, 1, "two\n"],
  ["a command before the file", [edit, file], 3, 1, "one\n"],
  ["a file after a guarded command", [{ ...edit, unless: "grep two run/x" }, file], 3, 0, "one\n"],
])("%s: told, and nothing is restarted any more", async (_what, resources, runs, changed, content) => {
  const machine = new Machine(resources);
  const { outcomes } = await machine.run(runs);
  expect(outcomes.find(({ result }) => result === "failed")?.detail).toMatch(/^POLICY_CONFLICT: .* is undone by /u);
  const restarts = machine.text("restarts");
  expect((await machine.run(3)).counts).toMatchObject({ changed, failed: 1, skipped: 0 });
  expect((await machine.run(1, { isRetry: true })).counts.failed).toBe(1);
  expect((await machine.run(2)).counts).toMatchObject({ changed, failed: 1 });
  expect(machine.text("restarts").length).toBeLessThanOrEqual(restarts.length + 1);
  expect(machine.text("run/x")).toBe(content);
});

test("what is undone once, or by somebody else, is put right and no fault", async () => {
  const once = { ...edit, run: `${edit.run}; touch done`, creates: "/done" };
  const machine = new Machine([file, once, a("command", { name: "always" })]);
  expect((await machine.run()).outcomes[0]?.detail).toContain("; then undone by command command");
  for (let times = 0; times < 3; times++) {
    expect((await machine.run()).counts).toMatchObject({ changed: 3, failed: 0 });
    writeFileSync(join(machine.root, "run/x"), "by hand");
  }
});

test("once the cause is gone the resource holds again, and notifies", async () => {
  const machine = new Machine([file, a("file", { path: "/var/x" })]);
  await machine.run(2);
  rmSync(join(machine.root, "var"));
  mkdirSync(join(machine.root, "var"));
  expect((await machine.run(2)).counts.failed).toBe(0);
  expect(machine.text("run/x")).toBe("one\n");
  expect(machine.text("restarts")).toBe("\n\n");
  for (const anew of [{ isRetry: true }, { fingerprint: "2" }]) {
    const other = new Machine([file, { ...edit, unless: "grep two run/x", creates: "/mended" }]);
    await other.run(2);
    writeFileSync(join(other.root, "mended"), "");
    expect((await other.run(1, anew)).counts.failed).toBe(0);
    expect(other.text("run/x")).toBe("one\n");
    expect(other.text("restarts")).toBe("\n\n\n");
  }
});
