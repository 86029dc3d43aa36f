/** `vigo apply` in throw-away roots. */
import { cpSync, existsSync, readdirSync, readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { expect, onTestFinished, test } from "vitest";
import { Refused } from "../../../../src/adapters/os/refused.ts";
import { StateDir } from "../../../../src/programs/agent/state-dir.ts";
import { applyFolder, type ApplyHost } from "../../../../src/programs/authoring/apply-folder.ts";
import { policyFolder } from "../../../support/policy-folder.ts";
import { tempFolder } from "../../../support/temp-folder.ts";
import { pauseLimits } from "../../../../src/core/roster/pause-rows.ts";
import { enrolledState } from "../../../support/enrolled-state.ts";
import { fillCatalog } from "../../../../src/programs/agent/apply-values.ts";
import { envoyValues } from "../../../../src/core/policy/fill.ts";
import { sampleFacts } from "../../../../src/core/policy/facts.ts";

/** `end` is the exit code, or the code of the refusal. */
async function apply(
  folder: string,
  root: string,
  flags: Record<string, unknown> = {},
  onText = (_text: string): void => undefined,
  more: Partial<ApplyHost> = {},
) {
  let out = "";
  const write = (text: string): void => onText((out += text));
  const host = { write, warn: write, cancel: new AbortController().signal, ...more };
  const end = await applyFolder(folder, { root, hostname: "web1", commands: true, yes: true, ...flags }, host).catch(
    (caught: unknown) => {
      if (caught instanceof Refused) return caught.refusal.code;
      throw caught;
    },
  );
  return { end, out };
}
const twoFiles = ["/a", "/b"].map((file) => ({ file, content: "" }));

test("a file is written although its package, folder, owner and check are missing; a dry run writes nothing", async () => {
  const file = { file: "/etc/app/a", source: "files/a", owner: "no-such-user", check: "no-such-program %s" };
  const needs = { depends_on: ["package app"] };
  const folder = policyFolder([{ package: "app" }, { ...file, ...needs }, { command: "c", run: "false", ...needs }], {
    "files/a": "text\n",
  });
  const root = join(tempFolder(), "new");
  expect((await apply(folder, root, { dryRun: true })).out).toMatch(/\+text[^]*1 would change, 0 are right, 0 failed/u);
  expect(existsSync(root)).toBe(false);
  const { end, out } = await apply(folder, root, { twice: true });
  expect(out).toMatch(
    /without its owner[^]*the folder \/etc\/app\n[^]*without its check[^]*Second run: 0 changed, 1 ok/u,
  );
  expect(end).toBe(0);
  expect(readFileSync(join(root, "etc/app/a"), "utf8")).toBe("text\n");
});

test.each([
  [{ command: "c", run: "true" }, "NOT_IDEMPOTENT"],
  [{ command: "c", run: "no-such-program" }, 1],
  [{ file: "/a", content: "", check: "test -s %s" }, 1],
])("%j ends with %s, unless commands are left out", async (resource, end) => {
  const folder = policyFolder([resource]);
  expect(await apply(folder, tempFolder(), { twice: true })).toMatchObject({ end });
  expect(await apply(folder, tempFolder(), { twice: true, commands: false })).toMatchObject({ end: 0 });
});

test("a stand-in replaces only its own file and reaches no command, unless that is forced", async () => {
  const root = tempFolder();
  const command = { command: "c", run: "touch ran", env: { A: "{{ token }}" } };
  const folderOf = (key: string): string => policyFolder([{ file: "/a", content: `${key}={{ token }}` }, command]);
  const text = (): string => readFileSync(join(root, "a"), "utf8");
  for (const key of ["one", "two"]) expect(await apply(folderOf(key), root, { twice: true })).toMatchObject({ end: 0 });
  expect(text()).toMatch(/^two=STANDIN/u);
  writeFileSync(join(root, "a"), "two=real");
  for (const flags of [{}, {}, { dryRun: true as const }])
    expect((await apply(folderOf("two"), root, flags)).out).toContain("STAND_IN_UNSAFE");
  expect(text()).toBe("two=real");
  expect(existsSync(join(root, "ran"))).toBe(false);
  await apply(folderOf("two"), root, { forceStandIns: true });
  expect(text().includes("STANDIN")).toBe(true);
  expect(existsSync(join(root, "ran"))).toBe(true);
});

test.each(["token | downcase", "real | append: token | downcase", "alias"])(
  "{{ %s }} is still a stand-in",
  async (text) => {
    const root = tempFolder();
    writeFileSync(join(root, "a"), "real");
    const resources = [{ file: "/a", content: `{{ ${text} }}` }];
    const crate = { variables: { alias: "{{ token }}" }, secrets: { real: "hunter2" }, resources };
    const folder = policyFolder([], { "configcrates/app.vgo": JSON.stringify(crate) });
    expect((await apply(folder, root)).out).toContain("STAND_IN_UNSAFE");
  },
);

test("a catalog that is applied again is filled anew when a fact has changed", () => {
  const resources = [
    { kind: "symlink", path: "/a", target: "{{ envoy.release }}", ensure: "present", dependsOn: [], notify: [] },
  ] as const;
  for (const release of ["12", "12", "13"])
    expect(fillCatalog(resources, envoyValues("web1", { ...sampleFacts, release }))).toMatchObject([
      { target: release },
    ]);
});

test("a stopped agent is locked out, and no resource reaches its state", async () => {
  const root = tempFolder();
  const agent = new StateDir(join(root, ".vigo"), () => undefined);
  agent.lock()();
  const before = readdirSync(agent.folder);
  let holder: number | null = null;
  const { out } = await apply(
    policyFolder([{ file: "/.vigo/key", content: "" }]),
    root,
    {},
    () => void (holder = agent.lockHolder()),
  );
  expect(out).toContain("PATH_OWN");
  expect(holder).toEqual(process.pid);
  expect(readdirSync(agent.folder)).toEqual(before);
});

test("a running agent has to be held, and the run ends with the hold", async () => {
  const root = tempFolder();
  const agent = enrolledState(join(tempFolder(), "state"));
  onTestFinished(agent.lock());
  const folder = policyFolder(twoFiles);
  const flags = { state: agent.folder };
  const hold = {
    id: "ab".repeat(pauseLimits.idBytes),
    kind: "own-hold",
    by: "ann",
    reason: "a trial",
    untilMs: 3_600_000,
  } as const;
  expect(await apply(folder, root, flags)).toMatchObject({ end: "STATE_DIR_BUSY" });
  agent.holds.saveOwn(hold);
  agent.holds.saveTaken([hold], true);
  expect(await apply(folder, root, flags)).toMatchObject({ end: "STATE_DIR_BUSY" });
  agent.holds.saveTaken([hold], false);
  const { end } = await apply(folder, root, flags, (out) => {
    if (out.includes("changed  file /a")) agent.holds.saveOwn(null);
  });
  expect(end).toBe(1);
  expect(existsSync(join(root, "a"))).toBe(true);
  expect(existsSync(join(root, "b"))).toBe(false);
});

test("a new file gets its stand-in when its condition comes true during the run", async () => {
  const folder = policyFolder([{ directory: "/d" }, { file: "/a", content: "{{ token }}", when: 'exists("/d")' }]);
  expect(await apply(folder, tempFolder(), { twice: true })).toMatchObject({ end: 0 });
});

test("a run that is killed after it has written a stand-in can be repeated", async () => {
  const folder = policyFolder([{ file: "/a", content: "{{ token }}" }]);
  const root = tempFolder();
  const left = tempFolder();
  await apply(folder, root, {}, (out) => {
    if (/changed {2}file.*\n$/u.test(out))
      cpSync(root, left, { recursive: true, filter: (path) => !path.slice(root.length).includes("lock") });
  });
  expect((await apply(folder, left)).out).toContain("0 changed, 1 ok, 0 failed");
});

test("a file that is written once gets a stand-in in a root, and keeps a real secret without failing", async () => {
  const folder = policyFolder([{ file: "/a", content: "{{ token }}", once: true }]);
  const root = tempFolder();
  await apply(folder, root);
  expect(readFileSync(join(root, "a"), "utf8")).toMatch(/^STANDIN/u);
  writeFileSync(join(root, "a"), "real");
  expect((await apply(folder, root)).end).toBe(0);
  expect(readFileSync(join(root, "a"), "utf8")).toBe("real");
});

test.each([false, true, null])("all that would run on the machine is shown, and the answer is %s", async (answer) => {
  const machine = tempFolder();
  const touch = (name: string): string => `touch ${machine}/${name}`;
  const folder = policyFolder([
    { command: "c", run: touch("run"), only_if: touch("guard") },
    { health: "h", run: touch("health") },
    { file: "/a", content: "", check: `${touch("check")} %s` },
    { command: "other", run: touch("other"), when: "envoy.hostname == 'db1'" },
  ]);
  const root = tempFolder();
  let question = "";
  const confirm = (text: string): Promise<boolean> => Promise.resolve((question += text)).then(() => answer === true);
  // Null stands for a script, which cannot be asked.
  const { end, out } = await apply(folder, root, { yes: undefined }, undefined, answer === null ? {} : { confirm });
  expect([end, out.includes("with --yes")]).toEqual([0, !answer]);
  if (answer !== null) expect(question.match(/touch \S+/gu)).toEqual(["guard", "run", "health", "check"].map(touch));
  expect(readdirSync(machine)).toHaveLength(answer ? 4 : 0);
  expect(existsSync(join(root, "a"))).toBe(true);
});

test("creates protects the machine unless the command uses the root, and a script is told what ran", async () => {
  const machine = tempFolder();
  const creates = join(machine, "key");
  const folder = policyFolder([
    { command: "outside", run: `echo made >> ${creates} # it's not in $VIGO_ROOT`, creates },
    { command: "inside", run: `echo " #"; mkdir -p $VIGO_ROOT${machine}`, creates: machine },
  ]);
  for (const ran of ["command outside, command inside", "command inside"]) {
    const { end, out } = await apply(folder, tempFolder(), { twice: true });
    expect(out).toContain(`ran on this machine: ${ran}.`);
    expect([end, readFileSync(creates, "utf8")]).toEqual([0, "made\n"]);
  }
});

test("a dry run skips only what was written, and a missing key is named with its crate", async () => {
  const resources = [
    { directory: "/{{ names[envoy.family] }}" },
    { directory: "/off-{{ names[envoy.family] }}", when: "wanted" },
    { directory: "/own", when: 'envoy.family == "redhat"' },
  ];
  const crate = { variables: { names: { debian: "a", redhat: "b" }, wanted: false }, resources };
  const folder = policyFolder([], { "configcrates/app.vgo": JSON.stringify(crate) });
  const { out } = await apply(folder, tempFolder(), { dryRun: true, fact: ["system=debian"] });
  expect(out.match(/(?<=^skipped +directory )[\w/-]+|\d skipped/gmu)).toEqual(["/off-a", "/own", "2 skipped"]);
  expect((await apply(folder, tempFolder(), { fact: ["family=suse"] })).out).toMatch(
    /Stopped: .*\n.*crate app: names has no key suse/u,
  );
});

test.each([
  [{ line: "PasswordAuthentication no", in: "/etc/ssh/sshd_config", before: "Match" }, 2],
  [{ file: "/etc/ssh/sshd_config.d/60.conf", content: "PasswordAuthentication no\n" }, 2],
  [{ file: "/etc/ssh/sshd_config.d/00.conf", content: "PasswordAuthentication no\n" }, 0],
  [{ file: "/etc/ssh/sshd_config.d/60.conf", content: "Port 2\nMatch User a\nPasswordAuthentication no\n" }, 0],
])("beside a drop-in of sshd, %j is warned of in %i runs", async (resource, count) => {
  const root = policyFolder([], {
    "etc/ssh/sshd_config": "Include sshd_config.d/*.conf\nMatch User b\n",
    "etc/ssh/sshd_config.d/50.conf": "Port 1\npasswordauthentication=yes\n",
  });
  const { out } = await apply(policyFolder([resource]), root, { twice: true });
  expect(out.match(/line \d of \S+50.conf sets another/gu) ?? []).toHaveLength(count);
});
