/** Reads the mounts of the running machine, and changes them with the machine's own `mount` and `umount`. */
import { readFileSync } from "node:fs";
import { quoted } from "../../../../core/kernel/text.ts";
import { requireSuccess } from "../commands/program-result.ts";
import type { RunProgram } from "../commands/program.ts";

export interface Mount {
  readonly device: string;
  readonly type: string;
  readonly options: readonly string[];
}

/** Null stands for "nothing is mounted there". With a mount on both sides, only the options change. */
export interface MountChange {
  readonly at: string;
  readonly from: Mount | null;
  readonly to: Mount | null;
}

const timeoutS = 120;
/** What a mount has unless its options say otherwise. A remount has to say it, to end the opposite. */
const unrestricted = ["rw", "suid", "dev", "exec"];

/** Both fstab and the kernel write blanks and backslashes in a field as octal numbers. */
export function unescaped(field: string): string {
  return field.replaceAll(/\\([0-3][0-7]{2})/gu, (_whole, octal: string) =>
    String.fromCodePoint(Number.parseInt(octal, 8)),
  );
}

/** A comma within quotes belongs to its option. */
export function optionsIn(field: string): readonly string[] {
  return field.match(/(?:[^,"]|"[^"]*")+/gu) ?? [];
}

/** The topmost mount at a path without links. The path itself is not touched, since a server may not answer. */
export function mountAt(path: string): Mount | null {
  for (const line of readFileSync("/proc/self/mountinfo", "utf8").split("\n").toReversed()) {
    const fields = line.split(" ");
    if (unescaped(fields[4] ?? "") !== path) continue;
    const [type = "", device = "", ofSystem = ""] = fields.slice(fields.indexOf("-") + 1);
    const further = optionsIn(ofSystem).filter((option) => option !== "rw" && option !== "ro");
    return { device: unescaped(device), type, options: [...optionsIn(fields[5] ?? ""), ...further] };
  }
  return null;
}

export function isBind({ options }: Mount): boolean {
  return options.includes("bind") || options.includes("rbind");
}

/** Makes the mount at the path as `to` says, from whatever it is now. Throws `Refused` (MOUNT_FAILED). */
export async function changeMount({ at, to }: Pick<MountChange, "at" | "to">, run: RunProgram): Promise<void> {
  const isMounted = mountAt(at) !== null;
  if (to === null && !isMounted) return;
  // With `nofail`, mount would report success for a device that is missing.
  const given = to?.options.filter((option) => option !== "nofail" && option !== "defaults") ?? [];
  const options = isMounted ? ["remount", ...unrestricted, ...given] : ["defaults", ...given];
  const words: [string, ...string[]] =
    to === null
      ? ["umount", "--", at]
      : ["mount", "-t", to.type, "-o", options.join(","), "--source", to.device, "--target", at];
  const next = to === null ? `fuser -vm ${quoted(at)}` : "dmesg | tail";
  requireSuccess(await run(words, { timeoutS, isChange: true }), "MOUNT_FAILED", `${words[0]} failed`, at, next);
}

/** Systemd makes a unit of each entry of fstab, and would go on acting by the old ones. */
export async function announceFstab(ctx: { readonly run: RunProgram; readonly hasSystemd: boolean }): Promise<void> {
  if (ctx.hasSystemd) await ctx.run(["systemctl", "daemon-reload"], { timeoutS, isChange: true });
}
