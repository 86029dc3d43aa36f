/** A fix after a takeover, with a dead bolt and an agent of the release that knows only the order of rows. */
import { execFileSync } from "node:child_process";
import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { expect, onTestFinished, test } from "vitest";
import { loadText } from "../../src/adapters/os/files.ts";
import { TrialMachine } from "../../src/programs/trial/trial-agent.ts";
import { writeTrialStacks } from "../../src/programs/trial/trial-policy.ts";
import { foundTrial, type TrialServer } from "../../src/programs/trial/trial.ts";
import { cli, programs } from "../support/run-program.ts";
import { tempFolder } from "../support/temp-folder.ts";
import { tokenOf } from "../support/trial-agent.ts";
import { TrialFleet } from "../support/trial-fleet.ts";
import { programsOf } from "./releases.ts";

async function publish(server: TrialServer, says: string): Promise<void> {
  const crate = join(writeTrialStacks(server.dataDir, 1), "configcrates", "welcome.vgo");
  writeFileSync(
    crate,
    `variables: {port: "80"}\nresources:\n  - directory: /etc\n  - {file: /says, content: ${says}}\n`,
  );
  expect(await server.ask("config-publish", { force: true })).not.toHaveProperty("refusal");
}

async function servedBy(server: TrialServer): Promise<string | undefined> {
  const answer = await server.ask("status", {});
  return answer.answer === "status" ? answer.status.policy?.tree : undefined;
}

async function doctorOf(server: TrialServer): Promise<string> {
  return (await cli(server, ["doctor"])).out;
}

test("PO-101 PO-103 PO-104 an agent of ab8d57b0 keeps its version, and a bolt of it follows the fix", async () => {
  const before = programsOf("ab8d57b");
  const fleet = await TrialFleet.prepare({ names: ["east", "west"], checkin: "1s" });
  onTestFinished(() => fleet.end());
  const east = fleet.server("east");
  const west = fleet.server("west");
  east.start([], programs.vigosrv);
  west.start([], before.vigosrv);
  await fleet.ready();
  await foundTrial(fleet.servers);
  await publish(east, "first");
  const machine = new TrialMachine("old.west.example.com", tempFolder());
  const { hostname, root } = machine;
  const enroll = ["enroll", "--token", await tokenOf(west, hostname), "--hostname", hostname, "--root", root];
  execFileSync(process.execPath, [before.vigo, ...enroll], { stdio: "pipe" });
  machine.start(["run"], before.vigo);
  onTestFinished(() => machine.signal("SIGKILL"));
  const said = (): string | undefined => loadText(join(root, "says"), 100);
  await expect.poll(said).toBe("first");

  await east.end();
  for (const says of ["two", "three", "four", "five", "six"]) await publish(west, says);
  await expect.poll(said).toBe("six");
  await west.end("SIGKILL");
  await fleet.start("east");
  await expect
    .poll(() => east.ask("takeover", { bolt: "west" }), { interval: 300 })
    .toMatchObject({ answer: "fenced" });
  await expect.poll(() => east.ask("status", {})).toMatchObject({ status: { ahead: { machines: 1, version: 6 } } });
  expect(await doctorOf(east)).toMatch(/^policy of machines +warning/mu);
  expect(said()).toBe("six");

  await publish(east, "fix");
  await expect.poll(said).toBe("fix");
  const fix = await servedBy(east);
  west.start([], before.vigosrv);
  await west.ready();
  await expect.poll(() => servedBy(west)).toBe(fix);
  expect(await servedBy(east)).toBe(fix);
  expect(await doctorOf(east)).toMatch(/^policy conflict +warning/mu);
  expect((await cli(east, ["config", "history"])).out).toMatch(/^6 .* rival.*\n7 .* live/mu);
  expect((await cli(east, ["config", "status"])).out).toMatch(/^conflict: +version 7 of east is live/mu);
});
