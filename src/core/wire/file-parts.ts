/** Parts of files as protobuf, and back with their bounds; the same between bolts and towards agents. */
import { create } from "@bufbuild/protobuf";
import { Malformed } from "../kernel/bytes.ts";
import { upgradeLimits } from "../fleet-model/upgrade.ts";
import { digestBytes, fileLimits } from "../policy/file-source.ts";
import type { FilePart, FilePartRequest } from "../protocol/files.ts";
import type * as wire from "./gen/spanner_pb.ts";
import { FilePartAskSchema } from "./gen/spanner_pb.ts";
import { bytesOf, hexOf } from "./parts.ts";

export function packFilePartRequest({ digest, from }: FilePartRequest): wire.FilePartAsk {
  return create(FilePartAskSchema, { digest: bytesOf(digest), from });
}

export function unpackFilePartRequest({ digest, from }: wire.FilePartAsk): FilePartRequest {
  // An agent that carries Node is larger than any file of a policy.
  if (from > upgradeLimits.programBytes) throw new Malformed("a part beyond the end of any file");
  return { type: "file-part", digest: hexOf(digest, digestBytes), from };
}

export function unpackFilePart(bytes: Uint8Array): FilePart {
  if (bytes.length > fileLimits.partBytes) throw new Malformed("a part of a file that is too large");
  return { type: "file-part", bytes };
}
