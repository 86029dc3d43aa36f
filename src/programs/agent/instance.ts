/**
 * Notices that the disk of an ephemeral machine is a copy. Its name fits every copy, so the agent notes the instance on
 * which it has enrolled. Only local files are read. A copy goes on running, since the original may only have got new ids.
 */
import { join } from "node:path";
import { saveFile, secretFileMode } from "../../adapters/os/files.ts";
import type { SavedEnrollment } from "../../core/agent/machine.ts";
import { sha256Hex } from "../../core/kernel/digest.ts";
import type { Refusal } from "../../core/kernel/refusal.ts";
import { isEphemeral } from "../../core/pattern/ephemeral.ts";
import { textOf } from "./resources/accounts/accounts.ts";
import type { StateDir } from "./state-dir.ts";

export interface Folders {
  readonly state: StateDir;
  /** The folder that stands for `/`; null for the whole machine. */
  readonly root: string | null;
}

export function noteInstance({ state, root }: Folders, place: SavedEnrollment): void {
  if (!isEphemeral(place.receipt.message)) return;
  const bytes = Buffer.from(instanceOf(root));
  state.unsaved.save("where it enrolled", () => saveFile(notePath(state), bytes, secretFileMode));
}

export function isCopy({ state, root }: Folders, place: SavedEnrollment | null): boolean {
  const noted = place !== null && isEphemeral(place.receipt.message) ? textOf(notePath(state)) : "";
  return noted !== "" && noted !== instanceOf(root);
}

/** What a copy says of itself. */
export function copyNotice(state: StateDir): Refusal & { readonly next: string } {
  return {
    code: "DISK_COPIED",
    message: "This disk is a copy: it has enrolled on another instance, whose key and name it still uses.",
    next: `write its group's token to ${state.tokenFile}. If this is the original machine, delete ${notePath(state)}`,
  };
}

function notePath({ folder }: StateDir): string {
  return join(folder, "instance");
}

function instanceOf(root: string | null): string {
  const ids = ["etc/machine-id", "var/lib/cloud/data/instance-id"].map((path) => textOf(join(root ?? "/", path)));
  return `${sha256Hex(ids.join())}\n`;
}
