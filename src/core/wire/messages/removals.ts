/** The messages by which bolts make their removal logs equal. */
import { isPage, removalPageDomain, writerOf, type RemovalPage } from "../../fleet-model/removal-page.ts";
import { Malformed } from "../../kernel/bytes.ts";
import { inDomain } from "../../kernel/digest.ts";
import { idBytes } from "../../kernel/id.ts";
import { removalLimits, type BucketDigest } from "../../protocol/removals.ts";
import { codec, type Codec, type MessageCodec } from "../codec.ts";
import { between, flag, hex, list } from "../fields.ts";
import * as wire from "../gen/spanner_pb.ts";
import { SealedSchema, type Sealed } from "../gen/parts_pb.ts";
import { idPrefix, type Reply, type Request } from "./peer-parts.ts";

const digest = hex(16);
const bucket = between(0, removalLimits.buckets - 1);

/** A page is read only if the writer that it names has signed it. */
export const page: MessageCodec<RemovalPage, Sealed> = {
  pack: ({ payload, signature }) => ({ $typeName: SealedSchema.typeName, payload, signature }),
  unpack: (packed, { verifier }) => {
    if (packed === undefined || !isPage(packed.payload)) throw new Malformed("not a page of removals");
    const { payload, signature } = packed;
    const key = idBytes(writerOf(payload));
    const signed = inDomain(removalPageDomain, payload);
    if (signature.length !== 64 || !verifier.acceptsKey(key) || !verifier.verify(key, signed, signature))
      throw new Malformed("the signature of a page of removals does not hold");
    // A page is kept for good, and must not keep the buffer of its whole message alive.
    return { payload: new Uint8Array(payload), signature: new Uint8Array(signature) };
  },
};

export const digests: Codec<Request<"removal-digests">, wire.RemovalDigests> = codec(wire.RemovalDigestsSchema, {
  digest,
  isReturned: flag,
});

const bucketDigest: Codec<BucketDigest, wire.BucketDigest> = codec(wire.BucketDigestSchema, { bucket, digest });

export const digestsReply: Codec<Reply<"removal-digests">, wire.RemovalDigestsReply> = codec(
  wire.RemovalDigestsReplySchema,
  { buckets: list(bucketDigest, removalLimits.buckets), isChecked: flag },
);

export const pages: Codec<Request<"removal-pages">, wire.RemovalPages> = codec(wire.RemovalPagesSchema, {
  bucket,
  after: idPrefix,
  held: list(digest, removalLimits.held),
});

export const pagesReply: Codec<Reply<"removal-pages">, wire.RemovalPagesReply> = codec(wire.RemovalPagesReplySchema, {
  pages: list(page, removalLimits.pages),
  next: idPrefix,
});
