/**
 * Copies access control lists, extended attributes and SELinux labels to the file that replaces another (RS-31).
 * node:fs cannot do that, but GNU `cp` can. It gets open files instead of paths, so that nobody can redirect it.
 */
import { spawnSync } from "node:child_process";
import { closeSync, constants, existsSync, fchmodSync, fstatSync, openSync, unlinkSync } from "node:fs";
import { quoted } from "../../../../core/kernel/text.ts";
import { Refused, systemCode } from "../../../../adapters/os/refused.ts";
import { plainEnvironment } from "../commands/program.ts";

const descriptors = "/proc/self/fd";
/** The bits of a status that chmod sets. */
export const modeBits = 0o7777;
const timeoutMs = 10_000;

/**
 * Copies the attributes between two open files; the second gets the mode of the first as well. Nothing is copied where
 * the system has no `cp` that can. Throws `Refused` (ATTRIBUTES_LOST), naming `path`, when some cannot be copied.
 */
export function copyAttributes(from: number, to: number, path: string): void {
  if (process.platform !== "linux" || !existsSync(descriptors)) return;
  const options = ["--attributes-only", "--preserve=mode,xattr", "--"];
  const { status, stderr, error } = spawnSync("cp", [...options, `${descriptors}/3`, `${descriptors}/4`], {
    stdio: ["ignore", "ignore", "pipe", from, to],
    env: { ...plainEnvironment, LC_ALL: "C" },
    encoding: "utf8",
    timeout: timeoutMs,
  });
  if (status === 0 || systemCode(error) === "ENOENT") return;
  const why =
    error?.message ??
    stderr
      .trim()
      .replace(/^cp: /, "")
      .replace(/\n[^]*$/, "");
  if (/^(unrecognized|invalid|unknown) option/.test(why)) return;
  const message =
    "Its access control list or its extended attributes cannot be carried over to the new file, so the old one " +
    `stays: ${why}`;
  throw new Refused({ code: "ATTRIBUTES_LOST", message, value: path, next: `getfattr -d -m - ${quoted(path)}` });
}

/**
 * Returns an open file to copy the attributes of `old` from. `copyAttributes` copies the mode too, which could briefly
 * expose new content under the wider mode of the old file. So if `old` does not have `mode`, its attributes are first
 * put on an empty, unlinked file with that mode, made at the free path `temporary`. `old` is closed unless it is
 * returned.
 */
export function openModel(old: number, mode: number, temporary: string, path: string): number {
  if ((fstatSync(old).mode & modeBits) === mode) return old;
  try {
    const { O_RDWR, O_CREAT, O_EXCL, O_NOFOLLOW } = constants;
    const model = openSync(temporary, O_RDWR | O_CREAT | O_EXCL | O_NOFOLLOW, 0o600);
    try {
      unlinkSync(temporary);
      copyAttributes(old, model, path);
      fchmodSync(model, mode);
      return model;
    } catch (caught) {
      closeSync(model);
      throw caught;
    }
  } finally {
    closeSync(old);
  }
}
