/** Real servers: two standalone ones become a spanner, and the founder goes. Each remedy of the preview is followed. */
import { existsSync, readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { expect, test } from "vitest";
import { previewChecks } from "../../src/adapters/checks/preview-checks.ts";
import type { ChangeWarning } from "../../src/adapters/wording/preview-text.ts";
import { AdminClient } from "../../src/programs/admin-api/client.ts";
import { expectAnswer, type TrialServer } from "../../src/programs/trial/trial.ts";
import { writeTrialStacks } from "../../src/programs/trial/trial-policy.ts";
import { cli } from "../support/run-program.ts";
import { tempFolder } from "../support/temp-folder.ts";
import { waitTimeoutMs } from "../support/timeouts.ts";
import { enrolledAgent, TrialAgent } from "../support/trial-agent.ts";
import { TrialFleet } from "../support/trial-fleet.ts";

const group = "{id}.east.example.com";

async function ok(server: TrialServer, line: string): Promise<{ out: string; err: string }> {
  const ended = await cli(server, line.split(" "));
  expect(ended).toMatchObject({ code: 0 });
  return ended;
}

async function warningsOf(server: TrialServer, line: string): Promise<ChangeWarning[]> {
  const { out } = await ok(server, `${line} -o json`);
  return (JSON.parse(out) as { warnings: ChangeWarning[] }).warnings;
}

function subjects(warnings: readonly ChangeWarning[]): string[] {
  return warnings.map(({ about, names }) => (about.includes("token") ? about : `${about} ${names.join()}`.trim()));
}

/** The vigocli command in the remedy of the first warning about this. */
function remedy(warnings: readonly ChangeWarning[], subject: ChangeWarning["about"]): string {
  return /vigocli ([^`]+)/u.exec(warnings.find(({ about }) => about === subject)?.next ?? "")?.[1] ?? "";
}

async function warned(server: TrialServer): Promise<string[]> {
  const { findings = [] } = expectAnswer(await server.ask("status", {}), "status").status;
  return findings.flatMap(({ check }) => (previewChecks.includes(check) ? check : []));
}

async function runOnce(agent: TrialAgent): Promise<void> {
  expect(await agent.vigo("run", "--once")).toMatchObject({ code: 0 });
}

test("GR-7 GR-8 GR-9 each change of servers says what it costs, and its remedies work", async ({ onTestFinished }) => {
  const fleet = await TrialFleet.prepare({ names: ["east", "west"], interval: "1s", multicast: "off", checkin: "1s" });
  onTestFinished(() => fleet.end());
  const east = fleet.server("east");
  const west = fleet.server("west");
  for (const { configFile, dataDir } of fleet.servers) {
    writeFileSync(configFile, readFileSync(configFile, "utf8").replace("mode: spanner", "mode: standalone"));
    writeTrialStacks(dataDir);
  }
  await fleet.start();
  const prepare = "spanner prepare --spanner-id trial";
  expect(await warningsOf(east, `${prepare} --dry-run`)).toEqual([]);

  // East founds the spanner. Its machine is off from then on.
  await ok(east, "config publish --yes");
  const off = await enrolledAgent(east, "db1.example.org");
  await runOnce(off);
  await ok(east, `envoys token create ${group} --ttl 30d`);
  const founding = ["owners db1.example.org", "enrollment-tokens"];
  expect(subjects(await warningsOf(east, prepare))).toEqual(founding);
  await east.end();
  await fleet.start("east");
  const founded = await warningsOf(east, "spanner init");
  expect([subjects(founded), await warned(east)]).toEqual([founding, ["owners"]]);
  await ok(east, `${prepare} --patterns *.east.example.com,*.org`);
  expect([await warningsOf(east, "config reload"), await warned(east)]).toEqual([[], []]);
  await runOnce(off);
  await ok(east, remedy(founded, "enrollment-tokens"));

  // West joins with a machine and a policy of its own.
  writeFileSync(join(west.dataDir, "stacks/envoys.vgo"), '- match: "*"\n  crates: []\n');
  await ok(west, "config publish --yes");
  const shop = await enrolledAgent(west, "shop1.west.example.com");
  await runOnce(shop);
  const { fingerprint } = expectAnswer(await west.ask("envoys", {}), "envoys").envoys[0] ?? {};
  await ok(west, prepare);
  await west.end();
  await fleet.start("west");
  const joining = `spanner bolt join --code ${(await ok(east, "spanner bolt invite")).out.trim()}`;
  const planned = await warningsOf(west, `${joining} --dry-run`);
  expect(subjects(planned)).toEqual(["versions 1", "policy"]);
  const folder = join(tempFolder(), "saved");
  await ok(west, remedy(planned, "versions").replace("VERSION", "1").replace("FOLDER", folder));
  expect(existsSync(join(folder, "envoys.vgo"))).toBe(true);
  await ok(west, remedy(planned, "policy"));
  expect(subjects(await warningsOf(west, joining))).toEqual(["versions 1"]);
  const treeAt = async (server: TrialServer) =>
    expectAnswer(await server.ask("status", {}), "status").status.policy?.tree;
  await expect.poll(() => treeAt(west)).toBe(await treeAt(east));
  await runOnce(shop);
  expect(expectAnswer(await west.ask("envoys", { bolt: "west" }), "envoys").envoys).toMatchObject([{ fingerprint }]);

  // The founder is drained.
  await expect.poll(() => warned(west)).toEqual(["token addresses"]);
  await expect
    .poll(async () => subjects(await warningsOf(west, "spanner bolt drain east --dry-run")))
    .toEqual(["machine-addresses db1.example.org", "token-addresses"]);
  const renewed = (await ok(west, remedy(await warningsOf(west, "spanner bolt drain east"), "token-addresses"))).out;
  await expect.poll(() => warned(east)).toEqual(["machine addresses"]);
  await runOnce(off);
  await expect.poll(() => warned(east)).toEqual([]);

  // It leaves. West can claim its patterns once it has heard of the drain.
  const marks = async () =>
    expectAnswer(await west.ask("status", {}), "status").status.bolts.flatMap((one) => one.marks);
  await expect.poll(marks).toContain("draining");
  await ok(west, `${prepare} --patterns *.west.example.com,*.east.example.com,*.org`);
  await ok(west, "config reload");
  await ok(east, "spanner pin x.example.net --to east");
  const viewer = (await ok(east, "auth token create grafana --role viewer")).out.trim();
  const leaving = ["enrollment-tokens", "pins x.example.net", "access-tokens"];
  await expect.poll(async () => subjects(await warningsOf(east, "spanner leave --dry-run"))).toEqual(leaving);
  const client = new AdminClient({
    server: east.url,
    trust: { pin: east.pin() },
    token: viewer,
    timeoutMs: waitTimeoutMs,
  });
  const seen = expectAnswer(await client.ask("preview", { change: "leave" }), "preview");
  expect(subjects(seen.warnings)).toEqual(leaving.slice(0, -1));
  await ok(west, remedy(await warningsOf(east, "spanner leave --yes"), "access-tokens"));
  await east.end();
  await runOnce(off);
  expect(await new TrialAgent("any").vigo("enroll", "--token", renewed.trim())).toMatchObject({ code: 0 });
  expect(await warned(west)).toEqual([]);
});
