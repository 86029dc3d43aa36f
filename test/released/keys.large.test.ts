/** Proofs to agents and the recovery key, beside the released programs. */
import { join } from "node:path";
import { expect, onTestFinished, test } from "vitest";
import type { TrialServer } from "../../src/programs/trial/trial.ts";
import { waitTimeoutMs } from "../support/timeouts.ts";
import { cli } from "../support/run-program.ts";
import { TrialAgent, tokenOf } from "../support/trial-agent.ts";
import { TrialFleet } from "../support/trial-fleet.ts";
import { Workshop } from "./spanner.ts";

test("KE-2 KE-11 KE-13 a released bolt serves by its pin, follows a signed removal, and meets no new key", async () => {
  using workshop = new Workshop();
  const fleet = await TrialFleet.prepare({ names: ["old", "new", "late"], multicast: "off" });
  onTestFinished(() => fleet.end());
  const old = fleet.server("old");
  const ours = fleet.server("new");
  const late = fleet.server("late");
  const { vigosrv } = workshop.releasedPrograms();
  for (const server of [old, late]) server.start([], vigosrv);
  await fleet.start("new");
  await fleet.ready();
  const type = async (at: TrialServer, line: string): Promise<string> => {
    const { code, out, err } = await cli(at, line.split(" "));
    return code === 0 ? out.trim() : err;
  };
  const joinAt = async (server: TrialServer): Promise<string> =>
    type(server, `spanner bolt join --code ${await type(ours, "spanner bolt invite")}`);
  const key = join(workshop.folder, "recovery.key");
  await type(ours, `spanner init --recovery-out ${key}`);
  await joinAt(old);
  const agent = new TrialAgent("web.old.example.com");
  await agent.enrollHere(await tokenOf(old, agent.hostname), waitTimeoutMs);
  await agent.vigo("run", "--once");
  expect(agent.status().contact).toMatchObject({ trouble: null });

  const replace = `spanner recovery replace --recovery-key-file ${key} --recovery-out ${key}.new --yes`;
  await expect.poll(() => type(ours, replace)).toContain("BOLTS_BEHIND");
  const remove = `spanner bolt remove old --recovery-key-file ${key} --yes`;
  expect(await type(old, `${remove} --sign-here`)).toContain("BOLT_TOO_OLD");
  expect(await type(old, `spanner bolt remove new --recovery-key-file ${key} --dry-run`)).toMatch(
    /by: +the recovery key/u,
  );
  expect(await type(old, "config publish --force --yes")).not.toContain("REQUEST_INVALID");
  await type(ours, remove);
  await expect.poll(() => old.ask("status", {})).toMatchObject({ status: { phase: "removed" } });
  expect(await type(ours, replace)).toContain("public key");
  expect(await joinAt(late)).toContain("BOLT_TOO_OLD");
  expect(await type(late, "spanner init")).toMatch(/recovery key: [0-9a-f]{64}/u);
});
