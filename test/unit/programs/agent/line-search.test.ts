/** Lines that are found and placed by regular expressions. */
import { expect, test } from "vitest";
import { levelOf } from "../../../../src/core/policy/codec.ts";
import { catalogOf, CrateMachine } from "../../../support/crate-machine.ts";

const { raw } = String;

test.for([
  [raw`line: a=2, regexp: '^#?\s*a\s*='`, "# a = 0\r\nb\r\n", "a=2\r\nb\r\n"],
  ["line: a=2, regexp: '^#?a='", "a=0\na=1\n#a=9\n", "a=0\na=2\n#a=9\n"],
  ["line: a=2, regexp: '^a=', multiple: true", "a=0\na=1\n", "a=2\na=2\n"],
  ["line: a=2, regexp: '^#a='", "#a=0\n#a=1\n", "#a=0\na=2\n"],
  ["line: a=2, regexp: '^a=1'", "a=2\na=1\n", "a=2\n"],
  ["line: a=2, regexp: '^b'", "c\n", "c\na=2\n"],
  ["line: a=2, regexp: '^a', section: x", "[x]\na=0\n[y]\na=1\n", "[x]\na=2\n[y]\na=1\n"],
  [raw`line: x, regexp: '(?i)^gr.{,1}n\ \d\Z'`, "GRÜN 1\n", "x\n"],
  [raw`line: swap, regexp: '\sswap', except: '^#', ensure: absent`, "a swap\n# swap\nb swap\n", "# swap\n"],
  ["line: x, insert_after: '^a'", "a1\na2\nb\n", "a1\na2\nx\nb\n"],
  ["line: x, insert_after: '^z'", "a\n", "a\nx\n"],
  ["line: x, insert_after: EOF", "EOF\na\n", "EOF\na\nx\n"],
  ["line: x, insert_before: 'b$'", "a\nb\n", "a\nx\nb\n"],
  ["line: x, insert_before: BOF", "a\n", "x\na\n"],
  ["line: x2, regexp: ^x, insert_after: ^a", "x1\na\n", "x2\na\n"],
  [raw`line: '\1 é\g<q>', regexp: '^(O=".*)(?P<q>")', except: é, backrefs: true`, 'O="ü"\nb\n', 'O="ü é"\nb\n'],
  ["line: x, regexp: '^(a+)+$'", `${"a".repeat(5_000)}!\n`, `${"a".repeat(5_000)}!\nx\n`],
] as const)("%s changes the file once", async ([fields, before, after]) => {
  const machine = new CrateMachine({ f: before });
  const catalog = catalogOf(`{in: /f, ${fields}}`);
  expect(await machine.thrice(catalog)).toEqual(["changed", "changed", "ok"]);
  expect(machine.read("f")).toEqual(after);
  expect(levelOf(catalog)).toBe(6);
});

test.for([
  ["line: x, regexp: ^a", "a1\na2\n", "failed LINE_UNCLEAR"],
  [raw`line: '\1 x', regexp: '^(a.*)', backrefs: true`, "a\n", "failed LINE_BAD"],
  [raw`line: '\1', regexp: '^#(a)', backrefs: true`, "b\n", "ok"],
  ["line: x, regexp: 'a.{999}b'", "a\n".repeat(99_000), "failed FILE_TOO_LARGE"],
] as const)("%s leaves the file alone", async ([fields, before, result]) => {
  const machine = new CrateMachine({ f: before });
  expect(await machine.run(catalogOf(`{in: /f, ${fields}}`))).toEqual(result);
  expect(machine.read("f")).toEqual(before);
});

test("in a file of ssh, the line that counts is replaced, and none is put into a section by chance", async () => {
  const path = "etc/ssh/ssh_config";
  const machine = new CrateMachine({ [path]: "Port 1\nPort 2\nHost a\nPort 3\n" });
  const catalog = catalogOf(
    `{line: Port 9, in: /${path}, regexp: Port}, {line: X y, in: /${path}, insert_after: ^Host}`,
  );
  expect(await machine.run(catalog)).toBe("changed, failed LINE_UNCLEAR");
  expect(machine.read(path)).toBe("Port 9\nPort 2\nHost a\nPort 3\n");
});

test("lines with one place keep the order of the policy", async () => {
  const machine = new CrateMachine({ f: "top\nend\n" });
  await machine.run(
    catalogOf("{line: '{{ item }}=1', regexp: '^{{ item }}=', each: [a, b], in: /f, insert_after: top}"),
  );
  expect(machine.read("f")).toBe("top\na=1\nb=1\nend\n");
});

test.for([
  ["regexp: '('", "missing closing )"],
  ["insert_after: '{{ v }}'", "no regular expression"],
  ["regexp: '^(?!#)a'", "`except`"],
  [raw`regexp: "\ba"`, "single quotes"],
  ["regexp: 'a{999}b{999}c{999}'", "too large"],
  ["regexp: a, backrefs: true", "no group 1"],
  ["regexp: ^Port}, {line: PortRange 1, in: /f", "undo each other"],
  ["regexp: ^a}, {line: b, regexp: ^a, in: /f", "differ in `line`"],
] as const)("a publish refuses %s", ([fields, message]) => {
  expect(() => catalogOf(raw`{line: '\1', in: /f, ${fields}}`, "v: '['")).toThrow(message);
});
