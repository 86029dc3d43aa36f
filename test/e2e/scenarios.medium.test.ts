/** Every scenario that ships, but the largest. */
import { expect, test } from "vitest";
import { runsOf, vigosim } from "../support/run-vigosim.ts";
import { expectPassed, usualScenarios } from "../support/shipped-scenarios.ts";
import { longTest } from "../support/timeouts.ts";

/** These are played twice. All would take minutes more, and find what differs between processes no sooner. */
const everyEighth = usualScenarios.filter((_, at) => at % 8 === 0);

test(
  "SM-1 SM-2 every scenario passes, and equally in two processes that differ in everything else",
  // It computes for several minutes, and shares the cores with all other slow tests.
  { timeout: 3 * longTest.timeout },
  async () => {
    const [one, two] = await Promise.all([
      vigosim(["run", ...usualScenarios, "--jobs", "2", "-o", "json"], ["--random-seed=1", "--hash-seed=1"], {
        TZ: "UTC",
        LC_ALL: "C",
      }),
      vigosim(["run", ...everyEighth, "-o", "json"], ["--random-seed=987654", "--hash-seed=4711"], {
        TZ: "Asia/Kathmandu",
        LC_ALL: "tr_TR.UTF-8",
        LANG: "tr_TR.UTF-8",
      }),
    ]);
    const first = runsOf(one);
    const second = runsOf(two);
    const slowest = first.toSorted((a, b) => b.wall_ms - a.wall_ms).slice(0, 10);
    console.info(slowest.map(({ wall_ms, file }) => `slow: ${Math.round(wall_ms / 1_000)} s  ${file}`).join("\n"));
    expectPassed(first);
    expect(first).toHaveLength(usualScenarios.length);
    expect(second.length).toBeGreaterThanOrEqual(40);
    const told = new Map(first.map(({ file, fingerprint }) => [file, fingerprint]));
    const odd = second.find(({ file, fingerprint }) => told.get(file) !== fingerprint);
    const where = odd === undefined ? "" : (await vigosim(["compare", odd.file])).stdout;
    expect(
      second.map(({ fingerprint }) => fingerprint),
      where,
    ).toEqual(second.map(({ file }) => told.get(file)));
    expect(one.code).toBe(0);
    expect(two.code).toBe(0);
    expect(one.stderr).not.toMatch(/warning/iu);
    for (const run of first) {
      const { scenario, seed, ok, violations, events, simulated_ms, wall_ms, fingerprint } = run;
      expect(typeof scenario).toBe("string");
      expect(typeof seed).toBe("number");
      expect(typeof ok).toBe("boolean");
      expect(Array.isArray(violations)).toBe(true);
      expect(typeof events).toBe("number");
      expect(typeof simulated_ms).toBe("number");
      expect(typeof wall_ms).toBe("number");
      expect(fingerprint).toMatch(/^[0-9a-f]{16}$/u);
    }
  },
);
