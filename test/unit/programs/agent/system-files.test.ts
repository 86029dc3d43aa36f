/** Files that programs of the system read, on a throw-away copy of /etc, /home and /usr. */
import { execFileSync } from "node:child_process";
import { existsSync } from "node:fs";
import { expect, test } from "vitest";
import type { Resource } from "../../../../src/core/policy/resource.ts";
import { a } from "../../../support/apply-catalog.ts";
import { canMount, tempFolder } from "../../../support/temp-folder.ts";
import { typescriptArguments } from "../../../support/typescript-thread.ts";

/** A script for the shell with its output, or one run with its results. */
type Step = readonly [action: string | Resource, result: string];

function play(steps: readonly Step[]): void {
  const copy = `mount -t tmpfs tmpfs "$0"; mount -t tmpfs tmpfs /var/log
    for f in etc home usr; do
      mkdir "$0/$f" "$0/$f.work"; mount -t overlay overlay -o "lowerdir=/$f,upperdir=$0/$f,workdir=$0/$f.work" /$f
    done; exec "$@"`;
  const support = new URL("../../../support/apply-catalog.ts", import.meta.url).href;
  const program = `const { resultsIn } = await import(${JSON.stringify(support)});
    const { execSync } = await import("node:child_process");
    const told = [];
    for (const [step] of JSON.parse(process.argv[1]))
      told.push([step, String(typeof step === "string" ? execSync(step) : await resultsIn(null, [step])).trim()]);
    console.log(JSON.stringify(told));`;
  const node = [process.execPath, ...typescriptArguments, "--input-type=module", "-e", program, JSON.stringify(steps)];
  const words = ["--mount", "--propagation=private", "sh", "-ec", copy, tempFolder(), ...node];
  expect(JSON.parse(execFileSync("unshare", words, { encoding: "utf8" }))).toEqual(steps);
}

const [hasSshd, hasSudo] = [existsSync("/usr/sbin/sshd"), existsSync("/usr/sbin/visudo")];
if (!hasSshd || !hasSudo)
  process.stderr.write("\n*** SKIPPED: no sshd or no visudo here; its check was NOT tested ***\n\n");

test.skipIf(!canMount || !hasSshd)("RS-50 a slip is kept from sshd, and nothing else is", () => {
  const ssh = "/etc/ssh/sshd_config.d/vt.conf";
  play([
    ["rm -f /etc/ssh/ssh_host_*", ""],
    [a("file", { path: ssh, content: "PermitRootLogin never\n" }), "failed CHECK_FAILED"],
    [a("file", { path: ssh, content: "RSAAuthentication no\nHostKey /etc/ssh/later\n" }), "changed"],
    [a("line", { path: ssh, line: "IgnoreRhost yes" }), "failed CHECK_FAILED"],
    [a("file", { path: ssh, content: "One x\nTwo x\n", check: "true %s" }), "changed"],
    [a("line", { path: ssh, line: "One x", ensure: "absent" }), "changed"],
  ]);
});

test.skipIf(!canMount || !hasSudo)("RS-50 a slip is kept from sudo, and nothing else is", () => {
  const sudo = "/etc/sudoers.d/vt";
  play([
    [a("file", { path: sudo, content: "bob ALL=(ALL NOPASSWD ALL\n" }), "failed CHECK_FAILED"],
    [a("file", { path: sudo, content: "Defaults of_later_days\nADMINS ALL=(ALL) ELSEWHERE\n" }), "changed"],
    [a("file", { path: `${sudo}.txt`, content: "not read by sudo\n" }), "changed"],
    ["rm /usr/sbin/visudo; find /etc/sudoers.d -name '.vigo*'", ""],
    [a("file", { path: sudo, content: "(\n" }), "changed"],
  ]);
});

test.skipIf(!canMount)("RS-53 a job is not as it should be while no cron would run it", () => {
  play([
    ["rm -f /usr/sbin/cron; mkdir -p /etc/cron.d", ""],
    [a("cron"), "failed NO_CRON"],
    [a("cron"), "failed NO_CRON"],
    ["touch /usr/sbin/cron", ""],
    [a("cron"), "ok"],
  ]);
});

test.skipIf(!canMount)("RS-56 a mounted file is written over only where that is said", () => {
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
