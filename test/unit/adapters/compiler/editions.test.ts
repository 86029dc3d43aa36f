/** A crate that names no edition is refused where the editions differ, and `edition: 1` keeps the old meaning. */
import { expect, test } from "vitest";
import { tolerantly } from "../../../../src/adapters/compiler/stacks.ts";
import { readTexts, remarksOnResources, sentTo, served } from "../../../support/stacks-texts.ts";

const variables = `variables:
  tls: yes
  port: 80
  sites: [shop]
  empty: []
  disk: {size: 5}
  users: [{name: ann, admin: yes, keys: [a]}]
  copy: "{{ sites }}"
  wanted: 9
`;
const file = (content: string, more = {}): object => ({ file: "/f", content, ...more });
const when = (test: string, more = {}): object => file("x", { when: test, ...more });
const template = (content: string): object => file(content, { template: true });
const crate = (resource: object, more = ""): string => `${variables}${more}resources: [${JSON.stringify(resource)}]\n`;
const remarks = (text: string): readonly string[] => remarksOnResources({ "configcrates/app.vgo": text });

test.each<[string, object, string?]>([
  ["a tag in a content", file("{% if tls %}a{% else %}b{% endif %}")],
  ["a tag beside template: false", file("{% raw %}a{% endraw %}", { template: false })],
  ["an unknown tag", file("{% block a %}")],
  ["a tag in a command", { command: "c", run: "a {% if tls %}b{% endif %}", creates: "/c" }],
  ["a filter in a value", file("{{ v }}"), '  v: "{{ port | plus: 1 }}"\n'],
  ["a default in a value", file("{{ v }}"), `  v: "{{ port | default: 1 }}"\n`],
  ["a default for an empty list", file("x", { file: "/{{ item }}", each: "{{ empty | default: sites }}" })],
  ["yes and true", when("tls == true")],
  ["yes in a list", when("tls in [true]")],
  ["the size of a list", when("sites.size > 0")],
  ["the size of a copy", when("copy.size > 0")],
  ["the size in an item", when("item.keys.size > 0", { each: "{{ users }}" })],
  ["the first of a list", when("envoy.hostname == sites.first")],
  ["a release with parts", when("envoy.release == 9")],
  ["that in a variable", when("envoy.release > wanted")],
  ["a part of a kernel", when('envoy.kernel <= "6.1.0-30"')],
  ["yes and true in a template", template("{% if tls == true %}a{% endif %}")],
  ["that in case", template("{% case tls %}{% when true %}a{% endcase %}")],
  ["that in where", template('{{ users | where: "admin", true | size }}')],
  ["and before or", template("{% if tls and port or empty %}a{% endif %}")],
  ["versions in a template", template('{% if envoy.release >= "8.9" %}a{% endif %}')],
  ["a release in case", template("{% case envoy.release %}{% when 9 %}a{% endcase %}")],
  ["an order of words", template('{% if "a" < "b" %}a{% endif %}')],
  ["a hidden fact", template("{{ envoy.address }}"), "  envoy: {address: proxy}\n"],
])("%s is refused without an edition, and passes with edition 1", (_, resource, more) => {
  const text = crate(resource, more);
  expect(remarks(text)).toContainEqual(expect.stringMatching(/app.vgo:\d+:\d+ CONFIG_INVALID .*with `edition: 1`/u));
  expect(remarks(`edition: 1\n${text}`).filter((one) => !/Nothing reads the key|No item has/u.test(one))).toEqual([]);
});

test.each<[string, object, string?]>([
  ["variables and defaults", file("{{ port }} {{ disk.size }} {{ disk.name | default: 'a' }} {{{{ x }}")],
  ["percent signs", file(`\${x%} %{%d}t`)],
  ["a template of Go", file("{{ v }}"), '  v: "{{.Name}} {{ $labels.a }}"\n'],
  ["a secret with braces", file("{{ pw }}", { mode: "0600" }), 'secrets: {pw: "{% if a %}"}\n'],
  ["an empty default", file("x", { file: "/{{ item }}", each: "{{ empty | default: [] }}" })],
  ["plain tests", when('tls and port == 80 and disk.size > 1 and "shop" in sites')],
  ["a release of Debian", when('envoy.release == 12 or envoy.release == "24.04" or envoy.kernel >= "6.1"')],
  [
    "a plain template",
    template("{% for a in sites %}{% if tls and envoy.release >= 12 %}{{ a }}{% endif %}{% endfor %}"),
  ],
])("%s needs no edition", (_, resource, more) => {
  expect(remarks(crate(resource, more))).toEqual([]);
});

test("logic in the value of a line is refused there, with the name of the crate", () => {
  const lines = '- {match: "*", crates: [app], variables: {port: "{{ wanted | plus: 1 }}"}}';
  expect(remarksOnResources({ "envoys.vgo": lines, "configcrates/app.vgo": crate(file("{{ port }}")) })).toEqual([
    expect.stringMatching(/^stacks\/envoys.vgo:1:49 .* Begin the crate app with `edition: 2`/u),
  ]);
});

test("a refused folder still gives the policy to compare a stored version with, and so does edition 1", () => {
  const content = "{% if tls %}a{% endif %}";
  const refused = readTexts({ "configcrates/app.vgo": crate(file(content)) });
  const texts = { "configcrates/app.vgo": `edition: 1\n${crate(file(content))}` };
  expect(refused.ok).toBe(false);
  expect(tolerantly(refused)).toMatchObject({ policy: { crates: served(texts).policy.crates } });
  expect(sentTo(served(texts), "web1")).toMatchObject([{ content }]);
});

test("other mistakes are refused too, and only warned of with edition 1, so that an old version publishes", () => {
  const text = crate(when("port != 80 or port != 443"));
  for (const head of ["", "edition: 2\n"])
    expect(remarks(head + text)).toEqual([expect.stringMatching(/CONFIG_INVALID .* always holds/u)]);
  expect(remarks(`edition: 1\n${text}`)).toEqual([expect.stringMatching(/^warning .* always holds/u)]);
});

test("a key of an item is no typo of one that the item has too", () => {
  const crate = (item: string): string =>
    `edition: 2\nresources: [{user: "{{ item.name }}", uid: "{{ item.uid | default: omit }}", each: [${item}]}]`;
  expect(remarks(crate("{name: a, uid: 1500, gid: 1500}"))).toEqual([expect.stringMatching(/^warning .*key gid/u)]);
  expect(remarks(crate("{name: a, uuid: 1500}"))).toEqual([expect.stringMatching(/CONFIG_INVALID .*reads uid/u)]);
});
