/**
 * A place in which stored servers and agents find what they had when they were stored: their ports, their folder, the
 * name and id of their machine, and their time. So nothing that runs here depends on this machine or on today's date.
 */
import { execFileSync } from "node:child_process";
import { randomUUID } from "node:crypto";
import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { basename, join } from "node:path";

/** Stored tokens, invites and licenses expire, so the clock of the programs is set back to when they were valid. */
export const storedAtMs = Date.parse("2026-12-27T00:00:00Z");

/** Where programs find the folder of their workshop. */
export const seenFolder = "/media";

/** A folder and a network of its own, removed by `dispose`. Each is another boot of the machine. */
export class Workshop implements Disposable {
  readonly folder: string = mkdtempSync(join(tmpdir(), "vigo-released-"));
  readonly #namespace = basename(this.folder);
  readonly #clock: string;

  /** Its clock begins so long after the stores were begun. */
  constructor(laterMs = 0) {
    const clock = `const { now } = Date; Date.now = () => now() + ${storedAtMs + laterMs - Date.now()};`;
    this.#clock = `--import=data:text/javascript,${encodeURIComponent(clock)}`;
    writeFileSync(join(this.folder, "machine-id"), `${"5".repeat(32)}\n`);
    writeFileSync(join(this.folder, "boot-id"), `${randomUUID()}\n`);
    execFileSync("ip", ["netns", "add", this.#namespace]);
    const network = `link set lo up
      link add eth0 address 02:00:00:00:77:01 type veth peer name eth1
      link set eth0 up
      link set eth1 up
      addr add 10.99.0.1/24 dev eth0`;
    execFileSync("ip", ["-n", this.#namespace, "-batch", "-"], { input: network });
  }

  /** The arguments of `ip` that run a command here, as the same process. */
  entering(...command: readonly string[]): string[] {
    const enter = `echo stored > /proc/sys/kernel/hostname; mount --bind "$0/machine-id" /etc/machine-id
      mount --bind "$0/boot-id" /proc/sys/kernel/random/boot_id
      mount --bind "$0" ${seenFolder}; cd ${seenFolder}; exec "$@"`;
    const environment = [`PATH=${process.env["PATH"]}`, `HOME=${seenFolder}`, `NODE_OPTIONS=${this.#clock}`];
    const inside = ["unshare", "--uts", "sh", "-ec", enter, this.folder, "env", "-i", ...environment];
    return ["netns", "exec", this.#namespace, ...inside, ...command];
  }

  /** What a command prints; throws if it fails. */
  run(...command: readonly string[]): string {
    return execFileSync("ip", this.entering(...command), { encoding: "utf8", stdio: "pipe", maxBuffer: 1 << 26 });
  }

  [Symbol.dispose](): void {
    execFileSync("ip", ["netns", "delete", this.#namespace]);
    rmSync(this.folder, { recursive: true, force: true });
  }
}
