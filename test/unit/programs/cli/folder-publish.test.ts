/** `config publish --stacks DIR` without authors, and the machines that a publish names, in front of real bolts. */
import { mkdirSync, writeFileSync } from "node:fs";
import { dirname, join } from "node:path";
import { setImmediate as nextTurn } from "node:timers/promises";
import { expect, test } from "vitest";
import { sha256Hex } from "../../../../src/core/kernel/digest.ts";
import { lastRelease } from "../../../../src/core/kernel/oldest-peer.ts";
import { done } from "../../../../src/core/kernel/refusal.ts";
import { softwareVersion } from "../../../../src/core/kernel/software-version.ts";
import type { Hostname } from "../../../../src/core/pattern/hostname.ts";
import { changingMachines } from "../../../../src/core/policy/change-groups.ts";
import { encodePolicy } from "../../../../src/core/policy/codec.ts";
import { filesOf } from "../../../../src/core/policy/file-source.ts";
import type { Policy } from "../../../../src/core/policy/policy.ts";
import { notationName } from "../../../../src/core/policy/variable-value.ts";
import { verbs } from "../../../../src/programs/admin-api/verbs.ts";
import { readOwnStacks } from "../../../../src/programs/cli/authors/live.ts";
import { sendFiles } from "../../../../src/programs/cli/policy/folder-publish.ts";
import { deliveryOf } from "../../../../src/programs/cli/policy/publish-output.ts";
import type { Session } from "../../../../src/programs/cli/session.ts";
import { checkIn } from "../../../support/harness-agents.ts";
import { HarnessApi } from "../../../support/harness-api.ts";
import { Harness } from "../../../support/harness.ts";
import { served, storedUnnamed } from "../../../support/stacks-texts.ts";
import { tempFolder } from "../../../support/temp-folder.ts";

function folderWith(files: Readonly<Record<string, string>>): string {
  const folder = tempFolder();
  for (const [path, text] of Object.entries(files)) {
    mkdirSync(dirname(join(folder, path)), { recursive: true });
    writeFileSync(join(folder, path), text);
  }
  return folder;
}

const saying = (text: string): string =>
  folderWith({
    "envoys.vgo": '- {match: "*", crates: [a]}',
    "configcrates/a.vgo": `resources: [{file: /etc/motd, content: ${text}}]`,
  });

test.each(["standalone", "spanner"])(
  "%s: the server's folder and a remote one do not undo each other",
  async (mode) => {
    const harness = mode === "spanner" ? new Harness("east") : new Harness();
    const east = harness.bolt("east", mode === "spanner" ? {} : { mode: "standalone" });
    const api = new HarnessApi(harness, east);
    const own = (text: string, options = "") => {
      api.stacks = encodePolicy(readOwnStacks(saying(text)).policy);
      return api.cli(`config publish --yes ${options}`);
    };
    const remote = (text: string) => api.cli(`config publish --yes --stacks ${saying(text)}`);
    expect((await own("one")).code).toBe(0);
    // RL-2: code and exit code are those of ab8d57b0.
    const refused = await remote("two");
    expect(`${refused.code} ${refused.err}`).toMatch(/^6 AUTHORS_OFF.*policy\.remote_publish/u);
    await expect(api.ask("config-upload", { bytes: "00" })).rejects.toThrow("AUTHORS_OFF");
    api.remotePublish = true;
    expect((await remote("two")).code).toBe(0);
    expect((await remote("three")).code).toBe(0);
    east.restart();
    expect((await own("hotfix")).err).toMatch(/STACKS_BEHIND.*Version 3 .* from another machine's folder/su);
    expect((await own("hotfix", "--force")).code).toBe(0);
    expect((await remote("five")).err).toMatch(/STACKS_BEHIND.*Version 4 .* own stacks.*config pull --stacks DIR/su);
    expect((await api.cli(`config pull --stacks ${tempFolder()}`)).code).toBe(0);
    expect((await remote("five")).code).toBe(0);
    const log = await api.cli("audit log --verb publish -o json");
    expect(log.out).toMatch(/"folder": "east-1\.example\.com:\//u);
    expect(log.out).toContain('"policy": "(secret)"');
  },
);

test.each([
  [`${lastRelease}+1`, ["BOLT_CUT_OFF"]],
  [softwareVersion, ["CHANGE_UNDONE", "BOLT_CUT_OFF"]],
])("a server of %s is sent only the overrides that it knows", async (version, despite) => {
  const session = { ask: async () => ({ status: { version } }) } as unknown as Session;
  const options = { message: "", key: [], dryRun: false, despite: ["CHANGE_UNDONE", "BOLT_CUT_OFF"] } as const;
  expect(await deliveryOf(session, options)).toEqual({ despite });
});

const web = (port: number, password: string, db: string, first = ""): string =>
  folderWith({
    "envoys.vgo": `${first}
- {match: "web1*", crates: [web], variables: {port: 443}}
- {match: "web*", crates: [web]}
- {match: "db*", crates: [db]}`,
    "configcrates/web.vgo": `variables: {port: ${port}}\nresources: [{file: /etc/site, content: "{{ port }}"}]`,
    "configcrates/db.vgo": `secrets: {pw: ${password}}\nresources: [{file: ${db}, content: "{{ pw }}"}]`,
  });

test("a dry run groups the machines by equal change, and leaves out those that keep their values", async () => {
  const harness = new Harness("east");
  const east = harness.bolt("east");
  const api = new HarnessApi(harness, east);
  api.remotePublish = true;
  for (const name of ["web1", "web2", "web3", "db1", "cache1"]) checkIn(east, name);
  await api.cli(`config publish --yes --stacks ${web(80, "hunter2-one", "/a")}`);
  const { out } = await api.cli(`config publish --dry-run --stacks ${web(81, "hunter2-two", "/b")}`);
  expect(out).toMatch(/machines that change: +3 of 5\n/u);
  expect(out).toMatch(/2 machines: +port: 81; changed file \/etc\/site \(web2\S+, web3\S+\)\n/u);
  expect(out).toMatch(/1 machine: +pw: \(secret\); added file \/b; removed file \/a \(db1\S+\)\n/u);
  expect(out).not.toContain("hunter2");
});

test("beyond its bound on work, the grouping counts machines with their like, and says so", () => {
  const lines = ["a", "b", "c"].map((name) => `- {match: web${name}.test, crates: [web]}`).join("\n");
  const [before = null, after] = [80, 81].map((port) => readOwnStacks(web(port, "hunter2", "/a", lines)).policy);
  const hostnames = ["weba.test", "webb.test", "webc.test", "db.test"] as Hostname[];
  expect(after && changingMachines([{ policy: before, hostnames }], after, 1)).toMatchObject({
    count: 3,
    groups: [{ machines: 3, changes: ["port: 81", "changed file /etc/site"] }],
    isEstimate: true,
  });
});

test("the groups show no variable that only the program has made", () => {
  const before = readOwnStacks(saying("one")).policy;
  const noted = (notation: string, policy = before): Policy => ({
    ...policy,
    lines: policy.lines.map((line) => ({ ...line, variables: [[notationName("port"), notation]] })),
  });
  const holding = { policy: noted("0"), hostnames: ["web.test"] as Hostname[] };
  const { groups } = changingMachines([holding], noted("1", readOwnStacks(saying("two")).policy));
  expect(groups).toMatchObject([{ changes: ["changed file /etc/motd"] }]);
});

/** Sends 64 files of 60 KB to a server of this version. Returns the time of each batch on a line of this rate. */
async function uploadTimesMs(bytesPerS: number): Promise<number[]> {
  const names = Array.from({ length: 64 }, (_, at) => `f${at}`);
  const { policy } = readOwnStacks(
    folderWith({
      "envoys.vgo": '- {match: "*", crates: [a]}',
      "configcrates/a.vgo": `resources: [${names.map((name) => `{file: /etc/${name}, source: files/${name}}`).join()}]`,
      ...Object.fromEntries(names.map((name) => [`files/${name}`, name.padEnd(60_000)])),
    }),
  );
  const timesMs: number[] = [];
  const stored: string[] = [];
  const upload = (bytes: Uint8Array) => {
    stored.push(sha256Hex(bytes));
    return Promise.resolve(done(sha256Hex(bytes)));
  };
  const parts = { allowsRemotePublish: () => true, policyFiles: { upload } };
  let open = 0;
  const ask = async (_: string, input: { bytes: string; isBase64?: boolean }): Promise<unknown> => {
    expect(input.isBase64).toBe(true);
    timesMs.push((open++ === 0 ? 0 : (timesMs.pop() ?? 0)) + (1_000 * input.bytes.length) / bytesPerS);
    await (verbs["config-upload"].answer as (...all: unknown[]) => Promise<unknown>)(input, parts);
    await nextTurn();
    return open--;
  };
  const nowMs = (): number => timesMs.reduce((sum, ms) => sum + ms, 0);
  const files = filesOf(policy);
  const contents = new Map(names.map((name) => [`files/${name}`, Buffer.from(name.padEnd(60_000))]));
  const digests = files.map(({ digest }) => digest);
  const read = (file: { path: string }) => Promise.resolve(contents.get(file.path) ?? null);
  await sendFiles({ ask, host: { nowMs } } as unknown as Session, policy, digests, read);
  expect(stored).toEqual(digests);
  return timesMs;
}

test("TR-111 files go side by side only as far as the line allows", async () => {
  // A server wants a least rate of each request.
  expect(Math.max(...(await uploadTimesMs(8_000)))).toBeLessThan(35_000);
  expect(await uploadTimesMs(1_000_000)).toHaveLength(5);
});

test.each(["standalone", "spanner"])("PO-140 PO-141 %s: a folder of edition 1 has to name an edition", async (mode) => {
  const harness = mode === "spanner" ? new Harness("east") : new Harness();
  const api = new HarnessApi(harness, harness.bolt("east", mode === "spanner" ? {} : { mode: "standalone" }));
  api.remotePublish = true;
  const text = "variables: {tls: yes}\nresources: [{file: /f, content: a, when: tls == true}]\n";
  const files = (head: string) => ({ "envoys.vgo": '- {match: "*", crates: [a]}', "configcrates/a.vgo": head + text });
  const run = async (line: string): Promise<string> => {
    const { out, err } = await api.cli(line);
    return out + err;
  };
  const publish = (head: string, options = "--yes"): Promise<string> =>
    run(`config publish ${options} --stacks ${folderWith(files(head))}`);
  api.stacks = encodePolicy(storedUnnamed(files("")));
  await run("config publish --yes");

  const refusal = /EDITION_NEEDED.*configcrates\/a\.vgo.*`edition: 1`.*`edition: 2`/su;
  for (const options of ["--yes", "--dry-run", "--yes --force --now --leave-behind"])
    expect(await publish("", options)).toMatch(refusal);
  api.stacks = encodePolicy(served(files("")).policy);
  expect(await run("config publish --yes")).toMatch(refusal);
  expect(await publish("edition: 1\n", "--yes -o json")).toMatch(/"version": 1,.*"isNew": false/su);

  const line = /changed crate:? +a: from edition 1 to edition 2\n/u;
  expect(await publish("edition: 2\n", "--dry-run")).toMatch(line);
  expect(await publish("edition: 2\n")).toMatch(line);
  expect(await run("config diff 2")).toMatch(line);
  expect(await publish("", "--yes -o json")).toMatch(/"version": 3,.*"changes": \[\]/su);
  expect(await run("config rollback 1 --yes")).toContain("from edition 2 to edition 1");
  expect(await publish("", "--yes --force")).toMatch(refusal);
});
