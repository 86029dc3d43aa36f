/** Rollouts, a freeze and holds with real servers and agents, published from the operator's own folder, at last signed. */
import { execFileSync } from "node:child_process";
import { existsSync, mkdirSync, readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { expect, test } from "vitest";
import { required } from "../../src/core/kernel/assert.ts";
import { processHost } from "../../src/programs/cli/host.ts";
import { run } from "../support/cli-world.ts";
import { longTest, waitTimeoutMs } from "../support/timeouts.ts";
import { tempFolder } from "../support/temp-folder.ts";
import { metricOf, tokenOf, TrialAgent } from "../support/trial-agent.ts";
import { sharedFleet } from "../support/trial-fleet.ts";

const server = sharedFleet({ names: ["east", "west"], checkin: "1s", remotePublish: true });

test("a bad version halts at its canary and is aborted, and a fix reaches all", longTest, async () => {
  const home = tempFolder();
  const { connect, pause, nowMs } = processHost;
  const host = { connect, pause, nowMs, homeFolder: home, workingFolder: home, environment: { PATH: "/usr/bin:/bin" } };
  /** Exit code, stdout and stderr as one text. */
  const cli = async (line: string, at = "east"): Promise<string> => {
    const { code, out, err } = await run(`${line} --config ${server(at).configFile}`, undefined, host);
    return `${code} ${out}${err}`;
  };
  const write = (path: string, text: string): void => writeFileSync(join(home, "stacks", path), text);
  const publish = (text: string, options: string, check = "true"): Promise<string> => {
    write("files/motd", text);
    write(
      "configcrates/a.vgo",
      `resources: [{file: /motd, source: files/motd}, {file: /b, content: ${text}, check: "${check} %s"}]`,
    );
    return cli(`config publish --stacks stacks --yes --message ${text} ${options}`);
  };
  const agents = ["web1.east", "web2.east", "web1.west"].map((name) => new TrialAgent(`${name}.example.com`));
  const texts = (): string[] =>
    agents.map(({ root }) => (existsSync(join(root, "motd")) ? readFileSync(join(root, "motd"), "utf8") : "")).sort();
  const fails = "echo no such directive; false";

  for (const folder of ["configcrates", "files"]) mkdirSync(join(home, "stacks", folder), { recursive: true });
  write("envoys.vgo", '- {match: "*", crates: [a]}');
  for (const agent of agents) {
    await agent.enrollHere(await tokenOf(server("east"), agent.hostname), waitTimeoutMs);
    agent.start();
  }
  await expect.poll(() => cli("envoys list --source fanout")).toMatch(/(online.*){3}/su);
  expect(await publish("one", "--wait")).toMatch(/^0 /u);
  expect(texts()).toEqual(["one", "one", "one"]);

  write("rollout.vgo", 'waves:\n  - canaries: 1\n  - match: "*.north.example.com"\n  - rest\nbake: 1s\n');
  const planned = await publish("bad", "--dry-run", fails);
  for (const says of [/change: +3 of 3/u, /canary: +web/u, /wave 3: +2 \(the rest\): web/u, /vgo:3:12 /u, /vgo:5:7 /u])
    expect(planned).toMatch(says);
  expect(await publish("bad", "--wait", fails)).toMatch(/^7 .*no such directive.*ROLLOUT_HALTED/su);
  await expect.poll(() => cli("rollout status", "west")).toMatch(/"bad", by local:.*HALTED in wave 1 of 3/u);
  expect(texts()).toEqual(["bad", "one", "one"]);
  expect(await cli("doctor", "west")).toMatch(/^1 .*rollout +failed/su);
  expect(await metricOf(server("west"), "vigo_rollout_halted")).toBe(1);
  await expect.poll(() => cli("events")).toContain("rollout-halted");
  expect(await cli("config rollback 1 --dry-run")).toMatch(/machines that change: +1 of 3/u);
  expect(await cli("rollout abort --wait", "west")).toMatch(/^0 /u);
  expect(texts()).toEqual(["one", "one", "one"]);

  const waiting = publish("fixed", "--wait");
  await expect.poll(texts).toContain("fixed");
  await server("east").end("SIGKILL");
  server("east").start();
  expect(await waiting).toMatch(/^0 .*has finished/su);
  expect(texts()).toEqual(["fixed", "fixed", "fixed"]);
  expect(await publish("urgent", "--now --wait")).toMatch(/^0 /u);
  expect(await cli("audit log --verb policy")).toMatch(/^(?=.*staging=now)(?=.*rollout-abort)/su);

  const web1 = required(agents[0], "no agent");
  const web2 = required(agents[1], "no agent");
  const motdOf = ({ root }: TrialAgent): string => readFileSync(join(root, "motd"), "utf8");
  const edit = ({ root }: TrialAgent): void => writeFileSync(join(root, "motd"), "edited");
  expect(await cli("config freeze --pattern web1.* --reason sale\u001b[2J", "west")).toMatch(
    /^0 (?=.*id: +(\w+).*run vigocli config unfreeze \1).*2 machines/su,
  );
  expect(await cli("envoys hold web2 --for 2h --reason disks", "west")).toMatch(/^0 .*is held/su);
  for (const agent of [web1, web2]) edit(agent);
  expect(await publish("later", "--now")).toMatch(/frozen: +web1\.\*, by local.*sale\\u001b.*held: +web2/su);
  await expect.poll(() => motdOf(web1)).toBe("urgent");
  expect(await web1.vigo("hold", "--reason", "by hand")).toMatchObject({ code: 0 });
  edit(web1);
  await web1.end("SIGTERM");
  expect(await web1.vigo("run", "--once")).toMatchObject({ code: 0 });
  expect(web1.status().pauses?.map(({ reason }) => reason)).toEqual(["by hand", "sale\u001b[2J"]);
  await expect
    .poll(() => cli("envoys holds", "west"))
    .toMatch(/^(?=.*web2\S+ +held +bolt)(?=.*web1\S+ +held +machine)/su);
  expect(await cli("doctor")).toMatch(/freeze +warning.*hold +warning/su);
  expect(texts()).toEqual(["edited", "edited", "urgent"]);
  web1.start();
  expect(await web1.vigo("release")).toMatchObject({ code: 0 });
  for (const order of ["envoys release web2", "config unfreeze"]) expect(await cli(order)).toMatch(/^0 .*Ended 1/su);
  await expect.poll(texts).toEqual(["later", "later", "later"]);
  expect(await cli("audit log --verb hold")).toMatch(/^(?=.*for=2h)(?=.*envoy-release)/su);

  mkdirSync(join(home, ".ssh"));
  execFileSync("ssh-keygen", ["-q", "-t", "ed25519", "-N", "", "-f", join(home, ".ssh", "id_ed25519")]);
  expect(await cli("authors init --key-here --yes")).toMatch(/^0 /u);
  expect(await publish("signed", "--wait", fails)).toMatch(/^7 /u);
  expect(texts()).toEqual(["later", "later", "signed"]);
  expect(await cli("rollout abort --yes --wait")).toMatch(/^0 .*signed by/su);
  expect(texts()).toEqual(["later", "later", "later"]);
});
