/** Messages by which rosters become equal: rows, profiles and beacons, packed and unpacked with their bounds. */
import { create } from "@bufbuild/protobuf";
import { assertNever, invariant } from "../kernel/assert.ts";
import { idBytes } from "../kernel/id.ts";
import type { PeerReply, PeerRequest } from "../protocol/peer.ts";
import type * as wire from "./gen/spanner_pb.ts";
import type { Verifier } from "./signatures.ts";
import * as part from "./parts.ts";
import { exchangeLimits, type FetchRequest, type ReconcileRequest, type ReconcileReply } from "../roster/exchange.ts";
import type { SignedRow } from "../roster/row.ts";
import {
  BeaconReplySchema,
  FetchSchema,
  OfferSchema,
  PresentSchema,
  ReconcileReplySchema,
  ReconcileSchema,
  RowsReplySchema,
} from "./gen/spanner_pb.ts";
import { bytesOf, packBeacon, packHeads, packSigned, packSpan } from "./parts.ts";

type Request = Extract<
  PeerRequest,
  { type: "reconcile" | "fetch" | "offer" | "newest-beacon" | "heads" | "present-ancestry" }
>;
type PackedRequest = Extract<
  wire.Request["request"],
  { case: "reconcile" | "fetch" | "offer" | "beaconOf" | "headsOf" | "present" }
>;
type Reply = Extract<PeerReply, { type: "reconcile" | "fetch" | "beacon" | "heads" }>;
type PackedReply = Extract<wire.Reply["reply"], { case: "reconcile" | "fetch" | "beacon" | "heads" }>;

export function packExchangeRequest(request: Request): PackedRequest {
  switch (request.type) {
    case "reconcile":
      return { case: "reconcile", value: packReconcile(request) };
    case "fetch":
      return { case: "fetch", value: packFetch(request) };
    case "offer": {
      const rows = request.rows.map(packSigned);
      const profiles = request.profiles.map(packSigned);
      return { case: "offer", value: create(OfferSchema, { rows, profiles }) };
    }
    case "newest-beacon":
      return { case: "beaconOf", value: idBytes(request.author) };
    case "heads":
      return { case: "headsOf", value: idBytes(request.author) };
    case "present-ancestry": {
      const rows = request.rows.map(packSigned);
      return { case: "present", value: create(PresentSchema, { rows, more: request.more }) };
    }
    default:
      return assertNever(request);
  }
}

export function unpackExchangeRequest(request: PackedRequest, verifier: Verifier): Request {
  switch (request.case) {
    case "reconcile":
      return { type: "reconcile", ...unpackReconcile(request.value) };
    case "fetch":
      return { type: "fetch", ...unpackFetch(request.value) };
    case "offer": {
      const { rows, profiles } = request.value;
      return {
        type: "offer",
        rows: part.unpackRows(rows, verifier),
        profiles: part.unpackProfiles(profiles, verifier),
      };
    }
    case "beaconOf":
      return { type: "newest-beacon", author: part.unpackBoltId(request.value) };
    case "headsOf":
      return { type: "heads", author: part.unpackBoltId(request.value) };
    case "present":
      return {
        type: "present-ancestry",
        rows: part.unpackRows(request.value.rows, verifier),
        more: request.value.more,
      };
    default:
      return assertNever(request);
  }
}

export function packExchangeReply(reply: Reply): PackedReply {
  switch (reply.type) {
    case "reconcile":
      return { case: "reconcile", value: packReconcileReply(reply) };
    case "fetch":
      return { case: "fetch", value: rowsReply(reply.rows, reply.more) };
    case "beacon":
      return { case: "beacon", value: beaconReply(reply) };
    case "heads":
      return { case: "heads", value: rowsReply(reply.rows, reply.more) };
    default:
      return assertNever(reply);
  }
}

export function unpackExchangeReply(reply: PackedReply, verifier: Verifier): Reply {
  switch (reply.case) {
    case "reconcile":
      return { type: "reconcile", ...unpackReconcileReply(reply.value, verifier) };
    case "fetch":
      return { type: "fetch", rows: part.unpackRows(reply.value.rows, verifier), more: reply.value.more };
    case "beacon": {
      const { beacon, heldMs } = reply.value;
      const held = beacon === undefined ? null : part.unpackBeacon(beacon, verifier);
      return { type: "beacon", beacon: held, fresh: null, heldMs: part.unpackDurationMs(heldMs) };
    }
    case "heads":
      return { type: "heads", rows: part.unpackRows(reply.value.rows, verifier), more: reply.value.more };
    default:
      return assertNever(reply);
  }
}

function packReconcile({ vector, digest }: ReconcileRequest): wire.Reconcile {
  const profiles = vector.profiles.map(({ author, stamp }) => ({ author: idBytes(author), stamp: bytesOf(stamp) }));
  return create(ReconcileSchema, {
    vector: { heads: vector.heads.map(packHeads), profiles, span: packSpan(vector) },
    digest: bytesOf(digest),
  });
}

function packFetch({ ids, locator }: FetchRequest): wire.Fetch {
  const locators = locator.map((one) => ({ author: idBytes(one.author), ids: one.ids.map(idBytes) }));
  return create(FetchSchema, { ids: ids.map(idBytes), locators });
}

function unpackReconcile({ vector, digest }: wire.Reconcile): ReconcileRequest {
  const { heads, profiles, span } = part.requiredPart(vector, "a vector");
  const stamps = part.listOf(profiles, ({ author, stamp }) => {
    return { author: part.unpackBoltId(author), stamp: part.hexOf(stamp, 8) };
  });
  return {
    vector: { heads: part.listOf(heads, part.unpackHeads), profiles: stamps, ...part.unpackSpan(span) },
    digest: part.hexOf(digest, 32),
  };
}

function unpackFetch({ ids, locators }: wire.Fetch): FetchRequest {
  const locator = part.listOf(
    locators,
    (one) => ({ author: part.unpackBoltId(one.author), ids: part.listOf(one.ids, part.unpackRowId) }),
    exchangeLimits.fetchAuthors,
  );
  return { ids: part.listOf(ids, part.unpackRowId, exchangeLimits.fetchIds), locator };
}

function packReconcileReply(reply: ReconcileReply): wire.ReconcileReply {
  return create(ReconcileReplySchema, {
    rows: reply.rows.map(packSigned),
    profiles: reply.profiles.map(packSigned),
    theirs: reply.behind.map(packHeads),
    newer: reply.ahead.map(packHeads),
    lacks: reply.missingProfiles.map(idBytes),
    span: packSpan(reply),
    more: reply.more,
  });
}

function rowsReply(rows: readonly SignedRow[], more: boolean): wire.RowsReply {
  return create(RowsReplySchema, { rows: rows.map(packSigned), more });
}

function beaconReply({ beacon, fresh, heldMs }: Extract<PeerReply, { type: "beacon" }>): wire.BeaconReply {
  invariant(fresh === null, "an unsigned beacon reached the encoder");
  const held = BigInt(Math.max(0, Math.round(heldMs)));
  return create(BeaconReplySchema, beacon === null ? { heldMs: held } : { beacon: packBeacon(beacon), heldMs: held });
}

function unpackReconcileReply(reply: wire.ReconcileReply, verifier: Verifier): ReconcileReply {
  return {
    rows: part.unpackRows(reply.rows, verifier),
    profiles: part.unpackProfiles(reply.profiles, verifier),
    behind: part.listOf(reply.theirs, part.unpackHeads),
    ahead: part.listOf(reply.newer, part.unpackHeads),
    missingProfiles: part.listOf(reply.lacks, part.unpackBoltId),
    ...part.unpackSpan(reply.span),
    more: reply.more,
  };
}
