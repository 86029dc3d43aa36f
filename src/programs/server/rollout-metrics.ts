/** The Prometheus gauges of a rollout. All are 0 while none is under way. */
import { Gauge, type Registry } from "@prometheus-io/client";
import type { RolloutBriefJson } from "../../adapters/status/rollout-json.ts";
import { isHaltedForSilence } from "../../adapters/status/rollout-text.ts";

export function addRolloutGauges(registers: Registry[], read: () => RolloutBriefJson | undefined): void {
  const add = (name: string, help: string, of: (rollout: RolloutBriefJson) => number): void => {
    new Gauge({
      name,
      help: `${help}; 0 without a rollout.`,
      registers,
      collect() {
        const rollout = read();
        this.set(rollout === undefined ? 0 : of(rollout));
      },
    });
  };
  add("vigo_rollout_version", "The version that is being rolled out", ({ version }) => version);
  add("vigo_rollout_halted", "1 while the rollout is halted", ({ state }) => Number(state === "halted"));
  add("vigo_rollout_halted_for_silence", "1 while only silent machines halt it, which may end by itself", (rollout) =>
    Number(isHaltedForSilence(rollout)),
  );
  add("vigo_rollout_paused", "1 while it is paused, which needs no order", ({ pause }) => Number(pause !== undefined));
  add("vigo_rollout_wave", "The first wave that has not passed, from 1", ({ wave }) => wave);
  add("vigo_rollout_waves", "The number of its waves", ({ waveCount }) => waveCount);
  add("vigo_rollout_started_seconds", "When it began, in Unix time", ({ startedMs }) => startedMs / 1_000);
}
