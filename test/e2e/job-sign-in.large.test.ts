/** A CI job publishes by its identity token, and waits through restarts of a real server. */
import { appendFileSync } from "node:fs";
import { expect, onTestFinished, test } from "vitest";
import { foundTrial } from "../../src/programs/trial/trial.ts";
import { IdentityProvider } from "../support/identity-provider.ts";
import { gitEnvironment, PolicyRepository } from "../support/policy-repository.ts";
import { cli, cliHere } from "../support/run-program.ts";
import { tempFolder } from "../support/temp-folder.ts";
import { tokenOf, TrialAgent } from "../support/trial-agent.ts";
import { TrialFleet } from "../support/trial-fleet.ts";

const policy = (content: string) => ({
  "envoys.vgo": '- {match: "*", crates: [web]}',
  "configcrates/web.vgo": `resources: [{file: /motd, content: ${content}}]`,
});

test("AC-25 --queue and --wait outlast a restart if the job gets a new token, and otherwise exit with 5", async () => {
  const fleet = await TrialFleet.prepare({ names: ["east"], multicast: "off", checkin: "1h", remotePublish: true });
  onTestFinished(() => fleet.end());
  const east = fleet.server("east");
  const provider = await IdentityProvider.start([east.url]);
  appendFileSync(east.configFile, provider.settings());
  await fleet.start();
  await foundTrial(fleet.servers);
  const agent = new TrialAgent("web.east.example.com");
  await agent.enroll(await tokenOf(east, agent.hostname));
  await agent.vigo("run", "--once");
  const runner = {
    ...gitEnvironment,
    ...(await provider.actions()),
    XDG_CONFIG_HOME: tempFolder(),
    VIGO_SERVER: east.url,
  };
  const repository = PolicyRepository.with(policy("first"));
  for (const [way, code] of [
    ["--queue", 0],
    ["--queue", 5],
    ["--wait", 0],
    ["--wait", 5],
  ] as const) {
    const login = await cliHere(["login", "--pin", east.pin(), "--job"], "", { environment: runner });
    expect(login.code, login.err).toBe(0);
    repository.commit(policy(`v${way}${code}`));
    const events = [() => east.end(), () => fleet.start().then(() => agent.vigo("run", "--once"))];
    const pause = async (): Promise<boolean> => {
      const event = events.shift();
      await event?.();
      return event !== undefined || (code === 0 && (await agent.vigo("run", "--once")).code === 0);
    };
    const environment = code === 0 ? runner : { ...runner, ACTIONS_ID_TOKEN_REQUEST_TOKEN: "expired" };
    const ended = await cliHere(["config", "publish", "--stacks", repository.stacks, "--yes", way], "", {
      environment,
      pause,
    });
    expect({ code: ended.code, events: events.length }, ended.err).toEqual({ code, events: 0 });
    expect(ended.err.trim().split("\n").at(-1)?.startsWith("JOB_SIGNED_OUT")).toBe(code === 5);
  }
  expect((await cli(east, ["audit", "log", "--verb", "publish"])).out).toContain("job:policy");
});
