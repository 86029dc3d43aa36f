/** A peer whose answers never come to an end is asked only so often. */
import { expect, test } from "vitest";
import { gossipLimits } from "../../../../../../src/core/rooms/spanner/gossip/state.ts";
import type { HarnessBolt } from "../../../../../support/harness-bolt.ts";
import type { Harness } from "../../../../../support/harness.ts";
import { settled } from "../../../../../support/harness-gossip.ts";
import type { PeerReply } from "../../../../../../src/core/protocol/peer.ts";

/** Has a bolt answer calls by their type. It falls silent in the end, so that a test without the bound fails too. */
function answering(harness: Harness, bolt: HarnessBolt, replies: Record<string, object>) {
  const asked: string[] = [];
  harness.responders.set(bolt.id, ({ request, end }) => {
    const reply = replies[request.type];
    if (reply !== undefined && asked.push(request.type) < 3_000)
      end({ ok: true, reply: { type: request.type, ...reply } as PeerReply });
  });
  return asked;
}

test("an exchange breaks off if the peer always has a further range of authors", () => {
  const { harness, first, second } = settled(2);
  const nothing = { rows: [], profiles: [], behind: [], ahead: [], missingProfiles: [], more: false };
  const asked = answering(harness, second, { reconcile: { ...nothing, after: null, upTo: first.id } });
  const differing = second.beacon({ number: 1_000, digest: "0".repeat(32) });
  second.crash();
  first.linked(second.id, true);
  first.receiveBeacon(differing);
  for (let turn = 0; turn < 1_000 && asked.length === 0; turn++) harness.run(10);
  harness.settle();
  expect(asked).toHaveLength(gossipLimits.exchangeSteps);
});

test("a removal goes ahead if a member never sends the rows that its heads refer to", () => {
  const { harness, first, second, last } = settled(3);
  harness.script.claim(last.name, ["withheld-*"]);
  const head = harness.script.claim(last.name, ["shown-*"]);
  const asked = answering(harness, second, { heads: { rows: [head], more: false }, fetch: { rows: [], more: false } });
  const answer = first.execute({ type: "remove", bolt: last.name, cut: null, recovery: null, dryRun: false });
  expect(answer.type).toBe("removed");
  expect(asked).toContain("fetch");
  expect(asked.length).toBeLessThan(20);
});
