/** Reads the mounts of the running machine, and changes them with the machine's own `mount` and `umount`. */
import { existsSync, readFileSync } from "node:fs";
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
/** The options that the kernel shows as they are written, for every file system. */
export const shownFlags = ["ro", "rw", "nosuid", "nodev", "noexec", "noatime", "nodiratime"];
const helperFolders = ["/sbin", "/sbin/fs.d", "/sbin/fs"];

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

/** One name for the types that the kernel may show for each other. */
export function familyOf(type: string): string {
  return type.replace(/(?<=^nfs)4$|(?<=^fuse)\..*/u, "").replace("smb3", "cifs");
}

/**
 * Whether a helper explains that the kernel shows another type. By mount(8), a program mount.TYPE does the mounting if
 * there is one, with any type that it likes. Those of NFS, SMB and FUSE are known to keep theirs.
 */
export function isByHelper({ type }: Mount, live: Mount): boolean {
  if ([live.type, "nfs", "cifs", "fuse"].includes(familyOf(type))) return false;
  const names = [type, type.replace(/\.[^.]*$/u, "")];
  return helperFolders.some((folder) => names.some((name) => existsSync(`${folder}/mount.${name}`)));
}

/** Makes the mount at the path as `to` says, from whatever it is now. Throws `Refused` (MOUNT_FAILED). */
export async function changeMount({ at, to }: Pick<MountChange, "at" | "to">, run: RunProgram): Promise<void> {
  const call = async (words: [string, ...string[]], next = "dmesg | tail"): Promise<void> => {
    requireSuccess(await run(words, { timeoutS, isChange: true }), "MOUNT_FAILED", `${words[0]} failed`, at, next);
  };
  const mount = ({ type, device }: Mount, options: readonly string[], ...more: string[]): Promise<void> =>
    call(["mount", ...more, "-t", type, "-o", options.join(","), "--source", device, "--target", at]);
  const before = mountAt(at);
  if (to === null) return before === null ? undefined : call(["umount", "--", at], `fuser -vm ${quoted(at)}`);
  // With `nofail`, mount would report success for a device that is missing.
  const given = to.options.filter((option) => option !== "nofail" && option !== "defaults");
  if (before === null) await mount(to, ["defaults", ...given]);
  else if (!isByHelper(to, before)) return mount(to, ["remount", ...unrestricted, ...given]);
  // A helper may drop flags, and that of GlusterFS cannot remount, so the kernel gets the flags directly.
  const live = mountAt(at);
  if (live === null || !isByHelper(to, live)) return;
  const flags = given.filter((option) => shownFlags.includes(option));
  if (before === null && flags.every((flag) => live.options.includes(flag))) return;
  const others = before === null ? live.options.filter((option) => shownFlags.includes(option)) : unrestricted;
  await mount(live, ["remount", ...others, ...flags], "--internal-only");
}

/** Systemd makes a unit of each entry of fstab, and would go on acting by the old ones. */
export async function announceFstab(ctx: { readonly run: RunProgram; readonly hasSystemd: boolean }): Promise<void> {
  if (ctx.hasSystemd) await ctx.run(["systemctl", "daemon-reload"], { timeoutS, isChange: true });
}
