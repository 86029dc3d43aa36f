/**
 * Measures how a publish looks at every machine of a large spanner, for a version that changes them all. The work comes
 * in slices, and check-ins wait for at most one of them.
 */
import { FleetTree } from "../../src/core/fleet-model/fleet-tree.ts";
import type { BoltId } from "../../src/core/kernel/id.ts";
import type { Sliced } from "../../src/core/kernel/slices.ts";
import { defaultPlan } from "../../src/core/policy/plan.ts";
import { LivePolicy } from "../../src/core/policy/live.ts";
import { machinesOf, machinesReport } from "../../src/core/rooms/policy/census.ts";
import { survey } from "../../src/core/rooms/policy/staging.ts";
import { policyContaining } from "../scenario/publish.ts";
import { rowOf } from "./answers.ts";
import { repeated, type Report } from "./figure.ts";
import { noEarlierRollouts } from "../../src/core/rooms/policy/canary-ranks.ts";

const rowsOfBolt = 5_000;

export function benchPreviews(report: Report, { envoys }: { envoys: number }): void {
  const bolts = repeated(Math.ceil(envoys / rowsOfBolt), (at) => {
    const fleet = FleetTree.of(repeated(rowsOfBolt, (number) => rowOf(at * rowsOfBolt + number, 1)));
    return { id: String(at) as BoltId, name: String(at), fleet };
  });
  const versionWith = (text: string): LivePolicy =>
    LivePolicy.restore({ version: 7, digest: "", row: null, bytes: policyContaining(text) });
  const live = versionWith("before");
  const { policy } = versionWith("after");
  function* machines(): Sliced<unknown> {
    const counted = yield* machinesOf({
      census: undefined,
      bolts,
      oldAgents: new Map(),
      ahead: { machines: [], versions: [] },
      policy: live,
      rollout: null,
    });
    return yield* machinesReport(counted, policy);
  }
  measure(report, "preview_machines", machines());
  const waves = survey(defaultPlan, policy, {
    base: live,
    bolts: bolts.map(({ fleet }) => ({
      isTaker: true,
      judgesByResource: true,
      parts: fleet.chunks.map(({ rows }) => rows),
    })),
    earlier: noEarlierRollouts,
    tooOld: new Set(),
    pauses: { isPaused: () => false },
    checkinMs: 300_000,
  });
  measure(report, "preview_waves", waves);
}

/** A slice counts with its processor time where that is less, as on a busy machine. */
function measure(report: Report, name: string, work: Sliced<unknown>): void {
  let allMs = 0;
  let longestMs = 0;
  for (let isDone = false; !isDone;) {
    const before = { cpu: process.cpuUsage(), atMs: performance.now() };
    isDone = work.next().done === true;
    const { user, system } = process.cpuUsage(before.cpu);
    const tookMs = Math.min(performance.now() - before.atMs, (user + system) / 1_000);
    allMs += tookMs;
    longestMs = Math.max(longestMs, tookMs);
  }
  report(`${name}_ms`, allMs, "ms");
  report(`${name}_slice_ms_max`, longestMs, "ms");
}
