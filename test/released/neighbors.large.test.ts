/** The bolts and agents of 0.4.0, 0.3.0, 0.2.0 and ab8d57b0, the last release of 0.1.0, beside today's. */
import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { expect, onTestFinished, test } from "vitest";
import { loadText } from "../../src/adapters/os/files.ts";
import { TrialMachine } from "../../src/programs/trial/trial-agent.ts";
import { writeTrialStacks } from "../../src/programs/trial/trial-policy.ts";
import { foundTrial } from "../../src/programs/trial/trial.ts";
import { programs } from "../support/run-program.ts";
import { tempFolder } from "../support/temp-folder.ts";
import { tokenOf } from "../support/trial-agent.ts";
import { TrialFleet } from "../support/trial-fleet.ts";
import { goUpAndBack, node, restart } from "./neighbors.ts";
import { programsOf } from "./releases.ts";

test("RL-4 UP-9 bolts and agents go up from 0.4.0 and back, either first, and lose nothing", async () => {
  await goUpAndBack(programsOf("4b9f905"));
});

test("RL-4 UP-9 bolts and agents go up from 0.3.0 and back, either first, and lose nothing", async () => {
  await goUpAndBack(programsOf("944a26f"));
});

test("RL-4 UP-9 bolts and agents go up from 0.2.0 and back, either first, and lose nothing", async () => {
  await goUpAndBack(programsOf("b6c7d85"));
});

test("RL-4 UP-9 bolts and agents go up from ab8d57b0 and back, either first, and lose nothing", async () => {
  await goUpAndBack(programsOf("ab8d57b"), { hasAgentTable: false });
});

test("SK-4 SK-6 PO-30 a release of level 4 follows a rollback, and is named and left by level 5", async () => {
  const before = programsOf("ab8d57b");
  const fleet = await TrialFleet.prepare({ names: ["east", "west"], checkin: "1h" });
  onTestFinished(() => fleet.end());
  const east = fleet.server("east");
  const west = fleet.server("west");
  await Promise.all([restart(east, programs), restart(west, before)]);
  await foundTrial(fleet.servers);
  const crate = join(writeTrialStacks(east.dataDir, 1), "configcrates", "welcome.vgo");
  const publish = (says: string, more = "", input = {}): Promise<unknown> => {
    const start = 'variables: {port: "80"}\nresources:\n  - directory: /etc\n';
    writeFileSync(crate, `${start}  - {file: /says, content: ${says}}\n${more}`);
    return east.ask("config-publish", input);
  };
  const isServed = (version: number): Promise<void> =>
    expect.poll(() => west.ask("status", {})).toMatchObject({ status: { policy: { version } } });
  expect(await publish("good")).toMatchObject({ answer: "published" });
  await isServed(1);
  const machines = ["east", "west"].map((name) => new TrialMachine(`old.${name}.example.com`, tempFolder()));
  for (const machine of machines) {
    const { hostname, root } = machine;
    node(before.vigo, "enroll", "--token", await tokenOf(east, hostname), "--hostname", hostname, "--root", root);
    machine.start(["run"], before.vigo);
    onTestFinished(() => machine.signal("SIGKILL"));
  }
  const said = ({ root }: TrialMachine): string => loadText(join(root, "says"), 100) ?? "";
  const say = (words: string): Promise<void> => expect.poll(() => machines.map(said).join(" ")).toBe(words);
  const push = (): string => node(programs.vigocli, "--config", east.configFile, "force-push", "--pattern=*", "--yes");
  await say("good good");

  expect(await publish("bad")).toMatchObject({ answer: "published" });
  await isServed(2);
  push();
  await say("bad bad");
  await east.ask("config-rollback", { version: "1" });
  await isServed(3);
  await say("good bad");
  push();
  await say("good good");
  expect(await publish("bad")).toMatchObject({ refusal: { code: "STACKS_BEHIND" } });

  const news = [
    '  - {file: /json, template: true, content: "{{ port | json }}"}\n',
    '  - {file: /checked, content: x, check: "true"}\n',
    "  - {line: a = 2, in: /settings, replaces: a, continued: true}\n",
  ];
  const refusal = { code: "BOLTS_BEHIND", next: expect.stringContaining("to 0.2.0 first") as string };
  for (const more of news) expect(await publish("new", more)).toMatchObject({ refusal });
  expect(await publish("new", news.join(""), { leaveBehind: true })).toMatchObject({
    behind: { bolts: ["west"], machines: ["old.east.example.com"] },
  });
  await expect.poll(async () => JSON.stringify(await west.ask("config-history", {}))).toContain("came with level 5");
  for (const { root } of machines) writeFileSync(join(root, "says"), "broken");
  push();
  await say("good good");
  await east.ask("config-rollback", { version: "3" });
  await isServed(5);
});
