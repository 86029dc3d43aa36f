/** The health checks of this server's disk, and of the disks that linked bolts report on. */
import { quoted } from "../../core/kernel/text.ts";
import { diskTroubles, type DiskTrouble } from "../../core/protocol/disk.ts";
import { ok, type Finding } from "../status/finding.ts";
import type { BoltJson, StatusJson } from "../status/status-json.ts";
import { diskText } from "../status/trouble-text.ts";
import type { DatabaseInputs } from "./database-checks.ts";
import { commitWaitMaxMs, isHung, spaceResult } from "./disk-readings.ts";

export interface DiskCheckInputs extends DatabaseInputs {
  readonly dataDir?: string | undefined;
  /** How long the oldest commit has waited for the disk. */
  readonly commitWaitMs?: number;
}

const hungDisk: Finding = {
  check: "disk",
  result: "failed",
  title: "The disk hangs",
  says: `a write has waited for more than ${commitWaitMaxMs / 1_000} seconds, which blocks changes and run reports`,
  next:
    "check the disk with `dmesg | tail` and `iostat -x 1`. " +
    "If it does not recover, kill vigosrv with SIGKILL and let another server take over",
};

function placeOf({ dataDir }: DiskCheckInputs): string {
  return dataDir === undefined ? "DATA_DIR" : quoted(dataDir);
}

/** A failed disk refuses every change until it recovers; reads go on. */
export function diskFinding({ storeFailed }: StatusJson, inputs: DiskCheckInputs): Finding {
  const { commitWaitMs = 0, disk } = inputs;
  if (disk !== undefined && disk.own.fault !== null) {
    const says = `takes no writes for the database: ${disk.own.fault}`;
    const next = disk.healsItself
      ? "wait a minute. The server recovers automatically, without losing data"
      : "follow the advice of the database check";
    return { check: "disk", result: "failed", title: "The database was changed under the server", says, next };
  }
  if (storeFailed === null) return isHung(commitWaitMs, disk) ? hungDisk : ok("disk", "the disk is writable");
  const look = {
    full: `free a tenth of the disk or 128 MiB (check with df -h ${placeOf(inputs)})`,
    "read-only": `remount the disk read-write (find it with findmnt -T ${placeOf(inputs)})`,
    fsync: "check dmesg for errors, and repair or replace the disk",
    stopped: "find the cause in the log of vigosrv, and fix it",
  }[storeFailed];
  const says = `is ${diskText(storeFailed)}`;
  const next = `${look}. The server then resumes automatically`;
  return { check: "disk", result: "failed", title: "The disk has failed", says, next };
}

/** Free space here, and the disks of other bolts. Only problems get a finding. */
export function diskTroubleFindings({ bolts, self }: StatusJson, inputs: DiskCheckInputs): Finding[] {
  return [...spaceFindings(inputs), ...bolts.flatMap((bolt) => (bolt.id === self ? [] : peerDiskFindings(bolt)))];
}

function spaceFindings(inputs: DiskCheckInputs): Finding[] {
  const space = inputs.disk?.space ?? null;
  const result = spaceResult(space);
  if (space === null || result === "ok") return [];
  const title = result === "failed" ? "The disk is nearly full" : "The disk is filling up";
  const usedPercent = Math.ceil(100 * (1 - space.freeBytes / space.sizeBytes));
  const says = `${usedPercent}% of the disk is used; once it is full, changes and run reports are refused`;
  return [{ check: "disk space", result, title, says, next: `free some space (check with df -h ${placeOf(inputs)})` }];
}

/** For each trouble: the title, and what it means. */
function troubleTexts(name: string): Readonly<Record<DiskTrouble, readonly [title: string, says: string]>> {
  return {
    hung: [
      `The disk of ${name} hangs`,
      `a write at ${name} has waited for more than ${commitWaitMaxMs / 1_000} seconds`,
    ],
    deleted: [`The database of ${name} is gone`, `the database of ${name} was deleted or replaced while it ran`],
    damaged: [`The database of ${name} is damaged`, `${name} has found its database damaged on its disk`],
    "lost-writes": [`${name} has lost writes`, `the database of ${name} lacks writes that it had acknowledged`],
    "copy-damaged": [`The copy at ${name} is damaged`, `the copy of this server on the disk of ${name} is damaged`],
    "low-space": [`The disk of ${name} is filling up`, `the disk of ${name} has little free space`],
  };
}

export function peerDiskFindings({ id, name, disk }: BoltJson): Finding[] {
  if (disk === undefined) return [];
  const troubles = diskTroubles.filter((trouble) => disk.includes(trouble));
  const [worst] = troubles;
  if (worst === undefined) return [];
  const texts = troubleTexts(name);
  const says = troubles.map((trouble) => texts[trouble][1]).join("; ");
  const next = `run vigocli doctor on ${name}${worst === "copy-damaged" ? ". To make a new copy, run vigocli peer reseed" : ""}`;
  const result = worst === "low-space" ? "warning" : "failed";
  return [{ check: `disk of ${name}`, result, title: texts[worst][0], says, next, bolt: id }];
}

/** Whether a check is about the disk or the database of the server itself, or of a bolt with one of these names. */
export function isAboutDisk(check: string, names: readonly string[]): boolean {
  const own = ["disk", "disk space", "database", "acknowledged writes"];
  return own.includes(check) || names.some((name) => check === `disk of ${name}`);
}
