/** Files that programs of the system read, on a throw-away copy of /etc, /home and /usr. */
import { execFileSync } from "node:child_process";
import { existsSync } from "node:fs";
import { fileURLToPath } from "node:url";
import { expect, test } from "vitest";
import type { Resource } from "../../../../src/core/policy/resource.ts";
import { a } from "../../../support/apply-catalog.ts";
import { canMount, tempFolder } from "../../../support/temp-folder.ts";
import { scriptArguments } from "../../../support/joined-code.ts";

/** A script for the shell with its output, or one run with its results. */
type Step = readonly [action: string | Resource | readonly Resource[], result: string];

function play(steps: readonly Step[]): void {
  const copy = `mount -t tmpfs tmpfs "$0"; mount -t tmpfs tmpfs /var/log
    for f in etc home usr; do
      mkdir "$0/$f" "$0/$f.work"; mount -t overlay overlay -o "lowerdir=/$f,upperdir=$0/$f,workdir=$0/$f.work" /$f
    done; exec "$@"`;
  const support = new URL("../../../support/apply-catalog.ts", import.meta.url).href;
  const program = `const { resultsIn } = await import(${JSON.stringify(support)});
    const { execSync } = await import("node:child_process");
    const told = [];
    for (const [one] of JSON.parse(process.argv[1]))
      told.push([one, String(typeof one === "string" ? execSync(one) : await resultsIn(null, [one].flat())).trim()]);
    console.log(JSON.stringify(told));`;
  const node = [process.execPath, ...scriptArguments(program), JSON.stringify(steps)];
  const words = ["--mount", "--propagation=private", "sh", "-ec", copy, tempFolder(), ...node];
  expect(JSON.parse(execFileSync("unshare", words, { encoding: "utf8" }))).toEqual(steps);
}

const unpacked = fileURLToPath(new URL("../../../../.build/sshd", import.meta.url));
const hasSshd = existsSync("/usr/sbin/sshd") || existsSync(unpacked);
const hasSudo = existsSync("/usr/sbin/visudo");
if (!hasSshd || !hasSudo)
  process.stderr.write("\n*** SKIPPED: no sshd (.ci/unpack-sshd) or no visudo here; its check was NOT tested ***\n\n");

test.skipIf(!canMount || !hasSshd)("a mistake is kept from sshd, and nothing else is", () => {
  const ssh = "/etc/ssh/sshd_config.d/vt.conf";
  play([
    [`[ -x /usr/sbin/sshd ] || tar -C '${unpacked}' -c sbin lib | tar -C /usr -x --skip-old-files`, ""],
    ["mkdir -p /etc/ssh/sshd_config.d; rm -f /etc/ssh/ssh_host_*", ""],
    [a("file", { path: ssh, content: "PermitRootLogin never\n" }), "failed CHECK_FAILED"],
    [a("file", { path: ssh, content: "RSAAuthentication no\nHostKey /etc/ssh/later\n" }), "changed"],
    [a("line", { path: ssh, line: "IgnoreRhost yes" }), "failed CHECK_FAILED"],
    [a("file", { path: ssh, content: "One x\nTwo x\n", check: "true %s" }), "changed"],
    [a("line", { path: ssh, line: "One x", ensure: "absent" }), "changed"],
  ]);
});

test.skipIf(!canMount || !hasSudo)("a mistake is kept from sudo, and nothing else is", () => {
  const sudo = "/etc/sudoers.d/vt";
  play([
    [a("file", { path: sudo, content: "bob ALL=(ALL NOPASSWD ALL\n" }), "failed CHECK_FAILED"],
    [a("file", { path: sudo, content: "Defaults of_later_days\nADMINS ALL=(ALL) ELSEWHERE\n" }), "changed"],
    [a("file", { path: `${sudo}.txt`, content: "not read by sudo\n" }), "changed"],
    ["rm /usr/sbin/visudo; find /etc/sudoers.d -name '.vigo*'", ""],
    [a("file", { path: sudo, content: "(\n" }), "changed"],
  ]);
});

test.skipIf(!canMount)("a job is not as it should be while no cron would run it", () => {
  play([
    ["rm -f /usr/sbin/cron; mkdir -p /etc/cron.d", ""],
    [a("cron"), "failed NO_CRON"],
    [a("cron"), "failed NO_CRON"],
    ["touch /usr/sbin/cron", ""],
    [a("cron"), "ok"],
  ]);
});

test.skipIf(!canMount)("a mounted file is written over only where that is said", () => {
  const path = "/etc/vt-hosts";
  play([
    [`echo a > /etc/vt-real; touch ${path}; mount --bind /etc/vt-real ${path}`, ""],
    [a("line", { path, line: "b" }), "failed PATH_REFUSED"],
    [a("line", { path, line: "b", inPlace: true }), "changed"],
    ["cat /etc/vt-real", "a\nb"],
    [a("file", { path, content: "c", inPlace: true }), "changed"],
    ["cat /etc/vt-real", "c"],
  ]);
});

test.skipIf(!canMount)("RS-45 a new user does not get the home of one that was removed", () => {
  play([
    [a("user"), "changed"],
    [a("user", { ensure: "absent" }), "changed"],
    [a("user", { name: "vt-bob" }), "changed"],
    ["stat -c %U:%G /home/vt-alice /home/vt-bob", "UNKNOWN:UNKNOWN\nvt-bob:vt-bob"],
    [a("user", { name: "vt-app", system: true }), "changed"],
    ["getent passwd vt-app | cut -d: -f6,7", "/nonexistent:/usr/sbin/nologin"],
  ]);
});

const hasStrace = existsSync("/usr/bin/strace");
if (!hasStrace) process.stderr.write("\n*** SKIPPED: no strace here; an interrupted useradd was NOT tested ***\n\n");

/** The next call of the tool is killed when it makes this system call for the nth time. */
function cutOff(tool: string, call: string, nth: number): Step {
  const script = `#!/bin/sh\nrm $0; exec strace -o /dev/null -e "inject=/${call}:signal=KILL:when=${nth}" ${tool} "$@"`;
  return [`echo '${script}' > /usr/local/sbin/${tool}; chmod +x /usr/local/sbin/${tool}`, ""];
}

test.skipIf(!canMount || !hasStrace)("AG-22 an account is finished, wherever its tool was cut off", () => {
  const cuts = [1, 2, 3, 4].map((nth) => cutOff("useradd", "^rename", nth));
  cuts.push(
    cutOff("useradd", "^mkdir", 1),
    cutOff("useradd", "^(chmod|fchmodat)$", 1),
    cutOff("usermod", "^rename", 1),
  );
  const twice = (one: Resource): Step[] => ["failed ACCOUNT_FAILED", "changed", "ok"].map((result) => [one, result]);
  play([
    ["touch /etc/skel/vt", ""],
    ...cuts.flatMap((cut, at): Step[] => {
      const name = `vt-${at}`;
      return [
        cut,
        ...twice(a("user", { name, groups: ["adm"] })),
        [`id -Gn ${name}; stat -c %U /home/${name} /home/${name}/vt`, `${name} adm\n${name}\n${name}`],
        [`grep -h ^${name}: /etc/shadow /etc/gshadow | cut -d: -f2`, "*\n!"],
      ];
    }),
    cutOff("groupadd", "^rename", 2),
    ...twice(a("group")),
    cutOff("userdel", "^rename", 2),
    ...twice(a("user", { name: "vt-0", ensure: "absent" })),
    ["getent group adm | grep -c vt-0 || true", "0"],
  ]);
});

test.skipIf(!canMount)("AG-22 of an account whose removal was cut off no password, membership or range stays", () => {
  const gone = [a("user", { name: "vt-gone", ensure: "absent" }), a("group", { name: "vt-team", ensure: "absent" })];
  play([
    ["groupadd vt-team; useradd -p hash -G adm vt-gone", ""],
    ["sed -i /^vt-gone:/d /etc/passwd; sed -i /^vt-team:/d /etc/group", ""],
    [gone, "changed,changed"],
    [
      "cd /etc; grep -s -e vt-gone -e vt-team passwd shadow group gshadow subuid subgid | cut -d: -f1",
      "group\ngshadow",
    ],
    ["grep -c ^vt-gone: /etc/group", "1"],
    [gone, "ok,ok"],
  ]);
});

test.skipIf(!canMount)("locks that a crash has left are removed, and one that may be held is not", () => {
  play([
    ["cd /etc; : > group.lock; printf x > shadow.lock; printf 1 > passwd.lock", ""],
    [a("user"), "failed ACCOUNT_FAILED"],
    ["cat /etc/passwd.lock; touch -d yesterday /etc/passwd.lock", "1"],
    [a("user"), "changed"],
  ]);
});

test.skipIf(!canMount)("RS-44 no account gets by chance a number that the policy gives to a later one", () => {
  const any = [a("group"), a("user"), a("user", { name: "vt-app", system: true })];
  const numbered = [
    ...[5_001, 5_003, 499].map((uid) => a("user", { name: `vt-u${uid}`, uid })),
    ...[5_002, 5_003].map((gid) => a("group", { name: `vt-g${gid}`, gid })),
  ];
  play([
    ["useradd -u 5000 vt-last; useradd -r -u 500 vt-low; sed -i '$ a SYS_UID_MAX 500' /etc/login.defs", ""],
    [[...any, ...numbered], Array(8).fill("changed").join()],
    ["id -g vt-u5001", "5001"],
  ]);
});
