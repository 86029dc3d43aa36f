/**
 * The `sysctl` resource: a value in the running kernel, and a file of its own in /etc/sysctl.d for the next start. The
 * kernel comes first, so a value that it refuses is never stored. In a root only the file is written, whatever is
 * mounted there: the kernel belongs to the whole machine. sysctl-order.ts keeps the order of the files.
 */
import { Refused } from "../../../../adapters/os/refused.ts";
import { escapeUnsafe } from "../../../../core/kernel/text.ts";
import { dottedKey, sysctlFolder, sysctlKey, sysctlPath } from "../../../../core/policy/kinds/system.ts";
import type { FileResource, SysctlResource } from "../../../../core/policy/resource.ts";
import type { CheckResult, ResourceContext } from "../context.ts";
import { checkDirectory } from "../files/directory.ts";
import { MissingFolder } from "../files/file-tree.ts";
import { checkAbsentFile, checkFile, writingOf } from "../files/file.ts";
import { newFileMode } from "../files/secret-mode.ts";
import { isWritable, liveValue, plainValue, setLiveValue, type KernelSetting } from "./kernel-setting.ts";
import { rivalOf } from "./sysctl-lines.ts";

const unrelated = { ensure: "present", owner: null, group: null, dependsOn: [], notify: [] } as const;

export async function checkSysctl(resource: SysctlResource, ctx: ResourceContext): Promise<CheckResult> {
  const { name, value = "", ensure } = resource;
  if (!sysctlKey.test(name) || (ensure === "present" && !/^[^\n\0]+$/u.test(value))) {
    const message = "A key is written as net.ipv4.ip_forward is, and its value is one line.";
    throw new Refused({ code: "SYSCTL_BAD", message, value: name });
  }
  const path = sysctlPath(resource);
  if (ensure === "absent") return checkAbsentFile(path, ctx);
  const key = dottedKey(name);
  const { before, remark: unset } = ctx.tree.root === null ? lookAtKernel(resource, key) : {};
  const remark =
    [unset, rivalOf({ key, value }, ctx.tree)].filter((part) => part !== undefined).join("; ") || undefined;
  // With a minus before the key, a failure to set it at the start of the machine is none.
  const line = `${resource.optional === true ? "-" : ""}${key} = ${value}`;
  const content = `# Kept by vigo (sysctl ${key}); changes made here are undone.\n${line}\n`;
  const stored = await checkStored({ kind: "file", path, content, mode: "0644", ...unrelated }, ctx);
  if (stored.type === "ok" && before === undefined)
    return remark === undefined ? stored : { type: "ok", remark: escapeUnsafe(remark) };
  const parts = [
    before && `${before.value} -> ${plainValue(value)}`,
    stored.type === "ok" ? undefined : `${value} stored in ${path}`,
    remark,
  ];
  const leaves = stored.type === "ok" ? [fileLeft(path, content)] : (stored.leaves ?? []);
  return {
    type: "differs",
    summary: escapeUnsafe(parts.filter((part) => part !== undefined).join("; ")),
    leaves,
    settingBefore: before,
    apply: async () => {
      if (before !== undefined) setLiveValue({ key, value });
      if (stored.type === "differs") await stored.apply();
    },
  };
}

/** `before`: what the kernel has, if that is to be changed. `remark`: why an optional setting is not made. */
function lookAtKernel(
  { value = "", optional }: SysctlResource,
  key: string,
): { before?: KernelSetting; remark?: string } {
  const live = liveValue(key);
  if (live === plainValue(value)) return {};
  if (live !== null && isWritable(key)) return { before: { key, value: live } };
  if (live !== null && process.geteuid?.() !== 0) {
    const message = "Only root changes settings of the kernel; run vigo as root.";
    throw new Refused({ code: "NEEDS_ROOT", message, value: key });
  }
  const why = live === null ? "the kernel has no such setting" : `it is ${live} and read-only here, as in a container`;
  if (optional === true) return { remark: `not set, since ${why}` };
  const advice = live === null ? "correct the key, load its module first" : "set it on the host";
  const message = `Nothing was changed, since ${why}; ${advice}, or say \`optional: true\`.`;
  throw new Refused({ code: live === null ? "SYSCTL_UNKNOWN" : "SYSCTL_READONLY", message, value: key });
}

/** The check of the file, with its folder where the machine has none yet. */
async function checkStored(file: FileResource, ctx: ResourceContext): Promise<CheckResult> {
  try {
    return await checkFile(file, ctx);
  } catch (caught) {
    if (!(caught instanceof MissingFolder)) throw caught;
    const folder = await checkDirectory({ kind: "directory", path: sysctlFolder, mode: null, ...unrelated }, ctx);
    if (folder.type === "ok") throw caught;
    const left = fileLeft(file.path, file.content);
    const apply = async (): Promise<void> => {
      await folder.apply();
      await writingOf(file, { content: left.bytes, rights: left.rights, diff: "" }, ctx).apply();
    };
    return { ...folder, leaves: [...(folder.leaves ?? []), left], apply };
  }
}

function fileLeft(path: string, content: string) {
  const rights = { mode: newFileMode, uid: null, gid: null };
  return { kind: "file", path, rights, bytes: Buffer.from(content) } as const;
}
