/** Sources as `config validate` and `config publish` read them from a real stacks/. */
import { execFileSync } from "node:child_process";
import { mkdirSync, symlinkSync, truncateSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { expect, test } from "vitest";
import { readStacksFolder } from "../../../../src/adapters/compiler/folder.ts";
import { problemText } from "../../../../src/adapters/yaml/problem.ts";
import { decodePolicy, encodePolicy, policyLevel } from "../../../../src/core/policy/codec.ts";
import { policyDifference } from "../../../../src/core/policy/difference.ts";
import { fileLimits, filesOf } from "../../../../src/core/policy/file-source.ts";
import type { Policy } from "../../../../src/core/policy/policy.ts";
import type { FileSource } from "../../../../src/core/policy/resource.ts";
import { policyFault } from "../../../../src/core/policy/validity.ts";
import { a } from "../../../support/apply-catalog.ts";
import { testFile } from "../../../support/file-sources.ts";
import { tempFolder } from "../../../support/temp-folder.ts";

/** A stacks/ whose one crate has a file for each of these sources. */
function stacksWith(...sources: readonly string[]): string {
  const folder = tempFolder();
  for (const inner of ["configcrates", "files/web"]) mkdirSync(join(folder, inner), { recursive: true });
  writeFileSync(join(folder, "envoys.vgo"), '- {match: "*", crates: [web]}\n');
  const resources = sources.map((source, at) => `  - {file: /f${at}, source: ${source}}\n`);
  writeFileSync(join(folder, "configcrates/web.vgo"), `resources:\n${resources.join("")}`);
  return folder;
}

function problemsIn(folder: string): string[] {
  const read = readStacksFolder(folder, "stacks");
  return read.ok ? [] : read.problems.map(problemText);
}

function policyIn(folder: string): Policy {
  const read = readStacksFolder(folder);
  if (!read.ok) throw new Error(read.problems.map(problemText).join("\n"));
  return read.policy;
}

function writeZeros(path: string, size: number): void {
  writeFileSync(path, "");
  truncateSync(path, size);
}

test.each([
  ["/etc/passwd", "lies below files/"],
  ["files/../envoys.vgo", "lies below files/"],
  ["motd", "lies below files/"],
  ["files/", "lies below files/"],
  ['"files/{{ site }}"', "has no value"],
  ["files/modt", "Did you mean files/motd?"],
  ["files/motd/x", "no such file"],
  ["files/web", "files/web is a folder"],
  ["files/link", "files/link is a link"],
  ["files/up/envoys.vgo", "files/up is a link"],
  ["files/pipe", "pipe or socket"],
  ["files/large", "16777217 bytes, and a source at most 16777216"],
  ["files/motd, content: x", "not both"],
])("PO-6 the source %s is refused in its line", (source, why) => {
  const folder = stacksWith(source);
  writeFileSync(join(folder, "files/motd"), "hello");
  symlinkSync("motd", join(folder, "files/link"));
  symlinkSync("..", join(folder, "files/up"));
  if (source === "files/pipe") execFileSync("mkfifo", [join(folder, source)]);
  writeZeros(join(folder, "files/large"), fileLimits.bytes + 1);
  const problems = problemsIn(folder);
  expect(problems).toEqual([expect.stringContaining(why)]);
  expect(problems[0]).toMatch(/web\.vgo:2:\d+ CONFIG_INVALID resources\[0\]\.source/u);
});

test("sixteen files of the largest size fit, however often they are named, and no byte more", () => {
  const paths = Array.from({ length: 16 }, (_, at) => `files/${at}`);
  const folder = stacksWith(...paths, "files/0", "files/more");
  for (const path of paths) writeZeros(join(folder, path), fileLimits.bytes);
  writeZeros(join(folder, "files/more"), 1);
  expect(problemsIn(folder)).toEqual([expect.stringMatching(/resources\[17\].*256 MiB/u)]);
});

test("PO-6 a policy of another bolt keeps the same bounds", () => {
  const { source } = testFile("one", 5);
  const faultOf = (sources: readonly FileSource[]): string | null => {
    const resources = sources.map((one) => a("file", { source: one }));
    return policyFault({ lines: [], crates: [{ name: "a", variables: [], resources }], sources: [] });
  };
  expect(faultOf([source, source])).toBeNull();
  expect(faultOf([{ ...source, path: "files/../../key" }])).toContain("no path below");
  expect(faultOf([source, { ...source, size: 6 }])).toContain("two contents");
  const many = Array.from({ length: 17 }, (_, at) => ({ ...source, path: `files/${at}`, size: fileLimits.bytes }));
  expect(faultOf(many)).toContain("of 268435456");
});

test("a policy names any bytes, or none, by digest and size, and tells which file changed", () => {
  const files = [testFile("web/logo ä.png", 70_000), testFile(".hushlogin", "")];
  const folder = stacksWith(...files.map(({ source }) => source.path), "files/gone, ensure: absent");
  for (const { source, bytes } of files) writeFileSync(join(folder, source.path), bytes);
  const before = policyIn(folder);
  expect(filesOf(before)).toEqual(files.map(({ source }) => source));
  expect(policyLevel(before)).toBe(3);
  expect(decodePolicy(encodePolicy(before))).toEqual(before);
  writeFileSync(join(folder, "files/.hushlogin"), "{{ x");
  expect(policyDifference(before, policyIn(folder)).changes.slice(1)).toEqual([
    { what: "changed", of: "resource", name: "web: file /f1" },
    { what: "changed", of: "file", name: "files/.hushlogin" },
  ]);
});

test("the source of a template is a file of its policy too", () => {
  const { source, bytes } = testFile("motd", "{{ envoy.hostname }}");
  const folder = stacksWith("files/motd, template: true");
  writeFileSync(join(folder, source.path), bytes);
  expect(filesOf(policyIn(folder))).toEqual([source]);
});
