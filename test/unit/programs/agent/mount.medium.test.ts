/** Mounts: in a root, and with real file systems in a mount namespace of the test's own. */
import { randomUUID } from "node:crypto";
import { mkdirSync, readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { expect, test } from "vitest";
import { accountsMachine } from "../../../support/accounts-machine.ts";
import { a, resultsIn } from "../../../support/apply-catalog.ts";
import { tempFolder } from "../../../support/temp-folder.ts";

const isRoot = process.geteuid?.() === 0;
const tmpfs = (name: string, ...options: string[]) => a("mount", { name, device: "tmpfs", type: "tmpfs", options });

/** Its /mnt is its own, and only root can write there. */
async function machineWithMnt() {
  const machine = await accountsMachine();
  machine.sh("mount -t tmpfs -o mode=755 none /mnt; echo '# mine' > /etc/fstab");
  const state = (): string =>
    machine.sh("findmnt -Rrno TARGET,VFS-OPTIONS /mnt | tail -n +2 | sort; tail -n +2 /etc/fstab");
  return { ...machine, state };
}

test("in a root only fstab is written, and its other bytes stay", async () => {
  const root = tempFolder();
  mkdirSync(join(root, "etc"));
  const others = "# /home x\nUUID=1  /   ext4 errors=remount-ro 0 1\n";
  const old = "/dev/b /home/ ext4 defaults,exec,relatime 1 2\nx /old nfs\nx /srv/a\\040b/in nfs\nx /2 nfs\ny /2 nfs\n";
  writeFileSync(join(root, "etc/fstab"), others + old);
  const all = [
    a("mount", { name: "/", options: ["errors=remount-ro"] }),
    a("mount", { name: "/home", options: ["noexec", "noatime"] }),
    a("mount", { name: "/old", ensure: "absent" }),
    a("mount", { name: "/srv/a b", device: "LABEL=my disk", type: "ext4" }),
    a("mount", { name: "/var", options: ["nodev"], ifMissing: "skip" }),
    a("mount", { name: "/boot", options: ["nodev"] }),
    tmpfs("/2"),
    tmpfs("/x", "a\nb"),
  ];
  const failures = ["failed MOUNT_UNKNOWN", "failed MOUNT_CONFLICT", "failed MOUNT_BAD"];
  for (const dryRun of [true, false])
    expect(await resultsIn(root, all, { dryRun })).toEqual(["ok", "changed", "changed", "changed", "ok", ...failures]);
  expect(readFileSync(join(root, "etc/fstab"), "utf8")).toBe(
    `${others}/dev/b /home ext4 defaults,noexec,noatime 1 2\nLABEL=my\\040disk /srv/a\\040b ext4 defaults 0 2\n` +
      "x /srv/a\\040b/in nfs\nx /2 nfs\ny /2 nfs\n",
  );
  expect(await resultsIn(root, all)).toEqual(["ok", "ok", "ok", "ok", "ok", ...failures]);
});

test.skipIf(!isRoot)("it is mounted before what lies in it, remounted, mended and unmounted", async () => {
  const machine = await machineWithMnt();
  const all = [a("file", { path: "/mnt/a/f" }), tmpfs("/mnt/a", "noexec", "mode=755")];
  expect(await machine.apply(all, true)).toEqual(["changed", "unknown"]);
  expect(machine.state()).toBe("");
  expect(await machine.apply(all)).toEqual(["changed", "changed"]);
  expect(await machine.run(...all)).toEqual(["ok", "ok"]);
  expect(machine.state()).toBe("/mnt/a rw,noexec,relatime\ntmpfs /mnt/a tmpfs noexec,mode=755 0 0");
  expect(await machine.run(tmpfs("/mnt/a", "nodev"))).toEqual(["changed"]);
  machine.sh("mount -o remount,dev /mnt/a");
  expect(await machine.run(a("mount", { name: "/mnt/a", options: ["nodev"] }))).toEqual(["changed"]);
  expect(machine.state()).toBe("/mnt/a rw,nodev,relatime\ntmpfs /mnt/a tmpfs nodev 0 0");
  const bound = a("mount", { name: "/mnt/b", device: "/mnt/a", type: "none", options: ["bind", "ro"] });
  expect(await machine.run(bound)).toEqual(["changed"]);
  expect(await machine.run(bound)).toEqual(["ok"]);
  expect(machine.sh("ls /mnt/b; touch /mnt/a/g; touch /mnt/b/h 2>&- || echo refused")).toBe("f\nrefused");
  const gone = ["/mnt/b", "/mnt/a", "/mnt"].map((name) => a("mount", { name, ensure: "absent" }));
  expect(await machine.run(...gone)).toEqual(["changed", "changed", "ok"]);
  expect(machine.state()).toBe("");
});

test.skipIf(!isRoot)("nothing is stored that fails, hides files, or lies where others decide", async () => {
  const machine = await machineWithMnt();
  machine.sh(
    "cd /mnt; mkdir full other real; mkdir -m 777 open; touch full/f; ln -s real link; mount -t ramfs none other",
  );
  const before = machine.state();
  expect(
    await machine.run(...["full", "other", "open/x", "link", "link/x"].map((name) => tmpfs(`/mnt/${name}`))),
  ).toEqual(
    ["FOLDER_NOT_EMPTY", "MOUNT_CONFLICT", "PATH_UNSAFE", "PATH_TAKEN", "PATH_BAD"].map((code) => `failed ${code}`),
  );
  const missing = a("mount", { name: "/mnt/y", device: "/dev/no-such-disk", type: "ext4", options: ["nofail"] });
  expect(await machine.apply([tmpfs("/mnt/x", "size=much"), missing])).toEqual([
    "failed MOUNT_FAILED",
    "failed MOUNT_FAILED",
  ]);
  expect(await machine.run({ ...tmpfs("/mnt/full"), now: false })).toEqual(["changed"]);
  expect(machine.state()).toBe(`${before}\ntmpfs /mnt/full tmpfs defaults 0 0`);
});

test.skipIf(!isRoot)("the guard takes back a new mount, new options and an unmount", async () => {
  const machine = await machineWithMnt();
  await machine.apply([tmpfs("/mnt/a", "nodev"), tmpfs("/mnt/b", "nosuid")]);
  const before = machine.state();
  const version = [
    tmpfs("/mnt/a", "noexec"),
    a("mount", { name: "/mnt/b", ensure: "absent" }),
    tmpfs("/mnt/c/d", "mode=755"),
  ];
  await machine.guarded("keep", ...version, a("file", { path: "/mnt/c/d/f" }));
  expect(machine.state()).toMatch(/^\/mnt\/a rw,noexec,relatime\n\/mnt\/c\/d /u);
  const told = await machine.guarded("undo");
  expect(told.filter(({ result }) => result !== "changed")).toEqual([]);
  expect(machine.state()).toEqual(before);
  expect(machine.sh("ls /mnt")).toBe("a\nb");
});

test("a name that a variable has left empty reaches neither the root nor the folder above", async () => {
  const root = tempFolder();
  mkdirSync(join(root, "etc"));
  writeFileSync(join(root, "etc/fstab"), "/dev/a / ext4\n/dev/b /srv ext4\n");
  const all = ["/", "/srv/"].map((name) => a("mount", { name, ensure: "absent" }));
  expect(await resultsIn(root, all)).toEqual(["failed MOUNT_BAD", "failed MOUNT_BAD"]);
});

test.skipIf(!isRoot)("further options lift no restriction that they do not name", async () => {
  const machine = await machineWithMnt();
  machine.sh(`mkdir /mnt/a; echo 'tmpfs /mnt/a tmpfs rw,noexec,exec' >> /etc/fstab
    mount -t tmpfs -o ro,nosuid tmpfs /mnt/a`);
  const add = (option: string) => machine.run(a("mount", { name: "/mnt/a", options: [option] }));
  expect(await add("nodev")).toEqual(["changed"]);
  expect(await add("nodev")).toEqual(["ok"]);
  expect(machine.state()).toContain("/mnt/a ro,nosuid,nodev,relatime\n");
  await add("suid");
  machine.sh("mount -o remount,ro,nosuid /mnt/a");
  expect(await add("suid")).toEqual(["changed"]);
  expect(machine.state()).toContain("/mnt/a ro,nodev,relatime\n");
});

test.skipIf(!isRoot)("a mistyped device or type is not stored for a disk that is mounted already", async () => {
  const machine = await machineWithMnt();
  const uuid = randomUUID();
  machine.sh(`cd /mnt; mkdir a; truncate -s 8M disk; mkfs.ext4 -q -U ${uuid} disk; mount -o loop disk a`);
  const store = (device: string, type = "ext4") => machine.run(a("mount", { name: "/mnt/a", device, type }));
  for (const device of [`UUID=${randomUUID()}`, "/dev/no-such-disk", "sdb1", "/etc/passwd"])
    expect(await store(device), device).toEqual(["failed MOUNT_CONFLICT"]);
  expect(await store("/mnt/disk", "ext3")).toEqual(["failed MOUNT_CONFLICT"]);
  for (const device of ["/mnt/disk", machine.sh("findmnt -no SOURCE /mnt/a"), `UUID=${uuid}`]) {
    expect(await store(device), device).toEqual(["changed"]);
    expect(await store(device), device).toEqual(["ok"]);
  }
});

test.skipIf(!isRoot)("no entry is stored whose folder or source another user could replace by a link", async () => {
  const machine = await machineWithMnt();
  machine.sh(`cd /mnt; mkdir -m 1777 tmp; mkdir -p tmp/x home/in/x; chown 7 tmp/x home; ln -s /etc home/share
    mount -t tmpfs tmpfs home/in/x`);
  const bound = a("mount", { name: "/mnt/b", device: "/mnt/home/share", type: "none", options: ["bind"] });
  for (const one of [tmpfs("/mnt/tmp/x"), tmpfs("/mnt/home/in/x"), bound])
    expect.soft(await machine.run(one), one.name).toEqual(["failed PATH_UNSAFE"]);
});

test.skipIf(!isRoot)("the guard does not unmount what its version has failed to mount", async () => {
  const machine = await machineWithMnt();
  machine.sh("mkdir /mnt/a");
  await machine.guarded("keep", tmpfs("/mnt/a", "size=much"));
  machine.sh("mount -t tmpfs tmpfs /mnt/a");
  await machine.guarded("undo");
  expect(machine.state()).toBe("/mnt/a rw,relatime");
});

test.skipIf(!isRoot)("a type whose helper mounts another one is found right, and gets its flags", async () => {
  const machine = await machineWithMnt();
  machine.sh(`cd /mnt; mkdir up work; echo '#!/bin/sh' > up/mount.cloud; chmod +x up/mount.cloud
    echo '! /bin/mountpoint -q "$2" && /bin/mount -t tmpfs 127.0.0.1:/ "$2"' >> up/mount.cloud; cp up/mount.cloud up/mount.nfs
    mount -t overlay -o lowerdir=/sbin/,upperdir=up,workdir=work overlay /sbin/`);
  const share = a("mount", { name: "/mnt/a", device: "one:/", type: "cloud", options: ["tls", "nodev"] });
  expect(await machine.run(share)).toEqual(["changed"]);
  expect(await machine.run(share)).toEqual(["ok"]);
  expect(await machine.run({ ...share, options: ["tls", "noexec"] })).toEqual(["changed"]);
  expect(machine.state()).toBe("/mnt/a rw,noexec,relatime\none:/ /mnt/a cloud tls,noexec 0 0");
  for (const other of [{ device: "two:/" }, { type: "nfs" }])
    expect(await machine.run({ ...share, ...other })).toEqual(["failed MOUNT_CONFLICT"]);
  expect(await machine.run(a("mount", { name: "/mnt/a", ensure: "absent" }))).toEqual(["changed"]);
  expect(machine.state()).toBe("");
});
