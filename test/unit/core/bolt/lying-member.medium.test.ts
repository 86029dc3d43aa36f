/** A member with a valid key that says, asks and answers anything that the wire can say. */
import { expect, test } from "vitest";
import { loadScenario } from "../../../../sim/scenario/load.ts";
import { playUntil, standInSalt } from "../../../../sim/play/play.ts";
import { Random } from "../../../../src/core/kernel/random.ts";
import { createStandInSignatures } from "../../../../src/adapters/crypto/stand-in.ts";
import type { AdminRequest } from "../../../../src/core/protocol/admin.ts";
import { fanOut, listOrder } from "../../../support/sim-fleet.ts";
import { TargetBolt, ByzantinePeer, RecordedMessages } from "../../../support/byzantine-peer.ts";

const scenario = `
name: a spanner at work
bolts: {count: 3, checkin: 5s, tier1: 2s, tier2: 10s}
steps:
  - {at: 0s, do: found, on: b1}
  - {at: 5s, do: admit, bolts: [b2, b3], by: b1}
  - {at: 20s, do: publish, on: b1, says: first}
  - {at: 30s, do: enroll, on: b1, envoys: 9, hostname: "web{n}.b1.example.com"}
  - {at: 60s, do: publish, on: b2, says: second}
  - {at: 70s, do: reassign, on: b2, envoy: web2.b1.example.com, from: b1, to: b3}
  - {at: 90s, do: drain, on: b2, bolt: b1}
`;

/** Questions of operators for which a bolt asks all others. */
const queries: readonly AdminRequest[] = [
  { type: "all-views" },
  { type: "verify" },
  { type: "config-status" },
  listOrder(),
  { type: "envoy-show", envoy: "web1.b1.example.com", readPreference: fanOut },
  { type: "where", envoy: "web3.b1.example.com" },
  { type: "rebalance", request: { type: "rebalance-status" } },
];

test.each([1, 2])("BO-13 T13 whatever a member says, asks and answers, no bolt breaks; seed %i", (seed) => {
  const loaded = loadScenario(scenario, "story.yaml");
  if (!loaded.ok) throw new Error(JSON.stringify(loaded.problems));
  const recorded = new RecordedMessages();
  const options = { seed, inBytes: false, realCrypto: false, keepRecords: 0, recorderOf: () => recorded.observer };
  const run = playUntil(loaded.scenario, options, 120_000_000);
  const { world } = run;
  for (const query of queries) world.ask(run.bolt("b2"), query, () => undefined);
  world.run(125_000_000);
  const random = new Random({ seed, counter: 0 });
  const peer = new ByzantinePeer(random, recorded.frames);
  const target = new TargetBolt(run.bolt("b1"), createStandInSignatures(standInSalt), peer);
  const member = run.bolt("b3").id;
  for (const other of ["b2", "b3"]) target.driver.onLink(run.bolt(other).id, true, "");
  const orders = [...recorded.orders, ...queries];
  let answers = 0;
  for (let round = 0; round < 1_000; round++) {
    const say = peer.forge("notification");
    if (say !== null) target.receive(member, say);
    const ask = peer.forge("request");
    if (ask !== null) target.receiveRequest(member, ask);
    const order = orders[random.below(orders.length)];
    if (order !== undefined && round % 5 === 0) target.ask(order, () => answers++);
    target.advance(random.below(300));
  }
  target.advance(60_000);
  expect(target.answered).toBeGreaterThan(100);
  expect(answers).toBe(200);
});
