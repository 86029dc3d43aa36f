/** Status and drift of an envoy by its runs. */
import { expect, test } from "vitest";
import { healthAfter, noHealth, statusOfRun, type Health, type Run } from "../../../../src/core/fleet-model/run.ts";
import { runOf } from "../../../support/durable-writes.ts";

const counts = (ok: number, changed: number, failed = 0, skipped = 0): Pick<Run, "counts"> => ({
  counts: { ok, changed, failed, skipped },
});

function after(...runs: readonly Partial<Run>[]): Health {
  return runs.reduce<Health>((health, run, at) => healthAfter(health, runOf(at + 1, run)), noHealth);
}

const drifts = (...runs: readonly Partial<Run>[]): readonly string[] =>
  runs.map((_, at) => after(...runs.slice(0, at + 1)).drift);

test("the status is that of the newest run", () => {
  expect(noHealth.status).toBe("no-data");
  const statuses = [
    counts(3, 0),
    counts(0, 2),
    counts(0, 0),
    counts(0, 0, 0, 4),
    counts(2, 0, 1, 1),
    counts(0, 1, 1),
    counts(0, 0, 1, 3),
    { ...counts(5, 0), error: "no such user" },
  ].map((run) => statusOfRun(runOf(1, run)));
  expect(statuses.slice(0, 4)).toEqual(["converged", "converged", "converged", "converged"]);
  expect(statuses.slice(4)).toEqual(["degraded", "degraded", "failed", "failed"]);
  expect(after(counts(0, 0, 1), counts(1, 0))).toMatchObject({ status: "converged", lastNumber: 2 });
});

test("three runs in a row that change something are divergence, and a quiet one ends it", () => {
  const quiet = counts(3, 0);
  const busy = counts(2, 1);
  expect(drifts(quiet, busy, busy, busy, busy)).toEqual(["none", "changed", "changed", "diverged", "diverged"]);
  expect(drifts(quiet, busy, busy, quiet, busy)).toEqual(["none", "changed", "changed", "none", "changed"]);
});

test("the first run of another catalog is no drift, and one that applied nothing says nothing of it", () => {
  const busy = counts(2, 1);
  const other = { ...busy, fingerprint: "cd".repeat(16) };
  expect(drifts(busy)).toEqual(["none"]);
  expect(drifts(busy, busy, other, other, other, other)).toEqual([
    "none",
    "changed",
    "none",
    "changed",
    "changed",
    "diverged",
  ]);
  const broken = { ...counts(0, 0), error: "the disk is full" };
  expect(drifts(busy, busy, busy, broken, busy)).toEqual(["none", "changed", "changed", "changed", "diverged"]);
});
