/** Settings that go on over several lines. */
import { mkdirSync, readFileSync, writeFileSync } from "node:fs";
import { dirname, join } from "node:path";
import { expect, test } from "vitest";
import type { LineResource } from "../../../../src/core/policy/resource.ts";
import { a, resultsIn } from "../../../support/apply-catalog.ts";
import { tempFolder } from "../../../support/temp-folder.ts";

type Says = Partial<LineResource>;

const jail = { path: "/etc/fail2ban/jail.local", line: "ip = 9", replaces: "ip" };
const unit = { line: "Exec=new", replaces: "Exec" };
const other = { line: "a = 9", replaces: "a" };
const absent = { ensure: "absent" } as const;

/** The file after a run, which a second one leaves alone; or the failure, after which it is as it was. */
async function after(text: string, ...lines: readonly Says[]): Promise<string> {
  const root = tempFolder();
  const catalog = lines.map((says) => a("line", says));
  const path = join(root, catalog[0]?.path ?? "");
  mkdirSync(dirname(path), { recursive: true });
  writeFileSync(path, text);
  const failure = (await resultsIn(root, catalog)).find((result) => result.startsWith("failed"));
  const left = readFileSync(path, "utf8");
  if (failure !== undefined) return left === text ? failure : `${failure}, and changed`;
  return (await resultsIn(root, catalog)).every((result) => result === "ok") ? left : "it changes in every run";
}

test.each<[string, Says, string]>([
  ["ip = 1\n  2\n# why\n\n\t3\n\n# next\nb = 1\n", jail, "ip = 9\n\n# next\nb = 1\n"],
  ["ip = 1\r\n  x=2\r\nb = 1", jail, "ip = 9\r\nb = 1"],
  ["ip = 9\n  2\nb = 1\n", jail, "ip = 9\nb = 1\n"],
  ["ip = 1\n  2\nb = 1\n", { ...jail, ...absent }, "b = 1\n"],
  ["ip = 9\n  2\nb = 1\n", { ...jail, ...absent, replaces: null }, "b = 1\n"],
  ["ip = 1\n  2\nip = 3\n  4\n", { ...jail, multiple: true }, "ip = 9\nip = 9\n"],
  ["b = 1\n  2\nc = 1\n", { ...jail, after: "b" }, "b = 1\n  2\nip = 9\nc = 1\n"],
  ["r =\n    x,\n    y\nb = 1\n", { path: "/etc/postfix/main.cf", line: "r = z", replaces: "r" }, "r = z\nb = 1\n"],
  ["Exec=old \\\n  -a \\\n# why\n  -b\nUser=x\n", unit, "Exec=new\nUser=x\n"],
  ["Exec=old \\\nA=1\nUser=x\n", { ...unit, ...absent }, "User=x\n"],
  ["Exec=old \\\n\nUser=x\n", unit, "Exec=new\n\nUser=x\n"],
  ["Exec=old \\\n  -a", unit, "Exec=new"],
  ["[S]\nB=x \\\n  Exec=y\n", { ...unit, section: "S" }, "[S]\nB=x \\\n  Exec=y\nExec=new\n"],
  ["a = 1\n  2\nb = 1\n", { ...other, continued: true }, "a = 9\nb = 1\n"],
  ["a = [\n[1],\n]\nb = 1\n", { ...other, continued: true }, "a = 9\nb = 1\n"],
  ["acl {\n  b { 1; };\n};\nc;\n", { line: "acl { 9; };", replaces: "acl", continued: true }, "acl { 9; };\nc;\n"],
  [
    "Host a\n  User x\nHost b\n",
    { path: "/etc/ssh/ssh_config", line: "Host a", continued: true, ...absent },
    "Host b\n",
  ],
])("RS-24 a setting is taken whole: %j %j", async (before, says, wanted) => {
  expect(await after(before, says)).toBe(wanted);
});

test.each<[string, Says, string]>([
  ["a = 1\n   b = 2\n", other, "a = 9\n   b = 2\n"],
  ["  a = 1\n  b\n", { line: "  a = 9", replaces: "  a" }, "  a = 9\n  b\n"],
  ["a = 1\n  # why\nb = 2\n", other, "a = 9\n  # why\nb = 2\n"],
  ["a = 9\n  2\n", other, "a = 9\n  2\n"],
  ["a = 1\n  2\n", { ...other, continued: false }, "a = 9\n  2\n"],
  ["iface e dhcp\n  mtu 1\n", { line: "iface e manual", replaces: "iface e" }, "iface e manual\n  mtu 1\n"],
  ["location = /a {\n  x;\n}\n", { line: "location = /b {", replaces: "location" }, "location = /b {\n  x;\n}\n"],
  ["server {\n  x;\n}\n", { line: "server { # ours", replaces: "server" }, "server { # ours\n  x;\n}\n"],
  ["port 1; # why\n  x;\n", { line: "port 9;", replaces: "port" }, "port 9;\n  x;\n"],
  ["a = 1\n  fruit:x = 2\n", { ...other, path: "/etc/samba/smb.conf" }, "a = 9\n  fruit:x = 2\n"],
  ["a=1\n  User x\n", { ...other, path: "/etc/ssh/ssh_config" }, "a = 9\n  User x\n"],
  ["old:\n  a: 1\n", { line: "new:", replaces: "old" }, "new:\n  a: 1\n"],
  ["Exec=old \\\n  -a\n", { ...unit, line: "Exec=new \\" }, "Exec=new \\\n  -a\n"],
  ["Exec=old \\\\\nUser=x\n", unit, "Exec=new\nUser=x\n"],
  ["#Exec=old \\\nUser=x\n", { ...unit, replaces: "#Exec" }, "Exec=new\nUser=x\n"],
  ["Exec=x \\\n  -a \\\n  -b\n", { line: "  -a \\", ...absent }, "Exec=x \\\n  -b\n"],
  ["ip = 1\n  2\n  3\n", { path: jail.path, line: "  2", ...absent }, "ip = 1\n  3\n"],
])("RS-24 one line is meant: %j %j", async (before, says, wanted) => {
  expect(await after(before, says)).toBe(wanted);
});

test.each<[string, Says]>([
  ["a = 1\n  2\n", other],
  ["a = 1\n  2\n", { ...other, ...absent }],
  ["a:\n  b: 1\n", { line: "a: 9", replaces: "a" }],
  ["a:\n- 1\n", { line: "a: []", replaces: "a" }],
  ['a="1\n2"\n', other],
  ["a=(\n1\n)\n", other],
  ["names a\n  b;\n", { line: "names c;", replaces: "names" }],
  ["acl {\n  1;\n};\n", { line: "acl { 9; };", replaces: "acl" }],
  ["$a = array(\n  1,\n);\n", { line: "$a = array();", replaces: "$a" }],
  ["acl {\n  1;\n};\n", { line: "acl {", ...absent }],
  ["a=C:\\\nb=1\n", other],
  ["Exec=x \\\n  -a \\\n  -b\n", { line: "  -a 1", replaces: "  -a" }],
  ["Exec=x \\\n  -a\nUser=x\n", { line: "  -a", ...absent }],
])("RS-24 it is unclear, and nothing is changed: %j %j", async (before, says) => {
  expect(await after(before, says)).toBe("failed LINE_UNCLEAR");
});

test("RS-24 a policy may write the rest of a setting line by line", async () => {
  expect(await after("ip = 1\n  2\n", jail, { path: jail.path, line: "  8", after: "ip" })).toBe("ip = 9\n  8\n");
});
