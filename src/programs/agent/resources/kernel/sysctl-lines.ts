/** Reads the lines that others have stored for settings of the kernel, in the files that sysctl.d(5) and sysctl(8) name. */
import { basename } from "node:path/posix";
import { compareText } from "../../../../core/kernel/collections.ts";
import { dottedKey, sysctlFolder, sysctlPath, sysctlPrefix } from "../../../../core/policy/kinds/system.ts";
import type { Tree } from "../context.ts";
import { rivalText, settingsText } from "../files/settings-text.ts";
import { plainValue, type KernelSetting } from "./kernel-setting.ts";
import { unlessRefused } from "../../../../adapters/os/refused.ts";

/** A file hides those of the same name in the folders after its own. */
const folders = [sysctlFolder, "/run/sysctl.d", "/usr/local/lib/sysctl.d", "/usr/lib/sysctl.d", "/lib/sysctl.d"];
/** `sysctl --system` reads it last. Systemd reads it only through a link in one of the folders. */
const lastFile = "/etc/sysctl.conf";

interface StoredSetting extends KernelSetting {
  readonly path: string;
  readonly line: number;
}

/** The warning of a line that is loaded after the policy's file, and has another value. */
export function rivalOf({ key, value }: KernelSetting, tree: Tree): string | undefined {
  const own = basename(sysctlPath({ name: key }));
  const warnings = [filesNamed((name) => name > own, tree), [lastFile]].flatMap((paths) => {
    const last = paths.flatMap((path) => settingsIn(path, tree)).findLast((one) => one.key === key);
    if (last === undefined || last.value === plainValue(value)) return [];
    const when = last.path === lastFile ? "when `sysctl --system` runs" : "at boot";
    return [`line ${last.line} of ${last.path} sets another value, ${rivalText} ${when}; remove that line`];
  });
  return warnings.join("; ") || undefined;
}

/** The values that systemd has read when it comes to the policy's files, by their keys. */
export function earlierValues(tree: Tree): ReadonlyMap<string, string> {
  const settings = filesNamed((name) => name < sysctlPrefix, tree).flatMap((path) => settingsIn(path, tree));
  return new Map(settings.map(({ key, value }) => [key, value]));
}

export function settingsIn(path: string, tree: Tree): readonly StoredSetting[] {
  return settingsText(path, tree)
    .split("\n")
    .flatMap((text, at) => {
      const [, key, value = ""] = /^\s*-?\/?([^\s#;=]+)\s*=(.*)/u.exec(text) ?? [];
      return key === undefined ? [] : [{ key: dottedKey(key), value: plainValue(value), path, line: at + 1 }];
    });
}

/** The files of others, in the order in which they are loaded. */
function filesNamed(wants: (name: string) => boolean, tree: Tree): readonly string[] {
  const isWanted = (name: string): boolean =>
    /^[^.].*\.conf$/u.test(name) && !name.startsWith(sysctlPrefix) && wants(name);
  const paths = new Map<string, string>();
  for (const folder of folders.toReversed())
    for (const [name] of unlessRefused(() => tree.list(folder, isWanted)) ?? []) paths.set(name, `${folder}/${name}`);
  return [...paths].sort(([one], [other]) => compareText(one, other)).map(([, path]) => path);
}
