/** Lines of files that belong to the machine, on real disks. */
import { mkdirSync, readFileSync, writeFileSync } from "node:fs";
import { dirname, join } from "node:path";
import { expect, test } from "vitest";
import type { LineResource } from "../../../../src/core/policy/resource.ts";
import { a, outcomeIn, resultsIn } from "../../../support/apply-catalog.ts";
import { tempFolder } from "../../../support/temp-folder.ts";

const lines: readonly (readonly [string, Partial<LineResource>, string, string])[] = [
  ["is added at the end", { line: "b" }, "a\n", "a\nb\n"],
  ["is added after an end without a line feed", { line: "b" }, "a", "a\nb"],
  ["is there already", { line: "a" }, "a\nb", "a\nb"],
  ["is there already as the last, without a line feed", { line: "b" }, "a\nb", "a\nb"],
  ["takes the place of what begins so", { line: "Port 22", replaces: "Port " }, "x\nPort 1\ny\n", "x\nPort 22\ny\n"],
  ["is there already beside what it replaces", { line: "P 2", replaces: "#P" }, "#P 2\nx\nP 2\n", "x\nP 2\n"],
  ["is there in two sections", { line: "p=1", replaces: "p=" }, "[a]\np=1\n[b]\np=1\n", "[a]\np=1\n[b]\np=1\n"],
  ["is added when nothing begins so", { line: "Port 22", replaces: "Port" }, "x\n", "x\nPort 22\n"],
  ["is taken away wherever it is", { ensure: "absent", line: "a" }, "a\nb\na\n", "b\n"],
  ["is taken away with all that begin so", { ensure: "absent", line: "a", replaces: "b" }, "ax\na\nb\nb 1\n", "ax\n"],
  ["is taken away before an end without a line feed", { ensure: "absent", line: "a" }, "a\nb", "b"],
  ["is taken away from an end without a line feed", { ensure: "absent", line: "b" }, "a\nb", "a"],
  ["is there behind a byte order mark", { line: "a" }, "\u00ef\u00bb\u00bfa\nb\n", "\u00ef\u00bb\u00bfa\nb\n"],
  ["leaves a byte order mark", { line: "p=2", replaces: "p" }, "\u00ef\u00bb\u00bfp=1\n", "\u00ef\u00bb\u00bfp=2\n"],
  ["takes the place of the last, without a line feed", { line: "P 2", replaces: "P" }, "x\nP 1", "x\nP 2"],
  ["ends as the others do", { line: "c" }, "a\r\nb", "a\r\nb\r\nc"],
  ["ends as the one it replaces", { line: "c=3", replaces: "c" }, "a\r\nc\r\nb\n", "a\r\nc=3\r\nb\n"],
  ["is there already, however it ends", { line: "a", replaces: "a" }, "a\r\nb\r\n", "a\r\nb\r\n"],
  ["is taken away, however it ends", { ensure: "absent", line: "a" }, "a\r\nb\r\n", "b\r\n"],
  ["leaves blank lines and carriage returns alone", { line: "b" }, "\r\n\n\na\r\n\n", "\r\n\n\na\r\n\nb\n"],
  ["leaves bytes of other encodings alone", { line: "ü" }, "\u00e9\n", "\u00e9\n\u00c3\u00bc\n"],
];
test.each(lines)("RS-13 a line %s", async (_name, says, before, after) => {
  const root = tempFolder();
  writeFileSync(join(root, "file"), before, "latin1");
  const resource = a("line", says);
  expect(await resultsIn(root, [resource])).toEqual([before === after ? "ok" : "changed"]);
  expect(readFileSync(join(root, "file"), "latin1")).toBe(after);
  expect(await resultsIn(root, [resource])).toEqual(["ok"]);
});

/** What is replaced, a line that it means, and lines that it does not. */
const words: readonly (readonly [string, string, ...string[]])[] = [
  ["10.0.0.1", "10.0.0.1\told", "10.0.0.10 web", "10.0.0.1.example x", "10.0.0.1/24 net"],
  ["fe80::1", "fe80::1 old", "fe80::1:2 web", "fe80::12 web"],
  ["/dev/sda1", "/dev/sda1 /boot", "/dev/sda10 /srv"],
  ["/srv", "/srv", "/srv/data x", "/srv\\040old x"],
  ["GRUB_CMDLINE_LINUX", 'GRUB_CMDLINE_LINUX=""', "GRUB_CMDLINE_LINUX_DEFAULT=x"],
  ["net.ipv4.ip_forward", "net.ipv4.ip_forward=0", "net.ipv4.ip_forward_use_pmtu=0"],
  ["web", "web:x:33", "webmaster", "web-backup x", "web.example.com", "web@example.com", "web\u00fc", "web\u00e0 x"],
  ["port=", "port=1", "port"],
  ["* hard ", "* hard nofile 1", "* harder"],
  ["server-", "server-1", "server 1"],
  ["10.0.0.", "10.0.0.12 web", "10.0.10.1 web"],
];
test.each(words)("what is replaced ends where a word ends: %j means %j", async (replaces, meant, ...others) => {
  const root = tempFolder();
  const path = join(root, "file");
  for (const end of ["\n", "\r\n"]) {
    const textOf = (...lines: string[]): string => lines.map((line) => `${line}${end}`).join("");
    writeFileSync(path, textOf(...others, meant, "x"));
    expect(await resultsIn(root, [a("line", { line: "new", replaces })])).toEqual(["changed"]);
    expect(readFileSync(path, "utf8")).toBe(textOf(...others, "new", "x"));
    writeFileSync(path, textOf(meant, ...others, meant));
    expect(await resultsIn(root, [a("line", { line: "new", replaces, ensure: "absent" })])).toEqual(["changed"]);
    expect(readFileSync(path, "utf8")).toBe(textOf(...others));
  }
});

test.each([
  ["p=1\nx\np=2\n", "1, 3"],
  ["p=2\np=2\n", "1, 2"],
  ["p=1\n".repeat(12) + "p=2\n", "1, 2, 3, 4, 5, 6, 7, 8, 9, 10 and 3 more"],
])("RS-24 of %j no line is replaced, and the lines are named", async (before, named) => {
  const root = tempFolder();
  writeFileSync(join(root, "file"), before);
  const resource = a("line", { line: "p=1", replaces: "p=" });
  const told = await outcomeIn(root, resource);
  expect(told?.detail).toMatch(/^LINE_UNCLEAR: .*; next: sed -n '1p;[0-9p;]+' \/file$/);
  expect(told?.detail).toContain(`lines ${named} all match`);
  expect(readFileSync(join(root, "file"), "utf8")).toBe(before);
  const others = a("line", { line: "p=2", ensure: "absent" });
  expect(await resultsIn(root, [others, resource])).toEqual(["changed", before.includes("p=1") ? "ok" : "changed"]);
});

test("a file that is not there is made for its line; no line, and huge files, are refused", async () => {
  const root = tempFolder();
  expect(await resultsIn(root, [a("line", { line: "a" })])).toEqual(["changed"]);
  expect(readFileSync(join(root, "file"), "utf8")).toBe("a\n");
  for (const says of [{ line: "a\nb" }, { line: "" }, { replaces: "" }, { replaces: "a\nb" }]) {
    expect(await resultsIn(root, [a("line", says)])).toEqual(["failed LINE_BAD"]);
  }
  writeFileSync(join(root, "file"), "x\n".repeat(600_000));
  expect(await resultsIn(root, [a("line")])).toEqual(["failed FILE_TOO_LARGE"]);
  writeFileSync(join(root, "file"), "a\r\n", "utf16le");
  expect(await resultsIn(root, [a("line")])).toEqual(["failed FILE_NOT_TEXT"]);
});

test("RS-24 with `multiple` all lines that begin so are replaced, each at its place", async () => {
  const root = tempFolder();
  writeFileSync(join(root, "file"), "[a]\np=1\n[b]\np=2\np=3\n");
  const all = a("line", { line: "p=2", replaces: "p=", multiple: true });
  expect(await resultsIn(root, [all])).toEqual(["changed"]);
  expect(readFileSync(join(root, "file"), "utf8")).toBe("[a]\np=2\n[b]\np=2\np=2\n");
  expect(await resultsIn(root, [all])).toEqual(["ok"]);
});

const ini = "[one]\nport=1\n\n[two]\nport=2\n";
const section = { after: "[one]", before: "[" };
const places: readonly (readonly [string, Partial<LineResource>, string, string])[] = [
  ["below a line", { line: "x", after: "[one]" }, ini, "[one]\nx\nport=1\n\n[two]\nport=2\n"],
  ["above a line", { line: "x", before: "[two]" }, ini, "[one]\nport=1\n\nx\n[two]\nport=2\n"],
  ["above the first such line", { line: "x", before: "[" }, ini, `x\n${ini}`],
  ["in a section", { line: "x", ...section }, ini, "[one]\nx\nport=1\n\n[two]\nport=2\n"],
  ["in a section, though another has it", { line: "port=2", ...section }, ini, `[one]\nport=2\n${ini.slice(6)}`],
  ["in place of one", { line: "port=3", replaces: "port=", ...section }, ini, ini.replace("=1", "=3")],
  ["in the last section", { line: "port=3", replaces: "port=", after: "[two]" }, ini, ini.replace("=2", "=3")],
  [
    "away from one",
    { line: "port=2", ensure: "absent", replaces: "port=", ...section },
    ini,
    ini.replace("port=1\n", ""),
  ],
  ["away from none", { line: "port=2", ensure: "absent", after: "[three]" }, ini, ini],
  ["at the end when nothing is below", { line: "x", before: "exit 0" }, "a\n", "a\nx\n"],
  ["below the last line, which does not end", { line: "x", after: "a" }, "a", "a\nx"],
  ["above a line that begins as it does", { line: "auth x", before: "auth" }, "auth y\n", "auth x\nauth y\n"],
  ["behind a byte order mark", { line: "x", before: "a" }, "\u00ef\u00bb\u00bfa\n", "\u00ef\u00bb\u00bfx\na\n"],
  ["with the end of its neighbour", { line: "x", after: "b" }, "a\nb\r\nc\n", "a\nb\r\nx\r\nc\n"],
];
test.each(places)("a line with a place goes %s", async (_name, says, before, after) => {
  const root = tempFolder();
  writeFileSync(join(root, "file"), before, "latin1");
  const resource = a("line", says);
  expect(await resultsIn(root, [resource])).toEqual([before === after ? "ok" : "changed"]);
  expect(readFileSync(join(root, "file"), "latin1")).toBe(after);
  expect(await resultsIn(root, [resource])).toEqual(["ok"]);
});

test("without the line that it comes after, a line is refused and the file stays", async () => {
  const root = tempFolder();
  writeFileSync(join(root, "file"), ini);
  const resource = a("line", { line: "x", after: "[three]" });
  expect((await outcomeIn(root, resource))?.detail).toMatch(/^LINE_NO_PLACE: .* \(\[three\]\)$/u);
  expect(readFileSync(join(root, "file"), "utf8")).toBe(ini);
  expect(await resultsIn(root, [a("line", { line: "[three]" }), resource])).toEqual(["changed", "changed"]);
});

test.each([{ after: "auth" }, { before: "auth" }])("lines with one place, %j, keep their order", async (place) => {
  const root = tempFolder();
  writeFileSync(join(root, "file"), "auth 0\nend\n");
  const catalog = ["auth 1", "auth 2", "auth 3"].map((line) => a("line", { line, ...place }));
  expect(await resultsIn(root, catalog)).toEqual(["changed", "changed", "changed"]);
  const added = "auth 1\nauth 2\nauth 3\n";
  expect(readFileSync(join(root, "file"), "utf8")).toBe(
    "after" in place ? `auth 0\n${added}end\n` : `${added}auth 0\nend\n`,
  );
  expect(await resultsIn(root, catalog)).toEqual(["ok", "ok", "ok"]);
});

const sshd = "/etc/ssh/sshd_config";
const match = "Match Group sftp\n  ForceCommand internal-sftp\n";
const yes = "PasswordAuthentication yes\n";
const no = { line: "PasswordAuthentication no", replaces: "PasswordAuthentication" };
const ends: readonly (readonly [string, string, Partial<LineResource>, string, string | null])[] = [
  ["above a Match block", sshd, no, `Port 22\n${match}`, `Port 22\n${no.line}\n${match}`],
  ["above all of them", `${sshd}.d/1.conf`, no, `match user a\n${match}`, `${no.line}\nmatch user a\n${match}`],
  ["in place of the one for all", sshd, no, `${yes}${match}${yes}`, `${no.line}\n${match}${yes}`],
  ["nowhere when it may be meant for some", sshd, no, `${match}${yes}`, null],
  ["below, indented", sshd, { line: "  X11Forwarding no" }, match, `${match}  X11Forwarding no\n`],
  ["below what is for all again", sshd, no, `${match}Match all\n`, `${match}Match all\n${no.line}\n`],
  ["to the end as a block", sshd, { line: "Match User b" }, match, `${match}Match User b\n`],
  ["below a commented block", sshd, no, "#Match User a\n", `#Match User a\n${no.line}\n`],
  ["above exit", "/etc/rc.local", { line: "start" }, "#!/bin/sh\nexit 0\n", "#!/bin/sh\nstart\nexit 0\n"],
  ["above a Host block", "/etc/ssh/ssh_config", { line: "x" }, "a\nHost b\n", "a\nx\nHost b\n"],
  ["below the block of all hosts", "/etc/ssh/ssh_config", { line: "x" }, "Host b\nHost *\n", "Host b\nHost *\nx\n"],
  ["to the end elsewhere", "/etc/other", no, match, `${match}${no.line}\n`],
];
test.each(ends)("a line without a place goes %s", async (_name, path, says, before, after) => {
  const root = tempFolder();
  mkdirSync(join(root, dirname(path)), { recursive: true });
  writeFileSync(join(root, path), before);
  const resource = a("line", { path, ...says });
  expect(await resultsIn(root, [resource])).toEqual([after === null ? "failed LINE_UNCLEAR" : "changed"]);
  expect(readFileSync(join(root, path), "utf8")).toBe(after ?? before);
  if (after !== null) expect(await resultsIn(root, [resource])).toEqual(["ok"]);
});

test("what a policy writes below a Match line of its own stays below it", async () => {
  const root = tempFolder();
  mkdirSync(join(root, "etc/ssh"), { recursive: true });
  writeFileSync(join(root, sshd), "Port 22\n");
  const texts = ["UsePAM yes", "Match Group sftp", "ForceCommand internal-sftp"];
  const catalog = texts.map((line) => a("line", { path: sshd, line }));
  expect(await resultsIn(root, catalog)).toEqual(["changed", "changed", "changed"]);
  expect(readFileSync(join(root, sshd), "utf8")).toBe(`Port 22\n${texts.join("\n")}\n`);
  expect(await resultsIn(root, catalog)).toEqual(["ok", "ok", "ok"]);
  const indented = a("line", { path: sshd, line: "  X11Forwarding no" });
  const general = a("line", { path: sshd, line: "MaxSessions 2" });
  expect(await resultsIn(root, [...catalog, indented, general])).toEqual(["ok", "ok", "ok", "changed", "changed"]);
  const whole = ["Port 22", "UsePAM yes", "MaxSessions 2", ...texts.slice(1), indented.line];
  expect(readFileSync(join(root, sshd), "utf8")).toBe(`${whole.join("\n")}\n`);
});

test("RS-28 a line with a check is written only when the command accepts the whole file", async () => {
  const root = tempFolder();
  writeFileSync(join(root, "file"), "a\n");
  expect(await resultsIn(root, [a("line", { line: "b", check: "grep -q c %s" })])).toEqual(["failed CHECK_FAILED"]);
  expect(readFileSync(join(root, "file"), "utf8")).toBe("a\n");
  expect(await resultsIn(root, [a("line", { line: "b", check: "grep -q a %s && grep -q b %s" })])).toEqual(["changed"]);
});

async function expectSettled(says: Partial<LineResource>, before: string, after: string): Promise<void> {
  const root = tempFolder();
  const resource = a("line", says);
  const path = join(root, resource.path);
  mkdirSync(dirname(path), { recursive: true });
  writeFileSync(path, before);
  await resultsIn(root, [resource]);
  expect(readFileSync(path, "utf8")).toEqual(after);
  expect(await resultsIn(root, [resource])).toEqual(["ok"]);
}

const inSection = { line: "p=2", replaces: "p", section: "a" };
test.each<readonly [Partial<LineResource>, string, string]>([
  [inSection, "[a]\nx\n\n# of b\n[b]\np=1\n", "[a]\nx\np=2\n\n# of b\n[b]\np=1\n"],
  [{ ...inSection, section: "[a]" }, "[a]\n[b]\np=1\n[ a ] ; again\n  p = 1\n", "[a]\n[b]\np=1\n[ a ] ; again\np=2\n"],
  [inSection, "[ab]\r\np=1", "[ab]\r\np=1\r\n[a]\r\np=2"],
  [{ ...inSection, ensure: "absent" }, "p=0\n[a]\np=1\n[b]\np=1\n", "p=0\n[a]\n[b]\np=1\n"],
  [{ line: " X no", section: "Match User b" }, "match user b\nMatch User B\n", "match user b\n X no\nMatch User B\n"],
])("a line %j keeps to its section of %j", expectSettled);

test.each<readonly [Partial<LineResource>, string, string]>([
  [{ line: "p = 2" }, "[a]\n;p = 1\nx\n[b]\n", "[a]\n;p = 1\nx\np = 2\n[b]\n"],
  [{ line: "p=2" }, "[a]\n#p=1\n[b]\n#p=1\n[c]\n", "[a]\n#p=1\n[b]\n#p=1\n[c]\np=2\n"],
  [{ path: "/etc/my.cnf", line: "port=1" }, "[mysqld]\n[mysqldump]\n", "[mysqld]\nport=1\n[mysqldump]\n"],
  [{ path: "/etc/my.cnf", line: "quick" }, "[mysqld]\n[mysqldump]\n", "[mysqld]\n[mysqldump]\nquick\n"],
  [{ path: "/etc/ssh/sshd_config", line: "UseDNS no", replaces: "UseDNS" }, "usedns yes\n", "UseDNS no\n"],
])("a line %j without a place goes where it holds in %j", expectSettled);

test("a line that begins a section stands in none", async () => {
  const headings = [
    a("line", { line: "[a]", section: "a" }),
    a("line", { line: "Match all", section: "Match User b" }),
  ];
  expect(await resultsIn(tempFolder(), headings)).toEqual(["failed LINE_BAD", "failed LINE_BAD"]);
});

test.each([
  ["  UseDNS yes\nMatch User b\n  UseDNS yes\n", "UseDNS no\nMatch User b\n  UseDNS yes\n"],
  ["\tUseDNS yes\n", "UseDNS no\n"],
  ["usedns no\n UseDNS no\nUseDNS no\n", "usedns no\n UseDNS no\nUseDNS no\n"],
])("a setting for all is found in %j as sshd finds it", (before, after) =>
  expectSettled({ path: "/etc/ssh/sshd_config", line: "UseDNS no", replaces: "UseDNS" }, before, after),
);
