/**
 * The files that policies name by `source`: messages about their parts, and operations on a bolt's file store. That
 * lies beside the database, so large files delay no commit, and one that does not fit fails nothing else.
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

/** Those that change the store complete in order. A file is in the store only when it is whole and has its digest. */
export type FileOperation =
  /** Takes from this server's stacks/ those of which the store has no sound copy. */
  | { readonly type: "import"; readonly files: readonly FileSource[] }
  /** A part of the one file that is arriving: the first begins it anew, and the last one stores it. */
  | { readonly type: "write"; readonly file: FileSource; readonly from: number; readonly bytes: Uint8Array }
  /** Drops the parts of the file that was arriving. */
  | { readonly type: "discard" }
  | { readonly type: "read"; readonly digest: string; readonly from: number }
  /** A whole file, and so a small one: from the store, or from where an import would take it. */
  | { readonly type: "read-source"; readonly file: FileSource }
  /** The agents that the server was installed with are not in the store, and are only read. */
  | { readonly type: "find-program"; readonly kind: string }
  | { readonly type: "read-program"; readonly digest: string; readonly from: number }
  | { readonly type: "remove"; readonly digests: readonly string[] };

export type FileOutcome =
  /** `bytes`: of a read. `program`: the one that was found. */
  | { readonly type: "done"; readonly bytes?: Uint8Array; readonly program?: AgentProgram }
  /** The file is not there, or has not its digest. `path`: which one of an import. */
  | { readonly type: "missing"; readonly path?: string }
  /** `why`: what the disk said. */
  | { readonly type: "failed"; readonly why: string };
