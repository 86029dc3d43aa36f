/** Transitions of an envoy's record, one by one; the model test plays them all together. */
import { expect, test } from "vitest";
import {
  adoptedBy,
  firstPlacement,
  handedTo,
  type Placement,
} from "../../../../../../../src/core/fleet-model/placement.ts";
import type { EnvoyRecord, EnvoyState } from "../../../../../../../src/core/fleet-model/record.ts";
import type { SignedReceipt } from "../../../../../../../src/core/fleet-model/statement.ts";
import {
  enrolledRecord,
  decidePlacement,
  onOffer,
  removedRecord,
  type PresentedPlacement,
} from "../../../../../../../src/core/rooms/fleet/envoys/records/placement-transitions.ts";
import type { BoltId, EnvoyId, RowId } from "../../../../../../../src/core/kernel/id.ts";
import type { Hostname } from "../../../../../../../src/core/pattern/hostname.ts";
import { unsigned } from "../../../../../../support/verified.ts";

const genesis = "0".repeat(64) as RowId;
const envoy = "e".repeat(64) as EnvoyId;
const hostname = "web1.example.com" as Hostname;
const [east, west, north] = ["a", "b", "c"].map((digit) => digit.repeat(64)) as [BoltId, BoltId, BoltId];
const bytes = new Uint8Array(0);
const first = firstPlacement(east);

const receiptOf = (placement: Placement): SignedReceipt =>
  unsigned({ genesis, envoy, hostname, placement }, envoy, bytes);
const recordOf = (state: EnvoyState): EnvoyRecord => ({ envoy, hostname, placedBy: "route", token: null, state });
const presented = (held: Placement, more: Partial<PresentedPlacement> = {}): PresentedPlacement => ({
  envoy,
  hostname,
  held,
  receipt: null,
  adoptionRequest: null,
  ...more,
});
const at = (self: BoltId, fenced: readonly BoltId[] = []): Parameters<typeof decidePlacement>[2] => ({
  self,
  genesis,
  mayAdopt: (owner) => fenced.includes(owner),
  higherPlacement: () => null,
});
const requestTo = (held: Placement, adopter: BoltId): NonNullable<PresentedPlacement["adoptionRequest"]> =>
  unsigned({ genesis, envoy, hostname, placement: held, adopter }, envoy, bytes);

test("PL-3 T34 only the exact placement is served", () => {
  const record = recordOf({ type: "held", receipt: receiptOf(first) });
  expect(decidePlacement(record, presented(first), at(east))).toEqual({ type: "serve", write: null });
  expect(decidePlacement(record, presented({ ...first, generation: 0 }), at(east))).toEqual({
    type: "placed",
    write: null,
  });
  expect(decidePlacement(record, presented(handedTo(first, west)), at(east))).toEqual({ type: "show" });
  expect(decidePlacement(undefined, presented(first), at(west))).toEqual({ type: "elsewhere", write: null });
});

test("PL-4 a promise serves only who presents it with a receipt, and ends when the agent went elsewhere", () => {
  const offered = handedTo(first, west);
  const promise = recordOf({ type: "granted", how: "offered", placement: offered, base: first });
  expect(decidePlacement(promise, presented(offered), at(west))).toEqual({ type: "show" });
  const receipt = receiptOf(offered);
  expect(decidePlacement(promise, presented(offered, { receipt }), at(west))).toMatchObject({ type: "serve" });
  expect(decidePlacement(promise, presented(first), at(west))).toEqual({ type: "elsewhere", write: null });
  const other = handedTo(first, north);
  const gone = decidePlacement(promise, presented(other, { receipt: receiptOf(other) }), at(west));
  expect(gone).toMatchObject({ type: "elsewhere", write: { state: { type: "moved", to: other, agent: "arrived" } } });
});

test("PL-6 a bolt that has forgotten takes its own placement by the receipt, unless it was told to forget", () => {
  expect(decidePlacement(undefined, presented(first), at(east))).toEqual({ type: "show" });
  const receipt = receiptOf(first);
  expect(decidePlacement(undefined, presented(first, { receipt }), at(east))).toMatchObject({
    type: "serve",
    write: { state: { type: "held", receipt } },
  });
  const removed = recordOf({ type: "removed", kind: "remove", last: first });
  expect(decidePlacement(removed, presented(first, { receipt }), at(east))).toEqual({ type: "removed" });
});

test("PL-6 a bolt serves by the receipt a machine that it has on record as gone to itself", () => {
  const back = handedTo(handedTo(first, west), east);
  const record = recordOf({ type: "moved", to: back, agent: "arrived" });
  expect(decidePlacement(record, presented(back), at(east))).toEqual({ type: "show" });
  expect(decidePlacement(record, presented(back, { receipt: receiptOf(back) }), at(east)).type).toBe("serve");
  expect(decidePlacement(record, presented(back, { receipt: receiptOf(back) }), at(west)).type).toBe("elsewhere");
});

test("PL-10 adoption needs a request to this bolt and a fenced owner, at that moment", () => {
  const request = requestTo(first, west);
  const adopted = decidePlacement(undefined, presented(first, { adoptionRequest: request }), at(west, [east]));
  expect(adopted).toMatchObject({
    type: "placed",
    write: { state: { placement: adoptedBy(first, west), base: first } },
  });
  expect(decidePlacement(undefined, presented(first, { adoptionRequest: request }), at(west))).toEqual({
    type: "elsewhere",
    write: null,
  });
  expect(decidePlacement(undefined, presented(first), at(west, [east]))).toEqual({ type: "elsewhere", write: null });
  const toOther = requestTo(first, north);
  expect(decidePlacement(undefined, presented(first, { adoptionRequest: toOther }), at(west, [east]))).toMatchObject({
    type: "elsewhere",
  });
  const promise = recordOf({ type: "granted", how: "adopted", placement: adoptedBy(first, west), base: first });
  expect(decidePlacement(promise, presented(first, { adoptionRequest: request }), at(west))).toEqual({
    type: "elsewhere",
    write: null,
  });
  expect(decidePlacement(promise, presented(first, { adoptionRequest: request }), at(west, [east]))).toEqual({
    type: "placed",
    write: null,
  });
});

test("a repeated offer writes nothing, and one that comes too late is told why", () => {
  const offer = { receipt: receiptOf(first), by: "operator" } as const;
  const decision = onOffer(undefined, offer, west);
  if (decision.type !== "took" || decision.write === null) throw new Error("not taken");
  expect(onOffer(decision.write, offer, west)).toEqual({ type: "took", write: null });
  const later = receiptOf(handedTo(first, west));
  const held = recordOf({ type: "held", receipt: later });
  expect(onOffer(held, offer, west)).toEqual({ type: "superseded", by: later.message.placement, receipt: later });
  const removed = recordOf({ type: "removed", kind: "remove", last: first });
  expect(onOffer(removed, offer, west)).toMatchObject({ type: "superseded" });
});

test("PL-19 PL-6 one taken out that enrolled elsewhere since may be adopted; its own word is not enough", () => {
  const removed = removedRecord(undefined, { envoy, hostname, last: first, kind: "remove" });
  const own = handedTo(first, east);
  expect(decidePlacement(removed, presented(own, { receipt: receiptOf(own) }), at(east))).toEqual({ type: "removed" });
  const later = handedTo(first, north);
  const request = requestTo(later, east);
  expect(decidePlacement(removed, presented(later, { adoptionRequest: request }), at(east))).toEqual({
    type: "elsewhere",
    write: null,
  });
  expect(decidePlacement(removed, presented(later, { adoptionRequest: request }), at(east, [north]))).toMatchObject({
    type: "placed",
  });
  expect(
    decidePlacement(removed, presented(first, { adoptionRequest: requestTo(first, east) }), at(east, [east])),
  ).toEqual({
    type: "removed",
  });
});

test("PL-6 a key that enrolls again after its removal begins above what it had", () => {
  const removed = recordOf({ type: "removed", kind: "remove", last: handedTo(first, east) });
  const again = enrolledRecord(removed, { envoy, hostname, last: null }, "f".repeat(64), east);
  expect(again.state).toMatchObject({ type: "granted", placement: { fence: 0, generation: 4, owner: east } });
});

test("GR-5 an envoy of the spanner that its bolt was in before is placed by it anew, one step above", () => {
  const record = recordOf({ type: "held", receipt: receiptOf(first) });
  const elsewhere = { ...at(east), genesis: "1".repeat(64) as RowId };
  const decision = decidePlacement(record, presented(first), elsewhere);
  const next = handedTo(first, east);
  const grant = { type: "granted", how: "followed", placement: next, base: first };
  expect(decision).toMatchObject({ type: "placed", write: { state: grant } });
  if (decision.type !== "placed" || decision.write === null) throw new Error("not placed");
  expect(decidePlacement(decision.write, presented(first), elsewhere)).toEqual({ type: "placed", write: null });
  const receipt = unsigned({ genesis: elsewhere.genesis, envoy, hostname, placement: next }, envoy, bytes);
  const taken = decidePlacement(decision.write, presented(next, { receipt }), elsewhere);
  expect(taken).toMatchObject({ type: "serve", write: { state: { type: "held", receipt } } });
});
