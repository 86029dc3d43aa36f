/** What an agent writes down of how it stands with its bolt, and what `vigo status` makes of it. */
import { mkdirSync, rmSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { expect, test } from "vitest";
import type { BoltRequest } from "../../../../src/programs/agent/agent-process.ts";
import { ContactRecorder } from "../../../../src/programs/agent/contact.ts";
import { StateDir } from "../../../../src/programs/agent/state-dir.ts";
import { statusText } from "../../../../src/programs/agent/status.ts";
import type { AgentReply } from "../../../../src/core/fleet-model/agent.ts";
import { tempFolder } from "../../../support/temp-folder.ts";
import { readAgentStatus } from "../../../support/verb-schemas.ts";

const home = { isToOwner: true } as BoltRequest;
const served: AgentReply = { type: "same", nextMs: 1_000, spreadMs: 10_000, fallback: null, wantsRun: false, push: 0 };
const wait: AgentReply = {
  type: "wait",
  retryMs: 1_000,
  refusal: { code: "NOT_A_MEMBER", message: "It serves nobody." },
};
const removed: AgentReply = { type: "refused", refusal: { code: "ENVOY_REMOVED", message: "It was taken\nout." } };

test("status says since when the agent is served, or why not, and whether it runs", () => {
  const state = new StateDir(join(tempFolder(), "state"), () => undefined);
  const said = (): string => statusText(state, "table");
  expect(said()).toMatch(/^agent: +does not run\ncontact: +-\n/mu);
  const release = state.lock();
  const notes = new ContactRecorder(state);
  notes.onReply(served);
  expect(said()).toMatch(new RegExp(`^agent: +runs, process ${process.pid}\ncontact: +served since 20\\S+Z\n`, "mu"));
  const first = state.loadContact();
  notes.onReply(served);
  notes.onNoAnswer({ ...home, isToOwner: false }, "another bolt is silent");
  expect(state.loadContact()).toEqual(first);
  notes.onNoAnswer(home, "east:1530 does not answer");
  expect(said()).toMatch(/^contact: +not served since \S+: east:1530 does not answer\n/mu);
  // The next process goes on from there.
  new ContactRecorder(state).onReply(removed);
  expect(said()).toMatch(/^contact: +not served since \S+: ENVOY_REMOVED: It was taken\\u000aout\.\n/mu);
  expect(said()).toMatch(/^state: .*removed from the fleet.*\nnext: +to stop applying/su);
  // A bolt that is busy now and then is no trouble; one that never takes it is.
  notes.onReply(served);
  for (const reply of [wait, wait, served, wait, wait]) notes.onReply(reply);
  expect(said()).toMatch(/^contact: +served since /mu);
  notes.onReply(wait);
  expect(said()).toMatch(/^contact: +not served since \S+: NOT_A_MEMBER: It serves nobody\.\n/mu);
  release();
  expect(said()).toMatch(/^agent: +does not run\n/mu);
});

test("status keeps what the owner answered, whatever other bolts say, and the first moment", () => {
  const state = new StateDir(join(tempFolder(), "state"), () => undefined);
  state.lock()();
  state.saveContact({ sinceMs: 1_000, trouble: "east:1530 does not answer" });
  const notes = new ContactRecorder(state);
  const other: BoltRequest = { ...home, method: "CheckIn", isToOwner: false };
  const elsewhere: AgentReply = { ...wait, refusal: { code: "OWNER_ELSEWHERE", message: "It belongs to east." } };
  for (let round = 0; round < 4; round++) {
    notes.onNoAnswer(home, "BOLT_UNPROVEN: It has not proven its key.");
    notes.onAnswered(other);
    notes.onReply(elsewhere);
  }
  expect(state.loadContact()).toEqual({ sinceMs: 1_000, trouble: "BOLT_UNPROVEN: It has not proven its key." });
  notes.onReply(removed);
  expect(state.loadContact()).toMatchObject({ sinceMs: 1_000, trouble: "ENVOY_REMOVED: It was taken\\u000aout." });
  notes.onAnswered(home);
  notes.onReply(served);
  expect(state.loadContact()?.sinceMs).toBeGreaterThan(1_000);
});

test("T52 a note that cannot be written or read ends nothing", () => {
  const state = new StateDir(join(tempFolder(), "state"), () => undefined);
  state.lock()();
  writeFileSync(join(state.folder, "contact"), "yesterday");
  expect(state.loadContact()).toBeNull();
  rmSync(join(state.folder, "contact"));
  const notes = new ContactRecorder(state);
  mkdirSync(join(state.folder, "contact", "x"), { recursive: true });
  notes.onReply(served);
  notes.onNoAnswer(home, "east:1530 does not answer");
});

test("CL-17 the status of an agent is as its schema says, before anything happened and after", () => {
  const state = new StateDir(join(tempFolder(), "state"), () => undefined);
  expect(readAgentStatus(statusText(state, "json"))).toMatchObject({ state: "not enrolled", contact: null });
  const release = state.lock();
  new ContactRecorder(state).onReply(removed);
  expect(readAgentStatus(statusText(state, "json")).contact?.trouble).toMatch(/^ENVOY_REMOVED/u);
  release();
});

test("HN-3 a name that was asked for counts under the hostname of that time, and until the agent is served", () => {
  const state = new StateDir(join(tempFolder(), "state"), () => undefined);
  state.lock()();
  state.saveAskedNames("web1", ["db1"]);
  const notes = new ContactRecorder(state);
  notes.onReply(wait);
  expect(state.loadAskedNames("web1")).toEqual(["db1"]);
  expect(state.loadAskedNames("db1")).toEqual([]);
  notes.onReply(served);
  expect(state.loadAskedNames("web1")).toEqual([]);
});

test("status says that the machine must be admitted, until it is served", () => {
  const state = new StateDir(join(tempFolder(), "state"), () => undefined);
  state.lock()();
  const notes = new ContactRecorder(state);
  notes.onAnswered({ ...home, method: "CheckIn", isToOwner: false });
  notes.onReply({ ...wait, refusal: { code: "ENVOY_UNCONFIRMED", message: "Bolt west was removed." } });
  notes.onNoAnswer(home, "silent");
  notes.onAnswered(home);
  for (const reply of [wait, wait, wait]) notes.onReply(reply);
  expect(statusText(state, "table")).toMatch(/ENVOY_UNCONFIRMED: .*on a server, run `vigocli envoys admit/u);
  notes.onReply(served);
  notes.onNoAnswer(home, "silent");
  expect(state.loadContact()?.trouble).toBe("silent");
});
