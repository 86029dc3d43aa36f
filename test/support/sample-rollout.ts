/** The status of a rollout that is halted in its second wave. */
import type { Hostname } from "../../src/core/pattern/hostname.ts";
import type { RolloutStatus, WaveStatus } from "../../src/core/protocol/rollouts.ts";

const atMs = (minutes: number): number => Date.UTC(2026, 2, 2, 0, minutes);
const none = { given: 0, applied: 0, healthy: 0, failed: 0, silent: 0, off: 0, failingBefore: 0 };

function wave(selects: WaveStatus["selects"], machines: number, more: Partial<WaveStatus> = {}): WaveStatus {
  return { selects, machines, bakeMs: 600_000, tolerated: 0, ...none, state: "not begun", passedMs: null, ...more };
}

const passed = { given: 2, applied: 2, healthy: 2, state: "passed", passedMs: atMs(21) } as const;
const halted = { given: 40, applied: 38, healthy: 30, failed: 2, off: 3, state: "halted" } as const;

export const haltedRollout: RolloutStatus = {
  version: 12,
  base: 11,
  state: "halted",
  wave: 2,
  waveCount: 3,
  checkinMs: 300_000,
  startedMs: atMs(1),
  halts: [
    {
      why: "failed",
      bolt: "west-1",
      wallMs: atMs(37),
      wave: 2,
      hostnames: ["web7.west.example.com", "web9.west.example.com"] as Hostname[],
      machines: 2,
      detail: 'service nginx: unknown directive "ssl_sesion_cache"\u001b[2J',
    },
  ],
  heldBy: [],
  unfitCanaries: [],
  row: null,
  comment: "new TLS settings",
  bolt: "east-1",
  waves: [
    wave({ type: "canaries", count: 1 }, 2, passed),
    wave({ type: "match", patterns: ["*.west.example.com"] }, 412, halted),
    wave({ type: "rest" }, 3_199),
  ],
  canaries: [],
  waitingFor: ["west-1"],
  leftOut: [],
  keeping: 3_571,
};
