/** Tells one boot of this machine from another. */
import { readFileSync } from "node:fs";

/** Undefined on a system that has no such id. */
export function bootId(): string | undefined {
  try {
    return readFileSync("/proc/sys/kernel/random/boot_id", "utf8").trim();
  } catch {
    return undefined;
  }
}
