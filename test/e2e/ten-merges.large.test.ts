/** Ten commits reach three real bolts and twelve agents from overlapping CI jobs, while agents restart and enroll. */
import { existsSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { expect, test } from "vitest";
import { required } from "../../src/core/kernel/assert.ts";
import { expectAnswer } from "../../src/programs/trial/trial.ts";
import { longTest, waitTimeoutMs } from "../support/timeouts.ts";
import { PolicyRepository } from "../support/policy-repository.ts";
import { runProgram, type Ended } from "../support/run-program.ts";
import { tokenOf, TrialAgent } from "../support/trial-agent.ts";
import { sharedFleet } from "../support/trial-fleet.ts";

const names = ["east", "west", "north"];
const server = sharedFleet({ names, interval: "2s", checkin: "5s", remotePublish: true });
/** For what may come only after a whole rollout. */
const slowly = { interval: 500, timeout: 3 * waitTimeoutMs };

const crate = (name: string, text: string) => ({
  [`configcrates/${name}.vgo`]: `resources:
  - {file: /${name}, content: ${text}}
  - {health: ${name} answers, run: "! grep bad ${name} >> harmed"}
`,
});

function textOf({ root }: TrialAgent, name: string): string {
  return existsSync(join(root, name)) ? readFileSync(join(root, name), "utf8") : "";
}

test("ten merges arrive without an order, and the bad one stops at its canary", longTest, async () => {
  const east = server("east");
  const rollout = async () => expectAnswer(await east.ask("rollout-status", {}), "rollout").rollout;
  const agents: TrialAgent[] = [];
  const enroll = async (): Promise<void> => {
    const agent = new TrialAgent(`web${agents.length}.${names[agents.length % 3]}.example.com`);
    await agent.enrollHere(await tokenOf(east, agent.hostname), waitTimeoutMs);
    agent.start();
    agents.push(agent);
  };
  const restart = async (agent: TrialAgent | undefined, meanwhile?: () => Promise<void>): Promise<void> => {
    await required(agent, "there is no such agent").end();
    await meanwhile?.();
    agent?.start();
  };
  const publish = ({ stacks }: PolicyRepository): Promise<Ended> => {
    const options = ["--config", east.configFile, "--stacks", stacks, "--queue", "--yes", "--timeout", "10m"];
    return runProgram("vigocli", ["config", "publish", ...options], "", longTest);
  };
  const main = PolicyRepository.with({
    "envoys.vgo": '- {match: "*", crates: [web, db]}',
    ...crate("web", "w0"),
    ...crate("db", "d0"),
  });
  const commits: string[] = [];
  /** The job of the newest commit. It checks its own exit code against the history of that moment. */
  const jobOf = (repository: PolicyRepository): (() => Promise<Ended>) => {
    const clone = repository.clone();
    const at = commits.push(clone.head()) - 1;
    return async () => {
      const ended = await publish(clone);
      const { versions } = expectAnswer(await east.ask("config-history", {}), "policy-history");
      const carriers = versions.filter(({ commit = "" }) => commits.indexOf(commit) >= at);
      const fits = carriers.some((one) => (ended.code === 0 ? !one.isUnfinished : one.setbacks?.includes("halted")));
      expect.soft(fits, `commit ${at + 1}: ${ended.err}`).toBe(true);
      return ended;
    };
  };
  const merge = (files: Readonly<Record<string, string>>) => jobOf(main.commit(files));

  while (agents.length < 9) await enroll();
  expect(await publish(main)).toMatchObject({ code: 0 });
  await expect.poll(() => agents.every((one) => textOf(one, "db") === "d0"), slowly).toBe(true);

  // Three jobs start at once, and their canary reboots.
  const oldest = merge({ ...crate("web", "w1"), "rollout.vgo": "waves: [{canaries: 1}, rest]" });
  const jobs = [oldest(), merge(crate("db", "d2"))(), merge(crate("web", "w3"))()];
  const canary = () => agents.find((one) => textOf(one, "web") === "w3");
  await expect.poll(canary, slowly).toBeDefined();
  await restart(canary(), () => expect.poll(rollout, slowly).toMatchObject({ halts: [{ why: "silent" }] }));
  await enroll();

  // The bad commit waits its turn, and the next two still have it.
  await expect.poll(rollout, slowly).toMatchObject({ wave: 2 });
  jobs.push(merge(crate("db", "bad"))());
  const bad = main.head();
  await restart(agents[4]);
  await Promise.all(jobs);
  jobs.push(merge(crate("web", "w5"))(), merge({ "../README": "no policy" })());
  await enroll();
  await Promise.all(jobs);

  // Three merges follow the revert, and the job of one starts after that of its successor.
  jobs.push(jobOf(main.revert(bad))());
  await expect.poll(rollout, slowly).toMatchObject({ commit: main.head(), wave: 2 });
  jobs.push(merge(crate("web", "w8"))());
  const late = merge(crate("db", "d9"));
  jobs.push(merge(crate("web", "w10"))());
  await enroll();
  await expect.poll(rollout, slowly).toMatchObject({ commit: main.head() });
  jobs.push(late(), oldest());
  await restart(agents[8]);

  const ended = await Promise.all(jobs);
  expect(
    ended.map(({ code }) => code),
    ended.map(({ err }) => err).join("\n"),
  ).toEqual([0, 0, 0, 7, 7, 7, 0, 0, 0, 0, 0]);
  expect(await rollout()).toMatchObject({ commit: main.head(), state: "finished" });
  const texts = (): string[] => agents.map((one) => `${textOf(one, "web")} ${textOf(one, "db")}`);
  await expect.poll(texts, slowly).toEqual(Array.from({ length: 12 }, () => "w10 d9"));
  expect(agents.filter((one) => textOf(one, "harmed") !== "")).toHaveLength(1);
});
