/** What a bolt multicasts when its peers may not know where it is, and what they make of that. */
import { expect, test } from "vitest";
import { required } from "../../../../../../src/core/kernel/assert.ts";
import type { AddressHint } from "../../../../../../src/core/protocol/peer.ts";
import type { HarnessBolt } from "../../../../../support/harness-bolt.ts";
import { settled } from "../../../../../support/harness-gossip.ts";

const multicastBy = (bolt: HarnessBolt): string[] => [
  ...new Set(bolt.sent.flatMap(({ type, to }) => (to === null ? type : []))),
];

const dialled = (by: HarnessBolt, peer: HarnessBolt): readonly string[] =>
  required(
    by.machine.keyring().peers.find(({ bolt }) => bolt === peer.id),
    "it is no peer",
  ).grpc;

/** A hint under the bolt's newest beacon, but `later` incarnations on. */
function hintOf(bolt: HarnessBolt, later: number, address: string): { type: "hint"; hint: AddressHint } {
  const { genesis, author, incarnation, number } = bolt.beacon().message;
  return { type: "hint", hint: { genesis, author, incarnation: incarnation + later, number, addresses: [address] } };
}

test("GS-25 GS-122 T26 a bolt without streams multicasts beacons and hints, and no profile", () => {
  const { harness, first, last } = settled(2);
  harness.setLink(first, last, false);
  harness.run(10_000);
  expect(multicastBy(first)).toEqual(["beacon", "hint"]);
});

test("GS-122 a hint goes before the known addresses, and a replayed one does not displace it", () => {
  const { first, last } = settled(2);
  const known = dialled(first, last);
  first.receive(hintOf(last, 2, "new:1530"));
  first.receive(hintOf(last, 1, "former:1530"));
  expect(dialled(first, last)).toEqual(["new:1530", ...known]);
});

test("GS-122 T16 a hint that is older than the author's last beacon is ignored", () => {
  const { harness, first, last } = settled(2);
  const known = dialled(first, last);
  const old = hintOf(last, 1, "former:1530");
  last.restart();
  harness.run(3_000);
  first.receive(old);
  expect(dialled(first, last)).toEqual(known);
});

test("GS-122 a hint ends when a profile of its incarnation or a later one has come", () => {
  const { harness, first, last } = settled(2);
  const known = dialled(first, last);
  last.config = { ...last.config, addresses: { grpc: ["new:1530"], api: [] } };
  last.restart();
  harness.run(10);
  first.receive(hintOf(last, 0, "new:1530"));
  expect(dialled(first, last)).toEqual(["new:1530", ...known]);
  last.config = { ...last.config, addresses: { grpc: ["newer:1530"], api: [] } };
  last.restart();
  harness.link();
  harness.run(3_000);
  expect(dialled(first, last)).toEqual(["newer:1530"]);
});
