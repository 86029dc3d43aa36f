/** Splits the limit of open files between ports, so that clients cannot use up the server's own share. */
import { readFileSync } from "node:fs";

/** For database, recording, secrets, multicast and outgoing connections, with room to spare. */
const ownDescriptors = 64;

/** How many connections each port takes. */
export interface ConnectionShares {
  readonly grpc: number;
  readonly api: number;
}

/** The upper limits, whatever the system allows. */
const most: ConnectionShares = { grpc: 40_000, api: 2_000 };

/** Agents and peers get three quarters, operators one. `limits` is the text of /proc/self/limits. */
export function connectionShares(limits: string = ownLimits()): ConnectionShares {
  const [, soft] = /^Max open files\s+(\d+)/mu.exec(limits) ?? [];
  if (soft === undefined) return most;
  const free = Math.max(8, Number(soft) - ownDescriptors);
  const api = Math.min(most.api, Math.floor(free / 4));
  return { grpc: Math.min(most.grpc, free - api), api };
}

/** Empty on a system without this file. `loadText` would not do: it goes by a file's size, which in /proc is 0. */
function ownLimits(): string {
  try {
    return readFileSync("/proc/self/limits", "utf8");
  } catch {
    return "";
  }
}
