/** One description gives both directions of a message. The compiler tests the descriptions that must not compile. */
import { create, toBinary } from "@bufbuild/protobuf";
import { expect, test } from "vitest";
import { Malformed } from "../../../../src/core/kernel/bytes.ts";
import { codec, decode, group, named, only, union, type Codec } from "../../../../src/core/wire/codec.ts";
import { anyBytes, between, flag, oneOf, optional, uint32, uint64 } from "../../../../src/core/wire/fields.ts";
import { file_parts } from "../../../../src/core/wire/gen/parts_pb.ts";
import * as wire from "../../../../src/core/wire/gen/spanner_pb.ts";
import { toySignatures } from "../../../support/toy-signatures.ts";

const context = { verifier: toySignatures };

interface Order {
  readonly isDry: boolean;
  readonly order: keyof typeof numbers;
  readonly to?: Uint8Array;
  readonly pace: { readonly perS: number };
}
type Orders = Codec<Order, wire.Move>;

const numbers = {
  start: 0,
  pause: 1,
  resume: 2,
  status: 3,
  activate: 4,
  cancel: 5,
  rebalance: 6,
  "rebalance-stop": 7,
  "rebalance-status": 8,
};
const table = {
  isDry: named("dryRun", flag),
  order: oneOf(wire.MoveOrder),
  to: optional(anyBytes),
  pace: group({ perS: between(1, 10) }),
};
const orders: Orders = codec(wire.MoveSchema, table);

function read(packed: wire.Move): Order | Malformed {
  return decode(wire.MoveSchema, toBinary(wire.MoveSchema, packed), "an order", (one) => orders.unpack(one, context));
}

test("a value comes back with its fields in the order of the table, and without those that were absent", () => {
  const packed = orders.pack({ pace: { perS: 10 }, order: "rebalance-stop", isDry: true });
  expect(packed).toEqual(create(wire.MoveSchema, { order: 7, perS: 10, dryRun: true }));
  expect(Object.entries(read(packed))).toEqual([
    ["isDry", true],
    ["order", "rebalance-stop"],
    ["pace", { perS: 10 }],
  ]);
});

test("the words of an enum travel as their numbers, and an unknown number is malformed", () => {
  for (const [word, number] of Object.entries(numbers)) expect(table.order.unpack(number, context)).toBe(word);
  for (const number of [9, -1, 2 ** 31 - 1]) expect(() => table.order.unpack(number, context)).toThrow(Malformed);
});

test("the enums keep the numbers that released builds send", () => {
  const byNumber = [...file_parts.enums, ...wire.file_spanner.enums].map(({ name, values, value }) => [
    name,
    values.map((_, number) => value[number]?.localName.toLowerCase()).join(" "),
  ]);
  expect(Object.fromEntries(byNumber)).toEqual({
    BeaconSource: "multicast stream relay none",
    Drift: "none changed diverged",
    DryRunResult: "changed failed skipped unknown",
    EnvoySort: "hostname status drift reachability policy last_run",
    EnvoyState: "granted held moved removed",
    EnvoyStatus: "no_data converged degraded failed",
    FleetPartKind: "changes outdated none",
    JournalFault: "shortened rewritten gap damaged",
    MachineContact: "none local remote",
    MoveOrder: "start pause resume status activate cancel rebalance rebalance_stop rebalance_status",
    MoveReason: "ordered pattern spread pin",
    MoveState: "active draining paused drained rebalancing",
    Phase: "standalone unadmitted founding joining member orphaned leaving left removed",
    PlacedBy: "route operator drain",
    PolicyState: "applied pending no_policy unknown waiting",
    PushResult: "delivered queued unreachable",
    Reachability: "online offline",
    UpgradeState: "started upgraded failed skipped",
  });
});

test("bounds are checked when a message is read, and include their ends", () => {
  const isRead = (perS: number): boolean => !(read(create(wire.MoveSchema, { perS })) instanceof Malformed);
  expect([0, 1, 10, 11].map(isRead)).toEqual([false, true, true, false]);
});

type Sample = { readonly type: "number"; readonly n: number } | { readonly type: "flag"; readonly is: boolean };
type Oneof = { case: "count"; value: number } | { case: "flag"; value: boolean } | { case: undefined };
const cases = { number: named("count", only("n", uint32)), flag: only("is", flag) };

test("a union travels as the case of its type, and an unknown case is malformed", () => {
  const samples: Codec<Sample, Oneof> = union("a sample", cases);
  expect(samples.pack({ type: "number", n: 3 })).toEqual({ case: "count", value: 3 });
  expect(samples.unpack({ case: "flag", value: true }, context)).toEqual({ type: "flag", is: true });
  expect(() => samples.unpack({ case: undefined }, context)).toThrow("a sample of an unknown kind");
});

// @ts-expect-error The core's type has a field that the table lacks, even if it is optional.
codec(wire.MoveSchema, table) satisfies Codec<Order & { readonly added?: number }, wire.Move>;
// @ts-expect-error The table has a field that the core's type lacks.
codec(wire.MoveSchema, table) satisfies Codec<Omit<Order, "to">, wire.Move>;
const { to: _to, ...withoutTarget } = table;
// @ts-expect-error The message has a field that the table lacks, even if it is optional.
codec(wire.MoveSchema, withoutTarget) satisfies Codec<Omit<Order, "to">, wire.Move>;
// A field that is left out on purpose is named as fixed.
codec(wire.MoveSchema, withoutTarget, { to: undefined }) satisfies Codec<Omit<Order, "to">, wire.Move>;
// @ts-expect-error The message has no field of this name.
codec(wire.MoveSchema, { ...table, isDry: named("dry", flag) }) satisfies Orders;
// @ts-expect-error The message's field has another type.
codec(wire.MoveSchema, { ...table, pace: group({ perS: uint64 }) }) satisfies Orders;
// @ts-expect-error The core has a word that the enum lacks.
codec(wire.MoveSchema, table) satisfies Codec<Omit<Order, "order"> & { order: Order["order"] | "new" }, wire.Move>;
// @ts-expect-error The union has a type that the table lacks.
union("a sample", cases) satisfies Codec<Sample | { readonly type: "added" }, Oneof>;
// @ts-expect-error The oneof has a case that the table lacks.
union("a sample", cases) satisfies Codec<Sample, Oneof | { case: "added"; value: number }>;
