/**
 * A data directory may be meant to lie on a disk of its own. If that disk has the option `nofail`, the machine boots
 * without it, and the server would take the empty mount point for a first start and make new keys. So a server compares
 * what this machine is set up to mount with what is mounted. `HeldFolder` notices a disk that is mounted over the
 * folder later.
 */
import { closeSync, existsSync, fstatSync, openSync, readdirSync, readFileSync, readlinkSync, statSync } from "node:fs";
import { basename, dirname, join, relative, resolve } from "node:path";
import type { Refusal } from "../../core/kernel/refusal.ts";
import { quoted } from "../../core/kernel/text.ts";
import { Refused } from "./refused.ts";

/** The files that tell what is to be mounted, and what is. */
export interface MountTables {
  readonly fstab: string;
  readonly units: string;
  readonly mountinfo: string;
}

const ofThisMachine: MountTables = {
  fstab: "/etc/fstab",
  units: "/etc/systemd/system",
  mountinfo: "/proc/self/mountinfo",
};

/** The refusal when fstab or a mount unit has a disk at or above the path that is not mounted; else null. */
export function missingDiskRefusal(path: string, tables: MountTables = ofThisMachine): Refusal | null {
  const mounted = mountPoints(tables.mountinfo);
  // Without /proc the mounts are unknown.
  if (mounted.size === 0) return null;
  const target = followed(path);
  for (const [declared, source] of declaredMounts(tables)) {
    const value = followed(declared);
    if (!`${target}/`.startsWith(`${value}/`) || mounted.has(value)) continue;
    const message = `The data belongs on a disk that is not mounted; ${source} names it.`;
    const next = `mount ${quoted(value)}; if there is no such disk any more, take it out of ${source}`;
    return { code: "DATA_DISK_MISSING", message, value, next };
  }
  return null;
}

/** Throws DATA_DISK_MISSING if the data directory has no database and its disk is not mounted. */
export function requireDisk(dataDir: string): void {
  const folder = join(dataDir, "db");
  const refusal = existsSync(join(folder, "vigo.db")) ? null : missingDiskRefusal(folder);
  if (refusal !== null) throw new Refused(refusal);
}

function declaredMounts({ fstab, units }: MountTables): (readonly [point: string, source: string])[] {
  const inFstab = linesOf(fstab).flatMap((line) => {
    const [what = "#", point = ""] = line.trim().split(/\s+/u).map(unescaped);
    return what.startsWith("#") || what === point ? [] : [[point, fstab] as const];
  });
  const inUnits = orNothing(() => readdirSync(units))
    .filter((name) => name.endsWith(".mount"))
    .map((name) => join(units, name))
    .flatMap((unit) => linesOf(unit).map((line) => [/^\s*Where\s*=\s*(.*\S)/u.exec(line)?.[1] ?? "", unit] as const));
  return [...inFstab, ...inUnits].filter(([point]) => point.startsWith("/"));
}

/**
 * The folders at which a disk is mounted. A folder that is mounted onto itself, as systemd does for `ReadWritePaths=`,
 * is left out. A Btrfs subvolume may look the same, but counts as a disk.
 */
function mountPoints(mountinfo: string): ReadonlySet<string> {
  const mounts = linesOf(mountinfo).flatMap((line) => {
    const [id, parent, device, root, point] = line.split(" ").map(unescaped);
    const isSubvolume = line.split(/[ ,]/u).map(unescaped).includes(`subvol=${root}`);
    return root === undefined || point === undefined ? [] : [{ id, parent, device, root, point, isSubvolume }];
  });
  const byId = new Map(mounts.map((mount) => [mount.id, mount]));
  const disks = mounts.filter(({ id, parent, device, root, point, isSubvolume }) => {
    const below = parent === id || isSubvolume ? undefined : byId.get(parent);
    return below === undefined || below.device !== device || join(below.root, relative(below.point, point)) !== root;
  });
  return new Set(disks.map(({ point }) => point));
}

/** The path with its links followed, also those that lead to where nothing is yet. */
function followed(path: string, linksLeft = 40): string {
  const whole = resolve(path);
  if (dirname(whole) === whole) return whole;
  const parent = followed(dirname(whole), linksLeft);
  const own = join(parent, basename(whole));
  const [link] = linksLeft === 0 ? [] : orNothing(() => [readlinkSync(own)]);
  return link === undefined ? own : followed(resolve(parent, link), linksLeft - 1);
}

/** Both tables write a blank as \040. */
function unescaped(field: string): string {
  return field.replaceAll(/\\([0-7]{3})/gu, (_, octal: string) => String.fromCharCode(Number.parseInt(octal, 8)));
}

function linesOf(path: string): string[] {
  return orNothing(() => readFileSync(path, "utf8").split("\n"));
}

function orNothing(read: () => string[]): string[] {
  try {
    return read();
  } catch {
    return []; // Not there, or not for this user: then it declares nothing.
  }
}

/** A folder that is kept open, so that its inode number stays the same even on file systems that invent them. */
export class HeldFolder {
  readonly path: string;
  readonly #descriptor: number;

  /** Throws the system's error. */
  constructor(path: string) {
    this.path = path;
    this.#descriptor = openSync(path, "r");
  }

  /** Whether its path leads to another folder now, as after a mount. One that cannot be looked at is not replaced. */
  isReplaced(): boolean {
    try {
      const held = fstatSync(this.#descriptor, { bigint: true });
      const now = statSync(this.path, { bigint: true });
      return held.dev !== now.dev || held.ino !== now.ino;
    } catch {
      return false;
    }
  }

  close(): void {
    closeSync(this.#descriptor);
  }
}
