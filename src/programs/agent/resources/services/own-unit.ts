/** The systemd unit of this process: stopping that unit stops the agent. */
import { readFileSync } from "node:fs";

/** Whether a unit with this control group is the agent's, under whatever alias. */
export function isOwnGroup(group: string): boolean {
  if (group === "" || group === "/") return false;
  return ownGroups().some((own) => own === group || own.startsWith(`${group}/`));
}

/** The unit's name, such as `vigo.service`; null for a process that was not started by a service. */
export function ownUnit(): string | null {
  const parts = ownGroups().flatMap((group) => group.split("/"));
  return parts.findLast((part) => part.endsWith(".service")) ?? null;
}

/**
 * The control groups of this process, such as `/system.slice/vigo.service`. With cgroup v1, systemd has one line of
 * several.
 */
function ownGroups(): readonly string[] {
  return textOfGroups()
    .split("\n")
    .flatMap((line) => /^(?:0:|\d+:name=systemd):(.*)$/u.exec(line)?.[1] ?? []);
}

function textOfGroups(): string {
  try {
    return readFileSync("/proc/self/cgroup", "utf8");
  } catch {
    return "";
  }
}
