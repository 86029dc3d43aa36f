/** A secret that a test of a machine's name or address selects is refused, unless its whole line has a use for it. */
import { mkdirSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { expect, test } from "vitest";
import { readCheckout } from "../../../../src/adapters/compiler/folder.ts";
import { readFolderPolicy } from "../../../../src/programs/authoring/folder-policy.ts";
import { remarksOnResources, sentTo, served } from "../../../support/stacks-texts.ts";
import { tempFolder } from "../../../support/temp-folder.ts";

const head = `secrets: {pw: for-the-database, key1: first-of-the-keys, key2: second-of-the-keys, none: ""}
variables:
  primary: db1.example.com
  is_db: false
  keys: {db1.example.com: "{{ key1 }}", db2.example.com: "{{ key2 }}"}
  only: {db1.example.com: "{{ key1 }}"}
  ids: {db1.example.com: 1, db2.example.com: 2}
  db: {password: "{{ pw }}"}
  me: "{{ envoy.hostname }}"
  short: "{{ envoy.hostname | split: '.' | first }}"
  is_primary: "{{ envoy.hostname == primary }}"
  mine: "{{ keys[envoy.hostname] }}"
  picked: "{{ keys[primary] }}"
  pems: {a: "{{ pem }}"}
  pem: "-----BEGIN PRIVATE KEY-----\\n${"A".repeat(64)}\\n-----END PRIVATE KEY-----\\n"
resources:
`;
const on = (...matches: string[]): string => matches.map((one) => `- {match: "${one}", crates: [app]}\n`).join("");
const file = (content: string, more = {}): object => ({ file: "/f", mode: "0600", content, ...more });
const when = (test: string, content = "{{ pw }}"): object => file(content, { when: test });
const template = (content: string): object => file(content, { template: true });
const forDb1 = 'envoy.hostname == "db1.example.com"';
const stages = `- {match: "p*", crates: [app], variables: {primary: db2.example.com}}\n${on("*")}`;

function remarks(resources: object, lines = on("*.example.com")): readonly string[] {
  const entries = [resources].flat().map((one) => `  - ${JSON.stringify(one)}\n`);
  return remarksOnResources({ "envoys.vgo": lines, "configcrates/app.vgo": head + entries.join("") });
}

test.each<[string, object, string?]>([
  ["the hostname", when(forDb1)],
  ["all hosts but one", when('envoy.hostname != "web1.example.com"')],
  ["the nodename", when('envoy.nodename == "db1"')],
  ["the address", when('envoy.address in ["10.0.0.1", "10.0.0.2"]')],
  ["one of the addresses", when('"10.0.0.1" in envoy.addresses')],
  ["all addresses but one", when('"10.0.0.1" not in envoy.addresses')],
  ["a name beside another fact", when(`${forDb1} and envoy.system == "rocky"`)],
  ["a name in a variable", when("envoy.hostname == primary")],
  ["a variable that is the name", when("me == primary")],
  ["a variable that tests the name", when("is_primary")],
  ["a look-up", file("{{ keys[envoy.hostname] }}")],
  ["a look-up with one key", file("{{ only[envoy.hostname] }}")],
  ["a look-up with a default", file("{{ only[envoy.hostname] | default: 'x' }}")],
  ["a look-up in a variable", file("{{ mine }}")],
  ["a tag in a field", file(`{% if ${forDb1} %}{{ pw }}{% endif %}`)],
  ["a filtered secret", when(forDb1, "{{ pw | base64_encode }}")],
  ["an item", file("{{ item.value }}", { each: "{{ keys }}", when: "item.key == envoy.hostname" })],
  ["the env of a command", { command: "c", run: "true", creates: "/c", env: { A: "{{ pw }}" }, when: forDb1 }],
  ["a private key", when(forDb1, "{{ pem }}")],
  ["if in a template", template(`{% if ${forDb1} %}{{ pw | base64_encode }}{% endif %}`)],
  ["unless in a template", template('{% unless short == "web1" %}{{ pw }}{% endunless %}')],
  ["case in a template", template('{% case envoy.nodename %}{% when "db1" %}{{ pw }}{% endcase %}')],
  ["a part of a name", template('{% if envoy.hostname contains "db" %}{{ db.password }}{% endif %}')],
  ["a part of an address", template('{% if envoy.address contains "10.1." %}{{ pw }}{% endif %}')],
  ["a look-up in a template", template("{{ only[envoy.hostname] }}")],
  ["a look-up by another name", template("{% assign host = me %}{{ keys[host] }}")],
  ["a loop in a template", template("{% for one in keys %}{% if one[0] == me %}{{ one[1] }}{% endif %}{% endfor %}")],
  ["an assignment", template('{% if me != primary %}{% assign pw = "" %}{% endif %}{{ pw }}')],
  ["a private key in a template", template(`{% if ${forDb1} %}{{ pem }}{% endif %}`)],
  ["a line for another host", when(forDb1), on("db1.example.com", "web1.example.com")],
  ["a line for other hosts", when(forDb1), on("web*.example.com")],
  ["a look-up on the line of one host", file("{{ keys[envoy.hostname] }}"), on("db1.example.com")],
  ["that in a template", template("{{ keys[envoy.hostname] }}"), on("db1.example.com")],
  ["an address on two lines", when('envoy.address == "10.0.0.1"'), on("db1.example.com", "web1.example.com")],
  ["two of three hosts", when("envoy.hostname in ids"), on("db[1-3].example.com")],
])("SC-14 a secret that is picked by %s is refused", (_, resources, lines) => {
  const refusal = /^stacks\/configcrates\/app.vgo:17:5 CONFIG_INVALID resources\[0\]: This picks .* at stacks\/envoys/u;
  expect(remarks(resources, lines)).toEqual([expect.stringMatching(refusal)]);
});

test.each<[string, object, string?]>([
  ["a printed name", file("{{ envoy.hostname }} {{ pw }}", { when: "envoy.system == 'debian'" })],
  ["a known address", when('envoy.address != "unknown"')],
  ["a path with the name", when('exists("/etc/{{ envoy.hostname }}")')],
  ["a text that spells the fact", when('primary != "envoy.hostname"')],
  ["a test without a secret", [when(forDb1, "x"), file("{{ pw }}", { file: "/g" })]],
  ["a secret that the line gets anyway", [when(forDb1), file("{{ pw }}", { file: "/g" })]],
  ["a test and its opposite", [when(forDb1), when(`not (${forDb1})`, "other {{ pw }}")]],
  ["a name or another fact", when(`${forDb1} or envoy.system == "rocky"`)],
  ["a resource that variables leave out", when(`is_db and ${forDb1}`)],
  ["an empty secret", when(forDb1, "{{ none }}")],
  ["a tag beside the secret", file(`{% if ${forDb1} %}primary{% endif %} {{ pw }}`)],
  ["a look-up beside the secret", file("{{ ids[envoy.hostname] }} {{ db.password }}")],
  ["a tag beside it in a template", template(`{% if ${forDb1} %}primary{% endif %} {{ pw }}`)],
  ["a look-up beside it in a template", template("{{ ids[envoy.hostname] }} {{ db.password }}")],
  ["a loop beside it", template("{% for one in ids %}{% if one[0] != me %}a{% endif %}{{ pw }}{% endfor %}")],
  ["both branches", template(`{% if ${forDb1} %}a {{ pw }}{% else %}b {{ pw }}{% endif %}`)],
  ["a branch of a fact that no sample has", template("{% if envoy.processors > 64 %}{{ pw }}{% endif %}")],
  ["a test for an empty secret", template("{% if pw %}auth on{% endif %}")],
  ["a loop over all secrets", template("{% for one in keys %}{{ one[1] | base64_encode }}{% endfor %}")],
  ["a private key with a filter", template("{% unless is_db %}{{ pem | indent: 2 }}{% endunless %}")],
  ["a private key in a map", template("{{ pems.a | base64_encode }}")],
  ["a map that the line gets anyway", [template("{{ keys[primary] }}"), file("{{ key2 }}", { file: "/g" })]],
  ["a look-up by a variable, in a variable", template("{{ picked }}"), stages],
  ["a branch of a system", template('{{ short }}{% if envoy.system == "ubuntu" %}{{ pw }}{% endif %}')],
  ["the line of that host", when(forDb1), on("db1.example.com")],
  ["that in a template", template("{{ only[envoy.hostname] }}"), on("db1.example.com")],
  ["the address of the only host", when('envoy.address == "10.0.0.1"'), on("db1.example.com")],
  ["the nodenames of two hosts", when('envoy.nodename in ["db1", "db2"]'), on("db1.example.com", "db2.example.com")],
  ["all hosts of the line", when("envoy.hostname in ids"), on("db[12].example.com")],
  ["a host of another line", when('envoy.hostname != "web1.example.com"'), on("db*.example.com")],
  ["a host of an earlier line", when(`not (${forDb1})`), `- {match: db1.example.com}\n${on("*")}`],
])("SC-14 %s passes", (_, resources, lines) => {
  expect(remarks(resources, lines)).toEqual([]);
});

test.each<[string, object, string?]>([
  ["a look-up by a variable", template("{{ keys[primary] }}"), stages],
  ["that on the only line", template("{{ keys[primary] }}")],
  ["that beside a name", template("{{ short }} {{ keys[primary] }}")],
  ["that beside a fact", template("{{ envoy.memory_mb | times: 2 }} {{ keys[primary] }}"), stages],
  ["a branch of a variable", template("{% if is_db %}{{ pw }}{% endif %}")],
  [
    "a loop with a test",
    template("{% for one in keys %}{% if one[0] == primary %}{{ one[1] }}{% endif %}{% endfor %}"),
  ],
  ["the names of a map", template("{{ keys | keys | join }}")],
  ["a private key", template("{% if is_db %}{{ pems.a }}{% endif %}")],
])("SC-14 a template that is sent a secret and does not print it is refused: %s", (_, resources, lines) => {
  expect(remarks(resources, lines)).toEqual([expect.stringMatching(/17:5 .* does not print .*keys\[stage\]/u)]);
});

/** A long text counts as about 170,000 steps, and takes no time to make. */
const work = '{% assign a = "ab" %}{% for one in (1..22) %}{% assign a = a | append: a %}{% endfor %}';

test("SC-14 a template that takes much work is still tried on each line", () => {
  const sent = template(`${work}{% if me == primary %}{{ pw }}{% endif %}`);
  const own = ["a", "b", "c"].map((one) => `- {match: ${one}, crates: [app], variables: {primary: ${one}}}\n`).join("");
  expect(remarks(sent, own)).toEqual([]);
  expect(remarks(sent, own + on("d"))).toEqual([expect.stringContaining("every machine of the line d ")]);
});

test("SC-14 a template that takes too much work to try is refused, unless it prints the secret outside of all tags", () => {
  const lines = Array.from(
    { length: 20 },
    (_, at) => `- {match: h${at}, crates: [app], variables: {primary: h${at}}}\n`,
  );
  expect(remarks(template(`${work}{% if primary %}{{ pw }}{% endif %}`), lines.join(""))).toEqual([
    expect.stringContaining("takes too long"),
  ]);
  expect(remarks(template(`${work}{{ primary }}{{ pw }}`), lines.join(""))).toEqual([]);
});

test("SC-14 the line that the refusal proposes keeps the secret from the other machines", () => {
  const [refusal] = remarks(when(forDb1));
  expect(refusal).toContain("the secret pw");
  expect(refusal).toContain("a line of its own");
  const live = served({
    "envoys.vgo": `- {match: db1.example.com, crates: [app], variables: {is_db: true}}\n${on("*")}`,
    "configcrates/app.vgo": `${head}  - ${JSON.stringify(when("is_db"))}\n`,
  });
  expect(JSON.stringify(sentTo(live, "db1.example.com"))).toContain("for-the-database");
  expect(sentTo(live, "web1.example.com")).toEqual([]);
});

test("SC-14 a variable that picks from a map keeps the other secrets from the template's machines", () => {
  const live = served({
    "envoys.vgo": stages,
    "configcrates/app.vgo": `${head}  - ${JSON.stringify(template("{{ picked }}"))}\n`,
  });
  expect(JSON.stringify(sentTo(live, "t1"))).toContain("first-of-the-keys");
  expect(JSON.stringify(sentTo(live, "t1"))).not.toContain("second-of-the-keys");
});

test("SC-14 a checkout without the secret gets the same refusal, and a base or a crate for one machine none", () => {
  const folder = tempFolder();
  mkdirSync(join(folder, "configcrates"));
  writeFileSync(join(folder, "envoys.vgo"), on("*"));
  writeFileSync(join(folder, "configcrates/app.vgo"), `edition: 1\nresources: [${JSON.stringify(when(forDb1))}]`);
  expect(readCheckout(folder, "s", [])).toHaveProperty("problems.0.message", expect.stringContaining("This picks"));
  expect(readFolderPolicy(".", folder, {}, true).standIns).toEqual(["pw"]);
  expect(readFolderPolicy(".", folder, { crate: ["app"] }).standIns).toEqual(["pw"]);
});
