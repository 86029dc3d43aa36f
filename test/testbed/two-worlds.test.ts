/** Shipped scenarios, in the simulator and on real servers and agents. */
import { execFile } from "node:child_process";
import { join } from "node:path";
import { expect, test } from "vitest";
import { shippedFolder } from "../../sim/host/files.ts";
import type { RunReport } from "../../sim/report/verdict-text.ts";
import { longTest } from "../support/timeouts.ts";
import { programs } from "../support/run-program.ts";

/** The longest first, since each waits for its own timers most of the time. */
const scenarios = {
  "fleet/failing-resource": "loopback",
  "fleet/reassign": "loopback",
  "standby/disk-lost": "loopback",
  "policy/rolled-back": "loopback",
  "roster/crossed-removals": "netns",
  "fleet/clock-back": "loopback",
  "gossip/full-disk-seen-by-others": "loopback",
  "gossip/paused-process": "loopback",
  "admission/split-brain-during-join": "netns",
  "admission/token-race-across-a-split": "netns",
  "roster/recovery-key": "loopback",
  "admission/minter-from-old-backup": "loopback",
  "stacks/files-in-both-worlds": "loopback",
};

test("some shipped scenarios pass in both worlds, and end alike", longTest, async () => {
  const files = Object.keys(scenarios).map((name) => join(shippedFolder(), `${name}.yaml`));
  const args = [programs.vigosim, "real", ...files, "--jobs", "6", "--grace", "2m", "-o", "json"];
  const [out, err] = await new Promise<string[]>((resolve) => {
    execFile(process.execPath, args, (_error, ...printed) => resolve(printed));
  });
  expect(err).toBe("");
  const { runs } = JSON.parse(out ?? "") as { runs: RunReport[] };
  expect(runs.filter(({ ok }) => !ok)).toEqual([]);
  expect(runs.map(({ on }) => on)).toEqual(Object.values(scenarios).flatMap((on) => [undefined, on]));
});
