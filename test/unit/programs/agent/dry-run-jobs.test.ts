/** The dry runs that a bolt asks of an agent: their time, their turn, and what leaves the machine. */
import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { expect, test } from "vitest";
import { createLoggers } from "../../../../src/adapters/os/log.ts";
import { dryRunLimits, type DryRunReport } from "../../../../src/core/fleet-model/dry-run.ts";
import { readOrThrow } from "../../../../src/core/kernel/bytes.ts";
import type { Hostname } from "../../../../src/core/pattern/hostname.ts";
import { encodeCatalog } from "../../../../src/core/policy/codec.ts";
import type { Resource } from "../../../../src/core/policy/resource.ts";
import { decodeAgentRequest, encodeAgentReply } from "../../../../src/core/wire/agent-frames.ts";
import type { Send } from "../../../../src/programs/agent/dry-run/ask-bolt.ts";
import { DryRunJobs } from "../../../../src/programs/agent/dry-run/jobs.ts";
import { a } from "../../../support/apply-catalog.ts";
import { tempFolder } from "../../../support/temp-folder.ts";
import { keyOf, toySignatures } from "../../../support/toy-signatures.ts";
import { AuthorsGate } from "../../../../src/programs/agent/authors/gate.ts";

const hostname = "web.example.com" as Hostname;

function jobsIn(root: string, times: object = {}): DryRunJobs {
  const stateFolder = tempFolder();
  return new DryRunJobs({
    gate: new AuthorsGate(stateFolder),
    machine: { root, hostname, stateFolder, refreshesFile: join(stateFolder, "owed") },
    log: createLoggers({ level: "error", format: "json" }).of("agent"),
    shutdown: new AbortController().signal,
    times: { ...dryRunLimits, ...times },
  });
}

/** The report as a bolt reads it. */
async function reportOf(jobs: DryRunJobs, resources: readonly Resource[]): Promise<DryRunReport | null | undefined> {
  let report: DryRunReport | null | undefined;
  const reply = encodeAgentReply({
    type: "dry-run",
    hostname,
    version: 0,
    isLive: false,
    catalog: encodeCatalog(resources),
  });
  const send: Send = ({ bytes }) => {
    const request = readOrThrow(decodeAgentRequest(bytes, toySignatures));
    if (request.type === "dry-run" && request.question.type === "result") ({ report } = request.question);
    return Promise.resolve({ ok: true, reply });
  };
  jobs.take(send, { bolt: keyOf("east"), addresses: [], tlsPin: "" }, 7);
  await jobs.ended();
  return report;
}

test("a guard that hangs is ended, and the rest is unknown", async () => {
  const report = await reportOf(jobsIn(tempFolder(), { machineMs: 100 }), [
    a("command", { unless: "sleep 600" }),
    a("file"),
  ]);
  expect(report?.counts).toEqual({ ok: 0, changed: 0, unknown: 2, failed: 0, skipped: 0 });
  expect(report?.error).toMatch(/^DRY_RUN_CUT: .* at command command;/u);
});

test("beside a run that goes on, the agent says that it is busy", async () => {
  const jobs = jobsIn(tempFolder(), { turnMs: 1 });
  void jobs.inTurn(() => new Promise(() => undefined));
  expect(await reportOf(jobs, [a("file")])).toBeNull();
});

test("of many changes all are counted, and the failure at their end is named", async () => {
  const files = Array.from({ length: 400 }, (_, at) => a("file", { path: `/${at}`, content: "ü".repeat(300) }));
  const report = await reportOf(jobsIn(tempFolder()), [...files, a("package")]);
  expect(report?.counts).toMatchObject({ changed: 400, failed: 1 });
  expect(report?.outcomes.at(-1)?.detail).toMatch(/^PACKAGE_IN_ROOT/u);
});

test("DY-11 the lines of a private file stay on the machine", async () => {
  const root = tempFolder();
  writeFileSync(join(root, "file"), "secret\n", { mode: 0o600 });
  writeFileSync(join(root, "open"), "public\n", { mode: 0o644 });
  const told = JSON.stringify(
    await reportOf(jobsIn(root), [a("line"), a("line", { line: "x" }), a("file", { path: "/open" })]),
  );
  expect(told).toContain("-public");
  expect(told).not.toContain("secret");
});
