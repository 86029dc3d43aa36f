/** The fast reader of YAML is held against the library, on files as people write them and on damaged ones. */
import * as fc from "fast-check";
import { isDeepStrictEqual } from "node:util";
import { expect, test } from "vitest";
import { stringify } from "yaml";
import { readCommonYaml } from "../../src/adapters/yaml/common-yaml.ts";
import type { Path } from "../../src/adapters/yaml/problem.ts";
import { parseWithLibrary, parseYaml } from "../../src/adapters/yaml/yaml-source.ts";
import { sampled } from "../support/sampling.ts";

const written = `---
# A crate.
variables:
  port: 8080 # of nginx
  ratio: 1.50
  hosts: [a.example.com, 'it''s', "tab\\there", {v: True}]
  empty:
resources:
- {file: /etc/a b.conf, content: "id = {{ id }}\\n", mode: "0644"}
- file: /etc/motd
  content: |
    Welcome: # to
      this machine

    \tof ours
  notify:
    - service nginx
    -   'x': -1
        y: ~
-
  command: a
  run: |-
    curl http://a:80/#b --fail
  env: {
    A: b,
    C: [ 1, 2, ],
   }
`;

const marks = "[]{}:,-?#&*!|>'\"%@`\\~. \t\n\r\u00a0\u0085\u2028\ufeffé0a\u{1f600}";
const syntax = ": ;- ; #;\n ;\n  ;\n\n;\r\n;  ;'';\\n;\\x41;|\n;|-\n;|+\n;---;...;<<;a: b;v: ";
const scalars = "null TRUE False -0 007 1e3 0x1F 0o7 .5 5. +1 .inf .NaN 9007199254740993 __proto__ toString port";
const pieces = [Array.from(marks), syntax.split(";"), scalars.split(" ")].flat();
const piece = fc.constantFrom(...pieces);
const word = fc
  .array(fc.oneof(piece, fc.constantFrom("a", "b c", "v", "/etc")), { maxLength: 3 })
  .map((all) => all.join(""));
const value = fc.letrec((tie) => ({
  any: fc.oneof({ maxDepth: 3 }, word, fc.integer(), fc.boolean(), fc.constant(null), tie("list"), tie("map")),
  list: fc.array(tie("any"), { maxLength: 3 }),
  map: fc.dictionary(fc.oneof(word, fc.constantFrom("a", "v", "empty")), tie("any"), { maxKeys: 3 }),
}));
const style = fc.record({
  indent: fc.integer({ min: 1, max: 4 }),
  indentSeq: fc.boolean(),
  collectionStyle: fc.constantFrom("any", "flow"),
  nullStr: fc.constantFrom("", "null"),
  lineWidth: fc.constantFrom(0, 20),
});
const printed = fc.tuple(fc.oneof(value.list, value.map), style).map(([all, how]) => stringify({ a: all, v: 1 }, how));
const lines = fc
  .array(fc.tuple(fc.nat(4), fc.constantFrom("a:", "v: ", "b: ", "- ", "- a: ", "-", "", "# "), word), { maxLength: 5 })
  .map((all) => all.map(([indent, start, rest]) => `${" ".repeat(indent)}${start}${rest}`).join("\n"));
const edits = fc.array(fc.tuple(fc.nat(), fc.nat(3), fc.oneof(piece, fc.constant(""))), { maxLength: 2 });
const anyText = fc.tuple(fc.oneof(fc.constant(written), printed, lines), edits).map(([whole, all]) =>
  all.reduce((text, [place, cut, put]) => {
    const at = place % (text.length + 1);
    return text.slice(0, at) + put + text.slice(at + cut);
  }, whole),
);
const wide = { characters: 10_000, depth: 8, nodes: 1_000 };
const anyLimits = fc.oneof(
  { arbitrary: fc.constant(wide), weight: 3 },
  { arbitrary: fc.record({ characters: fc.constant(10_000), depth: fc.nat(5), nodes: fc.nat(60) }), weight: 1 },
);
const isText = (path: Path): boolean => path.includes("variables") || path.includes("v");
const mayBeEmpty = (path: Path): boolean => path.at(-1) === "empty" || path.at(-1) === "a";

test("RD-3 what the fast reader reads, the library reads as the same value", async () => {
  const numRuns = Number(process.env["VIGO_YAML_TEXTS"] ?? sampled(5_000));
  let read = 0;
  await fc.assert(
    fc.property(anyText, anyLimits, (text, limits) => {
      const fast = readCommonYaml(text, { ...limits, lexemes: limits.nodes * 8, isText, mayBeEmpty });
      if (fast === undefined) return;
      read++;
      const slow = parseWithLibrary(text, limits, isText, mayBeEmpty);
      const expected = slow.ok ? slow.source.value : slow.complaints;
      // The text shows the order of keys too.
      if (!isDeepStrictEqual(fast, expected)) expect(fast).toStrictEqual(expected);
      expect(JSON.stringify(fast)).toBe(JSON.stringify(expected));
    }),
    { numRuns },
  );
  expect(read).toBeGreaterThan(numRuns / 5);
});

test.each([written, written.replaceAll("\n", "\r\n")])(
  "RD-3 a usual file is read fast, and keeps its places",
  (text) => {
    expect(readCommonYaml(text, { ...wide, lexemes: 8_000, isText, mayBeEmpty })).toBeDefined();
    const parsed = parseYaml(text, wide, isText, mayBeEmpty);
    expect(parsed.ok && parsed.source.positionOf(["resources", 1, "notify", 0])).toEqual({ line: 17, column: 7 });
    expect(parsed.ok && parsed.source.positionOfKey(["variables", "ratio"])).toEqual({ line: 5, column: 3 });
  },
);

test("RD-3 a block keeps the lines that follow a line of blanks, also those that look like comments", () => {
  const ends = [0, 1, 2, 3].flatMap((indent) => ["", "# c", "x"].map((rest) => `${" ".repeat(indent)}${rest}\n`));
  for (const text of ends.flatMap((one) => ends.map((other) => `v: |\n  x\n${one}${other}b: 1\n`))) {
    const [fast, slow] = [parseYaml, parseWithLibrary].map((parse) => parse(text, wide, isText, mayBeEmpty));
    expect(fast?.ok && fast.source.value).toEqual(slow?.ok && slow.source.value);
  }
});
