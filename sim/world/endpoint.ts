/** A machine as the simulated network sees it. */
import type { PeerLinks } from "../../src/adapters/checks/peer-links.ts";
import type { Driver } from "../../src/core/driver/driver.ts";
import type { BoltId } from "../../src/core/kernel/id.ts";

export interface Endpoint {
  readonly index: number;
  readonly id: BoltId;
  /** The genesis of its spanner; null without one. */
  genesis(): string | null;
  /** Whether a process runs here, paused or not. */
  isUp(): boolean;
  isPaused(): boolean;
  /** Changes with every start of the process, so that answers to an earlier one are dropped. */
  epoch(): number;
  /** Called before the running process sends an answer, because it may crash there. */
  beforeAnswer(): void;
  /** Tells the health checks of the running process about its streams. `nowMs` is its monotonic time. */
  noteLinks(note: (links: PeerLinks, nowMs: number) => void): void;
  /** Runs an action on the process: later while it is paused, never while it is down. */
  run(action: (driver: Driver) => void): void;
}
