/** What a version changed, what a machine gets, and who published: the verbs and vigocli in front of two bolts. */
import { mkdirSync, writeFileSync } from "node:fs";
import { dirname, join } from "node:path";
import { expect, test } from "vitest";
import { encodePolicy } from "../../../../../src/core/policy/codec.ts";
import { diffLimits, lineDiffs } from "../../../../../src/programs/admin-api/questions/line-diffs.ts";
import { Publishers } from "../../../../../src/programs/admin-api/questions/publishers.ts";
import { readOwnStacks } from "../../../../../src/programs/cli/authors/live.ts";
import { checkIn } from "../../../../support/harness-agents.ts";
import { HarnessApi } from "../../../../support/harness-api.ts";
import { Harness } from "../../../../support/harness.ts";
import { tempFolder } from "../../../../support/temp-folder.ts";
import { envoyOf } from "../../../../support/toy-signatures.ts";

type Files = Readonly<Record<string, string>>;

function spanner(...names: readonly string[]) {
  const harness = new Harness(...names);
  const east = names.length === 0 ? harness.bolt("east", { mode: "standalone" }) : harness.bolt("east");
  const api = new HarnessApi(harness, east);
  const publish = async (files: Files, by = "ann", input: object = { force: true }): Promise<unknown> => {
    const folder = tempFolder();
    for (const [path, text] of Object.entries(files)) {
      mkdirSync(dirname(join(folder, path)), { recursive: true });
      writeFileSync(join(folder, path), text);
      east.disk.files.stacks.set(path, Buffer.from(text));
    }
    api.stacks = encodePolicy(readOwnStacks(folder).policy);
    return api.ask("config-publish", input, by);
  };
  return { harness, east, api, publish };
}

const stacks = (port: number, password: string, page: string): Files => ({
  "envoys.vgo": `
- {match: "web3.example.com", crates: [web], variables: {port: ${port}, hosts: [a, 22]}}
- {match: "web*", crates: [web]}
- {match: "db*.example.com", crates: []}`,
  "configcrates/web.vgo": `
variables: {port: 80, hosts: [b]}
secrets: {password: ${password}}
resources:
  - {file: /etc/site, content: "listen {{ port }};\\nroot /srv;\\n"}
  - {file: /etc/pass, content: "pass={{ password }}"}
  - {file: /etc/hosts.allow, template: true, content: "{% for one in hosts %}{{ one }}:{{ port }}{% endfor %}"}
  - {file: /srv/page, source: files/page}
  - {file: /srv/key, source: files/key, mode: "0600"}
  - {file: /srv/logo, source: files/logo}`,
  "files/page": `<html>\n${page}\n${password}\n`,
  "files/key": `private ${page}\n`,
  "files/logo": `\0${page}`,
});

test("SC-8 a version's changes are shown in lines, as a whole and for one machine, without secrets", async () => {
  const { east, api, publish } = spanner("east");
  checkIn(east, "web3");
  await publish(stacks(8_080, "hunter2-one", "hello"));
  await publish(stacks(8_443, "hunter2-two", "goodbye"));
  const whole = await api.cli("config diff 2");
  expect(whole.out).toMatch(/published: .* by ann at east\n/u);
  for (const line of ["- port: 8080", "+ port: 8443", 'hosts: ["a",', "- hello", "+ goodbye", "+ 8 bytes, SHA-256"])
    expect(whole.out).toContain(line);
  const own = await api.cli("config diff 2 --envoy web3");
  for (const line of ["-   listen 8080;", "+   listen 8443;", "+ {{ port }}: 8443", "+ (a secret here has changed)"])
    expect(own.out).toContain(line);
  const first = await api.cli("config diff 1 --envoy web3 -o json");
  expect(JSON.parse(first.out)).toMatchObject({ machine: { envoy: envoyOf("web3"), lineBefore: null } });
  expect(whole.out + own.out + first.out).not.toMatch(/hunter2|private |u0000/u);
  expect((await api.cli("config diff 2 --envoy web4.example.com")).out).not.toContain("listen");
  expect((await api.cli("config diff 2 --envoy db1.example.com")).err).toContain("changes nothing for db1");
  expect((await api.cli("config diff 2", "operator")).err).toContain("FORBIDDEN");
});

test("SC-8 an old version does not show in the open what is a secret today", async () => {
  const { api, publish } = spanner("east");
  const crate = (text: string): Files => ({ "envoys.vgo": '[{match: "*", crates: [a]}]', "configcrates/a.vgo": text });
  await publish(crate("resources: [{file: /a, content: pw=hunter2-one}, {line: PW=hunter2-one, in: /b}]"));
  await publish(crate("{secrets: {pw: hunter2-one}, resources: [{file: /a, content: 'pw={{ pw }}'}]}"));
  for (const line of ["config diff 1", "config diff 1 --envoy a.b.c"])
    expect((await api.cli(line)).out).toContain("pw=(secret)");
  for (const line of ["config diff 1", "config diff 2", "config diff 2 -o json", "config diff 2 --envoy a.b.c"])
    expect((await api.cli(line)).out).toMatch(/^(?![^]*hunter2)[^]*line \/b: PW=\(secret\)/u);
});

test("SC-8 a publish does not name an old line by what becomes a secret, also as a change that returns", async () => {
  const { api, publish } = spanner("east");
  const crate = (text: string): Files => ({ "envoys.vgo": '[{match: "*", crates: [a]}]', "configcrates/a.vgo": text });
  const mended = crate("{secrets: {pw: hunter2-one}, resources: [{file: /a, content: 'pw={{ pw }}'}]}");
  await publish(crate("resources: [{line: PW=hunter2-one, in: /b}]"));
  const published = await publish(mended);
  await api.ask("config-rollback", { version: "1" });
  const again = await publish(mended, "ann", { dryRun: true });
  expect(JSON.stringify(again)).toContain("crate a: line /b: PW=(secret)");
  expect(JSON.stringify(published)).toContain("a: line /b: PW=(secret)");
  expect(JSON.stringify([published, again])).not.toContain("hunter2");
});

test("a source file in which only a secret has changed says so", async () => {
  const { api, publish } = spanner("east");
  for (const password of ["hunter2-one", "hunter2-two"]) await publish(stacks(1, password, "hello"));
  const { diffs } = await api.ask("config-diff", { version: "2" });
  expect(diffs?.find(({ of }) => of === "file")?.lines).toContain("+(what is hidden here has changed)");
});

test("the history is answered although the journal cannot be read, as on a disk that hangs, and asks for it once", async () => {
  const { api, publish } = spanner("east");
  await publish(stacks(1, "hunter2-one", "a"));
  const { versions } = await api.ask("config-history");
  let asked = 0;
  const publishers = new Publishers(() => new Promise(() => asked++), 0);
  for (let count = 0; count < 2; count++) expect(await publishers.addTo(versions)).toMatchObject([{ by: null }]);
  expect(asked).toBe(1);
});

test("the lines of a diff are bounded, and those left out are counted", () => {
  const text = (word: string): string => Array.from({ length: 5_000 }, (_, at) => `${word} ${at}\n`).join("");
  const change = {
    what: "changed",
    of: "file",
    name: "a",
    before: `x\n${text("a")}`,
    after: `x\n${text("b")}`,
  } as const;
  const diffs = lineDiffs(Array.from({ length: 9 }, () => change));
  expect(diffs[0]).toMatchObject({ lines: { 0: "-a 0", length: diffLimits.lines }, more: 10_000 - diffLimits.lines });
  expect(diffs.at(-1)).toMatchObject({ lines: [], more: 10_000 });
});

test("AC-2 a machine's crates are explained, enrolled or not, as far as the role may read them", async () => {
  const { east, api, publish } = spanner("east");
  checkIn(east, "web3");
  expect((await api.cli("config explain web3")).out).toContain("No policy is served yet");
  await publish(stacks(8_080, "hunter2-one", "hello"));
  const explained = await api.ask("config-explain", { envoy: envoyOf("web3").slice(0, 10) });
  expect(explained).toMatchObject({
    machine: { hostname: "web3.example.com", state: "enrolled" },
    line: { number: 1 },
    otherLines: [{ number: 2, match: "web*" }],
  });
  expect(explained.crates[0]?.variables).toEqual([
    { name: "hosts", value: '["a",22]', from: "line" },
    { name: "password", value: "(secret)", from: "crate" },
    { name: "port", value: "8080", from: "line" },
  ]);
  expect((await api.cli("config explain WEB9.example.com")).out).toMatch(/not enrolled[^]*web +port +crate +80\n/u);
  expect((await api.cli("config explain mail1.example.com")).out).toMatch(
    /No line of envoys.vgo matches[^]*close: +db\*/u,
  );
  expect((await api.cli("config explain web3 -o json", "operator")).out).toMatch(/^(?![^]*8080)[^]*"port"/u);
  const viewed = await api.ask("config-explain", { envoy: "web3" }, "vic", "viewer");
  expect(viewed).toMatchObject({ isMatched: true, line: null, otherLines: [], crates: [] });
  expect(viewed.hidden).toContain("role operator");
  expect((await api.cli("config explain web_3")).err).toContain("HOSTNAME_INVALID");
  expect((await api.cli("config explain 0123456789ab")).err).toContain("ENVOY_UNKNOWN");
});

test.each([[[]], [["east"]]])("a frozen hostname is explained by its frozen version, among %j", async (names) => {
  const { api, publish } = spanner(...names);
  await publish(stacks(1, "hunter2-one", "a"));
  const [freeze] = (await api.ask("config-freeze", { pattern: "web*", reason: "sale" })).pauses;
  expect(await api.ask("config-explain", { envoy: "web3.example.com" })).not.toHaveProperty("withheld");
  await publish(stacks(2, "hunter2-one", "a"));
  expect((await api.cli("config explain web3.example.com")).out).toMatch(/not get version 2[^]*port +line +1\n/u);
  expect(await api.ask("config-explain", { envoy: "db1.example.com" })).toMatchObject({ version: 2 });
  await api.ask("config-unfreeze", { freeze: freeze?.id });
  expect((await api.cli("config explain web3.example.com")).out).toMatch(/^(?![^]*withheld)[^]*port +line +2\n/u);
  const { entries } = await api.ask("audit-log", { verb: "freeze" });
  expect(entries.map(({ detail }) => detail)).toEqual([`ends ${freeze?.id}`, `id ${freeze?.id}`]);
});

test("a standalone server explains a hostname that is not enrolled", async () => {
  const { api, publish } = spanner();
  await publish(stacks(1, "hunter2-one", "a"));
  expect(await api.ask("config-explain", { envoy: "web9" })).toMatchObject({
    machine: { state: "not enrolled" },
    isMatched: true,
  });
});

test.each([[[]], [["east", "west"]]])(
  "the history names who published or rolled back, also when that bolt is dead, among %j",
  async (names) => {
    const { harness, east, api, publish } = spanner(...names);
    const other = names.length === 0 ? east : harness.bolt("west");
    harness.link();
    await publish(stacks(1, "hunter2-one", "a"), "ann");
    await publish(stacks(1, "hunter2-one", "a"), "nobody");
    harness.run(1_000);
    await publish(stacks(2, "hunter2-one", "a"), "bob");
    harness.run(1_000);
    await api.ask("config-rollback", { version: "1" }, "carol");
    harness.gossip();
    const { out } = await new HarnessApi(harness, other).cli("config history", "viewer");
    expect(out.match(/\w+(?= at (?:east|this server))/gu)).toEqual(["ann", "bob", "carol"]);
    if (other === east) return;
    harness.run(5_000);
    east.crash();
    other.restart();
    const { versions } = await new HarnessApi(harness, other).ask("config-history");
    expect(versions.map(({ by }) => by)).toEqual(["ann", "bob", "carol"]);
  },
);
