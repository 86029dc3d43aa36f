/** Plays one run of a sweep, as `vigosim run --set` would. */
import type { RunMode } from "../report/verdict-text.ts";
import { overridden } from "../scenario/overrides.ts";
import { measured, unmeasured, type Measured } from "../sweep/shard.ts";
import { playOrder } from "./play-order.ts";

export interface SweepOrder {
  readonly file: string;
  /** That of the file, as plain data. */
  readonly content: object;
  readonly set: readonly string[];
  readonly seed: number;
  readonly mode: RunMode;
}

export function playSweepOrder({ file, content, set, seed, mode }: SweepOrder): Measured {
  const loaded = overridden(content, file, set);
  if ("code" in loaded) return unmeasured(`a folder of stacks that has changed during the sweep: ${loaded.message}`);
  try {
    const order = { file: 0, seed, traceTo: null, timeline: "never" } as const;
    return measured(playOrder([{ file, scenario: loaded.scenario }], order, mode).report);
  } catch (caught) {
    // An exception is a finding like any other: a shard that ended here could never be resumed.
    return unmeasured(`exception: ${String(caught instanceof Error ? (caught.cause ?? caught) : caught)}`);
  }
}
