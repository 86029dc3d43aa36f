/**
 * The disk of a machine that can be started again and again: an overlay in memory over this machine's files, gone with
 * the test. Units, sources of apt and the database of dpkg begin empty; /run, /dev and the boot id do not last.
 */
import { execFileSync } from "node:child_process";
import { mkdirSync, writeFileSync } from "node:fs";
import { dirname, join } from "node:path";
import { SystemdMachine } from "./systemd-machine.ts";
import { smallDisk } from "./temp-folder.ts";

/** Folders in which the machine sees nothing of this one. */
const ownFolders = [
  "/etc/systemd",
  "/lib/systemd/system",
  "/etc/apt",
  "/var/lib/apt",
  "/var/cache/apt",
  "/var/lib/dpkg",
  "/var/lib/vigo",
  "/var/log",
  "/srv",
];
const neededFolders = [
  "/etc/systemd/system",
  "/etc/apt/apt.conf.d",
  "/etc/apt/preferences.d",
  "/var/log/apt",
  "/var/lib/dpkg/info",
  "/var/lib/dpkg/updates",
  "/var/lib/apt/lists/partial",
  "/var/cache/apt/archives/partial",
];

export class MachineDisk {
  readonly #folder: string;

  constructor(size = "1g") {
    this.#folder = smallDisk(size).path;
    for (const folder of [...ownFolders, ...neededFolders]) mkdirSync(this.path(folder), { recursive: true });
    this.write("/var/lib/dpkg/status", "");
  }

  /** Another disk with the same content. The machine has to be off. */
  copy(): MachineDisk {
    const disk = new MachineDisk();
    execFileSync("cp", ["-a", "own", "changes", disk.#folder], { cwd: this.#folder });
    return disk;
  }

  /** Where a test finds a path in one of the machine's own folders, whether the machine runs or not. */
  path(path: string): string {
    return join(this.#folder, "own", path);
  }

  write(path: string, content: string, mode = 0o644): void {
    mkdirSync(dirname(this.path(path)), { recursive: true });
    writeFileSync(this.path(path), content, { mode });
  }

  /** Without a `hostname` it has that of this machine. */
  boot(network?: string, hostname?: string): Promise<SystemdMachine> {
    const mounts = `
      set -e
      mount --make-rprivate /
      cd '${this.#folder}'
      mkdir -p changes work root
      mount -t overlay -o lowerdir=/,upperdir=changes,workdir=work overlay root
      for own in ${ownFolders.join(" ")}; do mkdir -p root$own; mount --bind own$own root$own; done
      cd root
      ${hostname === undefined ? "" : `echo ${hostname} > etc/hostname`}
      for empty in run dev; do mount -t tmpfs -o mode=0755 none $empty; done
      for device in null zero random urandom; do cp -a /dev/$device dev; done
      mkdir run/lock run/empty run/outside
      mount -t proc proc proc
      mount --bind -o ro proc/sys proc/sys
      cat /proc/sys/kernel/random/uuid > run/boot-id
      mount --bind run/boot-id proc/sys/kernel/random/boot_id
      mount -t sysfs -o ro none sys
      mount -t cgroup2 none sys/fs/cgroup
      pivot_root . run/outside
      umount --lazy /run/outside
    `;
    return SystemdMachine.start(mounts, network);
  }
}
