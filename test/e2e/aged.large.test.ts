/** Real servers with more rows than a join of 0.3.0 takes. Many canaries make up for fewer versions. */
import { expect, onTestFinished, test } from "vitest";
import { addVersions, untilServed } from "../../sim/real/bench/aging.ts";
import { writeTrialStacks } from "../../src/programs/trial/trial-policy.ts";
import { order, Pair, statusOf, until } from "../support/pair.ts";
import { startJoinedThread } from "../support/joined-code.ts";
import { longTest } from "../support/timeouts.ts";

test("a standby joins a server with 16 MiB of rows, shows its progress, and gets a whole copy", longTest, async () => {
  const pair = await Pair.prepare();
  const { fleet, primary, standby } = pair;
  await fleet.start("one", "two");
  await order(primary, `peer invite --recovery-out ${pair.recoveryFile}`);
  writeTrialStacks(primary.dataDir);
  await order(primary, "config publish --yes");
  const version = await addVersions([primary], { versions: 2_500, canaries: 200, startThread: startJoinedThread });
  await fleet.start("one");

  const joining = pair.join(standby, primary);
  await until("pages arrive", async () => ((await statusOf(standby)).joinProgress?.pages ?? 0) > 256);
  // However fast this machine is, the join has to last until the command reports on it.
  primary.signal("SIGSTOP");
  const pause = setTimeout(() => primary.signal("SIGCONT"), 3_000);
  onTestFinished(() => clearTimeout(pause));
  expect(await joining).toMatch(/^Received \d+ of \d+ pages of the member list\.$/mu);
  await untilServed(standby, version);
  await pair.copied();
  await order(primary, "peer check");
});
