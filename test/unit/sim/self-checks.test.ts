/** The self-checks of the rooms report planted disagreements, and those that they have found stay mended. */
import { expect, test } from "vitest";
import { shippedScenario } from "../../../sim/host/files.ts";
import { selfFindings } from "../../../sim/invariants/self-checks.ts";
import { playUntil } from "../../../sim/play/play.ts";
import type { SimProcess } from "../../../sim/world/process.ts";
import { Bolt } from "../../../src/core/bolt/bolt.ts";
import { required } from "../../../src/core/kernel/assert.ts";
import { settingNames } from "../../../src/core/kernel/stored-settings.ts";

const options = { seed: 1, inBytes: false, realCrypto: false, keepRecords: 0 };
const rollout = "found/rollouts/a-rollout-begins-while-its-canary-is-away.yaml";

function b1In(scenario: string, atS: number): Pick<SimProcess, "disk"> & { readonly bolt: Bolt } {
  const server = playUntil(shippedScenario(scenario), options, atS * 1_000_000).bolt("b1");
  return { bolt: required(server.bolt(), "the bolt is down"), disk: server.disk };
}

test("SM-9 I25 a finding names the room and what disagrees, and a check changes nothing", () => {
  const { bolt, disk } = b1In(rollout, 64.5);
  const image = bolt.image();
  expect(selfFindings(bolt, disk)).toEqual([]);
  expect(bolt.image()).toEqual(image);
  image.rooms.membership.relays++;
  image.rooms.rollouts.isActing = true;
  disk.overwrite([{ type: "setting", name: settingNames.licenseFullSince, value: "7" }]);
  expect(selfFindings(Bolt.restore(image), disk).map(([, text]) => text)).toEqual([
    "the room membership disagrees with a recount about relays; it has 1 in place of 0",
    "the room rollouts has work under way that nothing will end: isActing",
    "the room license disagrees with its disk about fullSinceMs; it has null in place of 7",
  ]);
});

test("SM-9 I25 after a failed write, the records still have to be those on disk", () => {
  const { bolt, disk } = b1In(rollout, 64.5);
  const image = bolt.image();
  const failed = Bolt.restore({ ...image, world: { ...image.world, storeFailed: "full" } });
  disk.overwrite([{ type: "forget", envoy: required([...bolt.ledger.heldEnvoys()][0], "no machine is served") }]);
  expect(selfFindings(failed, disk)[0]).toEqual(["I25", expect.stringContaining("its disk about records")]);
});

test("a rollout is on disk before any machine has its version", () => {
  const { bolt, disk } = b1In(rollout, 61);
  const stored: unknown = JSON.parse(disk.saved().settings.get(settingNames.rolloutProgress) ?? "null");
  expect(stored).toMatchObject({ of: bolt.image().rooms.rollouts.progress?.of, passed: 0 });
});

test("the token of another bolt is stored while the standby is awaited", () => {
  const { bolt, disk } = b1In("found/standby/a-token-comes-while-the-standby-is-awaited.yaml", 60);
  expect(bolt.image().world.copy?.sending?.stalledSinceMs).toBeTypeOf("number");
  expect(disk.saved().settings.get(settingNames.tokensOfOthers)).toContain("web1.b1.example.com");
});
