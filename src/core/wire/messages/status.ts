/** The messages by which a bolt asks another for its view of the spanner, for the pages of a policy, and about a pause. */
import { policyLimits } from "../../policy/policy.ts";
import {
  allMarks,
  type BoltView,
  type FilesProgress,
  type PeerView,
  type ServedPolicy,
} from "../../protocol/status.ts";
import { codec, named, type Codec } from "../codec.ts";
import {
  absentIfEmpty,
  anyBytes,
  between,
  clamped,
  count,
  flag,
  hex,
  list,
  nullable,
  oneOf,
  optional,
  uint32,
  uint64,
} from "../fields.ts";
import * as wire from "../gen/spanner_pb.ts";
import { boltId, rowId } from "./parts.ts";
import { durationMs, type Reply, type Request } from "./peer-parts.ts";
import { pauseLimits } from "../../roster/pause-rows.ts";

const treeDigest = hex(32);

/** Each mark is one bit. The bits of later versions are ignored. */
const marks: Codec<BoltView["marks"], number> = {
  pack: (all) => all.reduce((bits, mark) => bits | (1 << allMarks.indexOf(mark)), 0),
  unpack: (bits) => allMarks.filter((_, at) => (bits & (1 << at)) !== 0),
};

const boltView: Codec<BoltView, wire.Sighting> = codec(wire.SightingSchema, {
  id: named("bolt", boltId),
  marks,
  ageMs: nullable(durationMs),
  heardBy: oneOf(wire.BeaconSource),
  linkUp: nullable(flag),
});

const servedPolicy: Codec<ServedPolicy, wire.ServedPolicy> = codec(wire.ServedPolicySchema, {
  version: count,
  row: nullable(rowId),
  tree: treeDigest,
});

const filesProgress: Codec<FilesProgress, wire.FilesProgress> = codec(wire.FilesProgressSchema, {
  version: uint64,
  heldBytes: uint64,
  totalBytes: uint64,
});

/** The view of a full roster fits one message. */
export const peerView: Codec<PeerView, wire.Sight> = codec(wire.SightSchema, {
  phase: oneOf(wire.Phase),
  digest: nullable(hex(16)),
  rows: uint32,
  isolated: flag,
  policy: nullable(servedPolicy),
  level: clamped(uint32, 1, Infinity),
  bolts: list(boltView),
  occupied: absentIfEmpty(list(boltId), []),
  fetching: optional(filesProgress),
});

export const policyPage: Codec<Request<"policy-page">, wire.PolicyPage> = codec(wire.PolicyPageSchema, {
  tree: treeDigest,
  from: between(0, policyLimits.bytes),
});

export const policyPageReply: Codec<Reply<"policy-page">, wire.PolicyPageReply> = codec(wire.PolicyPageReplySchema, {
  bytes: nullable(anyBytes),
  length: uint32,
});

export const pauseHeard: Codec<Request<"pause-heard">, wire.PauseHeard> = codec(wire.PauseHeardSchema, {
  id: hex(pauseLimits.idBytes),
  isEnd: flag,
});
