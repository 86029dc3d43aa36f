/** Says whether a path lies on a file system that other hosts may use too. */
import { statfsSync } from "node:fs";
import { unlessRefused } from "./refused.ts";

/** NFS, SMB, CIFS, Ceph and AFS, by their type numbers in statfs(2). */
const networkDisks: ReadonlySet<number> = new Set([0x6969, 0xfe534d42, 0xff534d42, 0x00c36400, 0x5346414f]);

/** False if the path cannot be examined. */
export function isOnNetworkDisk(path: string): boolean {
  return networkDisks.has(unlessRefused(() => statfsSync(path).type) ?? 0);
}
