/**
 * Types for the files that policies name by `source`: messages that carry their parts, and operations on a bolt's file
 * store. The file store is separate from the database, so a large file delays no commit, and a file that does not fit
 * on the disk makes nothing else fail.
 */
import type { FileSource } from "../policy/resource.ts";
import type { AgentProgram } from "../fleet-model/upgrade.ts";

/** Asks for `fileLimits.partBytes` of a file from this byte on, or for the rest. */
export interface FilePartRequest {
  readonly type: "file-part";
  readonly digest: string;
  readonly from: number;
}

export interface FilePart {
  readonly type: "file-part";
  readonly bytes: Uint8Array;
}

/**
 * Operations that change the store complete in order. A file enters the store only when it is complete and matches its
 * digest.
 */
export type FileOperation =
  /** Copies files from this server's stacks/ into the store, unless it already has an intact copy. */
  | { readonly type: "import"; readonly files: readonly FileSource[] }
  /** Appends a part to a file that is being received. The first part starts it anew, and the last one stores it. */
  | { readonly type: "write"; readonly file: FileSource; readonly from: number; readonly bytes: Uint8Array }
  /** Drops the parts of a file that was being received. */
  | { readonly type: "discard"; readonly digest: string }
  | { readonly type: "read"; readonly digest: string; readonly from: number }
  /** Checks these files as a read from their first byte does, and removes the damaged ones. */
  | { readonly type: "verify"; readonly digests: readonly string[] }
  /** Reads a whole file, which must be small, from the store or from where an import would take it. */
  | { readonly type: "read-source"; readonly file: FileSource }
  /** These two store and read an archived policy, as a whole. */
  | { readonly type: "put"; readonly digest: string; readonly bytes: Uint8Array }
  | { readonly type: "read-whole"; readonly digest: string }
  /** These two read the agent programs that were installed with the server, which are not in the store. */
  | { readonly type: "find-program"; readonly kind: string }
  | { readonly type: "read-program"; readonly digest: string; readonly from: number }
  | { readonly type: "remove"; readonly digests: readonly string[] };

export type FileOutcome =
  /** A read sets `bytes`, `find-program` sets `program`, and `verify` lists the absent and damaged files in `lost`. */
  | {
      readonly type: "done";
      readonly bytes?: Uint8Array;
      readonly program?: AgentProgram;
      readonly lost?: readonly string[];
    }
  /** The file is absent or does not match its digest. After an import, `path` says which file. */
  | { readonly type: "missing"; readonly path?: string }
  /** `why` is the error from the disk. */
  | { readonly type: "failed"; readonly why: string };
