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

/** Three of four for agents and peers, the fourth for operators; `limits` is text like that of /proc/self/limits. */
export function connectionShares(limits: string = ownLimits()): ConnectionShares {
  const [, soft] = /^Max open files\s+(\d+)/mu.exec(limits) ?? [];
  if (soft === undefined) return most;
  const free = Math.max(8, Number(soft) - ownDescriptors);
  const api = Math.min(most.api, Math.floor(free / 4));
  return { grpc: Math.min(most.grpc, free - api), api };
}

/** Empty where the system does not tell. Not by `loadText`, which goes by a file's size: in /proc that is 0. */
function ownLimits(): string {
  try {
    return readFileSync("/proc/self/limits", "utf8");
  } catch {
    return "";
  }
}
