/** An agent that starts although its state directory takes no writes. */
import { readdirSync, rmSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { expect, test } from "vitest";
import { startAgent } from "../../../../src/programs/agent/running-agent.ts";
import { StateDir } from "../../../../src/programs/agent/state-dir.ts";
import { UnsavedState } from "../../../../src/programs/agent/unsaved-state.ts";
import type { AppliedRun } from "../../../../src/core/fleet-model/run.ts";
import { encodeCatalog } from "../../../../src/core/policy/codec.ts";
import { encodeAgentReply } from "../../../../src/core/wire/agent-frames.ts";
import { createLoggers } from "../../../../src/adapters/os/log.ts";
import { Refused } from "../../../../src/adapters/os/refused.ts";
import { refreshesInFile } from "../../../../src/programs/agent/resources/pending-refreshes.ts";
import { a, resultsIn } from "../../../support/apply-catalog.ts";
import { runOf } from "../../../support/durable-writes.ts";
import { enrolledState } from "../../../support/enrolled-state.ts";
import { refusalOf } from "../../../support/refusal-of.ts";
import { canMount, smallDisk } from "../../../support/temp-folder.ts";

const log = createLoggers({ level: "fatal", format: "json" }).of("agent");

test("AG-19 T52 what the disk did not take is told once, and its newest state is written when it can be", () => {
  const warnings: string[] = [];
  const unsaved = new UnsavedState((warning) => void warnings.push(warning));
  const disk: string[] = [];
  let isFull = true;
  const write = (text: string) => (): void => {
    if (isFull) throw new Refused({ code: "STORAGE_READONLY", message: "The disk is full." });
    disk.push(text);
  };
  unsaved.save("the policy", write("policy 1"));
  unsaved.save("the policy", write("policy 2"));
  unsaved.save("the interval", write("interval 1"));
  expect(warnings).toEqual([expect.stringContaining("the policy"), expect.stringContaining("the interval")]);
  expect(unsaved.catchUp()).toMatchObject({ code: "STORAGE_READONLY" });
  isFull = false;
  unsaved.save("the interval", write("interval 2"));
  expect(unsaved.catchUp()).toBe(null);
  expect(unsaved.catchUp()).toBe(null);
  expect(disk).toEqual(["interval 2", "policy 2"]);
  const broken = (): void => unsaved.save("the policy", () => expect.fail("a fault of the program"));
  expect(broken).toThrow("a fault of the program");
});

/** Fills the disk to the last byte; returns how room is made. */
function fill(path: string): () => void {
  const file = join(path, "log");
  for (const size of [65_536, 1]) {
    try {
      for (;;) writeFileSync(file, Buffer.alloc(size), { flag: "a" });
    } catch (caught) {
      expect(caught).toMatchObject({ code: "ENOSPC" });
    }
  }
  return () => rmSync(file);
}

test.skipIf(!canMount)("AG-19 AG-1 T52 on a full disk one agent starts, and none beside it", () => {
  const disk = smallDisk("1m");
  const folder = join(disk.path, "state");
  enrolledState(folder);
  const makeRoom = fill(disk.path);
  const warnings: string[] = [];
  const state = new StateDir(folder, (warning) => void warnings.push(warning));
  expect(refusalOf(() => state.lock())).toMatchObject({ code: "STORAGE_READONLY" });
  const release = state.lockToRun();
  expect(warnings).toEqual([expect.stringContaining("The disk is full")]);
  expect(state.lockHolder()).toBe(process.pid);
  const other = new StateDir(folder, () => undefined);
  expect(refusalOf(() => other.lockToRun())).toMatchObject({ code: "STATE_DIR_BUSY" });
  makeRoom();
  expect(refusalOf(() => other.lockToRun())).toMatchObject({ code: "STATE_DIR_BUSY" });
  release();
  expect(state.lockHolder()).toBeNull();
  other.lockToRun()();
});

test.skipIf(!canMount)(
  "AG-19 T52 the bolt hears of a full disk, and the state is saved once a run has made room",
  async () => {
    const disk = smallDisk("1m");
    const state = enrolledState(join(disk.path, "state"));
    const makeRoom = fill(disk.path);
    const catalog = { fingerprint: "1".repeat(32), bytes: encodeCatalog([]) };
    const served = { nextMs: 60_000, spreadMs: 1, fallback: null, wantsRun: false } as const;
    const runs: AppliedRun[] = [];
    let reports = 0;
    const life = startAgent({
      state,
      log,
      enrollment: null,
      isOnce: true,
      openConnections: () => ({
        send: ({ method }) => {
          const policy = { type: "policy", version: 7, catalog, ...served, push: runs.length } as const;
          const reply = method === "CheckIn" ? policy : ({ type: "noted", last: ++reports } as const);
          return Promise.resolve({ ok: true, reply: encodeAgentReply(reply) });
        },
        close: () => undefined,
      }),
      apply: () => {
        if (runs.length === 1) makeRoom();
        const { number: _number, ...applied } = runOf(1, { fingerprint: catalog.fingerprint });
        return Promise.resolve({ applied, endsAgent: false });
      },
      onApplied: (applied) => void runs.push(applied),
      onStep: () => undefined,
      onFailed: () => undefined,
    });
    await expect.poll(() => runs.length).toBe(1);
    const failure = {
      id: "state directory",
      result: "failed",
      detail: expect.stringMatching(/^STORAGE_READONLY: .*df -h/u) as string,
    };
    expect(runs[0]?.outcomes[0]).toEqual(failure);
    expect(state.loadWork()).toBeNull();
    life.process.onPush();
    await expect.poll(() => runs.length).toBe(2);
    expect(runs[1]?.outcomes).not.toContainEqual(failure);
    expect(state.loadWork()?.policy?.version).toBe(7);
    await life.stop();
  },
);

test.skipIf(!canMount).each([10, 300])(
  "RS-3 what frees a full disk is done, and a refresh with a name of %i stays owed",
  async (length) => {
    const disk = smallDisk("1m");
    fill(disk.path);
    const name = "r".repeat(length);
    const results = (run: string): Promise<string[]> =>
      resultsIn(
        disk.path,
        [
          a("file", { path: "/log", ensure: "absent", notify: [`command ${name}`] }),
          a("command", { name, run, refreshOnly: true }),
        ],
        { refreshes: refreshesInFile(join(disk.path, "owed")) },
      );
    expect(await results("false")).toEqual(["changed", "failed COMMAND_FAILED"]);
    expect(readdirSync(disk.path)).toHaveLength(length === 10 ? 1 : 0);
    expect(await results("true")).toEqual(["ok", "changed"]);
    expect(await results("true")).toEqual(["ok", "ok"]);
    expect(readdirSync(disk.path)).toEqual([]);
  },
);
