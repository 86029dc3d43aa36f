/** Secrets from the files of stacks/ to a machine. */
import { readFileSync, statSync } from "node:fs";
import { join } from "node:path";
import { expect, test } from "vitest";
import { hideSecrets } from "../../../../src/adapters/compiler/hide-secrets.ts";
import { readStacks } from "../../../../src/adapters/compiler/stacks.ts";
import { problemText } from "../../../../src/adapters/yaml/problem.ts";
import type { Hostname } from "../../../../src/core/pattern/hostname.ts";
import { decodePolicy, encodePolicy, levelOf, policyLevel } from "../../../../src/core/policy/codec.ts";
import { leavingOf } from "../../../../src/core/policy/leaving.ts";
import { lineResources, LivePolicy } from "../../../../src/core/policy/live.ts";
import type { Policy, SourceFile } from "../../../../src/core/policy/policy.ts";
import type { Resource } from "../../../../src/core/policy/resource.ts";
import { formerSecretsIn, rememberSecrets } from "../../../../src/programs/agent/former-secrets.ts";
import { a, applyIn, outcomeIn } from "../../../support/apply-catalog.ts";
import { tempFolder } from "../../../support/temp-folder.ts";

const file = '{file: /conf, content: "pw={{ pw }}"}';
const line = '{line: "pw={{ pw }}", in: /env, replaces: pw=}';
const command = (run: string): string => `{command: c, run: '${run}', env: {PW: "{{ pw }}"}}`;

function filesOf(secret: string, resources = file, ofLine = ""): SourceFile[] {
  return [
    { path: "configcrates/app.vgo", text: `secrets:\n  pw: ${secret}\nresources: [${resources}]\n` },
    { path: "envoys.vgo", text: `- {match: "*", crates: [app], ${ofLine}}\n` },
  ];
}

function problemsOf(files: SourceFile[]): string {
  const read = readStacks(files, "stacks");
  return read.ok ? "" : read.problems.map(problemText).join("\n");
}

function policyOf(files: SourceFile[]): Policy {
  const read = readStacks(files, "stacks");
  if (!read.ok) throw new Error(problemsOf(files));
  return read.policy;
}

function catalogOf(files: SourceFile[]): readonly Resource[] {
  const policy = policyOf(files);
  return policy.lines.map((one) => lineResources(policy, one)).flatMap((one) => (one.ok ? one.resources : []));
}

test("a secret reaches files, templates, lines and commands as it was written", async () => {
  const value = 'a "b" $(c) {{ envoy.os }} {{{ \\ é';
  const template = '{file: /made, content: "pw={{ pw }}", template: true}';
  const all = [file, line, template, command('printf %s "pw=$PW" > said')].join();
  const root = tempFolder();
  const catalog = catalogOf(filesOf("unused", all, `secrets: {pw: '${value}'}`));
  expect(catalog.map((one) => levelOf([one]))).toEqual([4, 4, 6, 4]);
  await applyIn(root, catalog);
  for (const name of ["conf", "env", "made", "said"])
    expect(readFileSync(join(root, name), "utf8").trim()).toBe(`pw=${value}`);
  const unused = policyOf(filesOf("0123", ""));
  expect(policyLevel(unused)).toBe(4);
  expect(decodePolicy(encodePolicy(unused))).toEqual(unused);
});

test.each([
  ['{command: c, run: "mysql -p{{ pw }}"}', "", "env: {NAME"],
  ['{command: c, run: "true", unless: "{{ pw }}"}', "", "env: {NAME"],
  ['{cron: c, schedule: "@daily", run: "{{ pw }}"}', "", "a file that the job reads"],
  ['{line: "{{ pw }}", in: /env}', "", "`replaces`"],
  ['{file: "/{{ pw }}", content: ""}', "", "Runs would show"],
  ['{package: "{{ pw }}"}', "", "Runs would show"],
  [file, "variables: {pw: XYZZY2}", "A secret has this name"],
])("SC-1 refused: %s %s", (resource, ofLine, why) => {
  const told = problemsOf(filesOf("XYZZY", resource, ofLine));
  expect(told).toContain(why);
  expect(told).not.toContain("XYZZY");
});

test("SC-8 no mistake makes a problem quote a secret", () => {
  const mistakes = ["&XYZZY", "!XYZZY", "|XYZZY", "*XYZZY", "[XYZZY]", "{XYZZY}", '"\\UXYZZY"', "'a'XYZZY", "]XYZZY"];
  const crates = ["secrets: XYZZY", "secret: {pw: XYZZY}", "- secrets: {pw: XYZZY}", "secrets:\n  pw:XYZZY"];
  for (const files of [
    ...[...mistakes, "XYZZY".repeat(900), '"XYZZY\\nXYZZY"'].map((mistake) => filesOf(mistake, line)),
    ...[...mistakes, "a,XYZZY"].map((mistake) => filesOf("other", file, `secrets: {pw: ${mistake}}`)),
    ...crates.map((text) => [{ path: "configcrates/app.vgo", text }]),
  ]) {
    expect(problemsOf(files)).toMatch(/\.vgo:\d+:\d+/u);
    expect.soft(problemsOf(files)).not.toContain("XYZZY");
  }
});

test("SC-8 files are shown without secrets, however these are written", () => {
  const hidden = filesOf("(secret)", file, "secrets: {pw: (secret)}");
  for (const written of ["x", "0123", "'it''s'", '"a\\tb"', "|\n    one\n    two", "one\n    two"])
    expect(hideSecrets(filesOf(written, file, "secrets: {pw: y}"))).toEqual(hidden);
  expect(problemsOf(hidden)).toContain("only stands for a secret");
  expect(hideSecrets(filesOf("hunter22 # hunter22"))).toEqual(filesOf("(secret) # (secret)"));
});

test("SC-8 a line that leaves the policy is named without its secret", () => {
  const before = new LivePolicy(policyOf(filesOf("XYZZY", line)), 1, "");
  const { stays } = leavingOf(before, policyOf(filesOf("XYZZY")), new Map([["web" as Hostname, true]]));
  expect(stays.resources[0]?.removeWith).toContain("pw={{ pw }}");
});

test.each(['echo "$PW"', "cat conf", 'echo "$PW" | cut -c3-12', 'printf %s "$PW" | base64'])(
  "SC-4 what `%s` prints is hidden",
  async (run) => {
    const catalog = catalogOf(filesOf('"QQQ1QQQ2QQQ3QQQ\\nQQQ4QQQ5QQQ6"', `${file}, ${command(`${run}; false`)}`));
    const { outcomes } = await applyIn(tempFolder(), catalog);
    expect(outcomes[1]?.detail).toContain("(secret)");
    expect(outcomes[1]?.detail).not.toMatch(/Q|UVFR/u);
  },
);

test("SC-11 of former secrets the latest are kept, and one that comes back counts as new", () => {
  const folder = tempFolder();
  const remember = (...secrets: string[]): void => rememberSecrets(folder, [a("command", { secrets })]);
  const long = Array.from({ length: 70 }, (_, at) => `${at}`.padEnd(4_096, "x"));
  for (const secret of long) remember(secret);
  remember(...long.slice(10, 11), "abc");
  remember();
  expect(formerSecretsIn(folder)).toEqual([
    long[10],
    ...long.slice(11).toReversed(),
    ...long.slice(6, 10).toReversed(),
  ]);
});

test("SC-5 a file with a secret is private, and no dry run shows its lines until it has none", async () => {
  const root = tempFolder();
  const stateFolder = tempFolder();
  const preview = async (catalog: readonly Resource[]): Promise<string> =>
    JSON.stringify(await applyIn(root, catalog, { stateFolder, dryRun: true }));
  await applyIn(root, catalogOf(filesOf("XYZZY", `${file}, ${line}`)), { stateFolder });
  for (const name of ["conf", "env"]) expect(statSync(join(root, name)).mode & 0o777).toBe(0o600);
  const plain = [a("file", { path: "/conf", content: "open" }), a("line", { path: "/env" })];
  for (const catalog of [catalogOf(filesOf("other")), plain]) expect(await preview(catalog)).not.toContain("XYZZY");
  await applyIn(root, plain, { stateFolder });
  expect(await preview([a("file", { path: "/conf", content: "next" })])).toContain("-open");
});

test("SC-6 the text of a command is in no process list, and in no run", async () => {
  const root = tempFolder();
  const run = "cat /proc/$$/cmdline > seen; env >> seen; : XYZZY";
  expect(await outcomeIn(root, a("command", { run }))).toMatchObject({ result: "changed", detail: "ran" });
  expect(readFileSync(join(root, "seen"), "utf8")).not.toContain("XYZZY");
  expect((await outcomeIn(root, a("command", { run: "false XYZZY" })))?.detail).not.toContain("XYZZY");
});
