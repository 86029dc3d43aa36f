/** Real agents that enroll from a token file, start on copied disks, and leave. */
import { chmodSync, cpSync, existsSync, mkdirSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { expect, test } from "vitest";
import { sha256Hex } from "../../src/core/kernel/digest.ts";
import { cli, expectRefused } from "../support/run-program.ts";
import { TrialAgent, tokenOf } from "../support/trial-agent.ts";
import { sharedFleet } from "../support/trial-fleet.ts";

const server = sharedFleet({ names: ["east"], interval: "1s", multicast: "off", checkin: "1s" });
const groupToken = (): Promise<string> => tokenOf(server("east"), "{id}.web.east.example.com", 9);
const listed = async (): Promise<string> => (await cli(server("east"), ["envoys", "list", "-o", "name"])).out;
const troubleOf = (agent: TrialAgent) => expect.poll(() => agent.status().contact?.trouble);
const fileOf = ({ state }: TrialAgent): string => join(state, "enroll.conf");

function give(agent: TrialAgent, text: string): void {
  // As cloud-init or a script makes it.
  mkdirSync(agent.state, { recursive: true, mode: 0o755 });
  writeFileSync(fileOf(agent), text);
}

async function ephemeralAgent(token: string): Promise<TrialAgent> {
  const agent = new TrialAgent("localhost");
  expect(await agent.vigo("enroll", "--token", token)).toMatchObject({ code: 0 });
  return agent;
}

function copyOf({ root }: TrialAgent): TrialAgent {
  const copy = new TrialAgent("localhost");
  mkdirSync(copy.state, { mode: 0o700 });
  cpSync(root, copy.root, { recursive: true });
  return copy;
}

test("the service outlasts a bad file, an outage and a refusal, and then deletes the token", async () => {
  const agent = new TrialAgent("web1.east.example.com");
  const token = await tokenOf(server("east"), agent.hostname);
  give(agent, token.slice(0, -9));
  agent.start();
  await troubleOf(agent).toMatch(/^TOKEN_CORRUPT/u);
  give(agent, `${token}\nserver: 127.0.0.1:1`);
  await troubleOf(agent).toContain("127.0.0.1:1: connection refused");
  give(agent, `${token}\nhostname: db1.east.example.com`);
  await troubleOf(agent).toMatch(/^VOUCHER_REFUSED/u);
  expect(agent.status()).toMatchObject({ state: "not enrolled", tokenFile: fileOf(agent), process: agent.pid });
  give(agent, `${token}\nhostname: ${agent.hostname}`);
  await troubleOf(agent).toBeNull();
  expect(existsSync(fileOf(agent))).toBe(false);
  expect(agent.log()).not.toContain(token.slice(7, 60));
  expectRefused(await agent.vigo("leave"), "NOT_EPHEMERAL", 6);

  // A running agent follows a token file too, but gives up its key only when told to.
  const other = `${await tokenOf(server("east"), "web2.east.example.com")}\nhostname: web2.east.example.com`;
  give(agent, other);
  await troubleOf(agent).toMatch(/^ALREADY_ENROLLED.*new_key: true/u);
  give(agent, `${other}\nnew_key: true`);
  await expect.poll(listed).toContain("web2.east.example.com");
  expect(await agent.end()).toBe(0);
});

test("a folder that others could write in, or read a key from, is not closed for a token file", async () => {
  const token = await groupToken();
  for (const [agent, mode] of [
    [new TrialAgent("localhost"), 0o777],
    [await ephemeralAgent(token), 0o755],
  ] as const) {
    give(agent, token);
    chmodSync(agent.state, mode);
    expect((await agent.vigo("run", "--once")).err).toContain("SECRET_MODE");
  }
});

test("a copy of an ephemeral machine becomes another, and a crash before the deletion makes no third", async () => {
  const token = await groupToken();
  const template = await ephemeralAgent(token);
  const copy = copyOf(template);
  mkdirSync(join(copy.root, "etc"));
  writeFileSync(join(copy.root, "etc/machine-id"), "another");
  expectRefused(await copy.vigo("enroll", "--check", "--token", token), "ALREADY_ENROLLED", 6);
  give(copy, token);
  expect(await copy.vigo("run", "--once")).toMatchObject({ code: 0 });
  const { hostname } = copy.status();
  expect(hostname).not.toBe(template.status().hostname);
  give(copy, token);
  writeFileSync(join(copy.state, "enrolling"), `${sha256Hex(token)} ${template.status().envoy}\n`);
  expect(await copy.vigo("run", "--once")).toMatchObject({ code: 0 });
  expect(copy.status().hostname).toEqual(hostname);
  expect(existsSync(fileOf(copy))).toBe(false);
  expect(await copy.vigo("enroll", "--check", "--token", token)).toMatchObject({ code: 0 });
  expectRefused(await copy.enroll(token, "--new-key"), "BAD_USAGE", 2);
  expectRefused(await copy.vigo("rename", "db1.east.example.com", "--token", token), "BAD_USAGE", 2);
});

test("vigo leave stops a running agent until its restart, unless no bolt confirms it", async () => {
  const agent = await ephemeralAgent(await groupToken());
  const { hostname } = agent.status();
  agent.start();
  await expect.poll(listed).toContain(hostname);
  expect(await agent.vigo("leave")).toMatchObject({ code: 0 });
  await agent.waitForLog("resting");
  await expect.poll(listed).not.toContain(hostname);
  expect(agent.status()).toMatchObject({ isEphemeral: true, isLeaving: true, process: null });
  expect(await agent.end()).toBe(0);
  expect(await agent.vigo("leave")).toMatchObject({ code: 0 });
  agent.start();
  await expect.poll(listed).toContain(hostname);
  // No later test needs it.
  await server("east").end("SIGKILL");
  expect(await agent.vigo("leave", "--timeout", "1s")).toMatchObject({ code: 5 });
  await expect.poll(() => agent.status().process).toBe(agent.pid);
});
