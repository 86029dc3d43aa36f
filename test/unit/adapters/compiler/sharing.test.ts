/** What crates share: the values of variables/ and secrets/, and other crates by `requires`. */
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { describe, expect, test } from "vitest";
import { hideSecrets } from "../../../../src/adapters/compiler/hide-secrets.ts";
import { readStacksFolder } from "../../../../src/adapters/compiler/folder.ts";
import { fillStacks } from "../../../../src/adapters/compiler/pull.ts";
import type { Hostname } from "../../../../src/core/pattern/hostname.ts";
import { changedTexts } from "../../../../src/core/policy/changed-texts.ts";
import { explain } from "../../../../src/core/policy/explanation.ts";
import { resourceId } from "../../../../src/core/policy/resource.ts";
import { applyIn } from "../../../support/apply-catalog.ts";
import { remarksOn, sentTo, served, type Texts } from "../../../support/stacks-texts.ts";
import { tempFolder } from "../../../support/temp-folder.ts";

const web = "web1" as Hostname;
const password = "correct-horse-battery";

describe("shared values", () => {
  const folder: Texts = {
    "envoys.vgo": `- {match: web1, crates: [app], variables: {port: 8443}}
- {match: web2, crates: [app]}
- {match: db1, crates: [app, db]}`,
    "variables/site.vgo": 'port: 8080\ndomain: example.com\nurl: "https://{{ domain }}"\nlimits: {files: "3"}\nidle: 1',
    "secrets/db.vgo": `# Was old-horse-staple.\ndb_password: ${password}\nunused: another-long-secret`,
    "configcrates/app.vgo": `# This crate has no use for db_password.
variables: {port: 80, user: app}
resources: [{file: /app, content: "{{ user }} {{ url }} {{ port }}"}]`,
    "configcrates/db.vgo": `resources:
  - {file: /pass, content: "{{ db_password }}"}
  - {file: /limits, content: "{{ limits | json }}", template: true, when: not idle == 0}`,
  };

  test("PO-45 a line comes first, then the shared file, then the crate", async () => {
    const live = served(folder);
    expect(sentTo(live, "web1")).toMatchObject([{ content: "app https://example.com 8443" }]);
    expect(sentTo(live, "web2")).toMatchObject([{ content: "app https://example.com 8080" }]);
    const origins = explain(live, web).crates[0]?.variables.map(({ name, from }) => `${name} ${from}`);
    expect(origins).toEqual(["domain shared", "port line", "url shared", "user crate"]);
    const root = tempFolder();
    await applyIn(root, sentTo(live, "db1"));
    expect(readFileSync(join(root, "limits"), "utf8")).toBe('{"files":"3"}');
    expect(live.level).toBe(6);
    expect(live.levelFor(web)).toBe(1);
  });

  test("PO-46 a secret reaches only the machines that use it, and nothing shows it", () => {
    const live = served(folder);
    expect(JSON.stringify(sentTo(live, "web1"))).not.toContain(password);
    expect(sentTo(live, "db1")[1]).toMatchObject({ content: password, secrets: [password] });
    const next = served({ ...folder, "secrets/db.vgo": "db_password: 'other-horse-battery'" });
    const shown = JSON.stringify([
      explain(live, "db1" as Hostname),
      changedTexts(null, live.policy),
      changedTexts(live.policy, next.policy),
      hideSecrets(live.policy.sources),
    ]);
    expect(shown).toContain("db_password: (secret), another value");
    expect(shown).not.toMatch(/horse|another-long/u);
  });

  test("PO-46 lines choose among shared secrets, and a shared list makes resources", () => {
    const live = served({
      "envoys.vgo": `- {match: web1, crates: [app], variables: {pw: "{{ pw_live }}"}}
- {match: "*", crates: [app], variables: {pw: "{{ pw_test }}"}}`,
      "secrets/all.vgo": "pw_live: live-horse-battery\npw_test: test-horse-battery",
      "variables/all.vgo": "sites: [{name: a, on: true}, {name: b}]",
      "configcrates/app.vgo": `resources:
  - {file: "/{{ item.name }}", content: "{{ pw }}", each: "{{ sites }}", when: item.on}`,
    });
    expect(sentTo(live, "web2")).toMatchObject([{ path: "/a", secrets: ["test-horse-battery"] }]);
    expect(JSON.stringify(sentTo(live, "web2"))).not.toContain("live-horse");
    expect(explain(live, web).crates[0]?.conditions?.map(({ state }) => state)).toEqual(["holds", "left-out"]);
    expect(JSON.stringify([explain(live, web), changedTexts(null, live.policy)])).not.toContain("horse");
  });

  test("PO-47 a folder without its secrets is refused, and so is the copy of .live", () => {
    const { "secrets/db.vgo": _secrets, ...checkout } = folder;
    expect(remarksOn(checkout)).toEqual([expect.stringMatching(/db\.vgo:2:\d+ .*no value.*secrets\/.*db_password/u)]);
    const copy = hideSecrets(served(folder).policy.sources).map(({ path, text }) => [path, text] as const);
    expect(remarksOn(Object.fromEntries(copy))[0]).toContain("only stands for a secret");
  });

  const secrets = (text: string): Texts => ({ "secrets/db.vgo": text });
  test.each<[string, Texts, RegExp]>([
    ["an empty secret", secrets("db_password: ''"), /db\.vgo:1:14 .*cannot be empty/u],
    ["a secret without a value", secrets("db_password:"), /db\.vgo:1:\d+ .*no value/u],
    ["a heading", secrets(`secrets:\n  db_password: ${password}`), /db\.vgo:1:1 .*heading/u],
    ["a file of the shell", secrets(`db_password=${password}`), /db\.vgo:1:1 /u],
    ["a no-break space", secrets(`db_password:\u00a0${password}\nb: c`), /db\.vgo:1:13 .*no-break space/u],
    ["an open quote", secrets(`db_password: '${password}`), /db\.vgo:1:\d+ .*single quotes/u],
    ["a secret that YAML splits", secrets(`{db_password: a, ${password}: b}`), /db\.vgo:1:\d+ /u],
    ["a name in two files", { "variables/z.vgo": "port: 1" }, /z\.vgo:1:7 .*at stacks\/variables\/site\.vgo:1/u],
    ["a secret as a variable", { "variables/z.vgo": "db_password: a" }, /z\.vgo:1:14 .*A secret has this name/u],
    ["a default of a secret", { "configcrates/db.vgo": "secrets: {db_password: a}" }, /db\.vgo:1:24 .*its default/u],
    [
      "a fallback for a secret",
      { "configcrates/db.vgo": `resources: [{file: /a, content: "{{ db_password | default: '' }}"}]` },
      /db\.vgo:1:34 .*its default/u,
    ],
    ["a secret in a path", { "configcrates/db.vgo": 'resources: [directory: "/{{ db_password }}"]' }, /would show/u],
    ["a secret in a condition", { "configcrates/db.vgo": "resources: [{directory: /a, when: unused}]" }, /a secret/u],
    ["another ending", { "secrets/db.yml": `db_password: ${password}` }, /db\.yml:1:1 .*secrets\/NAME\.vgo/u],
  ])("PO-47 %s is refused with its place, and without the secret", (_name, edit, words) => {
    const remarks = remarksOn({ ...folder, ...edit });
    expect(remarks).toEqual([expect.stringMatching(words)]);
    expect(remarks.join()).not.toContain("horse");
  });

  test("a pull brings the files back, keeps the secrets from git, and removes files that a version lacks", async () => {
    const { policy } = served(folder);
    const stacks = tempFolder();
    await fillStacks(stacks, policy, () => Promise.resolve(null), false);
    expect(readStacksFolder(stacks)).toMatchObject({ policy: { crates: policy.crates } });
    expect(readFileSync(join(stacks, "secrets/.gitignore"), "utf8")).toBe("*\n");
    const plain = served({ "configcrates/app.vgo": "resources: []" }).policy;
    const { removed } = await fillStacks(stacks, plain, () => Promise.resolve(null), true);
    expect(removed).toEqual(["configcrates/db.vgo", "variables/site.vgo", "secrets/db.vgo"]);
  });
});

describe("requires", () => {
  const crates = (requires: Readonly<Record<string, string>>): Texts =>
    Object.fromEntries(
      Object.entries(requires).map(([name, others]) => [
        `configcrates/${name}.vgo`,
        `requires: [${others}]\nresources: [directory: /${name}]`,
      ]),
    );

  test("PO-48 required crates come first and once, in a policy that every release serves", () => {
    const lines = { "envoys.vgo": '- {match: "*", crates: [app, base, other]}' };
    const live = served({ ...lines, ...crates({ app: "web, db", web: "base", db: "base", base: "", other: "" }) });
    expect(sentTo(live, web).map(resourceId).join().replaceAll("directory /", "")).toBe("base,web,db,app,other");
    expect(explain(live, web).crates.map(({ requiredBy }) => requiredBy?.join())).toEqual([
      "web,db",
      "app",
      "app",
      undefined,
      undefined,
    ]);
    expect(live.level).toBe(1);
  });

  test("a ring is refused at each of its steps, and an unknown name with the nearest", () => {
    expect(remarksOn(crates({ app: "base, web", web: "app", base: "" }))).toEqual([
      expect.stringMatching(/app\.vgo:1:18 .*app -> web -> app/u),
      expect.stringMatching(/web\.vgo:1:12 .*app -> web -> app/u),
    ]);
    expect(remarksOn(crates({ app: "bsae", base: "" }))).toEqual([expect.stringMatching(/1:12 .*mean base\?/u)]);
  });
});
