/** A secret is planted in every kind of input of real programs, and all that they write is searched for it. */
import { mkdirSync, readdirSync, readFileSync, renameSync, writeFileSync } from "node:fs";
import { dirname, join } from "node:path";
import { expect, onTestFinished, test } from "vitest";
import { verbs } from "../../src/programs/admin-api/verbs.ts";
import { expectAnswer, type TrialServer } from "../../src/programs/trial/trial.ts";
import { cliHere, expectRefused, runProgram } from "../support/run-program.ts";
import { tempFolder } from "../support/temp-folder.ts";
import { tokenOf, TrialAgent } from "../support/trial-agent.ts";
import { TrialFleet } from "../support/trial-fleet.ts";

const planted = ["Crate-7f3a91-pw", "Line-c04be2-pw", "Next-5d18f6-pw", "Unused-e92b07-pw"] as const;
const hostname = "web1.west.example.com";
/** Where secrets belong. */
const stores = /\/data\/(?:db|stacks|secrets)\/|\/\.vigo\/(?:work|former-secrets)|\/machine\/(?:conf|made|env|seen)$/u;

function writeStacks({ dataDir }: TrialServer, ofLine: string): void {
  const crate = `secrets: {one: ${planted[0]}, unused: ${planted[3]}}
resources:
  - {file: /conf, content: "{{ one }} {{ two }}", mode: "0644"}
  - {file: /made, source: files/made, template: true}
  - {file: /plain, source: files/plain}
  - {file: /refused, content: "{{ two }}", check: "cat %s; false"}
  - {line: "pw={{ two }}", in: /env, replaces: pw=}
  - command: tell
    run: 'cat /proc/$$/cmdline /proc/$PPID/cmdline > ps; echo "$PW"; cat conf; false'
    env: {PW: "{{ two }}"}
  - {command: recall, run: 'echo "$PW" >> seen; echo seen: $(sort -u seen); false', env: {PW: "{{ two }}"}}
`;
  for (const [name, text] of Object.entries({
    "configcrates/app.vgo": crate,
    "envoys.vgo": `- {match: "*", crates: [app], secrets: {two: ${ofLine}}}\n`,
    "files/made": "{% if one %}{{ two }}{% endif %}",
    "files/plain": "a file that is not marked",
  })) {
    const path = join(dataDir, "stacks", name);
    mkdirSync(dirname(path), { recursive: true });
    writeFileSync(path, text);
  }
}

/** What the commands about policy and runs print while a secret is published, changed, and taken back. */
async function usePolicy(east: TrialServer, agent: TrialAgent): Promise<unknown[]> {
  const printed: unknown[] = [];
  const say = async (line: string): Promise<string> => {
    const ended = await cliHere([...line.split(" "), "--config", east.configFile]);
    printed.push(ended);
    return `${ended.code} ${ended.out}${ended.err}`;
  };
  writeStacks(east, planted[1]);
  expect(await say("config publish --yes")).toMatch(/^0/u);
  await expect.poll(() => say(`runs show ${hostname}`), { interval: 500 }).toContain("(secret) (secret)");
  expect(readFileSync(join(agent.root, "made"), "utf8")).toBe(planted[1]);
  writeStacks(east, `&${planted[2]}`);
  expect(await say("config publish --yes")).toContain("CONFIG_INVALID");
  writeStacks(east, planted[2]);
  expect(await say(`config publish --dry-run --on ${hostname}`)).toContain("a secret may be among them");
  for (const line of ["publish --dry-run -o json", "publish --yes", "rollback 1 --yes"]) {
    expect(await say(`config ${line}`)).toMatch(/^0/u);
    if (line.includes("--yes"))
      await expect.poll(() => say(`runs show ${hostname}`), { interval: 500 }).toContain("seen: (secret) (secret)");
  }
  const dry = await agent.vigo("run", "--dry-run");
  return [...printed, dry, agent.status(), await east.ask("config-diff", { version: "2" })];
}

/** All that pages can ask without naming something. */
function answersOf(server: TrialServer): Promise<string[]> {
  const paths = Object.values(verbs).filter(({ method, path }) => method === "GET" && !path.includes("{"));
  const all = ["/metrics", ...paths.map(({ path }) => `/api/v1${path}`)];
  return Promise.all(all.map((path) => server.client().get(path).catch(String)));
}

function filesBelow(folder: string): (readonly [string, string])[] {
  return readdirSync(folder, { recursive: true, withFileTypes: true })
    .filter((entry) => entry.isFile())
    .map(({ parentPath, name }) => join(parentPath, name))
    .filter((path) => !stores.test(path))
    .map((path) => [path, readFileSync(path, "latin1")]);
}

/** As text, in hex, and in Base64 from any offset. */
function spellingsOf(secret: string): string[] {
  const bytes = Buffer.from(secret);
  return [secret, bytes.toString("hex"), ...[0, 1, 2].map((at) => bytes.toString("base64", at).slice(0, -4))];
}

test("SC-8 SC-7 T60 no secret is in what the programs write, and their recordings replay", async () => {
  const folder = tempFolder();
  const fleet = await TrialFleet.prepare({ names: ["east", "west"], folder, interval: "1s" });
  onTestFinished(() => fleet.end());
  const east = fleet.server("east");
  const west = fleet.server("west");
  const start = (server: TrialServer): void => server.start(["--record", join(server.folder, "rec")]);
  for (const { configFile } of fleet.servers)
    writeFileSync(configFile, readFileSync(configFile, "utf8").replace("level: info", "level: trace"));
  fleet.servers.forEach(start);
  await fleet.ready();
  const { recoverySeed } = expectAnswer(await east.ask("init", {}), "founded");
  const code = expectAnswer(await east.ask("invite", {}), "invited").code ?? "";
  expectAnswer(await west.ask("join", { code }), "joined");
  const token = await tokenOf(east, "*.example.com", 5);
  const access = expectAnswer(await east.ask("auth-token-create", { name: "ann", role: "owner" }), "auth-token").token;
  const link = new URL(expectAnswer(await east.ask("web-link", {}), "web-link").url).hash.slice(1);
  const agent = new TrialAgent(hostname, join(folder, "machine"));
  await agent.enrollHere(token, 120_000);
  agent.start();
  const printed = await usePolicy(east, agent);
  printed.push(await cliHere(["envoys", "token", "revoke", token, "--yes", "--config", east.configFile]));
  printed.push(await answersOf(east), await answersOf(west));
  await Promise.all([agent.end(), east.end(), west.end()]);
  // This segment begins with an image that has the policy.
  start(east);
  await east.ready();
  await east.end();

  const adminToken = readFileSync(join(east.dataDir, "secrets", "admin.token"), "utf8").trim();
  const secrets = [...planted, recoverySeed ?? "", code, token, adminToken, access ?? "", link].flatMap(spellingsOf);
  const written = new Map([...filesBelow(folder), ["printed", JSON.stringify([printed, agent.log()])]]);
  for (const [path, text] of written) expect([path, secrets.filter((one) => text.includes(one))]).toEqual([path, []]);
  const recorded = [...written].flatMap(([path, text]) => (path.endsWith(".rec") ? text : [])).join("");
  expect(recorded).not.toContain(Buffer.from("not marked").toString("hex"));
  const signatures = [...recorded.matchAll(/"enrollment-token","payload":"\w+","signature":"(\w+)"/gu)];
  expect(new Set(signatures.map(([, signature]) => signature))).toEqual(new Set(["0".repeat(128)]));
  expect(readFileSync(join(west.dataDir, ".live", "envoys.vgo"), "utf8")).toContain("two: (secret)");

  expect((await runProgram("vigosim", ["replay", join(east.folder, "rec")])).out).toMatch(/^same .* 2 segments/u);
  const replay = ["replay", join(west.folder, "rec")];
  const key = join(folder, "key");
  renameSync(join(west.dataDir, "secrets", "recording.key"), key);
  expectRefused(await runProgram("vigosim", replay), "RECORDING_SEALED", 2);
  expect((await runProgram("vigosim", [...replay, "--key", key])).out).toMatch(/^same/u);
});
