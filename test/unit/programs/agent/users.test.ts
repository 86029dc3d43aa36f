/** Users, groups and authorized keys, by the real useradd and its kin on a throw-away copy of /etc. */
import { execFileSync, spawn } from "node:child_process";
import { once } from "node:events";
import { existsSync, readFileSync, statSync } from "node:fs";
import { expect, onTestFinished, test } from "vitest";
import type { Resource } from "../../../../src/core/policy/resource.ts";
import { createProgramRunner } from "../../../../src/programs/agent/resources/program.ts";
import type { RunProgram } from "../../../../src/programs/agent/resources/program.ts";
import { a, resultsIn } from "../../../support/apply-catalog.ts";
import { canMount, tempFolder } from "../../../support/temp-folder.ts";

interface Machine {
  readonly folder: string;
  readonly home: string;
  readonly apply: (resources: readonly Resource[], dryRun?: boolean) => Promise<string[]>;
  readonly sh: (script: string) => string;
}

/** Its programs see their own /etc and /var; homes lie in a folder of the test. */
async function machine(): Promise<Machine> {
  const [layers, folder] = [tempFolder(), tempFolder()];
  const script = `mount -t tmpfs tmpfs "$0"; cd "$0"; mkdir up work; mount -t tmpfs tmpfs /var/log
    mount -t overlay overlay -o lowerdir=/etc,upperdir=up,workdir=work /etc; echo ready; read -r _`;
  const holder = spawn("unshare", ["--mount", "--propagation=private", "sh", "-ec", script, layers]);
  onTestFinished(() => void holder.kill());
  const [first] = (await Promise.race([once(holder.stdout, "data"), once(holder.stderr, "data")])) as [Buffer];
  expect(String(first)).toBe("ready\n");
  const enter = ["--mount", `--target=${holder.pid}`];
  const run: RunProgram = (words, options) => createProgramRunner(null)(["nsenter", ...enter, ...words], options);
  return {
    ...{ folder, home: `${folder}/alice` },
    apply: (resources, dryRun = false) => resultsIn(null, resources, { run, dryRun }),
    sh: (text) =>
      execFileSync("nsenter", [...enter, "sh", "-ec", `cd "$0"; ${text}`, folder], { encoding: "utf8" }).trim(),
  };
}

const key = (letter: string): string => `ssh-ed25519 AAAAC3NzaC1lZDI1NTE5AAAAIA${letter.repeat(42)} ${letter}@laptop`;
const keysIn = (home: string): string[] =>
  readFileSync(`${home}/.ssh/authorized_keys`, "utf8").match(/^[^#\n].*/gmu) ?? [];

test.skipIf(!canMount)("RS-47 RS-43 accounts come before what they own, in a dry run as in a run", async () => {
  const { home, apply, sh } = await machine();
  const all = [
    a("file", { path: `${home}/.ssh/config`, owner: "vt-alice", group: "vt-alice" }),
    a("user", { home, uid: 4_711, groups: ["vt-staff"], comment: "-A $(x)", authorizedKeys: [key("a")] }),
    a("group", { gid: 4_800 }),
  ];
  expect(await apply(all, true)).toEqual(["changed", "changed", "changed"]);
  expect([existsSync(home), sh("getent group vt-staff || true")]).toEqual([false, ""]);
  expect(await apply(all)).toEqual(["changed", "changed", "changed"]);
  expect(await apply(all)).toEqual(["ok", "ok", "ok"]);
  expect(sh("getent passwd vt-alice")).toBe(`vt-alice:x:4711:4711:-A $(x):${home}:/bin/sh`);
  expect(sh("stat -c '%U %a' alice/.ssh alice/.ssh/authorized_keys")).toBe("vt-alice 700\nvt-alice 600");
  sh("groupadd -g 4801 vt-more");
  expect(await apply([a("user", { shell: "/bin/bash", groups: ["vt-more"] })])).toEqual(["changed"]);
  expect(sh("id -Gn vt-alice")).toBe("vt-alice vt-staff vt-more");
  expect(sh("getent passwd vt-alice")).toContain(`:-A $(x):${home}:/bin/bash`);
  expect(await resultsIn(tempFolder(), [a("user"), a("group")])).toEqual(Array(2).fill("failed ACCOUNT_IN_ROOT"));
});

test.skipIf(!canMount)("RS-44 RS-45 what would do harm is refused, and a home outlives its user", async () => {
  const { home, apply, sh } = await machine();
  await apply([a("user", { home, uid: 4_711, group: "vt-staff" }), a("group", { gid: 4_800 })]);
  const before = sh("cat /etc/passwd /etc/group");
  for (const [resource, code] of [
    [a("user", { uid: 4_712 }), "ACCOUNT_CONFLICT"],
    [a("group", { gid: 4_801 }), "ACCOUNT_CONFLICT"],
    [a("user", { name: "vt-bob", uid: 0 }), "ACCOUNT_CONFLICT"],
    [a("user", { name: "root", ensure: "absent" }), "ACCOUNT_CONFLICT"],
    [a("user", { name: "sudo", home: `${home}-2` }), "ACCOUNT_CONFLICT"],
    [a("user", { name: "root", home }), "ACCOUNT_CONFLICT"],
    [a("user", { shell: "/bin/bsah" }), "SHELL_UNKNOWN"],
    [a("user", { groups: ["vt-none"] }), "GROUP_UNKNOWN"],
    [a("user", { name: "-r" }), "ACCOUNT_BAD"],
    [a("user", { comment: "a\nb" }), "ACCOUNT_BAD"],
    [a("user", { authorizedKeys: [key("a").slice(0, 60)] }), "ACCOUNT_BAD"],
    [a("user", { name: "vt-bob", home, authorizedKeys: [key("b")] }), "KEYS_UNSAFE"],
  ] as const) {
    expect(await apply([resource]), JSON.stringify(resource)).toEqual([`failed ${code}`]);
  }
  expect(sh("cat /etc/passwd /etc/group")).toBe(before);
  const gone = [a("group", { ensure: "absent" }), a("user", { ensure: "absent" })];
  expect([...(await apply(gone)), ...(await apply(gone))]).toEqual(["changed", "changed", "ok", "ok"]);
  expect(statSync(home).uid).toBe(4_711);
  await apply([a("user", { home })]);
  expect(sh("id -u vt-alice")).toBe("4711");
});

test.skipIf(!canMount)("RS-46 keys come and go with the policy, and those of others stay", async () => {
  const { home, apply, sh } = await machine();
  await apply([a("user", { home, authorizedKeys: [key("a"), key("b")] })]);
  sh(`printf '${key("c")}\\n${key("d")}' >> alice/.ssh/authorized_keys; chmod 777 alice/.ssh`);
  const limited = `command="echo \\"a b\\"",no-pty ${key("c")}`;
  const next = [a("user", { authorizedKeys: [key("b"), limited, key("e")] })];
  expect([...(await apply(next)), ...(await apply(next))]).toEqual(["changed", "ok"]);
  expect([keysIn(home), sh("stat -c %a alice/.ssh")]).toEqual([[key("b"), limited, key("d"), key("e")], "755"]);
  await apply([a("user", { authorizedKeys: [] })]);
  expect(keysIn(home)).toEqual([key("d")]);
  await apply([a("user", { authorizedKeys: [key("a")], exclusiveKeys: true })]);
  expect(keysIn(home)).toEqual([key("a")]);
});

test.skipIf(!canMount)("RS-46 keys are written through no link", async () => {
  const { folder, home, apply, sh } = await machine();
  const user = [a("user", { home, authorizedKeys: [key("a")] })];
  await apply(user);
  sh("mkdir other; echo mine > other/authorized_keys; chmod 600 other/authorized_keys");
  for (const [script, code] of [
    [`ln -sf ${folder}/other/authorized_keys alice/.ssh/`, "PATH_TAKEN"],
    ["ln -f other/authorized_keys alice/.ssh/", "KEYS_UNSAFE"],
    ["rm -r alice/.ssh; ln -s ../other alice/.ssh", "PATH_TAKEN"],
  ] as const) {
    sh(script);
    expect([await apply(user), sh("cat other/*")]).toEqual([[`failed ${code}`], "mine"]);
  }
});

test.skipIf(!canMount)("RS-84 keys in a home that everybody can write in are kept up, and are not ok", async () => {
  const { home, apply, sh } = await machine();
  await apply([a("user", { home, authorizedKeys: [key("a")] })]);
  sh("chmod 777 alice");
  const next = [a("user", { authorizedKeys: [key("b")] })];
  expect([await apply(next), await apply(next), keysIn(home)]).toEqual([
    ["changed"],
    ["failed KEYS_UNSAFE"],
    [key("b")],
  ]);
});
