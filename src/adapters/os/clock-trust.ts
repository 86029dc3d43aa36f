/**
 * An operator's confirmation that the clock of this host is right, although the server has seen a later time: a file in
 * the data directory that counts once, at the server's next start or SIGHUP.
 */
import { existsSync } from "node:fs";
import { join } from "node:path";
import { removeFile, saveFile, secretFileMode } from "./files.ts";

const nameOf = (dataDir: string): string => join(dataDir, "clock-trusted");

export function requestClockTrust(dataDir: string): void {
  saveFile(nameOf(dataDir), new Uint8Array(0), secretFileMode);
}

/** Whether there was a request. It is removed at once, so that it cannot apply later, when the clock may be wrong. */
export function consumeClockTrust(dataDir: string): boolean {
  if (!existsSync(nameOf(dataDir))) return false;
  removeFile(nameOf(dataDir));
  return true;
}
