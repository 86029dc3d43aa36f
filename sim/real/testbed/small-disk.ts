/**
 * A small disk that can be filled: a tmpfs in a mount namespace of its own. A process holds the namespace while its
 * input is open, so no mount outlives the testbed.
 */
import { spawn, spawnSync, type ChildProcess } from "node:child_process";
import { once } from "node:events";
import { appendFileSync, rmSync } from "node:fs";
import { join } from "node:path";
import { Refused, systemCode } from "../../../src/adapters/os/refused.ts";
import type { Refusal } from "../../../src/core/kernel/refusal.ts";
import type { CommandLine } from "./programs.ts";

const mountAndHold = 'mount -t tmpfs -o size=32m,mode=0700 vigosim "$0" && echo mounted && read -r _';

const unavailable: Refusal = {
  code: "SMALL_DISK_UNAVAILABLE",
  message: "A full disk needs what is missing here: Linux, unshare and nsenter, or the right to mount.",
  next: "run it with sudo, or in a container with the capability SYS_ADMIN",
};

export function smallDiskRefusal(): Refusal | null {
  return spawnSync("unshare", ["--mount", "nsenter", "--version"]).status === 0 ? null : unavailable;
}

export class SmallDisk {
  /** The path at which the testbed, which is outside the namespace, reaches the content of the disk. */
  readonly path: string;
  isFull = false;
  readonly #holder: ChildProcess;

  private constructor(holder: ChildProcess, folder: string) {
    this.#holder = holder;
    this.path = join("/proc", String(holder.pid), "root", folder);
  }

  /** Mounts a disk. Programs that are started through `enter` find it at `folder`. */
  static async mount(folder: string): Promise<SmallDisk> {
    const holder = spawn("unshare", ["--mount", "sh", "-c", mountAndHold, folder], { detached: true });
    const [first] = (await Promise.race([once(holder.stdout, "data"), once(holder, "close")])) as unknown[];
    if (!Buffer.isBuffer(first)) throw new Refused(unavailable);
    return new SmallDisk(holder, folder);
  }

  enter([file, args]: CommandLine): CommandLine {
    return ["nsenter", [`--mount=/proc/${this.#holder.pid}/ns/mnt`, "--", file, ...args]];
  }

  /** Fills all the space that is free now. */
  fill(): void {
    this.isFull = true;
    const piece = Buffer.alloc(1_048_576, 1);
    try {
      for (;;) appendFileSync(join(this.path, "filler"), piece);
    } catch (caught) {
      if (systemCode(caught) !== "ENOSPC") throw caught;
    }
  }

  makeRoom(): void {
    this.isFull = false;
    rmSync(join(this.path, "filler"), { force: true });
  }

  close(): void {
    this.#holder.stdin?.end();
  }
}
