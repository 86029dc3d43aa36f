/** Keeps a machine from downloading, in every run, a file that it cannot write. */
import { accessSync, constants, statfsSync } from "node:fs";
import { fullDisk } from "../../../../adapters/os/refused.ts";
import type { FileResource } from "../../../../core/policy/resource.ts";
import type { ResourceContext } from "../context.ts";

/** Throws what the writing of so many bytes would throw. A file that is written in place may lie on another disk. */
export function requireRoomAt({ path, inPlace }: FileResource, bytes: number, { tree }: ResourceContext): void {
  if (inPlace !== true) tree.within(path, (at) => requireRoom(at.systemPath("."), bytes, path));
}

/** `path` names the file in the refusal. */
export function requireRoom(folder: string, bytes: number, path: string): void {
  accessSync(folder, constants.W_OK);
  const { bavail, bfree, blocks, bsize } = statfsSync(folder);
  // Root may also use the blocks that are reserved for it.
  const freeBytes = bsize * (process.geteuid?.() === 0 ? bfree : bavail);
  if (blocks === 0 || freeBytes >= bytes) return;
  const sizes = `The file needs ${mibText(bytes, Math.ceil)} and the disk has ${mibText(freeBytes, Math.floor)} free`;
  throw fullDisk(path, `${sizes}, so it was not downloaded.`);
}

function mibText(bytes: number, round: (tenths: number) => number): string {
  return `${(round((10 * bytes) / 1_048_576) / 10).toFixed(1)} MiB`;
}
