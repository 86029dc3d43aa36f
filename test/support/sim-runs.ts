/** Runs that agents of a simulated spanner tell their bolts. */
import { expect } from "vitest";
import type { Verdict } from "../../sim/play/play.ts";
import { required } from "../../src/core/kernel/assert.ts";
import type { ResourceOutcome, Run } from "../../src/core/fleet-model/run.ts";
import type { Hostname } from "../../src/core/pattern/hostname.ts";

export function runOf(number: number, over: Partial<Run> = {}): Run {
  return {
    number,
    trigger: "interval",
    fingerprint: "ab".repeat(16),
    policyVersion: 1,
    tookMs: 40,
    startedMs: 1_800_000_000_000 + number * 1_000,
    counts: { ok: 5, changed: 1, failed: 0, skipped: 0 },
    outcomes: [{ id: "file:/etc/motd", result: "changed", detail: "content" }],
    error: null,
    ...over,
  };
}

/** A run in which these resources failed, and one that was skipped for them. */
export function failingRun(number: number, names: readonly string[], over: Partial<Run> = {}): Run {
  const outcomes: ResourceOutcome[] = names.map((id) => ({ id, result: "failed", detail: `${id} in run ${number}` }));
  const skipped: ResourceOutcome = { id: "service:web", result: "skipped", detail: "waits" };
  const counts = { ok: 5, changed: 0, failed: names.length, skipped: 1 };
  return runOf(number, { counts, outcomes: [...outcomes, skipped], ...over });
}

/** The agent tells a run to the bolt that serves it, and it is taken. */
export function report({ run: scenario }: Verdict, hostname: string, by: string, run: Run): void {
  const envoy = required(scenario.envoys.get(hostname), "an agent of that name");
  const held = required(envoy.saved, "it is placed").receipt.message.placement;
  const answers: string[] = [];
  scenario.bolt(by).run((driver) => {
    const carried = { type: "report", hostname: hostname as Hostname, held, run } as const;
    driver.onAgent(envoy.id, { message: carried }, (reply) => answers.push(reply.message.type));
  });
  scenario.world.run(scenario.world.loop.nowUs + 200_000);
  expect(answers).toEqual(["noted"]);
}
