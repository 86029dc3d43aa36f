/** What an author is told who writes a crate with the habits of Ansible and Jinja. */
import { expect, test } from "vitest";
import { remarksOnResources } from "../../../support/stacks-texts.ts";

const told = (crate: string): string => remarksOnResources({ "configcrates/app.vgo": crate }).join("\n");
const ofEntry = (entry: string): string => told(`variables: {l: [a], m: {a: 1}, s: x}\nresources:\n  - ${entry}\n`);
const ofField = (field: string): string => ofEntry(`file: /x\n    content: x\n    ${field}`);
const ofTemplate = (text: string): string => ofEntry(`{file: /x, template: true, content: ${JSON.stringify(text)}}`);

test.for([
  ["with_items: [a]", "Did you mean each?"],
  ["loop: [a]", "Did you mean each?"],
  ["state: present", "Did you mean ensure?"],
  ["validate: x", "Did you mean check?"],
  ["src: x", "Did you mean source?"],
  ["name: Do it", "into a comment"],
  ["become: true", "runs as root"],
  ["register: out", "`only_if`"],
  ["mode: 0644", /in quotes, such as "0644"\.$/u],
  ["when: [s, l]", "join several with `and`"],
  ["when: {{ s }}", "without braces"],
  ["notify: restart web", "[service nginx]"],
  ['when: ansible_os_family == "Debian"', "Did you mean envoy.family?"],
  ['each: "{{ m | dict2items }}"', "`each` takes a map as it is"],
] as const)("the field %s", ([field, advice]) => expect(ofField(field)).toMatch(advice));

test.for([
  ["{service: web, state: started}", "Did you mean running?"],
  ["{symlink: /x, src: /y}", "Did you mean target?"],
  ["{line: a, in: /x, insertafter: a}", "Did you mean insert_after?"],
  ["{name: Install, apt: {name: git}}", /Did you mean package\? Allowed: file, directory, /u],
  ["ansible.builtin.lineinfile: {path: /x}", "Did you mean line?"],
  ["package: {name: git}", "beside it"],
  ['{file: /x, content: "{{ envoy.kernal }}"}', "no fact of this name. Did you mean envoy.kernel?"],
  ['{file: /x, content: "{{ ansible_distribution_release }}"}', "Did you mean envoy.codename?"],
  ['{line: Listen 81, in: /x, replaces: "^Listen "}', /CONFIG_INVALID .*no regular expression/u],
  ['{line: Listen 81, in: /x, before: "Include.*"}', /CONFIG_INVALID .*no regular expression/u],
] as const)("the entry %s", ([entry, advice]) => expect(ofEntry(entry)).toMatch(advice));

test.for([
  ["{{ s | upper }}", "write upcase"],
  ["{{ l | join(',') }}", 'join: ","'],
  ["{% set a = 1 %}", "assign"],
  ["{% if m.b is defined %}{% endif %}", "no `is`"],
  ["{% if s in l %}{% endif %}", "contains"],
  ["{{ 'a' if s else 'b' }}", "{% else %}"],
  ["{{ envoy.processors * 2 }}", "times: 2"],
  ["{% for k, v in m.items() %}{% endfor %}", "pair[0]"],
  ["{% for p in m %}{{ p.key }}{% endfor %}", "pair[0]"],
  ["{% for a in l %}{{ loop.index }}{% endfor %}", "Did you mean forloop.index?"],
  ["{{ envoy.kernal }}", "no fact of this name"],
] as const)("the template %s", ([text, advice]) => expect(ofTemplate(text)).toContain(advice));

test("a fact elsewhere in a template does not hide a missing key", () => {
  expect(ofTemplate("{{ envoy.memory_mb | times: 2 }} {{ m.b }}")).toMatch(/CONFIG_INVALID .*m\.b has no value/u);
  for (const condition of ["envoy.release == 13", "envoy.memory_mb > 1"])
    expect(ofTemplate(`{% if ${condition} %}{{ m.b }}{% endif %}`)).toMatch(/m\.b has no value/u);
  expect(ofTemplate("{{ m[envoy.hostname] }}")).toBe("");
});

test("a line that begins with the signs of a regular expression passes", () => {
  for (const start of ["^a", "mail.*"]) expect(ofEntry(`{line: "${start} b", in: /x, replaces: "${start}"}`)).toBe("");
});

test.for(["content: |\n      a\n\tb", "content: |\n\tb", "content: a\n\t  mode: b", "notify: [a,\n\tb]"])(
  "a tab is named, once: %j",
  (field) => expect(ofEntry(`file: /x\n    ${field}`)).toMatch(/^\S+:1 .*Tabs are not allowed.*spaces\.$/u),
);

test("a tab within a content is not blamed for another mistake", () => {
  expect(ofEntry("file: /x\n    content: |\n      a\n      \tb\n    mode: @x")).not.toContain("Tabs");
});
