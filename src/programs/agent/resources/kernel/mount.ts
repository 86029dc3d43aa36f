/**
 * The `mount` resource: an entry of /etc/fstab, and the mount in the running machine. The machine comes first, so an
 * entry that cannot be mounted is never stored, where it would stop the next start. Nothing is mounted over files or
 * over another file system, and nothing is unmounted by force. In a root only /etc/fstab is written.
 */
import { existsSync, realpathSync, statSync } from "node:fs";
import { dirname } from "node:path/posix";
import { Refused } from "../../../../adapters/os/refused.ts";
import { escapeUnsafe, quoted } from "../../../../core/kernel/text.ts";
import { fstabPath, mountForms, settingOf } from "../../../../core/policy/kinds/mount.ts";
import type { MountResource } from "../../../../core/policy/resource.ts";
import { ok, type CheckResult, type ResourceContext } from "../context.ts";
import { checkDirectory } from "../files/directory.ts";
import { hasEntries } from "../files/entry.ts";
import { missingParents } from "../files/parent-folders.ts";
import { fstabEntry, isSameMount } from "./fstab.ts";
import { announceFstab, changeMount, isBind, mountAt, type Mount, type MountChange } from "./mounting.ts";

/** The options that the kernel shows as they are written, for every file system. */
const shownFlags = ["ro", "rw", "nosuid", "nodev", "noexec", "noatime", "nodiratime"];
const plainFolder = { ensure: "present", mode: null, owner: null, group: null, dependsOn: [], notify: [] } as const;

export async function checkMount(resource: MountResource, ctx: ResourceContext): Promise<CheckResult> {
  requireSound(resource);
  const path = ctx.tree.shown(resource.name);
  const { stored, store } = fstabEntry(path, ctx);
  if (stored === null && (resource.ensure === "absent" || resource.ifMissing === "skip")) return ok;
  const wanted = resource.ensure === "absent" ? null : wantedMount(resource, stored);
  const edit = store(wanted);
  const isLive = resource.now && ctx.tree.root === null;
  const change = isLive ? liveChange(path, stored, wanted) : undefined;
  const isMounted = ctx.tree.root === null && mountAt(path) !== null;
  const needsFolder = wanted !== null && !isMounted && path !== "/";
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
      if (ctx.tree.root === null) await announceFstab(ctx.run);
    },
  };
}

/** Variables that were filled in after the publish may have made the fields invalid. */
function requireSound({ name, device = "none", type = "none", options }: MountResource): void {
  const isSound = mountForms.device.test(device) && mountForms.type.test(type) && !/\p{Cc}/u.test(name);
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
function liveChange(at: string, stored: Mount | null, wanted: Mount | null): MountChange | undefined {
  const live = mountAt(at);
  // Systemd mounts and unmounts behind an automount by itself.
  if (live === null || live.type === "autofs") {
    if (wanted === null || live !== null || wanted.options.includes("noauto")) return undefined;
    return { at, from: null, to: wanted };
  }
  const meant = wanted ?? stored ?? live;
  if (!isOf(live, meant, at)) {
    const message = `${live.device} (${live.type}) is mounted there, and not ${meant.device}; unmount it, or say \`now: false\`.`;
    throw new Refused({ code: "MOUNT_CONFLICT", message, value: at, next: `findmnt ${quoted(at)}` });
  }
  if (wanted === null) return { at, from: stored, to: null };
  const hasFlags = wanted.options.every((option) => !shownFlags.includes(option) || live.options.includes(option));
  const isStored = stored !== null && isSameMount({ ...wanted, options: stored.options }, wanted);
  if (hasFlags && isStored) return undefined;
  const flags = live.options.filter((option) => shownFlags.includes(option));
  return { at, from: { ...wanted, options: isBind(wanted) ? ["bind", ...flags] : live.options }, to: wanted };
}

/** False only where the mount is certainly another one; a device has many names. */
function isOf(live: Mount, meant: Mount, at: string): boolean {
  if (isBind(meant)) {
    const [from, to] = [meant.device, at].map((path) => statSync(path, { throwIfNoEntry: false }));
    return from?.dev === to?.dev && from?.ino === to?.ino;
  }
  const family = (type: string): string => type.replace(/^(nfs|ext|fuse).*/u, "$1").replace("smb3", "cifs");
  if (meant.type !== "auto" && live.type !== "fuseblk" && family(meant.type) !== family(live.type)) return false;
  const [one, other] = [live, meant].map(({ device }) => identityOf(device));
  return one === null || other === null || one === other;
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

/** The folder to mount on. `mount` follows links, at every start too, so nobody but root may be able to place one. */
async function checkFolder(path: string, mountsNow: boolean, ctx: ResourceContext): Promise<CheckResult> {
  const folder = await checkDirectory({ kind: "directory", path, ...plainFolder }, ctx);
  const first = missingParents(path, ctx)[0] ?? path;
  ctx.tree.within(first, (at) => {
    const next = `namei -l ${quoted(path)}`;
    if (at.isExposed()) {
      const message =
        "Other users could put a link in the place of this folder; mount below folders that only root can write in.";
      throw new Refused({ code: "PATH_UNSAFE", message, value: path, next });
    }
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
