/** Cron jobs after they have left the policy. */
import { readdirSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { expect, test } from "vitest";
import type { AgentReply } from "../../../../src/core/fleet-model/agent.ts";
import type { Resource } from "../../../../src/core/policy/resource.ts";
import { encodeAgentReply } from "../../../../src/core/wire/agent-frames.ts";
import { createLoggers } from "../../../../src/adapters/os/log.ts";
import { run } from "../../../../src/programs/agent/run.ts";
import { a, applyIn, resultsIn } from "../../../support/apply-catalog.ts";
import { enrolledState } from "../../../support/enrolled-state.ts";
import { tempFolder } from "../../../support/temp-folder.ts";

const job = (name: string): Resource => a("cron", { name });
const jobsIn = (root: string): string[] => readdirSync(join(root, "etc/cron.d")).sort();
const at = (minutes: number, boot = "first"): object => ({ uptime: () => ({ boot, ms: minutes * 60_000 }) });

test("a job goes after an hour that the machine has run, which begins anew when it was back", async () => {
  const root = tempFolder();
  const stateFolder = tempFolder();
  const apply = (resources: Resource[], when: object): Promise<string[]> =>
    resultsIn(root, resources, { stateFolder, ...when });
  await apply([job("a")], at(0));
  for (const when of [at(500), at(559)]) expect(await apply([], when)).toEqual([]);
  expect(await apply([job("a")], at(570))).toEqual(["ok"]);
  for (const when of [at(600), at(630), at(20, "second"), at(9, "third")]) expect(await apply([], when)).toEqual([]);
  expect(await apply([], { ...at(10, "third"), dryRun: true })).toEqual(["changed"]);
  expect(jobsIn(root)).toEqual(["vigo-a"]);
  expect(await apply([], at(10, "third"))).toEqual(["changed"]);
  expect(jobsIn(root)).toEqual([]);
  expect(readdirSync(stateFolder)).toEqual([]);
});

test("a job stays while a guard has no catalog to go back to", async () => {
  const root = tempFolder();
  const stateFolder = tempFolder();
  await applyIn(root, [job("a")], { stateFolder });
  const guard = { type: "undo", key: "2", isOwnCatalog: true } as const;
  for (const when of [at(0), at(61)]) await applyIn(root, [], { stateFolder, guard, ...when });
  expect(jobsIn(root)).toEqual(["vigo-a"]);
});

test("jobs of older agents, files of others and what another resource keeps stay", async () => {
  const root = tempFolder();
  const stateFolder = tempFolder();
  await applyIn(root, ["old", "adopted"].map(job));
  writeFileSync(join(stateFolder, "jobs"), '[{"name":');
  await applyIn(root, ["adopted", "replaced", "kept"].map(job), { stateFolder });
  writeFileSync(join(root, "etc/cron.d/vigo-replaced"), "@daily root mine\n");
  for (const when of [at(0), at(60)])
    await applyIn(root, [a("line", { path: "/etc/cron.d/vigo-kept" })], { stateFolder, ...when });
  expect(jobsIn(root)).toEqual(["vigo-kept", "vigo-old", "vigo-replaced"]);
});

test("the jobs of a machine that gets no policy any more go too", async () => {
  const root = tempFolder();
  const state = enrolledState(join(tempFolder(), "state"));
  await applyIn(root, [job("a")], { stateFolder: state.folder });
  for (const when of [at(0), at(59.999)]) await applyIn(root, [], { stateFolder: state.folder, ...when });
  const reply: AgentReply = {
    type: "policy",
    version: 2,
    catalog: null,
    nextMs: 60_000,
    spreadMs: 1,
    fallback: null,
    wantsRun: false,
    push: 0,
  };
  await run({
    state,
    root,
    once: true,
    write: () => undefined,
    stopRequested: new Promise<void>(() => undefined),
    log: createLoggers({ level: "error", format: "json" }).of("agent"),
    openConnections: () => ({
      send: () => Promise.resolve({ ok: true, reply: encodeAgentReply(reply) }),
      close: () => undefined,
    }),
  });
  expect(jobsIn(root)).toEqual([]);
});
