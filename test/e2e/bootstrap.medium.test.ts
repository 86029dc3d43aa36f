/** The script of /bootstrap, fetched by curl from a real server and run by sh into a prefix of its own. */
import { execFile } from "node:child_process";
import { existsSync, mkdirSync, readdirSync, readFileSync, readlinkSync, rmSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { expect, onTestFinished, test } from "vitest";
import { waitTimeoutMs } from "../support/timeouts.ts";
import { cli, type Ended } from "../support/run-program.ts";
import { openTerminal } from "../support/shell.ts";
import { tempFolder } from "../support/temp-folder.ts";
import { TrialAgent, tokenOf } from "../support/trial-agent.ts";
import { sharedFleet, TrialFleet } from "../support/trial-fleet.ts";
import { freePort, type TrialServer } from "../../src/programs/trial/trial.ts";

function sh(script: string, cwd: string): Promise<Ended> {
  return new Promise((resolve) => {
    const child = execFile("sh", ["-c", script], { cwd, timeout: waitTimeoutMs }, (_error, out, err) => {
      resolve({ code: child.exitCode ?? -1, out, err });
    });
  });
}

const order = { names: ["east"], interval: "1s", multicast: "off", checkin: "1s" } as const;
const server = sharedFleet(order);

const saying = (code: number, text: string): object => ({ code, err: expect.stringContaining(text) as string });
const refusal = (code: string): object => ({ ...saying(6, code), out: "" });
const fetchBy = ({ url }: TrialServer, pin: Buffer): string =>
  `curl -fsSk --pinnedpubkey 'sha256//${pin.toString("base64")}' ${url}/bootstrap`;

/** A machine that has fetched the script, and has a token for its name in token.txt. */
async function machine(name: string, east = server("east")) {
  const folder = tempFolder();
  const agent = new TrialAgent(`${name}.east.example.com`, join(folder, "root"));
  expect(await sh(`${fetchBy(east, Buffer.from(east.pin(), "hex"))} > bootstrap.sh`, folder)).toMatchObject({
    code: 0,
  });
  writeFileSync(join(folder, "token.txt"), await tokenOf(east, agent.hostname));
  const run = (more: string): Promise<Ended> =>
    sh(`sh bootstrap.sh --root '${agent.root}' --hostname ${agent.hostname} ${more}`, folder);
  return { folder, agent, run, prefix: join(agent.root, "opt", "vigo") };
}

test("AM-11 the script is fetched only under the server's pin, and without a token it enrolls nothing", async () => {
  const { folder, agent, run } = await machine("bare");
  expect((await sh(`${fetchBy(server("east"), Buffer.alloc(32, 7))} > wrong.sh`, folder)).code).toBe(90);
  expect(await run("--tokens x")).toMatchObject(saying(2, "unknown option"));
  writeFileSync(join(folder, "empty.txt"), "");
  for (const options of ["--token ''", "--token-file ''", "--token-file empty.txt", "--new-key"])
    expect(await run(`--hostname '' ${options}`), options).toMatchObject({ code: 2 });
  expect(await run("--hostname ''")).toMatchObject({ code: 0, out: expect.stringContaining("not enrolled") as string });
  expect(agent.status().envoy).toBeNull();
});

test("AM-11 the script installs the agent, enrolls the machine, and again changes nothing", async () => {
  const { folder, agent, run, prefix } = await machine("web1");
  const inPath = join(agent.root, "usr", "local", "bin");
  mkdirSync(inPath, { recursive: true });
  const installed = await run("--token-file token.txt");
  expect(installed).toMatchObject({ code: 0, out: expect.stringContaining("is enrolled at") as string });
  expect(`${installed.out}${installed.err}`.match(/Next: /gu)).toHaveLength(1);
  const [release = ""] = readdirSync(join(prefix, "releases"));
  expect(readlinkSync(join(prefix, "current"))).toBe(`releases/${release}`);
  expect(await sh(`'${join(inPath, "vigo")}' run --once --root '${agent.root}'`, folder)).toMatchObject({ code: 0 });
  const before = agent.status();
  // What is there already is not replaced.
  rmSync(join(inPath, "vigo"));
  writeFileSync(join(inPath, "vigo"), "another program");
  const again = await run("--token x");
  expect(again).toMatchObject({ code: 0, out: expect.stringContaining("enrolled already") as string });
  expect(agent.status()).toEqual(before);
  expect(readFileSync(join(inPath, "vigo"), "utf8")).toBe("another program");
  expect(await run("--token-file deleted.txt")).toMatchObject({ code: 0 });
});

test("AM-11 the printed lines make the token no program's argument, and that of curl needs no terminal", async () => {
  const { folder, agent, prefix } = await machine("asked");
  const made = await cli(server("east"), ["envoys", "token", "create", "*.east.example.com", "--count", "2"]);
  const [line = "false"] = /curl .*/u.exec(made.err) ?? [];
  const [enroll = "false"] = /vigo enroll[^&]*/u.exec(made.err) ?? [];
  // Like sudo, this sh passes no variable of the line on.
  const noting = `#!/bin/sh\necho "$@" >> ${folder}/arguments\nexec env -i PATH="$PATH" /bin/sh "$@"\n`;
  writeFileSync(join(folder, "sh"), noting, { mode: 0o755 });
  const run = (typed: string): Promise<Ended> => {
    writeFileSync(join(folder, "line.sh"), `${typed} --root '${agent.root}' --hostname ${agent.hostname}`);
    return sh(`PATH='${folder}':$PATH setsid -w /bin/sh line.sh`, folder);
  };
  const token = made.out.trim();
  expect(await run(line.replace("TEXT", ""))).toMatchObject(saying(2, "is empty"));
  expect(await run(line.replace("TEXT", token))).toMatchObject({ code: 0 });
  expect(readFileSync(join(folder, "arguments"), "utf8")).toMatch(/^(?![^]*vigot1-)-s -- /u);
  // A script may cut the line at --token, and append the token.
  expect(await run(`${/.* --token/u.exec(line)?.[0]} ${token}`)).toMatchObject({ code: 0 });
  const terminal = openTerminal("sh", process.env, folder);
  const again = `${prefix}/bin/${enroll} --root '${tempFolder()}' --hostname other.east.example.com`;
  await terminal.press(`${again}\n`, "Enrollment token: ");
  await terminal.press(made.out, "other.east.example.com is enrolled at");
  const uses = await cli(server("east"), ["envoys", "token", "uses", "-", "-o", "name"], made.out);
  expect(uses.out).toBe("asked.east.example.com\nother.east.example.com\n");
  expect(await cli(server("east"), ["envoys", "token", "revoke", "--yes", "-"], "\n")).toMatchObject({ code: 2 });
  for (const command of ["renew", "revoke"])
    expect(await cli(server("east"), ["envoys", "token", command, "--yes", "-"], made.out)).toMatchObject({ code: 0 });
});

test("AM-11 the copy of an enrolled machine gets another name only with a new key", async () => {
  const east = server("east");
  const { agent, run } = await machine("image");
  expect(await run("--token-file token.txt")).toMatchObject({ code: 0 });
  const renamed = `--token ${await tokenOf(east, "*.east.example.com")} --hostname web2.east.example.com`;
  const group = `--token ${await tokenOf(east, "{id}.east.example.com")} --hostname ''`;
  for (const asked of [renamed, group, "--token-file deleted.txt --hostname web2"])
    expect(await run(asked)).toMatchObject(refusal("ALREADY_ENROLLED"));
  expect(await cli(east, ["envoys", "remove", agent.hostname, "--yes"])).toMatchObject({ code: 0 });
  expect(await run("--token-file token.txt")).toMatchObject(refusal("ENVOY_REMOVED"));
  expect(await run(`${group} --new-key`)).toMatchObject({ code: 0 });
  expect(agent.status().isEphemeral).toBe(true);
  expect(await run("--token-file deleted.txt --hostname ''")).toMatchObject({ code: 0 });
});

test("AM-11 an enrolled machine is told if it cannot reach the server's port for agents", async () => {
  const fleet = await TrialFleet.founded(order);
  onTestFinished(() => fleet.end());
  const east = fleet.server("east");
  const { run } = await machine("web1", east);
  expect(await run("--token-file token.txt")).toMatchObject({ code: 0 });
  await east.end();
  const moved = readFileSync(east.configFile, "utf8").replace(`:${east.grpcPort}`, `:${await freePort()}`);
  writeFileSync(east.configFile, moved);
  await fleet.start();
  expect(await run("--token-file deleted.txt")).toMatchObject(saying(0, "no bolt has confirmed"));
});

test("AM-11 nothing is installed over a server, or from another package than the announced one", async () => {
  const { folder, run, prefix } = await machine("wary");
  mkdirSync(prefix, { recursive: true });
  writeFileSync(join(prefix, "package.json"), "{}");
  expect(await run("--token x")).toMatchObject(saying(2, "a server is"));
  rmSync(prefix, { recursive: true });
  await sh(`sed -i "s/^sha256='[0-9a-f]*/sha256='${"0".repeat(64)}/" bootstrap.sh`, folder);
  expect(await run("--token x")).toMatchObject(saying(1, "not the one announced"));
  expect(existsSync(join(prefix, "current"))).toBe(false);
  expect(readdirSync(join(prefix, "releases"))).toEqual([]);
});
