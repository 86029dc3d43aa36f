/** Settings of the kernel: in a root, and with keys of `net` in a network namespace of the test's own. */
import { existsSync, mkdirSync, readFileSync, symlinkSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { expect, test } from "vitest";
import { accountsMachine } from "../../../support/accounts-machine.ts";
import { a, outcomeIn, resultsIn } from "../../../support/apply-catalog.ts";
import { tempFolder } from "../../../support/temp-folder.ts";

const isRoot = process.geteuid?.() === 0;
const ttl = (value: string, says: object = {}) => a("sysctl", { name: "net.ipv4.ip_default_ttl", value, ...says });
const state =
  "cat /proc/sys/net/ipv4/ip_default_ttl; tail -n1 /etc/sysctl.d/99-vigo-net.ipv4.ip_default_ttl.conf 2>&- || :";

test("in a root only the file is written, under one name for both spellings of a key", async () => {
  const root = tempFolder();
  mkdirSync(join(root, "proc/sys/net"), { recursive: true });
  writeFileSync(join(root, "proc/sys/net/x"), "0");
  const all = ["net/ipv4/conf/eth0.5/rp_filter", "net.ipv4.conf.eth0/5.rp_filter", "net.x", "net/../x"].map((name) =>
    a("sysctl", { name }),
  );
  for (const dryRun of [true, false])
    expect(await resultsIn(root, all, { dryRun })).toEqual(["changed", "ok", "changed", "failed SYSCTL_BAD"]);
  const stored = readFileSync(join(root, "etc/sysctl.d/99-vigo-net.ipv4.conf.eth0+5.rp_filter.conf"), "utf8");
  expect(stored).toMatch(/\nnet\.ipv4\.conf\.eth0\/5\.rp_filter = 1\n$/u);
  expect(readFileSync(join(root, "proc/sys/net/x"), "utf8")).toBe("0");
});

test.skipIf(!isRoot)("a value is set and stored, mended, refused, and taken back", async () => {
  const machine = await accountsMachine("--net");
  await machine.guarded("keep", ttl("70"));
  expect(machine.sh(state)).toBe("70\nnet.ipv4.ip_default_ttl = 70");
  await machine.guarded("undo");
  expect(machine.sh(state)).toBe("64");
  const all = [ttl("71"), a("sysctl", { name: "net/ipv4/ip_local_port_range", value: "20000  30000" })];
  expect(await machine.run(...all)).toEqual(["changed", "changed"]);
  expect(await machine.run(...all)).toEqual(["ok", "ok"]);
  machine.sh("echo 9 > /proc/sys/net/ipv4/ip_default_ttl");
  expect(await machine.details(ttl("71"))).toEqual([{ result: "changed", detail: "9 -> 71" }]);
  for (const value of ["999", "0x20", "many"])
    expect(await machine.apply([ttl(value)])).toEqual(["failed SYSCTL_REFUSED"]);
  expect(machine.sh(state)).toBe("71\nnet.ipv4.ip_default_ttl = 71");
  expect(await machine.run(ttl("", { ensure: "absent" }))).toEqual(["changed"]);
  expect(machine.sh(state)).toBe("71");
});

test.skipIf(!isRoot)("a key that is missing or read-only fails, unless it is optional", async () => {
  const machine = await accountsMachine("--net");
  machine.sh("mount --bind -o ro /proc/sys /proc/sys");
  const both = (says: object) => [ttl("70", says), a("sysctl", { name: "net.ipv4.no_such_key", ...says })];
  expect(await machine.run(...both({}))).toEqual(["failed SYSCTL_READONLY", "failed SYSCTL_UNKNOWN"]);
  expect(await machine.run(...both({ optional: true }))).toEqual(["changed", "changed"]);
  expect(await machine.run(...both({ optional: true }))).toEqual(["ok", "ok"]);
  expect(machine.sh(state)).toBe("64\n-net.ipv4.ip_default_ttl = 70");
});

const loader = "/lib/systemd/systemd-sysctl";
const canBoot = isRoot && existsSync(loader);
const forward = a("sysctl", { name: "net.ipv4.ip_forward", value: "1" });
const butOne = a("sysctl", { name: "net.ipv4.conf.lo.forwarding", value: "0" });
/** Loads the two settings as at boot, and prints them. */
const boot = `cd /proc/sys/net/ipv4; echo 0 > ip_forward
  ${loader} --prefix=/net/ipv4/ip_forward --prefix=/net/ipv4/conf/lo/forwarding; echo $(cat ip_forward conf/lo/forwarding)`;

test.skipIf(!canBoot)("a boot sets the values in the order of the policy, whatever earlier files say", async () => {
  const machine = await accountsMachine("--net");
  await machine.run(forward, butOne);
  expect(machine.sh(boot)).toBe("1 0");
  expect(await machine.run(forward, butOne)).toEqual(["ok", "ok"]);
  machine.sh("printf 'net/ipv4/conf/lo/forwarding=0\\nnet.ipv4.ip_forward=0' > /etc/sysctl.d/10-own.conf");
  expect(await machine.run(forward, butOne)).toEqual(["ok", "ok", "changed"]);
  expect(machine.sh(boot)).toBe("1 0");
  const sweep = a("paths", { name: "/etc/sysctl.d/99-v*", ensure: "absent" });
  expect(await machine.run(forward, butOne, sweep)).toEqual(["ok", "ok", "ok"]);
  for (const rest of [[ttl("70"), forward], [butOne, ttl("70")], []]) {
    await machine.run(...rest);
    expect(machine.sh(boot), "a setting that has left the policy keeps its place").toBe("1 0");
  }
  expect(await machine.run(butOne, forward)).toEqual(["ok", "ok", "changed"]);
  expect(machine.sh(boot)).toBe("1 1");
});

test.skipIf(!canBoot)("the order goes back with a version, and no command meets a link to a removed file", async () => {
  const machine = await accountsMachine("--net");
  const read = a("command", { run: "cat /etc/sysctl.d/99-vigo-*" });
  await machine.run(forward, butOne);
  await machine.guarded("keep", ttl("70"), butOne, forward);
  const told = await machine.guarded("undo", read, forward, butOne);
  expect(told.map(({ result }) => result)).toEqual(["changed", "changed", "ok", "ok"]);
  expect(machine.sh(boot)).toBe("1 0");
  expect(await machine.run({ ...forward, ensure: "absent" }, read)).toEqual(["changed", "changed"]);
  expect(machine.sh("cd /etc/sysctl.d; ls 99-vigo-*")).toBe("99-vigo-net.ipv4.conf.lo.forwarding.conf");
});

test("a line that is loaded later with another value is pointed out, and left alone", async () => {
  const root = tempFolder();
  await resultsIn(root, [forward]);
  const remarkWith = async (path: string, text: string): Promise<string | undefined> => {
    mkdirSync(join(root, path, ".."), { recursive: true });
    writeFileSync(join(root, path), text);
    expect(await resultsIn(root, [forward])).toEqual(["ok"]);
    return (await outcomeIn(root, forward))?.detail;
  };
  const off = "#net.ipv4.ip_forward=2\n -net/ipv4/ip_forward = 0\r\n";
  expect(await remarkWith("etc/sysctl.d/10-early.conf", off)).toBeUndefined();
  expect(await remarkWith("etc/sysctl.conf", off)).toMatch(/^line 2 of \/etc\/sysctl.conf .* `sysctl --system`/u);
  expect(await remarkWith("etc/sysctl.conf", `${off}net.ipv4.ip_forward=1`)).toBeUndefined();
  expect(await remarkWith("usr/lib/sysctl.d/late.conf", off)).toMatch(/^line 2 of \S+late.conf .* at boot/u);
  symlinkSync("/dev/null", join(root, "etc/sysctl.d/late.conf"));
  expect(await outcomeIn(root, forward)).toBeNull();
});
