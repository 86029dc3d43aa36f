/** The messages by which bolts make their rosters equal: they exchange rows, profiles and beacons. */
import { invariant } from "../../kernel/assert.ts";
import type { Beacon } from "../../protocol/fleet.ts";
import { exchangeLimits, type Locator } from "../../roster/exchange.ts";
import type { AuthorHeads, AuthorRange, VersionVector } from "../../roster/vector.ts";
import { codec, inline, named, type Codec, type MessageCodec } from "../codec.ts";
import { flag, hex, list, nullable } from "../fields.ts";
import * as wire from "../gen/spanner_pb.ts";
import { checkProfile } from "../rows.ts";
import { boltId, row, rowId, sealed } from "./parts.ts";
import { beacon, durationMs, type Reply, type Request } from "./peer-parts.ts";

const rows = list(row);
const profiles = list(sealed("a profile", checkProfile));

const authorHeads: Codec<AuthorHeads, wire.AuthorHeads> = codec(wire.AuthorHeadsSchema, {
  author: boltId,
  heads: list(rowId),
});

const profileStamp: Codec<VersionVector["profiles"][number], wire.ProfileStamp> = codec(wire.ProfileStampSchema, {
  author: boltId,
  stamp: hex(8),
});

const span: MessageCodec<AuthorRange, wire.Span> = codec(wire.SpanSchema, {
  after: nullable(boltId),
  upTo: nullable(boltId),
});

const vector: MessageCodec<VersionVector, wire.Vector> = codec(wire.VectorSchema, {
  heads: list(authorHeads),
  profiles: list(profileStamp),
  "...": named("span", span),
});

export const reconcile: Codec<Request<"reconcile">, wire.Reconcile> = codec(wire.ReconcileSchema, {
  vector,
  digest: hex(32),
});

export const reconcileReply: Codec<Reply<"reconcile">, wire.ReconcileReply> = codec(wire.ReconcileReplySchema, {
  rows,
  profiles,
  behind: named("theirs", list(authorHeads)),
  ahead: named("newer", list(authorHeads)),
  missingProfiles: named("lacks", list(boltId)),
  "...": named("span", span),
  more: flag,
});

const locator: Codec<Locator, wire.Locator> = codec(wire.LocatorSchema, { author: boltId, ids: list(rowId) });

export const fetch: Codec<Request<"fetch">, wire.Fetch> = codec(wire.FetchSchema, {
  ids: list(rowId, exchangeLimits.fetchIds),
  locator: named("locators", list(locator, exchangeLimits.fetchAuthors)),
});

export const rowsReply: Codec<Reply<"fetch">, wire.RowsReply> = codec(wire.RowsReplySchema, { rows, more: flag });

export const offer: Codec<Request<"offer">, wire.Offer> = codec(wire.OfferSchema, { rows, profiles });

export const present: Codec<Request<"present-ancestry">, wire.Present> = codec(wire.PresentSchema, {
  rows,
  more: flag,
});

/** The driver signs a fresh beacon before the reply is encoded, so this field never travels. */
const unsignedBeacon: Codec<Beacon | null, object> = {
  pack: (fresh) => {
    invariant(fresh === null, "an unsigned beacon reached the encoder");
    return {};
  },
  unpack: () => null,
};

export const beaconReply: Codec<Reply<"beacon">, wire.BeaconReply> = codec(wire.BeaconReplySchema, {
  beacon: nullable(beacon),
  fresh: inline(unsignedBeacon),
  heldMs: durationMs,
});
