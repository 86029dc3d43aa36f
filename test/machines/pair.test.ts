/** Real pairs by the manual: with default times, replacing a server, and beside a bolt of the first release. */
import { readFileSync, rmSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { expect, test } from "vitest";
import { expectAnswer, type TrialServer } from "../../src/programs/trial/trial.ts";
import { order, Pair, statusOf, until } from "../support/pair.ts";
import { waitTimeoutMs } from "../support/timeouts.ts";
import { cli, expectRefused } from "../support/run-program.ts";
import { metricOf, tokenOf, TrialAgent } from "../support/trial-agent.ts";

test("with default times a real agent is served within a minute of a power cut", async () => {
  const pair = await Pair.prepare();
  const { primary, standby } = pair;
  for (const { configFile } of [primary, standby])
    writeFileSync(configFile, readFileSync(configFile, "utf8").replaceAll(/^ *(snapshot|checkin):.*\n/gmu, ""));
  await pair.fleet.start();
  const agent = new TrialAgent("web.example.com");
  await agent.enrollHere(await tokenOf(primary, agent.hostname), waitTimeoutMs);
  agent.start();
  await until("it is connected", async () => (await metricOf(primary, "vigo_agent_streams")) === 1);
  await pair.join(standby, primary);
  await pair.copied();
  await until("it knows the standby", async () => (await statusOf(primary)).pair?.informed === 1);
  // Like a power cut, this closes no connection.
  primary.signal("SIGSTOP");
  const cutMs = performance.now();
  await pair.promote();
  await until("it is served", async () => (await metricOf(standby, 'vigo_nodes{state="all"}')) === 1);
  expect(performance.now() - cutMs).toBeLessThan(60_000);
});

test("EV-4 an agent that never restarted asks the standby calmly, and finds its primary again", async () => {
  const pair = await Pair.start();
  const { primary } = pair;
  const agent = new TrialAgent("web.example.com");
  await agent.enrollHere(await tokenOf(primary, agent.hostname), waitTimeoutMs);
  agent.start();
  await until("it knows the standby", async () => (await statusOf(primary)).pair?.informed === 1);
  await pair.kill(primary);
  await agent.waitForLog("OWNER_ELSEWHERE", 3);
  expect(agent.logCount("no answer")).toBeGreaterThanOrEqual(3);
  await pair.fleet.start("one");
  await until("it is connected", async () => (await metricOf(primary, "vigo_agent_streams")) === 1);
});

test("a fleet is switched over and back, and a lost primary replaced, with no word of spanners", async () => {
  const pair = await Pair.start({ agents: 3, sync: "one" });
  const { primary, standby } = pair;
  const said: string[] = [];
  const refuse = async (at: TrialServer, line: string, code: string): Promise<void> => {
    const ended = await cli(at, line.split(" "));
    expectRefused(ended, code);
    said.push(ended.err);
  };
  await refuse(standby, "server promote --dry-run", "NOT_DEAD");
  await refuse(primary, "server promote --yes", "NOT_STANDBY");
  said.push(await order(primary, "peer switchover --timeout 5m"));
  await pair.servedBy(standby);
  said.push(await order(primary, "peer status"), await order(primary, "peer return --timeout 5m"));
  await pair.servedBy(primary);
  // These machines are off from before the loss until the primary is replaced, and the second for good.
  const off = ["late", "never"].map((label) => new TrialAgent(`${label}.example.com`));
  for (const agent of off) {
    await agent.enrollHere(await tokenOf(primary, agent.hostname), waitTimeoutMs);
    await agent.vigo("run", "--once");
  }
  // An agent reports its last run again, so only an earlier one shows whether runs are fetched.
  await order(primary, "force-push late.example.com");
  await off[0]?.vigo("run", "--once");
  const runsOfLate = async (): Promise<string[]> =>
    (await cli(primary, ["runs", "list", "--envoy", "late.example.com", "-o", "name"])).out.trim().split("\n");
  const earlierRuns = await runsOfLate();
  expect(earlierRuns.length).toBeGreaterThan(1);
  const listAt = async (at: TrialServer): Promise<string> => (await cli(at, ["envoys", "list", "-o", "name"])).out;
  const before = await listAt(primary);
  expect(before).toContain("never.example.com");
  await pair.kill(primary);
  rmSync(primary.dataDir, { recursive: true });
  await expect.poll(async () => (await cli(standby, ["envoys", "list"])).err).toContain("Server one did not answer,");
  await refuse(standby, "server promote", "CONFIRMATION_NEEDED");
  said.push(await pair.promote(), (await cli(standby, ["doctor"])).out);
  await pair.servedBy(standby);
  await expect.poll(() => listAt(standby)).toBe(before);
  expect(await order(standby, "envoys list")).toMatch(/^never.* bolt dead/mu);
  expect(await order(standby, "envoys list")).not.toContain("did not answer, so its machines");
  const pushed = await cli(standby, ["force-push", "--pattern", "ne*"]);
  expect(pushed.out).toMatch(/^not asked: +never.example.com$/mu);
  // A server that has just been paired gets a few attempts to connect before it is reported.
  await expect.poll(() => order(standby, "peer status")).toContain("peer remove one --recovery-key-file FILE");
  await refuse(standby, "peer return", "NO_ANSWER");
  await refuse(standby, "peer remove one --yes", "REMOVE_NEEDS_ELDER");
  said.push(await order(standby, `peer remove one --recovery-key-file ${pair.recoveryFile} --yes`));
  expect(said.at(-1)).toMatch(/^left behind: +2 machines/mu);
  await pair.enroll(1, standby);
  const grown = await listAt(standby);
  await pair.fleet.start("one");
  said.push(await pair.join(primary, standby));
  await pair.copied();
  said.push(await order(primary, "peer return --timeout 5m"));
  await pair.servedBy(primary);
  await pair.copied();
  for (const server of [primary, standby]) await expect.poll(() => listAt(server)).toBe(grown);
  said.push(await order(standby, "peer status"), await order(primary, "doctor"));
  expect(said.at(-1)).toMatch(/^unserved +warning .*2 machines of the former server one, which was removed/mu);
  const other = new TrialAgent("never.example.com");
  await expect(other.enrollHere(await tokenOf(primary, "*"), waitTimeoutMs)).rejects.toThrow("IDENTITY_CONFLICT");
  await off[0]?.vigo("run", "--once");
  expect(await order(primary, "envoys show late.example.com")).toMatch(/^bolt: +one$/mu);
  await expect.poll(runsOfLate).toEqual(expect.arrayContaining(earlierRuns));
  await order(primary, "envoys remove --unserved --yes");
  await expect.poll(() => order(standby, "doctor")).not.toMatch(/^(?:unserved|machines of one) /mu);
  expect(said.join()).not.toMatch(/spanner/iu);
  expect(await pair.missingRuns(standby)).toEqual([]);
  expect(await order(standby, "events --limit 200")).toContain("promoted");
});

test("SB-17 SB-35 hostnames and uses of tokens count as far as the copy goes; one given twice is named", async () => {
  const pair = await Pair.start();
  const { primary, standby } = pair;
  const token = await tokenOf(primary, "*", 2);
  const answerTo = async (label: string): Promise<string | undefined> => {
    const agent = pair.startAgent(label, token);
    const answer = (): string | undefined =>
      agent.server === undefined ? agent.refusals.find((code) => /^(IDENTITY|VOUCHER)_/u.test(code)) : "served";
    await until(`${label} has its answer`, () => answer() !== undefined);
    agent.stop();
    return answer();
  };
  expect(await answerTo("copied")).toBe("served");
  await pair.copied();
  await standby.end("SIGKILL");
  expect(await answerTo("twice")).toBe("served");
  await primary.end("SIGKILL");
  await pair.fleet.start("two");
  await pair.promote();
  expect(await answerTo("copied")).toBe("IDENTITY_CONFLICT");
  expect(await answerTo("twice")).toBe("served");
  expect(await answerTo("third")).toBe("VOUCHER_REFUSED");
  await pair.fleet.start("one");
  await until("it is named", async () => (await order(standby, "peer status")).includes("twice.one.example.com"));
});

test("a third bolt lists runs from the copy; with the copy lost, a promotion has to say so", async () => {
  const pair = await Pair.prepare({ mode: "spanner", sync: "one", agents: 2, others: ["three"] });
  const { primary, standby } = pair;
  const third = pair.fleet.server("three");
  await pair.fleet.start();
  await pair.form();
  const { code } = expectAnswer(await primary.ask("invite", {}), "invited");
  expectAnswer(await third.ask("join", { code: code ?? "" }), "joined");
  await until("all report", () => pair.agents.every(({ noted }) => noted.length > 0));
  await pair.kill(primary);
  await until("it lists all", async () => (await pair.missingRuns(third)).length === 0);
  await standby.end("SIGKILL");
  rmSync(join(standby.dataDir, "copies"), { recursive: true });
  await pair.fleet.start("two");
  expectRefused(await cli(standby, ["server", "promote", "--yes"]), "COPY_NONE");
  await order(standby, "server promote --without-copy --yes");
  await pair.servedBy(standby);
});
