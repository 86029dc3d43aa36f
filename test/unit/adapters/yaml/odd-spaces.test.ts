/** A no-break space, or one of its kin, is named at its own place in every kind of YAML file. */
import { expect, test } from "vitest";
import { z } from "zod";
import { loadScenario } from "../../../../sim/scenario/load.ts";
import { readServerConfig } from "../../../../src/adapters/config/server-config.ts";
import { readYaml, type YamlResult } from "../../../../src/adapters/yaml/read-yaml.ts";
import { readTexts } from "../../../support/stacks-texts.ts";

type Outcome = { readonly ok: true } | Extract<YamlResult<unknown>, { ok: false }>;

const said = (read: Outcome): string[] =>
  read.ok ? [] : read.problems.map(({ line, column, message }) => `${line}:${column} ${message}`);
const settings = (text: string): string[] =>
  said(readServerConfig(text, "server.yaml", { hostname: "east.example.com", folder: "/etc/vigo" }));
const noBreak = "This is a no-break space (U+00A0); YAML needs a plain one.";

const policy = {
  "envoys.vgo": "- match: web*\n\n\n  crates: [app, db]\n",
  "configcrates/app.vgo": "resources:\n  - file: /a\n\n\n    content: '{{port}}{{user}}{{key}}{{pass}}'\n",
  "configcrates/db.vgo": "resources:\n  - {file: /b, content: b}\n",
  "variables/site.vgo": "port: 80\n\n\nuser: app\n",
  "secrets/db.vgo": "key: correct-horse-battery\n\n\npass: another-long-secret\n",
  "rollout.vgo": "bake: 5m\n\n\nwaves:\n  - share: 10%\n  - rest\n",
};

const samples: readonly (readonly [string, string, (text: string) => string[]])[] = [
  ...Object.entries(policy).map(
    ([path, text]) => [path, text, (changed: string) => said(readTexts({ ...policy, [path]: changed }))] as const,
  ),
  [
    "server.yaml",
    "log:\n  level: info\n\n  # Or json.\n\n  format: pretty # As before.\nspanner:\n  patterns:\n    - a*\n    - b*\n  snapshot: {tier1_interval: 5s, tier2_interval: 1m}\n",
    settings,
  ],
  [
    "a scenario",
    "name: one\nbolts:\n  count: 2\n\n\n  tier1: 5s\nsteps:\n  - {at: 0s, do: found, on: b1}\n  - at: 1s\n    do: admit\n    bolts: [b2]\n    by: b1\n",
    (text) => said(loadScenario(text, "one.yaml")),
  ],
];

test.each(samples)("each blank of %s is named if a no-break space in its place does harm", (_kind, text, read) => {
  expect(read(text)).toEqual([]);
  for (const { index } of text.matchAll(/ /gu)) {
    const lines = text.slice(0, index).split("\n");
    const before = lines.at(-1) ?? "";
    const expected = before.includes("#") ? [] : [`${lines.length}:${before.length + 1} ${noBreak}`];
    expect.soft(read(`${text.slice(0, index)}\u00a0${text.slice(index + 1)}`), `after "${before}"`).toEqual(expected);
  }
});

test.each([
  ["\u202f", "a no-break space (U+202F)"],
  ["\u2003", "a special space (U+2003)"],
  ["\u3000", "a special space (U+3000)"],
  ["\u200b", "an invisible character (U+200B)"],
  [" \ufeff", "an invisible character (U+FEFF)"],
])("%j is named as %s", (space, name) => {
  for (const end of ["\n", "\r\n", "\r"]) {
    const text = ["log:", `  level:${space}info`, "", "", "  format: json", ""].join(end);
    expect(settings(text)).toEqual([expect.stringContaining(`2:${8 + space.length} This is ${name}`)]);
  }
});

test("several are named at once, beside the other problems of the file", () => {
  expect(settings("log:\n  level:\u00a0info\n  format: xml\ncheckin:\n  interval: 5m\u00a0\n")).toEqual([
    `2:9 ${noBreak}`,
    expect.stringMatching(/^3:11 This word/u),
    `5:15 ${noBreak}`,
  ]);
});

test("one that is part of a text stays there, and is not blamed for another mistake", () => {
  const reading = { file: "f", schema: z.strictObject({ a: z.string(), b: z.string(), c: z.number() }) };
  const text = 'a: |\n  Prix:\u00a05\nb: "x:\u00a0y" # c:\u00a0d\n';
  expect(readYaml(`${text}c: 1\n`, reading)).toMatchObject({ value: { a: "Prix:\u00a05\n", b: "x:\u00a0y" } });
  expect(said(readYaml(`${text}c: x\n`, reading))).toEqual(["4:4 This must be a number."]);
});

test("a later complaint about a value names the one on its line", () => {
  const read = readYaml("names: [':\u00a0',\u00a0b]\n", {
    file: "f",
    schema: z.object({ names: z.array(z.string()) }),
  });
  const problem = read.ok ? read.problemAt(["names", 1], { message: "There is no such name." }) : undefined;
  expect(problem?.message).toBe(`There is no such name. See column 14: ${noBreak}`);
});
