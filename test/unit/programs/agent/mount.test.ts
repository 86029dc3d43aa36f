/** Mounts: in a root, and with real file systems in a mount namespace of the test's own. */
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
  const state = (): string => machine.sh("findmnt -Rrno TARGET,VFS-OPTIONS /mnt | tail -n +2; tail -n +2 /etc/fstab");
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
  expect([await machine.apply(all), await machine.run(...all)]).toEqual([
    ["changed", "changed"],
    ["ok", "ok"],
  ]);
  expect(machine.state()).toBe("/mnt/a rw,noexec,relatime\ntmpfs /mnt/a tmpfs noexec,mode=755 0 0");
  expect(await machine.run(tmpfs("/mnt/a", "nodev"))).toEqual(["changed"]);
  machine.sh("mount -o remount,dev /mnt/a");
  expect(await machine.run(a("mount", { name: "/mnt/a", options: ["nodev"] }))).toEqual(["changed"]);
  expect(machine.state()).toBe("/mnt/a rw,nodev,relatime\ntmpfs /mnt/a tmpfs nodev 0 0");
  const bound = a("mount", { name: "/mnt/b", device: "/mnt/a", type: "none", options: ["bind", "ro"] });
  expect([await machine.run(bound), await machine.run(bound)]).toEqual([["changed"], ["ok"]]);
  expect(machine.sh("ls /mnt/b; touch /mnt/a/g; touch /mnt/b/h 2>&- || echo refused")).toBe("f\nrefused");
  const gone = ["/mnt/b", "/mnt/a", "/mnt"].map((name) => a("mount", { name, ensure: "absent" }));
  expect([await machine.run(...gone), machine.state()]).toEqual([["changed", "changed", "ok"], ""]);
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
  expect([machine.state(), machine.sh("ls /mnt")]).toEqual([before, "a\nb"]);
});
