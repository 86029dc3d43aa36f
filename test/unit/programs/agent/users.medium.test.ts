/** Users, groups and authorized keys, by the real useradd and its kin on a throw-away copy of /etc. */
import { existsSync, readFileSync, statSync } from "node:fs";
import { expect, test } from "vitest";
import { accountsMachine as machine, keyOf as key } from "../../../support/accounts-machine.ts";
import { a, resultsIn } from "../../../support/apply-catalog.ts";
import { canMount, tempFolder } from "../../../support/temp-folder.ts";

const keysIn = (home: string): string[] =>
  readFileSync(`${home}/.ssh/authorized_keys`, "utf8").match(/^[^#\n].*/gmu) ?? [];

test.skipIf(!canMount)("accounts come before what they own, in a dry run as in a run", async () => {
  const { home, apply, sh } = await machine();
  const all = [
    a("file", { path: `${home}/.ssh/config`, owner: "vt-alice", group: "vt-alice" }),
    a("user", { home, uid: 4_711, groups: ["vt-staff"], comment: "-A $(x)", authorizedKeys: [key("a")] }),
    a("group", { gid: 4_800 }),
  ];
  expect(await apply(all, true)).toEqual(["changed", "changed", "changed"]);
  expect(existsSync(home)).toBe(false);
  expect(sh("getent group vt-staff || true")).toBe("");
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
  expect(keysIn(home)).toEqual([key("b"), limited, key("d"), key("e")]);
  expect(sh("stat -c %a alice/.ssh")).toBe("755");
  await apply([a("user", { authorizedKeys: [] })]);
  expect(keysIn(home)).toEqual([key("d")]);
  await apply([a("user", { authorizedKeys: [key("a")], exclusiveKeys: true })]);
  expect(keysIn(home)).toEqual([key("a")]);
});

test.skipIf(!canMount)("keys are written through no link", async () => {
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
    expect(await apply(user)).toEqual([`failed ${code}`]);
    expect(sh("cat other/*")).toBe("mine");
  }
});

test.skipIf(!canMount)("keys in a home that everybody can write in are kept up, and are not ok", async () => {
  const { home, apply, sh } = await machine();
  await apply([a("user", { home, authorizedKeys: [key("a")] })]);
  sh("chmod 777 alice");
  const next = [a("user", { authorizedKeys: [key("b")] })];
  expect(await apply(next)).toEqual(["changed"]);
  expect(await apply(next)).toEqual(["failed KEYS_UNSAFE"]);
  expect(keysIn(home)).toEqual([key("b")]);
});

const gone = a("user", { ensure: "absent" });
/** Its password, the day on which it ends, and its groups. */
const account = "getent shadow vt-alice | cut -d: -f2,8; id -Gn vt-alice";

test.skipIf(!canMount)("an absent user with a process is closed, and is as before when it is put back", async () => {
  const { home, run, sh, occupy } = await machine();
  // Userdel sees the processes of tests that run meanwhile, so no other test has this number.
  const alice = a("user", { home, uid: 47_113, groups: ["sudo"], authorizedKeys: [key("a")] });
  await run(alice);
  sh(`usermod -p '$6$salt$hash' -e 40000 -aG adm vt-alice; echo '${key("b")}' >> alice/.ssh/authorized_keys`);
  const open = sh(account);
  const end = await occupy("vt-alice");
  expect([await run(gone), await run(gone)]).toEqual(Array(2).fill(["failed ACCOUNT_FAILED"]));
  expect(sh(account)).toBe("!$6$salt$hash:2\nvt-alice");
  expect(keysIn(home)).toEqual([key("b")]);
  expect(await run(alice)).toEqual(["changed"]);
  expect(await run(alice)).toEqual(["ok"]);
  expect(sh(account)).toEqual(open);
  expect(keysIn(home)).toEqual([key("b"), key("a")]);

  sh("usermod -L -e 1 vt-alice");
  const shutByHand = sh(account);
  expect(await run(alice)).toEqual(["ok"]);
  await run(gone);
  await run(alice);
  expect(sh(account)).toBe(shutByHand);

  await run(gone);
  await end();
  expect(await run(gone)).toEqual(["changed"]);
  expect(await run(gone)).toEqual(["ok"]);
  expect(keysIn(home)).toEqual([]);
});

test.skipIf(!canMount)("the next user of a name gets no key of the last one, and none is lost", async () => {
  const { home, run, sh } = await machine();
  const alice = a("user", { home, authorizedKeys: [key("a")] });
  const other = a("user", { home });
  const read = "cat alice/.ssh/authorized_keys alice/.ssh/authorized_keys2";
  const addOwn = `echo '${key("b")}' | tee -a alice/.ssh/authorized_keys > alice/.ssh/authorized_keys2`;
  await run(alice);
  sh(addOwn);
  expect(await run(gone)).toEqual(["changed"]);
  expect(await run(other)).toEqual(["changed"]);
  expect(sh(read)).toBe("");
  expect(sh("cat alice/.ssh/*.removed")).toBe(`${key("b")}\n${key("b")}`);

  await run(alice);
  sh(`${addOwn}; userdel vt-alice`);
  expect(await run({ ...gone, home })).toEqual(["changed"]);
  expect(await run({ ...gone, home })).toEqual(["ok"]);
  expect(sh(read)).toBe("");
  expect(sh("ls alice/.ssh/*.removed* | wc -l")).toBe("4");

  // Without `absent` nothing says that the home is not the new user's own, as on a disk that was moved here.
  await run(alice);
  sh(`${addOwn}; userdel vt-alice`);
  expect(await run(other)).toEqual(["changed"]);
  expect(keysIn(home)).toEqual([key("b")]);

  sh("mv alice/.ssh alice/keys; ln -s keys alice/.ssh");
  expect(await run(gone)).toEqual(["changed"]);
  expect(existsSync(`${home}/.ssh`)).toBe(false);
  expect(sh("cat alice/keys/authorized_keys")).toEqual(key("b"));
});

test.skipIf(!canMount)("the keys in a home stay while another user has it", async () => {
  const { home, run, sh } = await machine();
  await run(a("user", { home, uid: 4_711, authorizedKeys: [key("a")] }));
  sh(`useradd -o -u 4711 -d ${home} vt-bob`);
  expect(await run(a("user", { name: "vt-bob", ensure: "absent" }))).toEqual(["changed"]);
  expect(keysIn(home)).toEqual([key("a")]);
});

test.skipIf(!canMount)("RS-46 a key that goes or is restricted goes from authorized_keys2 too", async () => {
  const { home, run, sh } = await machine();
  const second = "alice/.ssh/authorized_keys2";
  await run(a("user", { home, authorizedKeys: [key("a"), key("b")] }));
  sh(`printf '%s\\n' '${key("a")}' '${key("b")}' '${key("c")}' > ${second}`);
  const next = a("user", { authorizedKeys: [`restrict ${key("b")}`] });
  expect(await run(next)).toEqual(["changed"]);
  expect(await run(next)).toEqual(["ok"]);
  expect(sh(`cat ${second}`)).toEqual(key("c"));
  const only = a("user", { authorizedKeys: [], exclusiveKeys: true });
  expect(await run(only)).toEqual(["changed"]);
  expect(await run(only)).toEqual(["ok"]);
  expect(sh(`cat ${second}`)).toBe("");
  sh(`ln -sf authorized_keys ${second}`);
  expect(await run(only)).toEqual(["ok"]);
  sh(`echo '${key("c")}' > alice/mine; ln -sf ../mine ${second}`);
  expect(await run(only)).toEqual(["changed"]);
  expect(sh("ls alice/.ssh; cat alice/mine")).toBe(`authorized_keys\n${key("c")}`);
});

test.skipIf(!canMount)("a line that works is not replaced by one that sshd passes over", async () => {
  const { home, run, sh } = await machine();
  await run(a("user", { home, authorizedKeys: [key("a"), key("b")] }));
  const unquoted = a("user", { authorizedKeys: [`from=10.0.0.1 ${key("a")}`] });
  expect(await run(unquoted)).toEqual(["changed"]);
  expect(await run(unquoted)).toEqual(["failed ACCOUNT_BAD"]);
  expect(keysIn(home)).toEqual([key("a")]);
  const unknown = a("user", { authorizedKeys: [`no-such ${key("a")}`] });
  sh("echo OpenSSH_9.2p1 > /usr/local/sbin/sshd");
  expect(await run(unknown)).toEqual(["failed ACCOUNT_BAD"]);
  sh("echo OpenSSH_99.0p1 > /usr/local/sbin/sshd");
  expect(await run(unknown)).toEqual(["changed"]);
  expect(keysIn(home)).toEqual(unknown.authorizedKeys);
});

test.skipIf(!canMount)("a home is unsafe as sshd judges it", async () => {
  const { home, run, sh } = await machine();
  const alice = a("user", { home, authorizedKeys: [key("a")] });
  await run(alice);
  sh("mkdir -p /etc/ssh; rm -rf /etc/ssh/sshd_config*");
  for (const [script, result] of [
    ["chmod 770 alice", "ok"],
    ["chown root alice", "ok"],
    ["useradd -G vt-alice vt-bob", "failed KEYS_UNSAFE"],
    ["usermod -G '' -g vt-alice vt-bob", "failed KEYS_UNSAFE"],
    ["chgrp adm alice", "failed KEYS_UNSAFE"],
    ["echo StrictModes no > /etc/ssh/sshd_config", "ok"],
    ["chmod 700 alice", "failed KEYS_UNSAFE"],
  ] as const) {
    sh(script);
    expect(await run(alice), script).toEqual([result]);
  }
});

test.skipIf(!canMount)("it is told where sshd reads keys from other files than the policy keeps", async () => {
  const { home, run, details, sh } = await machine();
  const alice = a("user", { home, authorizedKeys: [key("a")] });
  await run(alice);
  sh("mkdir -p /etc/ssh; rm -rf /etc/ssh/sshd_config*");
  const both = "AuthorizedKeysFile %h/.ssh/authorized_keys /etc/keys/%u";
  for (const [settings, resource, told] of [
    ["AuthorizedKeysFile /etc/keys/%u", alice, "sshd reads keys from /etc/keys/%u, and not those of the policy"],
    ["AuthorizedKeysFile /etc/keys/%u", a("user"), ""],
    ["Match Group sftp\nAuthorizedKeysFile /etc/keys/%u", alice, ""],
    [both, alice, ""],
    [both, { ...alice, exclusiveKeys: true }, "sshd also reads keys from /etc/keys/%u, which stay"],
  ] as const) {
    sh(`echo '${settings}' > /etc/ssh/sshd_config`);
    expect(await details(resource), settings).toEqual([{ result: "ok", detail: told }]);
  }
});

test.skipIf(!canMount)("a user without a password has none that could run out", async () => {
  const { home, run, sh } = await machine();
  const maxDays = "getent shadow vt-alice | cut -d: -f5";
  sh("echo PASS_MAX_DAYS 60 >> /etc/login.defs");
  expect(await run(a("user", { home }))).toEqual(["changed"]);
  expect(sh(maxDays)).toBe("");
  const alice = a("user", { authorizedKeys: [key("a")] });
  await run(alice);
  sh("chage -M 60 vt-alice");
  expect(await run(alice)).toEqual(["changed"]);
  expect(sh(maxDays)).toBe("");
  const own = a("command", { run: "chage -M 60 vt-alice", onlyIf: "false" });
  sh("chage -M 60 vt-alice");
  expect(await run(alice, own), "the policy's own").toEqual(["ok", "ok"]);
  expect(sh(maxDays), "the policy's own").toBe("60");
  sh("chage -M 30 vt-alice");
  expect(await run(alice), "an administrator's own").toEqual(["ok"]);
  expect(sh(maxDays), "an administrator's own").toBe("30");
  sh("usermod -p '$6$salt$hash' vt-alice; chage -M 60 vt-alice");
  expect(await run(alice)).toEqual(["ok"]);
  expect(sh(maxDays)).toBe("60");
});
