/** `spanner prepare` and `license install --authority`, on the files of a server. */
import {
  chmodSync,
  chownSync,
  existsSync,
  lstatSync,
  mkdirSync,
  readFileSync,
  readdirSync,
  renameSync,
  rmSync,
  statSync,
  symlinkSync,
  writeFileSync,
} from "node:fs";
import { join } from "node:path";
import { expect, onTestFinished, test } from "vitest";
import { parse } from "yaml";
import { runChecks } from "../../../../src/adapters/checks/checks.ts";
import { isClaimEdited, recordUnedited } from "../../../../src/adapters/config/claim-record.ts";
import { withBoltSettings } from "../../../../src/adapters/config/spanner-section.ts";
import { lockDataDir } from "../../../../src/adapters/os/lockfile.ts";
import { authoritySecretText, authorityText } from "../../../../src/core/rooms/fleet/license/authority.ts";
import type { MachineFingerprint } from "../../../../src/core/rooms/fleet/license/machine.ts";
import { readConfig } from "../../../../src/programs/trial/trial.ts";
import { boltReport, east, json, run, statusAnswer, statusReport, type Answers } from "../../../support/cli-world.ts";
import { authorityKey, dayMs, noonMs, signedFile, strangerKey } from "../../../support/licenses.ts";
import { serverFolder } from "../../../support/server-folder.ts";

const prepare = "spanner prepare --spanner-id prod";
const withKey = `${prepare} --authority-key authority.key`;

async function server() {
  const { folder } = await serverFolder();
  const at = (name: string): string => join(folder, name);
  for (const [name, key] of Object.entries({ authority: authorityKey, other: strangerKey })) {
    writeFileSync(at(`${name}.key`), authoritySecretText(key.seed), { mode: 0o600 });
    writeFileSync(at(`${name}.pub`), authorityText(key.publicKey));
  }
  const cli = (line: string, answers?: Answers) => run(line, answers, { workingFolder: folder });
  return { at, cli, yaml: () => readFileSync(at("server.yaml"), "utf8") };
}

test("one command licenses a server and sets spanner mode, and a second run changes only what it names", async () => {
  const { at, cli, yaml } = await server();
  expect((await cli(`${withKey} --patterns *.east.example.com,db*.example.com`)).code).toBe(0);
  const spanner = { mode: "spanner", spanner_id: "prod", patterns: ["*.east.example.com", "db*.example.com"] };
  expect(parse(yaml())).toMatchObject({ server: { data_dir: "data" }, spanner });
  expect((await cli("license status")).out).toMatch(/mode: +spanner[^]*own-east-1 +commercial.*in force/u);
  const before = yaml();
  expect((await cli(`${withKey} --nodes 500`)).out).toContain("500 nodes");
  expect(yaml()).toEqual(before);
  expect(readdirSync(at("data/license"))).toEqual(["authority.pub", "own-east-1.lic"]);
});

test("an option supplies what server.yaml lacks, and no other mistake is passed over", async () => {
  const { at, cli, yaml } = await server();
  writeFileSync(at("server.yaml"), "server: {hostname: 127.0.0.1, data_dir: data}\nspanner: {mode: spanner}\n");
  expect((await cli(withKey)).err).toContain("CONFIG_INVALID");
  expect((await cli(`${withKey} --name east`)).code).toBe(0);
  expect(parse(yaml())).toMatchObject({ spanner: { name: "east", spanner_id: "prod" } });
  writeFileSync(at("server.yaml"), "server: {");
  expect((await cli(`${withKey} --name east`)).err).toContain("CONFIG_INVALID");
});

test("with --data-dir the license is for the certificates there, and the folder in server.yaml is left alone", async () => {
  const { at, cli } = await server();
  renameSync(at("data"), at("moved"));
  expect((await cli(`${withKey} --config server.yaml --data-dir moved`)).code).toBe(0);
  expect((await cli("license status --config server.yaml --data-dir moved")).out).toMatch(
    /own-east-1 +commercial.*in force/u,
  );
  expect(existsSync(at("data"))).toBe(false);
});

test.each([
  [prepare, 4, "get authority.key from whoever runs the spanner"],
  [`${withKey} --dry-run`, 0, "nothing was changed"],
  [`${prepare} --nodes 5`, 2, "can only be used with --authority-key"],
  [`${prepare} --authority-key absent.key`, 2, "fetch the key that issued your other licenses"],
  [`${withKey} --expires 2020-01-01`, 2, "expired already"],
  [`${withKey} --patterns a..b`, 2, "spanner.patterns[0]"],
  [`${withKey} --patterns web[01-49].example.com`, 2, 'each by itself. Value: "web[01-49].example.com"'],
  [`${withKey} --patterns * --take-rest`, 2, "leaves no rest"],
  [`${withKey} --name east --hostname 0.0.0.0`, 2, "an address to listen on"],
  [`${withKey} --name East_1`, 2, "spanner.name"],
  [`${withKey} --hostname 10.0.0.1`, 2, "no name can be made from an IP address"],
])("%s writes nothing", async (line, code, says) => {
  const { at, cli, yaml } = await server();
  const before = yaml();
  expect(await cli(line)).toMatchObject({ code, err: expect.stringContaining(says) as string });
  expect(yaml()).toEqual(before);
  expect(existsSync(at("data/license"))).toBe(false);
});

test("a license that was issued elsewhere is installed with its authority, which no other then replaces", async () => {
  const { at, cli } = await server();
  const machine = (await cli("license fingerprint")).out.trim() as MachineFingerprint;
  writeFileSync(at("east.lic"), signedFile({ machine }));
  expect((await cli("license install east.lic --authority other.pub")).code).toBe(4);
  expect(existsSync(at("data/license"))).toBe(false);
  expect((await cli("license install east.lic --authority authority.pub")).code).toBe(0);
  expect((await cli(prepare)).out).toContain("lic-1");
  for (const line of [`${prepare} --authority-key other.key`, "license install east.lic --authority other.pub"])
    expect((await cli(line)).err).toContain("Another license authority is installed");
});

test("license issue prints what license install takes, and refuses a license for any host", async () => {
  const { at, cli } = await server();
  const issue = "license issue --authority-key authority.key --spanner-id prod --name east --fingerprint";
  const machine = (await cli("license fingerprint")).out.trim();
  const licenseText = (await cli(`${issue} ${machine} --nodes 7`)).out;
  expect(JSON.parse((await cli(`${issue} ${machine} --nodes 7 -o json`)).out)).toMatchObject({
    licenseText,
    authorityText: readFileSync(at("authority.pub"), "utf8"),
  });
  writeFileSync(at("east.lic"), licenseText);
  await cli("license install east.lic --authority authority.pub");
  expect((await cli(prepare)).out).toContain("own-east: 7 nodes");
  for (const wrong of ["any", machine.slice(0, -1), `${machine} --nodes 0`])
    expect(await cli(`${issue} ${wrong}`)).toMatchObject({ code: 2, out: "" });
});

test("prepare leaves equal settings untouched, and says whether the server has claimed the patterns", async () => {
  const { at, cli } = await server();
  const outcome = async (line: string, patterns: string[] = []): Promise<unknown> => {
    const member = () => statusAnswer({ spannerId: "prod", bolts: [boltReport({ id: east, patterns })] });
    return JSON.parse((await cli(`${line} -o json`, member)).out);
  };
  expect(await outcome(`${withKey} --patterns b*,A*`)).toMatchObject({ changed: true, patternsInForce: false });
  const lock = lockDataDir(at("data"));
  onTestFinished(() => lock.release());
  const { ino, mtimeMs } = statSync(at("server.yaml"));
  const same = `${prepare} --patterns b*,A*`;
  expect(await outcome(same, ["b*"])).toMatchObject({ changed: false, patternsInForce: false });
  expect(await outcome(same, ["a*", "b*"])).toMatchObject({ changed: false, patternsInForce: true });
  expect(await outcome(`${prepare} --patterns c* --dry-run`)).toMatchObject({ changed: true });
  expect(await outcome(withKey)).toMatchObject({ changed: true });
  expect(statSync(at("server.yaml"))).toMatchObject({ ino, mtimeMs });
});

/** A prepared server that runs. `beside` gives the status of a member among these other bolts. */
async function runningMember(options: string) {
  const prepared = await server();
  expect((await prepared.cli(`${withKey} ${options}`)).code).toBe(0);
  const lock = lockDataDir(prepared.at("data"));
  onTestFinished(() => lock.release());
  const beside =
    (...others: Parameters<typeof boltReport>[0][]) =>
    () =>
      statusAnswer({
        spannerId: "prod",
        bolts: [
          boltReport({ id: east, name: "east-1", patterns: ["*"], version: "0.5.0" }),
          ...others.map((one) => boltReport(one)),
        ],
      });
  return { ...prepared, beside };
}

test("--take-rest replaces the pattern *, and giving the rest up takes the key out of the file", async () => {
  const { cli, yaml, beside } = await runningMember("--patterns *,db*");
  expect((await cli(`${prepare} --take-rest`, beside())).out).toMatch(/patterns: +db\*, \(the rest\)/u);
  expect(parse(yaml())).toMatchObject({ spanner: { patterns: ["db*"], take_rest: true } });
  expect(JSON.parse((await cli(`${prepare} -o json`, beside())).out)).toMatchObject({ takesRest: true });
  expect((await cli(`${prepare} --no-take-rest`, beside())).code).toBe(0);
  expect(yaml()).not.toContain("take_rest");
});

/** A member whose server.yaml has had only `app*` since a succession, while `db*` and the rest are in force too. */
async function successor() {
  const { at, cli, yaml } = await runningMember("--patterns app*");
  mkdirSync(at("data/bolt"), { recursive: true });
  recordUnedited(at("data"), { patterns: ["app*"], takesRest: false });
  const own = boltReport({ id: east, name: "east-1", patterns: ["app*", "db*"], takesRest: true });
  const report = { spannerId: "prod", bolts: [own], findings: [] };
  const status = () => statusAnswer(report);
  const isEdited = () => isClaimEdited(at("data"), readConfig(at("server.yaml")));
  return { at, yaml, isEdited, cli: (line: string) => cli(line, status) };
}

test.each([
  ["", ["app*", "db*"], true, false],
  ["--patterns app*,mq*", ["app*", "mq*"], true, true],
  ["--no-take-rest", ["app*", "db*"], undefined, true],
  ["--patterns app* --no-take-rest", ["app*"], undefined, true],
  ["--patterns app* --no-take-rest --dry-run", ["app*"], undefined, false],
])("GR-10 prepare %s starts from the claim in force", async (options, patterns, takesRest, isEdit) => {
  const { cli, yaml, isEdited } = await successor();
  expect((await cli(`${prepare} ${options}`.trim())).code).toBe(0);
  const { spanner } = parse(yaml()) as { spanner: Record<string, unknown> };
  expect([spanner["patterns"], spanner["take_rest"], isEdited()]).toEqual([patterns, takesRest, isEdit]);
});

test("GR-10 after an edit by hand, prepare starts from server.yaml", async () => {
  const { at, cli, yaml, isEdited } = await successor();
  writeFileSync(at("server.yaml"), yaml().replace("  patterns:", "  take_rest: false\n  patterns:"));
  expect(isEdited()).toBe(true);
  expect(JSON.parse((await cli(`${prepare} -o json`)).out)).toMatchObject({ patterns: ["app*"], takesRest: false });
});

test("GR-10 doctor warns of the file as it is now, and says whether a reload would claim it", async () => {
  const { at, cli, yaml } = await successor();
  const warning = async () => (await cli("doctor --filter check=patterns")).out;
  expect(await warning()).toMatch(
    /warning[^]*server.yaml has app\*, but in force is app\*, db\*, \(the rest\), which/u,
  );
  writeFileSync(at("server.yaml"), yaml().replace("app*", "mq*"));
  expect(await warning()).toMatch(/warning[^]*server.yaml has mq\*[^]*to claim what server.yaml has/u);
});

test("the rest is refused beside a bolt that has it", async () => {
  const { cli, yaml, beside } = await runningMember("--patterns *");
  const before = yaml();
  const west = { id: "b".repeat(64) as typeof east, name: "west", patterns: [], takesRest: true };
  expect((await cli(`${prepare} --take-rest`, beside(west))).err).toMatch(
    /^PATTERN_OVERLAP: Only one bolt can take the rest, and west has it/u,
  );
  expect(yaml()).toEqual(before);
});

test("a server that joins with take_rest is told if another bolt has the rest", async () => {
  const { cli, beside } = await runningMember("--take-rest");
  const status = beside({ name: "west", patterns: [], takesRest: true, version: "0.5.0" });
  const joined = json({ type: "joined", bolt: east, sponsor: null, admit: null, dryRun: false });
  const { code, err } = await cli("spanner bolt join --code text", (verb) => (verb === "status" ? status() : joined));
  expect([code, err]).toEqual([
    0,
    expect.stringContaining("Warning: Only one bolt can take the rest, and west has it."),
  ]);
});

test("a member keeps its name, whether an option or the file gives another", async () => {
  const { cli, beside } = await runningMember("--name dbs");
  expect((await cli(`${prepare} --name dbs`, beside())).err).toMatch(/A member keeps its name.* as east-1/u);
  const { code, out, err } = await cli(prepare, beside());
  expect([code, out]).toEqual([0, expect.stringMatching(/name: +east-1/u)]);
  expect(err).toContain('stays "east-1", not "dbs"');
});

test("a mistake that the file had before is pointed out, and stops nothing", async () => {
  const { at, cli, yaml } = await server();
  writeFileSync(at("server.yaml"), withBoltSettings(yaml(), { spannerId: "prod", patterns: ["n[1-20]"] }) ?? "");
  expect(await cli(withKey)).toMatchObject({ code: 0, err: expect.stringMatching(/Warning: .*n1\[0-9\]/u) as string });
});

test("the id of a running member is not changed, and that of a server that waits to join is", async () => {
  const { at, cli } = await server();
  const lock = lockDataDir(at("data"));
  onTestFinished(() => lock.release());
  expect((await cli(withKey, () => statusAnswer())).err).toContain("SPANNER_CHANGED");
  expect((await cli(withKey, () => statusAnswer({ phase: "unadmitted" }))).code).toBe(0);
});

test("a member is refused patterns that overlap another bolt's, and takes others by a reload", async () => {
  const { at, cli, yaml } = await server();
  await cli(withKey);
  const lock = lockDataDir(at("data"));
  onTestFinished(() => lock.release());
  const before = yaml();
  const member = () =>
    statusAnswer({ spannerId: "prod", bolts: [boltReport({ id: east, patterns: [] }), boltReport()] });
  expect((await cli(`${prepare} --patterns db*.example.com`, member)).err).toMatch(/^PATTERN_OVERLAP.*of west-1/u);
  expect(yaml()).toBe(before);
  expect((await cli(`${prepare} --patterns db1.example.com`, member)).err).toMatch(/^Next: systemctl reload vigosrv/mu);
});

test.each([
  ["init", "NOT_IN_SPANNER_MODE", { mode: "standalone" }, "run `systemctl restart vigosrv`"],
  ["bolt join --code x", "NOT_IN_SPANNER_MODE", { mode: "standalone" }, "run `systemctl restart vigosrv`"],
  ["bolt join --code x", "WRONG_SPANNER", { spannerId: "prd" }, "run `systemctl restart vigosrv`"],
  ["bolt join --code x", "WRONG_SPANNER", { spannerId: "prod" }, "route explain"],
  ["bolt join --code x", "PATTERN_OVERLAP", { spannerId: "prod" }, "run `vigocli spanner prepare`"],
] as const)("after prepare, %s with %s at %o advises %s", async (line, code, running, next) => {
  const { cli } = await server();
  await cli(withKey);
  const refused = json({ type: "refused", refusal: { code, message: "No.", next: "route explain" }, row: null });
  const status = statusAnswer({ phase: "unadmitted", ...running });
  const { err } = await cli(`spanner ${line}`, (verb) => (verb === "status" ? status : refused));
  expect(err).toMatch(new RegExp(`^${code}.*Next: ${next}`, "u"));
});

test("a bolt with the license of another machine is not told to make a second authority", async () => {
  const { at, cli } = await server();
  await cli(withKey);
  writeFileSync(at("data/license/own-east-1.lic"), signedFile({}));
  const { out, err } = await cli("doctor");
  expect(out).toMatch(/^license +failed.*fetch the authority\.key/mu);
  expect(err).toMatch(/checks failed: .*license/u);
});

test("server.yaml keeps its link and mode, and the server's user can read what root writes", async () => {
  const { at, cli } = await server();
  renameSync(at("server.yaml"), at("real.yaml"));
  symlinkSync("real.yaml", at("server.yaml"));
  chmodSync(at("real.yaml"), 0o640);
  if (process.geteuid?.() === 0) chownSync(at("data"), 1530, 1530);
  expect((await cli(withKey)).code).toBe(0);
  expect(lstatSync(at("server.yaml")).isSymbolicLink()).toBe(true);
  expect(statSync(at("real.yaml")).mode & 0o777).toEqual(0o640);
  for (const name of ["", "authority.pub", "own-east-1.lic"])
    expect(statSync(at(`data/license/${name}`)).uid).toBe(statSync(at("data")).uid);
});

test.each([
  "",
  "# only a comment\n",
  "---\n",
  "spanner:\nlog: {level: info}\n",
  "spanner:\r\n  mode: standalone # mine\r\n",
  readFileSync("src/packaging/debian/vigosrv/server.yaml", "utf8"),
])("the settings go into any shape of file, and its lines stay: %#", (text) => {
  const changed = withBoltSettings(text, { spannerId: "2026", patterns: ["*.a.example.com"] }) ?? "";
  const spanner = { mode: "spanner", spanner_id: "2026", patterns: ["*.a.example.com"] };
  expect(parse(changed)).toEqual({ ...(parse(text) as object), spanner });
  for (const line of text.replace("standalone #", "spanner #").split("\n")) expect(changed).toContain(line);
});

/** A running server that reports its own findings. */
function checked(changes: Parameters<typeof statusReport>[0] = {}): Answers {
  const status = statusReport(changes);
  return () => ({ answer: "status", status: { ...status, findings: runChecks(status, {}) } });
}

test("a warning of the server does not hide that it could not start with its license files", async () => {
  const { at, cli } = await server();
  await cli(withKey);
  rmSync(at("data/license/own-east-1.lic"));
  const { out } = await cli("doctor", checked({ licence: { ...statusReport().licence, stage: "warning" } }));
  expect(out).toMatch(/^license +failed +LICENSE_REFUSED/mu);
});

test("doctor warns when the next start would fall back to a license that is too small", async () => {
  const { cli } = await server();
  const { out } = await cli("doctor", checked({ licence: { ...statusReport().licence, counted: 400 } }));
  expect(out).toMatch(/^license +warning .*only 100 nodes, but 400 are counted/mu);
});

test("a license from a clock that is ahead is not called expired, and only its own file is in force", async () => {
  const { at, cli } = await server();
  writeFileSync(at("east.lic"), signedFile({ machine: null, issuedMs: noonMs + 9 * dayMs }));
  await cli("license install east.lic --authority authority.pub");
  writeFileSync(at("data/license/old.lic"), signedFile({}));
  const { out } = await cli("license status");
  expect.soft(out).not.toContain("expired");
  expect.soft(out).toMatch(/^lic-1\.lic .* in force .*check the clock.*\nold\.lic .* not good/mu);
  expect((await cli("doctor", checked())).out).toMatch(/^license +ok/mu);
});

test("prepare warns when the server prefers another license to the one that it has issued", async () => {
  const { cli } = await server();
  expect((await cli(withKey)).err).not.toContain("prefers");
  expect((await cli(`${withKey} --name north --nodes 500`)).err).toMatch(/^Warning: .*prefers license own-east-1/mu);
});
