/** Envoys that count towards the limit of a bolt. */
import { expect, test } from "vitest";
import type { AgentReply } from "../../../../../../src/core/fleet-model/agent.ts";
import { firstPlacement, handedTo } from "../../../../../../src/core/fleet-model/placement.ts";
import { envoysLimits } from "../../../../../../src/core/rooms/fleet/envoys/state.ts";
import { checkIn, checkInOf, hostOf, boltAfterHandOvers } from "../../../../../support/harness-agents.ts";
import type { HarnessBolt } from "../../../../../support/harness-bolt.ts";
import { Harness } from "../../../../../support/harness.ts";
import { envoyOf } from "../../../../../support/toy-signatures.ts";

test("PL-23 T24 envoys that are gone take no room from those that come; those that are here do", () => {
  const harness = new Harness("north", "west");
  const [north, west] = harness.boot(["north", "west"]) as [HarnessBolt, HarnessBolt];
  harness.link();
  const room = (): readonly number[] => [north.machine.ledger.present(), north.machine.ledger.size()];
  const move = (from: HarnessBolt, to: HarnessBolt): void =>
    void from.execute({ type: "reassign", envoy: hostOf("web"), from: from.name, to: to.name, dryRun: false });
  checkIn(north, "web");
  move(north, west);
  expect(room()).toEqual([1, 1]);
  checkIn(west, "web", { held: handedTo(firstPlacement(north.id), west.id) });
  harness.run(60_000);
  expect(room()).toEqual([0, 1]);
  move(west, north);
  expect(room()).toEqual([1, 1]);
  north.execute({ type: "take-out", envoy: hostOf("web"), kind: "remove", dryRun: false });
  expect(room()).toEqual([0, 1]);
});

test("PL-101 while the record of an envoy is being written, it is told to come back and no second one is", () => {
  const harness = new Harness("north");
  const north = harness.bolt("north");
  const replies: AgentReply[] = [];
  north.disk.slowUs = 1_000_000;
  for (let asked = 0; asked < 2; asked++)
    north.sendAsAgent(envoyOf("web"), checkInOf(north, "web"), (reply) => replies.push(reply));
  expect(replies).toMatchObject([{ type: "wait", refusal: { code: "BUSY" } }]);
  harness.run(5_000);
  expect(replies).toMatchObject([{ type: "wait" }, { type: "same" }]);
});

test("PL-5 an agent whose removal is being written is not served meanwhile, and no second record is written", () => {
  const harness = new Harness("north");
  const north = harness.bolt("north");
  const replies: AgentReply[] = [];
  const ask = (): void => north.sendAsAgent(envoyOf("web"), checkInOf(north, "web"), (reply) => replies.push(reply));
  checkIn(north, "web");
  north.disk.slowUs = 1_000_000;
  north.ask({ type: "take-out", envoy: hostOf("web"), kind: "remove", dryRun: false });
  ask();
  expect(replies).toMatchObject([{ type: "wait", refusal: { code: "BUSY" } }]);
  expect(north.machine.image().rooms.envoys.writing).toMatchObject([{ state: { type: "removed" } }]);
  harness.run(5_000);
  ask();
  expect(replies[1]).toMatchObject({ type: "refused", refusal: { code: "ENVOY_REMOVED" } });
});

test("T24 while a disk keeps too many waiting, who is served is served on and others come back", () => {
  const targets = Array.from({ length: 41 }, (_, at) => `bolt${at}`);
  const { harness, bolt } = boltAfterHandOvers(targets.length * envoysLimits.arrivals, targets);
  const asking = (name: string): readonly AgentReply[] => {
    const replies: AgentReply[] = [];
    bolt.sendAsAgent(envoyOf(name), checkInOf(bolt, name), (reply) => replies.push(reply));
    return replies;
  };
  checkIn(bolt, "served");
  bolt.disk.slowUs = 3_600_000_000;
  const early = asking("early");
  // All have arrived, and their records are to be stored.
  harness.run(31_000);
  expect(bolt.machine.image().rooms.envoys.writing.length).toBeGreaterThan(envoysLimits.writing);
  expect(asking("late")).toMatchObject([{ type: "wait", refusal: { code: "BUSY" } }]);
  expect(asking("served")).toMatchObject([{ type: "same" }]);
  expect(early).toMatchObject([]);
});
