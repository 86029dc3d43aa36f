/**
 * The `mount` resource: an entry of /etc/fstab, and the mount in the running machine. The machine comes first, so an
 * entry that cannot be mounted is never stored, where it would stop the next start. Nothing is mounted over files or
 * over another file system, and nothing is unmounted by force. In a root only /etc/fstab is written.
 */
import { existsSync, readFileSync, realpathSync, statSync } from "node:fs";
import { basename, dirname } from "node:path/posix";
import { Refused } from "../../../../adapters/os/refused.ts";
import { escapeUnsafe, quoted } from "../../../../core/kernel/text.ts";
import { fstabPath, mountForms, settingOf } from "../../../../core/policy/kinds/mount.ts";
import { hasAllNames } from "../../../../core/policy/kinds/value.ts";
import type { MountResource } from "../../../../core/policy/resource.ts";
import { ok, type CheckResult, type ResourceContext } from "../context.ts";
import { checkDirectory } from "../files/directory.ts";
import { hasEntries } from "../files/entry.ts";
import { isOpen } from "../files/link-scope.ts";
import { missingParents } from "../files/parent-folders.ts";
import { fstabEntry, isSameMount } from "./fstab.ts";
import {
  announceFstab,
  changeMount,
  familyOf,
  isBind,
  isByHelper,
  mountAt,
  shownFlags,
  type Mount,
  type MountChange,
} from "./mounting.ts";

const restrictions = ["ro", "nosuid", "nodev", "noexec"];
const plainFolder = { ensure: "present", mode: null, owner: null, group: null, dependsOn: [], notify: [] } as const;

export async function checkMount(resource: MountResource, ctx: ResourceContext): Promise<CheckResult> {
  requireSound(resource);
  const path = resource.name;
  const { stored, store } = fstabEntry(path, ctx);
  if (stored === null && (resource.ensure === "absent" || resource.ifMissing === "skip")) return ok;
  const wanted = resource.ensure === "absent" ? null : wantedMount(resource, stored);
  const edit = store(wanted);
  const isLive = resource.now && ctx.tree.root === null;
  const live = ctx.tree.root === null ? mountAt(path) : null;
  const change = isLive ? liveChange(resource, live, stored, wanted) : undefined;
  const isNew = wanted !== null && (wanted.device !== stored?.device || wanted.type !== stored.type);
  if (isNew && live !== null) requireRootsAlone(path, ctx);
  if (isNew && isLive && live !== null) await requireSameDisk(path, live, wanted, ctx);
  if (wanted !== null && isBind(wanted) && (isNew || change?.from === null)) requireRootsAlone(wanted.device, ctx);
  const needsFolder = wanted !== null && live === null && path !== "/";
  const folder = needsFolder ? await checkFolder(path, change !== undefined, ctx) : ok;
  const steps = [folder, edit].filter((step) => step.type === "differs");
  if (steps.length === 0 && change === undefined) return ok;
  if (change !== undefined && process.geteuid?.() !== 0)
    throw new Refused({ code: "NEEDS_ROOT", message: "Only root changes mounts; run vigo as root.", value: path });
  const parts = [
    folder.type === "ok" ? undefined : folder.summary,
    change && changeText(change),
    edit.type === "ok" ? undefined : `${wanted === null ? "removed from" : "stored in"} ${fstabPath}`,
  ];
  return {
    type: "differs",
    summary: escapeUnsafe(parts.filter((part) => part !== undefined).join("; ")),
    // Other lines of the file may have passwords, so no difference of it is shown.
    preview:
      edit.type === "ok" || resource.device === undefined
        ? ""
        : escapeUnsafe(`${resource.device} ${path} ${resource.type} ${resource.options.join(",")}`),
    leaves: steps.flatMap(({ leaves = [] }) => leaves),
    mountChange: change,
    apply: async () => {
      if (folder.type === "differs") await folder.apply();
      if (change !== undefined) await changeMount(change, ctx.run);
      if (edit.type === "ok") return;
      // A mount may take minutes, in which others may have edited the file.
      const fresh = fstabEntry(path, ctx).store(wanted);
      if (fresh.type === "differs") await fresh.apply();
      if (ctx.tree.root === null) await announceFstab(ctx);
    },
  };
}

/** Variables that were filled in after the publish may have made the fields invalid. */
function requireSound({ name, device, type = "none", options, ensure }: MountResource): void {
  if (!hasAllNames.accepts(name) || (name === "/" && (device !== undefined || ensure === "absent")))
    throw new Refused({ code: "MOUNT_BAD", message: `On this machine ${hasAllNames.message}`, value: name });
  const isSound = mountForms.device.test(device ?? "none") && mountForms.type.test(type) && !/\p{Cc}/u.test(name);
  if (isSound && options.every((option) => mountForms.option.test(option))) return;
  const message = "The folder and the device are one line each, the type is one word, and each option is one item.";
  throw new Refused({ code: "MOUNT_BAD", message, value: name });
}

function wantedMount({ name, device, type = "auto", options }: MountResource, stored: Mount | null): Mount {
  if (device !== undefined) return { device, type, options };
  if (stored === null) {
    const message = `${fstabPath} has no entry for this folder; give its \`device\` and \`type\`, or say \`if_missing: skip\`.`;
    throw new Refused({ code: "MOUNT_UNKNOWN", message, value: name, next: "findmnt --fstab" });
  }
  const settings = new Set(options.map(settingOf));
  const kept = stored.options.filter((option) => options.includes(option) || !settings.has(settingOf(option)));
  return { ...stored, options: [...new Set([...kept, ...options])] };
}

/** Undefined if the running machine is as wanted. Throws `Refused` (MOUNT_CONFLICT) if another file system is there. */
function liveChange(
  resource: MountResource,
  live: Mount | null,
  stored: Mount | null,
  wanted: Mount | null,
): MountChange | undefined {
  const { name: at, options } = resource;
  // Systemd mounts and unmounts behind an automount by itself.
  if (live === null || live.type === "autofs") {
    if (wanted === null || live !== null || wanted.options.includes("noauto")) return undefined;
    return { at, from: null, to: wanted };
  }
  const meant = wanted ?? stored ?? live;
  if (!isOf(live, meant, stored, at)) throw otherMount(at, live, meant);
  if (wanted === null) return { at, from: stored, to: null };
  const has = (option: string): boolean => live.options.includes(option);
  const hasFlags = options.every((one) =>
    shownFlags.includes(one) ? has(one) : !(restrictions.includes(`no${one}`) && has(`no${one}`)),
  );
  const isStored = stored !== null && isSameMount({ ...wanted, options: stored.options }, wanted);
  if (hasFlags && isStored) return undefined;
  const flags = live.options.filter((option) => shownFlags.includes(option));
  // A restriction may have been set by hand or by the system. It ends only if the policy names it, or drops it from fstab.
  const decided = new Set(
    [...options, ...(resource.device === undefined ? [] : (stored?.options ?? []))].map(settingOf),
  );
  const kept = restrictions.filter((option) => has(option) && !decided.has(settingOf(option)));
  const from = { ...wanted, options: isBind(wanted) ? ["bind", ...flags] : live.options };
  return { at, from, to: { ...wanted, options: [...wanted.options, ...kept] } };
}

/**
 * A remount tries neither device nor type, so a new entry for a disk that is mounted has to be shown to name that disk.
 * Throws `Refused` (MOUNT_CONFLICT).
 */
async function requireSameDisk(at: string, live: Mount, wanted: Mount, ctx: ResourceContext): Promise<void> {
  const disk = live.device.startsWith("/dev/") ? identityOf(live.device) : null;
  if (disk === null || isBind(wanted)) return;
  const found = /^[A-Z]+=/u.test(wanted.device) ? await ctx.run(["findfs", wanted.device], { timeoutS: 60 }) : null;
  const device = found?.type === "exit" && found.code === 0 ? found.output.trim() : wanted.device;
  const backing = `/sys/block/${basename(disk)}/loop/backing_file`;
  const names = [disk, ...(existsSync(backing) ? [readFileSync(backing, "utf8").trimEnd()] : [])];
  // Btrfs may have several disks, and shows one of them.
  if (device.startsWith("/") && existsSync(device) && (live.type === "btrfs" || names.includes(realpathSync(device))))
    return;
  throw otherMount(at, live, wanted);
}

function otherMount(at: string, live: Mount, meant: Mount): Refused {
  const message = `${live.device} (${live.type}) is mounted there, and not ${meant.device} (${meant.type}); correct the policy, or unmount it.`;
  return new Refused({ code: "MOUNT_CONFLICT", message, value: at, next: `findmnt ${quoted(at)}` });
}

/** False only where the mount is certainly another one; a device has many names. */
function isOf(live: Mount, meant: Mount, stored: Mount | null, at: string): boolean {
  if (isBind(meant)) {
    const [from, to] = [meant.device, at].map((path) => statSync(path, { throwIfNoEntry: false }));
    return from?.dev === to?.dev && from?.ino === to?.ino;
  }
  const [one, other] = [live, meant].map(({ device }) => identityOf(device));
  const showsType = live.type === `fuse.${meant.type}` || familyOf(meant.type) === familyOf(live.type);
  if (showsType || meant.type === "auto" || live.type === "fuseblk")
    return one === null || other === null || one === other;
  // A helper chooses the device too, as efs shows as nfs4 from 127.0.0.1. So only fstab tells what was mounted there.
  return isByHelper(meant, live) && (stored === null || (stored.device === meant.device && stored.type === meant.type));
}

/** A share on a server, or a block device by its real name; null for anything else. */
function identityOf(device: string): string | null {
  if (/^\/\/|^[^/=]+:\//u.test(device)) return device.replace(/\/+$/u, "");
  const path = device.replace(
    /^((?:PART)?(?:UUID|LABEL))="?([^"]*)"?$/u,
    (_whole, by: string, name: string) => `/dev/disk/by-${by.toLowerCase()}/${name}`,
  );
  return path.startsWith("/dev/") && statSync(path, { throwIfNoEntry: false })?.isBlockDevice() === true
    ? realpathSync(path)
    : null;
}

/** `mount` follows links, at every start too, so nobody but root may be able to place one. Throws `Refused`. */
function requireRootsAlone(path: string, ctx: ResourceContext): void {
  if (path === "/") return;
  const first = missingParents(path, ctx)[0] ?? path;
  if (!ctx.tree.within(first, (at) => at.isExposed()) && !isOpen(ctx.tree.folderStatus(dirname(first)))) return;
  const message =
    "Other users could put a link in the place of this folder; use one below folders that only root can write in.";
  throw new Refused({ code: "PATH_UNSAFE", message, value: path, next: `namei -l ${quoted(path)}` });
}

/** The folder to mount on. */
async function checkFolder(path: string, mountsNow: boolean, ctx: ResourceContext): Promise<CheckResult> {
  const folder = await checkDirectory({ kind: "directory", path, ...plainFolder }, ctx);
  requireRootsAlone(path, ctx);
  const first = missingParents(path, ctx)[0] ?? path;
  ctx.tree.within(first, (at) => {
    const next = `namei -l ${quoted(path)}`;
    // The kernel lists a mount under its real path.
    if (ctx.tree.root === null && existsSync(dirname(first)) && realpathSync(dirname(first)) !== dirname(first))
      throw new Refused({
        code: "PATH_BAD",
        message: "The path leads through a link; name the real path.",
        value: path,
        next,
      });
    if (mountsNow && folder.type === "ok" && hasEntries(at)) {
      const message = "A mount would hide what is in this folder; move that away, or say `now: false`.";
      throw new Refused({ code: "FOLDER_NOT_EMPTY", message, value: path, next: `ls -A ${quoted(path)}` });
    }
  });
  return folder;
}

function changeText({ from, to }: MountChange): string {
  if (to === null) return "unmounted";
  return from === null ? `${to.device} mounted` : "remounted with its options";
}
