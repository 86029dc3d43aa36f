/** Layers of envoys.vgo: the lines that they make, what `config explain` says of them, and their mistakes. */
import { expect, test } from "vitest";
import { hideSecrets } from "../../../../src/adapters/compiler/hide-secrets.ts";
import type { Hostname } from "../../../../src/core/pattern/hostname.ts";
import { explain } from "../../../../src/core/policy/explanation.ts";
import { remarksOn, sentTo, served } from "../../../support/stacks-texts.ts";
import { changedTexts } from "../../../../src/core/policy/changed-texts.ts";

const crates = {
  "configcrates/base.vgo": "resources: [{directory: /srv}]",
  "configcrates/db.vgo": "resources: [{directory: /db}]",
  "configcrates/web.vgo": `variables: {workers: 1}\nresources: [{file: /web, template: true, content: "{{ workers | json }}"}]`,
};
const folder = (...lines: string[]) => ({ ...crates, "envoys.vgo": lines.join("\n") });
const usual = [
  '- {match: "*.{role}.{stage}.com", crates: [base]}',
  "- {layer: role=web, crates: [web, base]}",
  "- {layer: role=db, crates: [db]}",
  "- {layer: stage=prod, variables: {workers: '8'}}",
  "- {layer: stage=test}",
];

test("layers give the catalogs of the lines that they stand for, at the same level", () => {
  const layered = served(folder(...usual, "- {match: x.com, crates: [web], variables: {workers: '3'}}"));
  const plain = served(
    folder(
      "- {match: '*.web.prod.com', crates: [base, web], variables: {workers: '8'}}",
      "- {match: '*.web.test.com', crates: [base, web]}",
      "- {match: '*.db.*.com', crates: [base, db]}",
      "- {match: x.com, crates: [web], variables: {workers: '3'}}",
    ),
  );
  for (const name of ["a.web.prod.com", "a.web.test.com", "a.db.prod.com", "a.web.dev.com", "x.com"] as Hostname[])
    expect(layered.fingerprintFor(name), name).toBe(plain.fingerprintFor(name));
  expect(layered.level).toBe(plain.level);
});

test("an explanation names the layer of each crate and value", () => {
  expect(explain(served(folder(...usual)), "a.web.prod.com" as Hostname)).toMatchObject({
    line: { match: "*.web.prod.com", layers: ["role=web", "stage=prod"] },
    crates: [{ name: "base" }, { layer: "role=web", variables: [{ name: "workers", layer: "stage=prod" }] }],
  });
});

test("two layers that set one variable are refused, until a narrower one decides", () => {
  const lines = usual.with(1, "- {layer: role=web, crates: [web], variables: {workers: 2}}");
  expect(remarksOn(folder(...lines))).toEqual([
    expect.stringMatching(/envoys.vgo:4.*role=web, at stacks.envoys.vgo:2, both set workers/u),
  ]);
  const live = served(folder(...lines, "- {layer: 'Stage = prod, role=web', variables: {workers: 5}}"));
  expect(explain(live, "a.web.prod.com" as Hostname).crates[1]?.variables).toMatchObject([{ value: "5" }]);
});

test("an earlier line is an exception, and a value does not take the machines of a longer one", () => {
  expect(sentTo(served(folder("- {match: '*.db.prod.com'}", ...usual)), "a.db.prod.com")).toEqual([]);
  const live = served(folder("- match: '{role}*'", "- {layer: role=db}", "- {layer: role=dbproxy, crates: [db]}"));
  expect(sentTo(live, "dbproxy1")).toHaveLength(1);
});

test("the secret of a layer is hidden like that of a line", () => {
  const [shown] = hideSecrets([{ path: "envoys.vgo", text: "- {layer: stage=prod, secrets: {key: hunter22}}" }]);
  expect(shown?.text).not.toContain("hunter22");
});

test.each([
  ["- {layer: stage=dev, variables: {wrokers: 1}}", "has this variable"],
  ["- {layer: role=app, crates: [wbe]}", "no crate of this name"],
  ["- {layer: rol=app}", "No `match` has {rol}"],
  ["- {layer: role=web}", "stands at stacks/envoys.vgo:2 too"],
  ["- {layer: role=web stage=prdo}", "no layer stage=prdo"],
  ["- {layer: 'role=web,db'}", "one value"],
  ["- {layer: role=app, match: x}", "either `match` or `layer`"],
  ["- {crates: [db]}", "either `match` or `layer`"],
  ["- {match: '{id}.org'}", "write * here"],
])("%s is refused where it stands", (line, words) => {
  const remarks = remarksOn(folder(...usual, line));
  expect(remarks[0]).toContain(words);
  for (const remark of remarks) expect(remark).toContain("envoys.vgo:6");
});

test("too many combinations are refused before any is made", () => {
  const layers = [..."abcdef"].flatMap((name) => Array.from({ length: 50 }, (_, at) => `- layer: ${name}=v${at}`));
  expect(remarksOn(folder("- match: '{a}.{b}.{c}.{d}.{e}.{f}'", ...layers))).toEqual([
    expect.stringContaining("at most 20000"),
  ]);
});

test("a diff says what each layer gives", () => {
  const [first] = changedTexts(null, served(folder(...usual)).policy);
  expect(first?.after).toContain("layers: role=web (web), stage=prod (workers)\n");
});
