/**
 * The servers and envoys of a random scenario, in their expected state. Requests may be refused and faults may undo
 * them, so this state only makes the next events likely to have an effect.
 */
import { required } from "../../src/core/kernel/assert.ts";

export interface Server {
  readonly name: string;
  /** A server is `out` before it joins, and `gone` once it was removed or has left. Then it gets no more faults. */
  phase: "out" | "member" | "gone";
  /** The start of its phase. */
  sinceMs: number;
  /** The end of the last fault of its machine. */
  busyUntilMs: number;
}

export class Actors {
  readonly servers: readonly Server[];
  /** A member that is never removed, so that operators can use it for the repairs at the end. */
  readonly anchor: Server;
  /** The bolt expected to serve each hostname. */
  readonly envoys = new Map<string, string>();

  /** For each bolt, the last time that its disk was lost or restored from a backup. */
  readonly diskLostMs = new Map<string, number>();

  /** The servers are b1, b2 and so on, unless `names` are given. */
  constructor(members: number, spares: number, anchor: number, names: readonly string[] = []) {
    this.servers = Array.from({ length: members + spares }, (_, at) => {
      return { name: names[at] ?? `b${at + 1}`, phase: at < members ? "member" : "out", sinceMs: 0, busyUntilMs: 0 };
    });
    this.anchor = required(this.servers[anchor], "the anchor is not one of the members");
  }

  members(): Server[] {
    return this.servers.filter(({ phase }) => phase === "member");
  }

  /** All members except one. */
  others(than: Server): Server[] {
    return this.members().filter((server) => server !== than);
  }

  /** Members whose machine has no fault now. */
  idle(nowMs: number): Server[] {
    return this.members().filter(({ busyUntilMs }) => busyUntilMs <= nowMs);
  }

  /** Members that may be stopped or removed, with enough others left. */
  removable(nowMs: number): Server[] {
    return this.members().length < 3 ? [] : this.idle(nowMs).filter((server) => server !== this.anchor);
  }
}
