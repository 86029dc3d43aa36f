/** `config render`: one machine, two folders, and checkouts without secrets/. */
import { readFileSync } from "node:fs";
import { expect, test } from "vitest";
import { policyFolder } from "../../../support/policy-folder.ts";
import { cliHere, type Ended } from "../../../support/run-program.ts";
import { expectPublished } from "../../../support/verb-schemas.ts";

async function render(folder: string, words: string): Promise<Ended> {
  const args = ["config", "render", "--stacks", folder, ...words.split(" ")];
  const ended = await cliHere(args);
  expectPublished(args, ended);
  return ended;
}
const file = (content: string, more: object = {}): object => ({ file: "/etc/a", content, ...more });
const secret = (value: string) => ({ "secrets/db.vgo": `token: '${value}'\n` });

test("resources come in the agent's order, with sources, and without what a condition leaves out", async () => {
  const resources = [
    { file: "/srv/a/b", source: "files/b" },
    { directory: "/srv/a" },
    { directory: "/srv/a", mode: "0700", when: "envoy.major > 12" },
    file("", { when: "envoy.major > 12" }),
  ];
  const folder = policyFolder(resources, { "files/b": "one\n\u001b[2J" });
  expect(JSON.parse((await render(folder, "web1 -o json")).out)).toMatchObject({
    resources: [{ id: "directory /srv/a" }, { id: "file /srv/a/b", content: "one\n\u001b[2J" }],
    leftOut: [{ id: "file /etc/a" }],
  });
  expect((await render(folder, "web1")).out).toContain("    one\n    \\u001b[2J\n");
});

test.each([
  ["release=13", "debian debian 13 trixie x64"],
  ["codename=jammy", "ubuntu debian 22 jammy x64"],
  ["family=redhat --fact release=8.10", "rocky redhat 8 none x64"],
  ["architecture=arm64", "debian debian 12 bookworm arm64"],
])("other facts follow from %s", async (fact, out) => {
  const text = ["system", "family", "major", "codename | default: 'none'", "arch"]
    .map((name) => `{{ envoy.${name} }}`)
    .join(" ");
  const folder = policyFolder([file(text, { template: true })]);
  expect(await render(folder, `web1 --content /etc/a --fact ${fact}`)).toMatchObject({ code: 0, out });
});

test("a resource that would print an unknown fact fails, as on the machine", async () => {
  const { code, out } = await render(policyFolder([file("{{ envoy.codename }}")]), "web1 --fact family=redhat");
  expect([code, out]).toEqual([1, expect.stringContaining("envoy.codename, which is unknown")]);
});

test.each([
  ["web1 --fact relase=9", "use release"],
  ["web1 --fact processors=many", "No machine has this value"],
  ["web1 --var a=b", "add --crate"],
  ["web1 --exit-code", "needs --against"],
  ["web1 --content /etc/b", "--content /etc/a"],
  ["--crate apq", "Did you mean app?"],
  ["db1", "HOSTNAME_UNMATCHED"],
])("%s is refused", async (words, said) => {
  const { code, err } = await render(
    policyFolder([file("")], { "envoys.vgo": "- {match: web*, crates: [app]}" }),
    words,
  );
  expect(err).toContain(said);
  expect(code).toBe(2);
});

test("--crate and --var stand for a line", async () => {
  const folder = policyFolder([file("{{ a | join: '+' }} {{ b }}", { template: true })], { "envoys.vgo": "[" });
  expect((await render(folder, "--crate app --var a=[1,2] --var b=#x=y --content /etc/a")).out).toBe("1+2 #x=y");
});

test("a secret is hidden also behind a filter, and a change of it is named", async () => {
  const resources = [
    file("{{ token | upcase }}", { template: true }),
    { command: "c", run: "true", env: { A: "{{ token }}" } },
  ];
  const folder = policyFolder(resources, secret('hunter"2'));
  expect((await render(folder, "web1 -o json")).out).toMatch(/^(?![^]*hunter)[^]*A=\(secret\)/iu);
  expect((await render(folder, "web1 --show-secrets")).out).toContain('HUNTER"2');
  const { out } = await render(folder, `--against ${policyFolder(resources, secret("hunter3"))}`);
  expect(out).toMatch(/^(?![^]*hunter)[^]*what is hidden here has changed/iu);
  expect((await render(folder, `--exit-code --against ${policyFolder(resources)}`)).code).toBe(0);
});

test("a comparison finds the machines that a new order of lines moves, and a new order of resources", async () => {
  const lines = ["- {match: web*, crates: [app]}\n", '- {match: "*.test", crates: []}\n'];
  const folderOf = (some: string[]): string => policyFolder([file("x")], { "envoys.vgo": some.join("") });
  const moved = await render(folderOf(lines.toReversed()), `--against ${folderOf(lines)} --exit-code -o json`);
  expect(moved.code).toBe(8);
  expect(JSON.parse(moved.out)).toMatchObject({
    differences: [{ machines: [{ before: "web*", after: "*.test" }], changes: [{ what: "removed" }] }],
  });
  const two = [file("x"), { package: "a2ps" }];
  expect((await render(policyFolder(two), `web1 --against ${policyFolder(two.toReversed())}`)).out).toContain(
    "changed order",
  );
});

test("an assertion that would stop a machine is a difference", async () => {
  const crate = { assert: [{ that: "envoy.major > 12", message: "Too old." }], resources: [file("x")] };
  const folder = policyFolder([], { "configcrates/app.vgo": JSON.stringify(crate) });
  const { out, err } = await render(folder, `--against ${policyFolder([file("x")])}`);
  expect(out, err).toMatch(/changed run\n\+ +ASSERTION_FAILED/u);
});

test("a change for other facts is pointed out", async () => {
  const folderOf = (text: string): string => policyFolder([file(text, { when: "envoy.major > 12" })]);
  expect((await render(folderOf("a"), `--against ${folderOf("b")}`)).out).toContain("may differ with other facts");
});

test("a missing secret gets a stand-in aloud, and validate takes one only on request", async () => {
  const folder = policyFolder([file("{{ token }}"), { file: "/etc/b", content: "{{ api_key }}", template: true }]);
  const { code, err } = await render(folder, "web1");
  expect(err).toMatch(/app\.vgo:2:.* token has no value/u);
  expect(err).toMatch(/app\.vgo:3:.* api_key has no value/u);
  expect(code).toBe(0);
  const validate = async (...words: string[]) => (await cliHere(["config", "validate", folder, ...words])).code;
  expect(await validate()).toBe(2);
  expect(await validate("--without-secrets")).toBe(0);
  expect(await validate("--stand-in", "token")).toBe(2);
  expect(await validate("--stand-in", "token,api_key")).toBe(0);
});

test.each([
  [
    "near a variable of the line",
    file("{{ port }} {{ prot }}"),
    { "envoys.vgo": '- {match: "*", crates: [app], variables: {port: 1}}' },
  ],
  ["near a shared variable", file("{{ prot }}"), { "variables/all.vgo": "port: 1" }],
  ["in a path", { directory: "/srv/{{ prot }}" }, {}],
  ["beside real secrets", file("{{ prot }}"), secret("hunter2")],
  [
    "that only another line sets",
    file("{{ prot }}"),
    { "envoys.vgo": "- {match: a, crates: [app], variables: {prot: 1}}\n- {match: web1, crates: [app]}" },
  ],
])("a name %s is not taken for a secret", async (_, resource, more) => {
  const { code, err } = await render(policyFolder([resource], more), "web1");
  expect(err).toMatch(/This variable has no value.*prot/u);
  expect(code).toBe(2);
});

test("a comparison has each declaration that a path chooses between", async () => {
  const folderOf = (text: string): string =>
    policyFolder([file(text, { when: 'exists("/m")' }), file("c", { when: 'not exists("/m")' })]);
  expect((await render(folderOf("newer"), `--against ${folderOf("older")}`)).out).toMatch(/older[^]*newer/u);
});

test("a base that is missing or invalid fails, unless it is allowed and so taken for empty", async () => {
  const good = policyFolder([file("x")]);
  for (const bad of [`${good}/none`, policyFolder([file("x", { mode: "none" })])]) {
    expect((await render(good, `--against ${bad}`)).code).toBe(2);
    const { code, out, err } = await render(good, `--against ${bad} --allow-invalid-base`);
    expect(`${code} ${err} ${out}`).toMatch(/^0 .*The base cannot be used.*added file \/etc\/a/su);
    expect((await render(bad, `--against ${good} --allow-invalid-base`)).code).toBe(2);
  }
});

test("the guide's job for pull requests passes the first one, and fails an undefined variable", async () => {
  const [, job = ""] = /difference:(.*?)publish:/su.exec(readFileSync("docs/policy/publishing.md", "utf8")) ?? [];
  const passes = async (folder: string): Promise<boolean> => {
    const commands = [...job.matchAll(/vigocli (config .*)/gu)].map(([, line = ""]) =>
      line.replace(/"\$\S+/u, `${folder}/none`).split(" "),
    );
    const ended = await Promise.all(
      commands.map((words) => cliHere(words.map((one) => (one === "stacks" ? folder : one)))),
    );
    return ended.every(({ code }) => code === 0);
  };
  expect(await passes(policyFolder([file("x")]))).toBe(true);
  expect(await passes(policyFolder([file("{{ db_hostname }}")]))).toBe(false);
});
