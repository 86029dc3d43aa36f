/**
 * Makes a machine's disk into a cloud's image, with Debian's cloud-init as `.ci/unpack-cloud-init` has left it. That
 * knows only NoCloud, from a folder on the disk, and has none of the modules that change disks or networks.
 */
import { cpSync, existsSync } from "node:fs";
import type { RootShell } from "./built-release.ts";
import type { MachineDisk } from "./machine-disk.ts";

const unpacked = ".build/cloud-init";

/** Says loudly when not. */
export function hasCloudTools(): boolean {
  if (existsSync(unpacked) && existsSync("/usr/bin/tinyproxy")) return true;
  process.stderr.write(
    "\n*** SKIPPED: no cloud-init (.ci/unpack-cloud-init) or tinyproxy, autoscaling was NOT tested ***\n\n",
  );
  return false;
}

const settings = `datasource_list: [NoCloud]
datasource: {NoCloud: {seedfrom: /srv/seed/, fs_label: null}}
network: {config: disabled}
cloud_init_modules: [bootcmd, write-files, set_hostname, update_hostname]`;

/** As on a real machine, the network goes down in the course of a shutdown. */
const network = `[Unit]
Before=network-online.target
[Service]
Type=oneshot
RemainAfterExit=yes
ExecStart=ip link set eth0 up
ExecStop=ip link set eth0 down
`;

/** `sh` is that of the machine which runs on the disk. */
export function addCloudInit(disk: MachineDisk, sh: RootShell): void {
  cpSync(unpacked, disk.path("/srv/cloud-init"), { recursive: true, verbatimSymlinks: true });
  disk.write("/etc/systemd/system/link.service", network);
  disk.write("/etc/systemd/system/network-online.target", "[Unit]\nWants=link.service\n");
  sh(`cd /srv/cloud-init; cp -a etc usr /; cp -a lib /usr; echo '${settings}' > /etc/cloud/cloud.cfg.d/90_local.cfg`);
}

/** A copy of the image, with its user data. Without `isAtBoot`, cloud-init waits for `systemctl start cloud-init`. */
export function instanceOf(image: MachineDisk, id: string, userData: string, isAtBoot: boolean): MachineDisk {
  const disk = image.copy();
  disk.write("/srv/seed/meta-data", `instance-id: ${id}\nlocal-hostname: ip-10-0-3-7\n`);
  disk.write("/srv/seed/user-data", userData);
  disk.write("/srv/seed/vendor-data", "");
  if (isAtBoot) disk.write("/etc/systemd/system/multi-user.target.d/cloud.conf", "[Unit]\nWants=cloud-init.service\n");
  return disk;
}
