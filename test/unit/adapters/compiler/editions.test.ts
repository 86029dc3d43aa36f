/** A crate without `edition` is in edition 2, and no publish takes one there from edition 1 without being told. */
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { describe, expect, test } from "vitest";
import { encodePolicy } from "../../../../src/core/policy/codec.ts";
import type { Hostname } from "../../../../src/core/pattern/hostname.ts";
import { changingMachines } from "../../../../src/core/policy/change-groups.ts";
import { changedTexts } from "../../../../src/core/policy/changed-texts.ts";
import {
  onlyNamesEditions,
  sourcesWithEditions,
  whyEditionNeeded,
} from "../../../../src/core/policy/edition-change.ts";
import { namedEdition, withFirstEdition } from "../../../../src/core/policy/edition-lines.ts";
import { machineChanges } from "../../../../src/core/policy/machine-changes.ts";
import type { Policy } from "../../../../src/core/policy/policy.ts";
import { secrecyOf } from "../../../../src/core/policy/secrecy.ts";
import { applyIn } from "../../../support/apply-catalog.ts";
import { tempFolder } from "../../../support/temp-folder.ts";
import { remarksOnResources, sentTo, served, storedUnnamed, type Texts } from "../../../support/stacks-texts.ts";

const variables = `variables:
  tls: yes
  port: 80
  sites: [shop]
  empty: []
  quoted: "1"
  edition: 2
`;
const path = "configcrates/app.vgo";
const file = (content: string, more = {}): object => ({ file: "/f", content, ...more });
const when = (test: string, more = {}): object => file("x", { when: test, ...more });
const template = (content: string, more = {}): object => file(content, { template: true, ...more });
const crate = (resource: object, more = ""): string => `${variables}${more}resources: [${JSON.stringify(resource)}]\n`;
const remarks = (text: string): readonly string[] => remarksOnResources({ [path]: text });
const policyOf = (text: string, more: Texts = {}): Policy => served({ [path]: text, ...more }).policy;
const pulled = (policy: Policy): Texts =>
  Object.fromEntries(sourcesWithEditions(policy).map((one) => [one.path, one.text]));

test("a crate without an edition is compiled as one of edition 2", () => {
  const text = crate(template("{% if tls == true %}{{ sites | yaml }}{% endif %}", { when: "sites.size > 0" }));
  expect(policyOf(text).crates).toEqual(policyOf(`edition: 2\n${text}`).crates);
  const field = crate(file("{{ sites | join: ',' | upcase }}"));
  expect(sentTo(served({ [path]: field }), "web1")).toMatchObject([{ content: "SHOP" }]);
  expect(remarks(`edition: 1\n${field}`)).toEqual([expect.stringContaining("the only filter is default")]);
});

test.each<[string, object, string?, string?]>([
  ["a template", template('{% if envoy.codename == "jammy" and tls == true %}a{% endif %}')],
  ["a condition", when("tls == true")],
  ["a tag in a content", file("{% if tls %}a{% else %}b{% endif %}")],
  ["a tag with quotes", file(`{% assign a = "b" %}`)],
  ["raw", file("{% raw %}{% if a %}{% endraw %}")],
  ["a tag in a command", { command: "c", run: "a {% if tls %}b{% endif %}", creates: "/c" }],
  ["a filter in a value", file("{{ v }}"), '  v: "{{ port | plus: 1 }}"\n'],
  ["a default in a value", file("{{ v }}"), `  v: '{{ port | default: ''1'' }}'\n`],
  ["a filter in a list", file("{{ item }}", { each: "{{ v }}" }), '  v: ["{{ port | plus: 1 }}"]\n'],
  ["a filter in the value of a line", file("{{ quoted }}"), "", '{quoted: "{{ port | plus: 1 }}"}'],
])("PO-140 PO-141 %s of edition 1 needs an edition, which a pull writes", (_, resource, more, ofLine = "{}") => {
  const text = crate(resource, more);
  const lines = { "envoys.vgo": `- {match: "*", crates: [app], variables: ${ofLine}}` };
  const live = storedUnnamed({ [path]: text, ...lines });
  expect(whyEditionNeeded(live, policyOf(text, lines))).toHaveProperty("code", "EDITION_NEEDED");
  for (const edition of [1, 2])
    expect(whyEditionNeeded(live, policyOf(`edition: ${edition}\n${text}`, lines))).toBeNull();
  expect(whyEditionNeeded(policyOf(`edition: 1\n${text}`, lines), policyOf(text, lines))).not.toBeNull();
  expect(whyEditionNeeded(policyOf(`edition: 2\n${text}`, lines), policyOf(text, lines))).toBeNull();
  expect(onlyNamesEditions(served(pulled(live)).policy, live)).toBe(true);
  expect(pulled(policyOf(text, lines))).toMatchObject({ [path]: text });
});

test.each<[string, object, string?]>([
  ["variables and defaults", file("{{ port }} {{ nothing | default: 'a' }} {{{{ x | y }}")],
  ["percent signs", file(`\${x%} %{%d}t`)],
  ["a secret with braces", file("{{ pw }}", { mode: "0600" }), 'secrets: {pw: "{% if a %}"}\n'],
  ["a list", file("x", { file: "/{{ item }}", each: "{{ sites }}" })],
])("PO-140 a crate with %s keeps its bytes without an edition", (_, resource, more) => {
  const text = crate(resource, more);
  const live = storedUnnamed({ [path]: text });
  expect(encodePolicy(policyOf(text))).toEqual(encodePolicy(live));
  expect(whyEditionNeeded(live, policyOf(crate(when("tls"))))).toBeNull();
  expect(pulled(live)).toMatchObject({ [path]: text });
});

test.each([
  ["the crate", "{{ port | plus: 1 }}", "plain"],
  ["one entry", "plain", "{{ port | plus: 1 }}"],
])("PO-140 logic in a value of %s that another entry does not get tells the edition", (_, usual, own) => {
  const text = crate(file("{{ v }}"), `  v: "${usual}"\n`);
  const lines = {
    "envoys.vgo": `- {match: "a*", crates: [app], variables: {v: "${own}"}}\n- {match: "*", crates: [app]}`,
  };
  const today = policyOf(text, lines);
  expect(pulled(today)).toMatchObject({ [path]: text });
  expect(whyEditionNeeded(today, policyOf(crate(when("tls"), "  v: a\n"), lines))).toBeNull();
  expect(whyEditionNeeded(policyOf(`edition: 1\n${text}`, lines), today)?.next).toContain("`edition: 1`");
});

test("PO-141 a line `edition: 1` with a comment makes no new version either", () => {
  const text = crate(when("tls"));
  expect(onlyNamesEditions(policyOf(`edition: 1 # for now\n${text}`), storedUnnamed({ [path]: text }))).toBe(true);
});

test("PO-140 a template of Go in a value needs no edition, and no newer agent", async () => {
  const texts = { [path]: crate(file("{{ v }}"), '  v: "{{.Name}} {{ $labels.a }}"\n') };
  const live = served(texts);
  expect([whyEditionNeeded(storedUnnamed(texts), live.policy), live.levelFor("web1" as Hostname)]).toEqual([null, 1]);
  const root = tempFolder();
  await applyIn(root, sentTo(live, "web1"));
  expect(readFileSync(join(root, "f"), "utf8")).toBe("{{.Name}} {{ $labels.a }}");
});

test.each([
  "{% raw %}{% if a %}b{% endif %}{% endraw %}{% if tls %}c{% endif %}",
  '{{ "{% if a %}" }}',
  "{{{{ range x }} {{ port | plus: 1 }}",
])("PO-140 the tag that edition 2 keeps in %s is not taken for edition 1", (content) => {
  const text = crate(file(content));
  expect(whyEditionNeeded(policyOf(text), policyOf(crate(file("other"))))).toBeNull();
  expect(pulled(policyOf(text))).toMatchObject({ [path]: text });
});

describe("PO-140", () => {
  const text = crate(when("tls == true"));
  const lines = (crates: string): Texts => ({ "envoys.vgo": `- {match: "*", crates: [${crates}]}` });

  test("all such crates are named at once, also one that no entry uses", () => {
    const texts = { [path]: text, "configcrates/idle.vgo": text, "configcrates/plain.vgo": crate(file("x")) };
    const refusal = whyEditionNeeded(storedUnnamed(texts), served(texts).policy);
    expect(refusal?.message).toContain(`in ${path}, configcrates/idle.vgo. `);
    const many = {
      [path]: text,
      ...Object.fromEntries(Array.from({ length: 11 }, (_, at) => [`configcrates/c${at}.vgo`, text])),
    };
    expect(whyEditionNeeded(storedUnnamed(many), served(many).policy)?.details).toHaveLength(12);
    expect(refusal?.next).toMatch(/`edition: 1` to keep its meaning, or with `edition: 2`/u);
  });

  test("a renamed crate is refused, and a new one beside the old is not", () => {
    const live = storedUnnamed({ [path]: text });
    const other = { "configcrates/other.vgo": text };
    expect(whyEditionNeeded(live, served({ ...other, ...lines("other") }).policy)?.message).toContain(
      "in configcrates/other.vgo. ",
    );
    expect(whyEditionNeeded(live, policyOf(`edition: 1\n${text}`, other))).toBeNull();
  });

  test("a vigocli of the last release publishes in edition 1 as before, but takes no crate back to it", () => {
    const sent = storedUnnamed({ [path]: crate(when("tls")) });
    expect(whyEditionNeeded(storedUnnamed({ [path]: text }), sent)).toBeNull();
    expect(whyEditionNeeded(policyOf(text), sent)?.next).toContain("upgrade vigocli");
  });
});

test.each([
  "# edition: 2\n\nvariables:\n  edition: 2\nresources: []\n",
  "\uFEFF--- # a crate\r\nresources: []\r\n",
  "  variables:\n    edition: 2\n  resources:\n  - file: /f\n    content: |\n      edition: 2\n",
  '{\n "variables": {\n "a": "}, edition: 2,",\n "edition": 2\n }\n}',
  "--- {variables: {edition: 2}}",
])("PO-141 %j names no edition, and can be given one", (text) => {
  expect([namedEdition(text), namedEdition(withFirstEdition(text))]).toEqual([undefined, 1]);
  expect(policyOf(withFirstEdition(text)).crates).toEqual(policyOf(text).crates);
});

test.each([
  "resources: []\nedition: 2 # today's\n",
  '"edition" : 2\n',
  "# a\n  edition: 2\n",
  '{"resources":[{"file":"/\\"","content":"]"}],"edition":2}',
  "{ # a crate\n  variables: {a: it's},\n  edition: 2,\n}",
])("PO-140 %j names edition 2", (text) => expect(namedEdition(text)).toBe(2));

test.each(["\n", '{"a'])("the longest file and a forged longer one of %j are read to their end", (start) => {
  for (const length of [2_097_000, 16_000_000])
    expect(namedEdition(`${start.padEnd(length, start.at(-1))}edition`)).toBeUndefined();
});

test("PO-141 any other edit beside the line makes another version", () => {
  const text = crate(when("tls"));
  const live = storedUnnamed({ [path]: text });
  for (const head of ["edition: 2\n", "edition: 1\n# a remark\n"])
    expect(onlyNamesEditions(policyOf(head + text), live)).toBe(false);
  expect(onlyNamesEditions(policyOf(`edition: 1\n${text}`), policyOf(text))).toBe(false);
});

describe("PO-142 a change of edition", () => {
  const lines = {
    "envoys.vgo": '- {match: web1, crates: [app], variables: {quoted: 2}}\n- {match: "*", crates: [app]}',
  };
  const text = (word: string): string =>
    `${variables}resources: ${JSON.stringify([template("{{ quoted }}"), when("tls", { file: "/g", content: word })])}`;
  const first = storedUnnamed({ [path]: text("x"), ...lines });
  const second = (word: string): Policy => policyOf(`edition: 2\n${text(word)}`, lines);
  const web1 = "web1" as Hostname;
  const line = { what: "changed", of: "crate", name: "app" };

  test("is one line in a preview, in either direction", () => {
    for (const [before, after, edition] of [
      [first, second("x"), 2],
      [second("x"), first, 1],
    ] as const) {
      const texts = changedTexts(before, after);
      expect(texts).toMatchObject([{ ...line, edition, after: texts[0]?.before }]);
      const ofMachine = machineChanges(before, after, web1, secrecyOf([]));
      expect(ofMachine.texts).toEqual([{ ...line, edition, before: "", after: "" }]);
    }
    expect(changingMachines([{ policy: first, hostnames: [web1] }], second("x")).groups).toMatchObject([
      { changes: ["changed crate app: from edition 1 to edition 2"] },
    ]);
  });

  test("hides no edit, and shows no mark of the edition", () => {
    const texts = changedTexts(first, second("y"));
    expect(texts.map(({ name }) => name)).toEqual(["app", "app: file /g"]);
    expect(machineChanges(first, second("y"), web1, secrecyOf([])).texts).toMatchObject([line, { name: "file /g" }]);
    const added = [changedTexts(null, second("y")), machineChanges(null, second("y"), web1, secrecyOf([]))];
    expect(JSON.stringify([texts, added])).not.toMatch(/envoy\.edition|rendering/u);
  });
});

test("other mistakes are refused too, and only warned of with edition 1, so that an old version publishes", () => {
  const text = crate(when("port != 80 or port != 443"));
  for (const head of ["", "edition: 2\n"])
    expect(remarks(head + text)).toEqual([expect.stringMatching(/CONFIG_INVALID .* always holds/u)]);
  expect(remarks(`edition: 1\n${text}`)).toEqual([expect.stringMatching(/^warning .* always holds/u)]);
});

test("a key of an item is no typo of one that the item has too", () => {
  const crate = (item: string): string =>
    `resources: [{user: "{{ item.name }}", uid: "{{ item.uid | default: omit }}", each: [${item}]}]`;
  expect(remarks(crate("{name: a, uid: 1500, gid: 1500}"))).toEqual([expect.stringMatching(/^warning .*key gid/u)]);
  expect(remarks(crate("{name: a, uuid: 1500}"))).toEqual([expect.stringMatching(/CONFIG_INVALID .*reads uid/u)]);
});
