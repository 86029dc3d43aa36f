/** The words of a filter on the wire, as this release and the last one send them. */
import { expect, test } from "vitest";
import { Drift, EnvoyStatus, Reachability } from "../../../../src/core/wire/gen/spanner_pb.ts";
import { envoyQuery } from "../../../../src/core/wire/messages/queries.ts";
import { toySignatures } from "../../../support/toy-signatures.ts";

const words = { status: "failed", drift: "changed", reachability: "offline" } as const;
const page = { sort: "hostname", descending: false, after: null, limit: 1, at: null } as const;
const packed = envoyQuery.pack({
  filter: { hostname: null, misplaced: null, policyVersion: null, policyState: null, ...words },
  ...page,
});

test("RL-4 a single word is sent as a list", () => {
  const lists = { statuses: [EnvoyStatus.FAILED], drifts: [Drift.CHANGED], reachabilities: [Reachability.OFFLINE] };
  expect(packed).toMatchObject(lists);
  expect([packed.status, packed.drift, packed.reachability]).toEqual([undefined, undefined, undefined]);
});

// For 0.7.0.
test("RL-4 a single word is read from its own field", () => {
  const single = { status: EnvoyStatus.FAILED, drift: Drift.CHANGED, reachability: Reachability.OFFLINE };
  const sent = { ...packed, ...single, statuses: [], drifts: [], reachabilities: [] };
  expect(envoyQuery.unpack(sent, { verifier: toySignatures }).filter).toMatchObject(words);
});
