/** Files as people save them, and values as they type them. */
import { X509Certificate, createPrivateKey } from "node:crypto";
import { mkdirSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { Readable } from "node:stream";
import { expect, test } from "vitest";
import { openScenarios } from "../../../../sim/host/files.ts";
import { readServerConfig } from "../../../../src/adapters/config/server-config.ts";
import { openTls } from "../../../../src/adapters/crypto/tls.ts";
import { parseMoment } from "../../../../src/adapters/input/moment.ts";
import { lintPath } from "../../../../src/adapters/input/path.ts";
import { decodeText } from "../../../../src/adapters/input/text.ts";
import { lintRange } from "../../../../src/core/pattern/number-range.ts";
import { buildRequest } from "../../../../src/programs/admin-api/answer-verb.ts";
import type { RequestTools } from "../../../../src/programs/admin-api/server-parts.ts";
import { verbs } from "../../../../src/programs/admin-api/verbs.ts";
import { run, runAt, boltReport, statusReport } from "../../../support/cli-world.ts";
import { tempFolder } from "../../../support/temp-folder.ts";
import { runChecks } from "../../../../src/adapters/checks/checks.ts";
import { problemsOf } from "../../../../src/adapters/status/finding.ts";
import { readCatalog } from "../../../../sim/mutants/catalog.ts";
import { machineSettings } from "../../../../src/adapters/os/proxy-settings.ts";
import { boundedInput } from "../../../../src/adapters/os/user-text.ts";

async function validate(content: string | Uint8Array, name = "server.yaml"): Promise<string> {
  const workingFolder = tempFolder();
  writeFileSync(join(workingFolder, name), content);
  const { code, err } = await run(`config validate ${name}`, undefined, { workingFolder });
  return code === 0 ? "valid" : err;
}

const settings = "server:\r\n  data_dir: /srv/données\r\n";
const wide = (text: string): Buffer => Buffer.from(text, "utf16le");
const joined = (...parts: readonly (string | Uint8Array)[]): Buffer =>
  Buffer.concat(parts.map((part) => Buffer.from(part)));

test("the byte order mark names the encoding, and is no part of the text", async () => {
  const marked = `\ufeff${settings}`;
  for (const bytes of [Buffer.from(settings), Buffer.from(marked), wide(marked), wide(marked).swap16()])
    expect(decodeText(bytes)).toBe(settings);
  expect(await validate(wide(marked))).toBe("valid");
  expect(await validate(wide("\ufeff- match: web1\n"), "envoys.vgo")).toBe("valid");
});

test.each([
  ["Latin-1", Buffer.from(settings, "latin1"), 2, "bytes that are not UTF-8"],
  [
    "a bad byte after a true U+FFFD",
    joined("\ufffd\r\r\n", Uint8Array.of(0xe9), "\n\n"),
    3,
    "bytes that are not UTF-8",
  ],
  ["a character that is cut off", joined("a\n", Uint8Array.of(0xc3)), 2, "bytes that are not UTF-8"],
  ["half a pair in UTF-16", wide("\ufeff\u0a0a\n\ud83d\nb"), 2, "bytes that are not UTF-16LE"],
  ["UTF-16 without a mark", wide(settings), 1, "a zero character"],
  ["zeros after a crash", joined("a\nb\n", new Uint8Array(9)), 3, "a zero character"],
])("%s is told with its line", (_name, bytes, line, cause) => {
  expect(decodeText(bytes)).toEqual({ line, cause: expect.stringContaining(cause) as string });
});

test("settings, policies, scenarios and tokens are refused for a bad byte, even in a comment", async () => {
  const comment = Buffer.from("\n# Köln\n", "latin1");
  const says = "This line has bytes that are not UTF-8; save the file as UTF-8.";
  expect(await validate(comment)).toMatch(new RegExp(`^server.yaml:2:.*${says}`, "u"));
  expect(await validate(comment, "envoys.vgo")).toMatch(new RegExp(`envoys.vgo:2:.*${says}`, "u"));
  const file = join(tempFolder(), "s.yaml");
  writeFileSync(file, joined("bolts: {count: 1}", comment, "steps: []\n"));
  expect(openScenarios([file]).problems).toMatchObject([{ code: "SCENARIO_INVALID", line: 2, message: says }]);
  expect(readCatalog(file, ".").problems).toMatchObject([{ code: "MUTANT_INVALID", line: 2, message: says }]);
  const { err } = await run(`login https://bolt.test --token-file ${file}`);
  expect(err).toMatch(/TEXT_INVALID.*Line 2 has bytes that are not UTF-8.*s\.yaml.*save it as UTF-8/su);
  await expect(boundedInput(Readable.from([comment]), 99)).rejects.toThrow("TEXT_INVALID: Line 2 has bytes");
});

test("a bad byte in a file of the system does not cost a machine its proxy", () => {
  const file = join(tempFolder(), "environment");
  writeFileSync(file, "# Köln\nsome_proxy=http://proxy.test\n\0", "latin1");
  expect(machineSettings([file])("some_proxy")).toBe("http://proxy.test");
});

test("a path that no shell expanded is refused before anything is asked, unless it exists", async () => {
  for (const path of [
    "~/x",
    "~bob/x",
    "$HOME/x",
    `/srv/\${USER}`,
    "“/x”",
    "/x\u00a0",
    "file:///x",
    "C:\\x",
    "/\u200bx",
  ]) {
    const { code, err, asked } = await runAt(`spanner bolt invite --out=${path}`);
    expect({ code, err, asked }).toEqual({
      code: 2,
      err: expect.stringMatching(/^BAD_USAGE: --out /u) as unknown,
      asked: [],
    });
  }
  expect(["-", "./~", "a~", "/Bob's files/Süd", "/mnt/c$/x", "100%"].filter(lintPath)).toEqual([]);
  const workingFolder = tempFolder();
  mkdirSync(join(workingFolder, "~"));
  writeFileSync(join(workingFolder, "~/server.yaml"), "");
  const { code, err } = await run("config validate ~/server.yaml", undefined, { workingFolder });
  expect({ code, err }).toEqual({
    code: 0,
    err: expect.stringContaining(`Warning: path means '${workingFolder}/~/server.yaml'`) as unknown,
  });
});

test.each(["01-12", "1-20", "001-100", "0-199", "00:99", "7..1234", "10-10", "1:3"])(
  "the patterns offered for [%s] match these numbers and no others",
  (range) => {
    const [from = "", to = ""] = range.split(/\D+/u);
    const offered = lintRange(`n[${range}]`)?.match(/\bn[\d[][^ ,.]*/gu) ?? [];
    const form = new RegExp(`^(?:${offered.join("|")})$`, "u");
    const numbers = Array.from({ length: 2_000 }, (_, number) => number);
    const matched = numbers.filter((number) => form.test(`n${String(number).padStart(from.length, "0")}`));
    expect(matched).toEqual(numbers.slice(Number(from), Number(to) + 1));
    expect(offered.filter(lintRange)).toEqual([]);
  },
);

test("stacks and requests refuse a range, and sets of characters pass", async () => {
  expect(["[0-9][0-9]", "[0-35-9]", "[0-9a-f]", "[135]", "a-1[0-2]-3"].filter(lintRange)).toEqual([]);
  expect(lintRange("n[1-3,7]")).toContain("one character");
  const pattern = "web[01-12]";
  expect(await validate(`- match: "${pattern}"\n`, "envoys.vgo")).toContain("web0[1-9] and web1[0-2]");
  for (const name of ["token-create", "envoys-push", "envoys", "envoy-counts"] as const) {
    const input = verbs[name].input.parse("pattern" in verbs[name].input.shape ? { pattern } : { hostname: pattern });
    expect(await buildRequest(verbs[name], input, {} as RequestTools)).toMatchObject({
      refusal: { code: "PATTERN_INVALID" },
    });
  }
});

test("a mistyped address is not asked", async () => {
  for (const host of ["10.0.0.256", "192.168.1", "010.0.0.1", "10.0.0.1O"])
    expect((await runAt(`spanner bolt join --code x --from https://${host}:8443`)).err).toContain("no IPv4 address");
  const { asked } = await runAt("spanner bolt join --code x --from HTTPS://[::1]:1 --from 1.test --from 127.0.0.1:9");
  expect(asked[0]?.input).toMatchObject({ from: ["https://[::1]:1", "https://1.test:8443", "https://127.0.0.1:9"] });
});

test("a moment is RFC 3339, in UTC unless it says otherwise", async () => {
  for (const time of ["T14:20:00", " 14:20", "t14:20:00.000z", "T15:50:00+01:30", " 09:20:00 -0500", " 14:20 UTC"])
    expect(parseMoment(`2026-12-20${time}`)).toBe(Date.UTC(2026, 11, 20, 14, 20));
  for (const text of ["10/12/2026", "60", "5", "2026-02-30", "1.3.2027", "2026-12-20T14:20+25:00"])
    expect(await runAt(`runs list --since ${text}`)).toMatchObject({ code: 2, asked: [] });
});

test.each(["runs list", "runs failing", "audit log", "audit verify", "events", "envoys remove --yes"])(
  "%s refuses a time of day without a zone where the local one is not UTC",
  async (line) => {
    const ask = (since: string, hours: number) =>
      runAt(`${line} --since ${since}`, undefined, { localOffsetMs: () => hours * 3_600_000 });
    const east = await ask("2026-03-01T14:20", 5.5);
    expect(east).toMatchObject({ code: 2, asked: [] });
    expect(east.err).toContain("2026-03-01T14:20+05:30 for local time, or 2026-03-01T14:20Z for UTC");
    expect((await ask("2026-03-01T14:20", -8)).err).toContain("14:20-08:00");
    for (const since of ["2026-03-01", "2026-03-01T14:20Z", "2026-03-01T14:20+05:30", "2h"])
      expect((await ask(since, 5.5)).asked).not.toEqual([]);
    expect((await ask("2026-03-01T14:20", 0)).asked).not.toEqual([]);
  },
);

test.each([
  ["server: {data_dir: ~/vigo}", "home folder", { dataDir: "/etc/~/vigo" }],
  ["server: {tls: {key_file: $HOME/k}}", "variable", { tls: { keyFile: "/srv/vigo/$HOME/k" } }],
  ["server: {hostname: 10.0.0.256}", "no IPv4", { hostname: "10.0.0.256" }],
  ["server: {tls_sans: [192.168.1]}", "no IPv4", { tlsSans: ["192.168.1"] }],
  ['spanner: {patterns: ["n[1-20]"]}', "n1[0-9]", { patterns: ["n[1-20]"] }],
  ["policy: {accept: [all]}", "accept: all", { acceptPolicyOf: ["all"] }],
  ['policy: {accept: ["a, b.example.com"]}', "[a, b]", { acceptPolicyOf: ["a, b.example.com"] }],
])("IN-9 %s keeps its meaning for a server, and does not validate", async (text, cause, config) => {
  const lintWarnings = [{ message: expect.stringContaining(cause) as unknown }];
  expect(readServerConfig(text, "server.yaml", { hostname: "a", folder: "/etc" })).toMatchObject({
    config,
    lintWarnings,
  });
  expect(await validate(text)).toContain(cause);
});

test("IN-9 the checks warn of ranges that are in use, and of names that no member has", () => {
  const facts = { accept: ["WEST-1", "wset-1"], policyLines: [{ match: "*" }, { match: "db[01-12]" }] };
  expect(problemsOf(runChecks(statusReport({ bolts: [boltReport({ patterns: ["n[1-20]"] })] }), facts))).toMatchObject([
    { check: "policy.accept", says: expect.stringMatching(/key wset-1$/u) as unknown },
    { check: "patterns of west-1", says: expect.stringContaining("n1[0-9]") as unknown },
    { check: "policy patterns", says: expect.stringContaining("db0[1-9]") as unknown },
    { check: "convergence" },
  ]);
});

test("an empty section is not given, and any other empty value is told", async () => {
  expect(await validate("server:\n  # hostname: a\nspanner:\n  patterns:\n  transport:\n")).toBe("valid");
  expect(await validate("---\n# nothing\n")).toBe("valid");
  for (const text of ["policy:\n  accept:\n", "server:\n  data_dir:\n"])
    expect(await validate(text)).toContain("no value");
  expect(await validate("sever:\n")).toContain("Did you mean server?");
  expect(await validate("spanner: {transport: {multicast: no}}")).toContain("Did you mean off?");
  expect(await validate("log:\n  level: !important\n")).toMatch(/^server.yaml:2:/u);
});

test("a TLS file may have any words before its PEM, and one in another form is refused with its cause", async () => {
  const at = join.bind(null, tempFolder());
  const paths = { certFile: at("cert"), keyFile: at("key"), caFile: at("ca"), caKeyFile: at("ca_key") };
  const open = (): ReturnType<typeof openTls> => openTls(paths, { hostname: "a.test", sans: [], nowMs: Date.now() });
  const { certPem, keyPem, caPem } = await open();
  const key = createPrivateKey(keyPem);
  const forms = [
    [paths.keyFile, key.export({ format: "pem", type: "pkcs8", cipher: "aes-256-cbc", passphrase: "x" }), "passphrase"],
    [paths.keyFile, key.export({ format: "der", type: "pkcs8" }), "key is in DER"],
    [paths.certFile, new X509Certificate(certPem).raw, "certificate is in DER"],
    [paths.certFile, `${caPem}\n${certPem}`, "own certificate comes first"],
  ] as const;
  writeFileSync(paths.certFile, `friendlyName: Köln\n${certPem}`, "latin1");
  expect((await open()).certPem).toContain(certPem);
  rmSync(paths.caKeyFile);
  for (const [path, content, cause] of forms) {
    const before = readFileSync(path);
    writeFileSync(path, content);
    await expect(open()).rejects.toThrow(cause);
    writeFileSync(path, before);
  }
});

test("what comes along from a web page is named", async () => {
  expect(await validate("```yaml\nlog: {}\n```\n")).toMatch(/^server.yaml:1:1 .*Markdown/u);
  for (const text of ["log:\n  level:\u00a0info\n", "log:\n\u00a0 level: info\n"])
    expect(await validate(text)).toContain("U+00A0");
});
