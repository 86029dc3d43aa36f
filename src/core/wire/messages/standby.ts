/** The messages by which a primary has its standby check the files of a policy. */
import { digestBytes } from "../../policy/file-source.ts";
import { checkedFilesMax, type CheckedFiles } from "../../protocol/peer.ts";
import { codec, type Codec } from "../codec.ts";
import { hex, list, text, uint32 } from "../fields.ts";
import * as wire from "../gen/spanner_pb.ts";
import type { Reply, Request } from "./peer-parts.ts";

const digest = hex(digestBytes);

export const checkFiles: Codec<Request<"check-files">, wire.CheckFiles> = codec(wire.CheckFilesSchema, {
  digests: list(digest, checkedFilesMax),
});

const progress: Codec<CheckedFiles["fetching"][number], wire.FileProgress> = codec(wire.FileProgressSchema, {
  digest,
  bytes: uint32,
});

export const checkedFiles: Codec<Reply<"checked-files">, wire.CheckedFiles> = codec(wire.CheckedFilesSchema, {
  held: list(uint32, checkedFilesMax),
  fetching: list(progress, checkedFilesMax),
  why: text(1_024),
});
