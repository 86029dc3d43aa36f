/** The script of /bootstrap, fetched by curl from a real server and run by sh into a prefix of its own. */
import { execFile } from "node:child_process";
import { existsSync, mkdirSync, readdirSync, readFileSync, readlinkSync, rmSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { expect, onTestFinished, test } from "vitest";
import { waitTimeoutMs } from "../support/timeouts.ts";
import { cli, type Ended } from "../support/run-program.ts";
import { tempFolder } from "../support/temp-folder.ts";
import { TrialAgent, tokenOf } from "../support/trial-agent.ts";
import { TrialFleet } from "../support/trial-fleet.ts";
import { freePort } from "../../src/programs/trial/trial.ts";

function sh(script: string, cwd: string): Promise<Ended> {
  return new Promise((resolve) => {
    const child = execFile("sh", ["-c", script], { cwd, timeout: waitTimeoutMs }, (_error, out, err) => {
      resolve({ code: child.exitCode ?? -1, out, err });
    });
  });
}

test("AM-11 the script installs the agent, enrolls the machine, and again changes nothing", async () => {
  const fleet = await TrialFleet.founded({ names: ["east"], interval: "1s", multicast: "off", checkin: "1s" });
  onTestFinished(() => fleet.end());
  const east = fleet.server("east");
  const folder = tempFolder();
  const agent = new TrialAgent("web1.east.example.com", join(folder, "root"));
  const prefix = join(agent.root, "opt", "vigo");
  const pin = Buffer.from(east.pin(), "hex").toString("base64");
  const wrong = Buffer.alloc(32, 7).toString("base64");
  const fetch = (key: string): string => `curl -fsSk --pinnedpubkey 'sha256//${key}' ${east.url}/bootstrap`;
  expect((await sh(`${fetch(wrong)} > wrong.sh`, folder)).code).toBe(90);
  expect(await sh(`${fetch(pin)} > bootstrap.sh`, folder)).toMatchObject({ code: 0 });

  const run = (more: string): Promise<Ended> =>
    sh(`sh bootstrap.sh --root '${agent.root}' --hostname ${agent.hostname} ${more}`, folder);
  expect(await run("--tokens x")).toMatchObject({ code: 2, err: expect.stringContaining("unknown option") as string });
  writeFileSync(join(folder, "empty.txt"), "");
  for (const options of ["--token ''", "--token-file ''", "--token-file empty.txt", "--new-key"])
    expect(await run(`--hostname '' ${options}`), options).toMatchObject({ code: 2 });
  expect(await run("--hostname ''")).toMatchObject({ code: 0, out: expect.stringContaining("not enrolled") as string });
  expect(agent.status().envoy).toBeNull();
  writeFileSync(join(folder, "token.txt"), await tokenOf(east, agent.hostname));
  const inPath = join(agent.root, "usr", "local", "bin");
  mkdirSync(inPath, { recursive: true });
  const installed = await run("--token-file token.txt");
  expect(installed).toMatchObject({ code: 0, err: expect.any(String) as string });
  expect(installed.out).toContain("is enrolled at");
  expect(`${installed.out}${installed.err}`.match(/Next: /gu)).toHaveLength(1);
  const [release = ""] = readdirSync(join(prefix, "releases"));
  expect(readlinkSync(join(prefix, "current"))).toBe(`releases/${release}`);
  const once = await sh(`'${join(inPath, "vigo")}' run --once --root '${agent.root}'`, folder);
  expect(once.code).toBe(0);
  const before = agent.status();
  // What is there already is not replaced.
  rmSync(join(inPath, "vigo"));
  writeFileSync(join(inPath, "vigo"), "another program");
  const again = await run("--token x");
  expect(again).toMatchObject({ code: 0, out: expect.stringContaining("enrolled already") as string });
  expect(agent.status()).toEqual(before);
  expect(readFileSync(join(inPath, "vigo"), "utf8")).toBe("another program");

  expect(await run("--token-file deleted.txt")).toMatchObject({ code: 0 });

  // As on a copy of its disk.
  const refusal = (code: string): object => ({ code: 6, out: "", err: expect.stringContaining(code) as string });
  const renamed = `--token ${await tokenOf(east, "*.east.example.com")} --hostname web2.east.example.com`;
  const group = `--token ${await tokenOf(east, "{id}.east.example.com")} --hostname ''`;
  for (const asked of [renamed, group, "--token-file deleted.txt --hostname web2"])
    expect(await run(asked)).toMatchObject(refusal("ALREADY_ENROLLED"));
  expect(await cli(east, ["envoys", "remove", agent.hostname, "--yes"])).toMatchObject({ code: 0 });
  expect(await run("--token-file token.txt")).toMatchObject(refusal("ENVOY_REMOVED"));
  expect(await run(`${group} --new-key`)).toMatchObject({ code: 0 });
  expect(agent.status().isEphemeral).toBe(true);
  expect(await run("--token-file deleted.txt --hostname ''")).toMatchObject({ code: 0 });

  // The line comes from this server, and the machine cannot reach its port for agents.
  await east.end();
  const moved = readFileSync(east.configFile, "utf8").replace(`:${east.grpcPort}`, `:${await freePort()}`);
  writeFileSync(east.configFile, moved);
  await fleet.start();
  const unconfirmed = await run("--token-file deleted.txt --hostname ''");
  expect(unconfirmed).toMatchObject({ code: 0, err: expect.stringContaining("no bolt has confirmed") as string });

  writeFileSync(join(prefix, "package.json"), "{}");
  expect(await run("--token x")).toMatchObject({ code: 2, err: expect.stringContaining("a server is") as string });

  // A package that is not the announced one is not installed.
  rmSync(prefix, { recursive: true });
  await sh(`sed -i "s/^sha256='[0-9a-f]*/sha256='${"0".repeat(64)}/" bootstrap.sh`, folder);
  const other = await run("--token x");
  expect(other).toMatchObject({ code: 1, err: expect.stringContaining("not the one announced") as string });
  expect(existsSync(join(prefix, "current"))).toBe(false);
  expect(readdirSync(join(prefix, "releases"))).toEqual([]);
});
