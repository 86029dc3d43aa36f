/** A file store in memory, for the memory store and the simulated disk; tests compare the one on disk with it. */
import { assertNever } from "../../core/kernel/assert.ts";
import { concat } from "../../core/kernel/bytes.ts";
import { sha256Hex } from "../../core/kernel/digest.ts";
import { fileLimits } from "../../core/policy/file-source.ts";
import type { FileSource } from "../../core/policy/resource.ts";
import type { FileOperation, FileOutcome } from "../../core/protocol/files.ts";

const done: FileOutcome = { type: "done" };
const missing: FileOutcome = { type: "missing" };

export class StoredFiles {
  /** The stored files, by digest. */
  readonly held: Map<string, Uint8Array> = new Map();
  /** The files in the server's stacks/, by path. */
  readonly stacks: Map<string, Uint8Array> = new Map();
  /** The parts of the files that are being received, by digest. */
  readonly arriving: Map<string, Uint8Array[]> = new Map();

  perform(operation: FileOperation): FileOutcome {
    switch (operation.type) {
      case "import":
        return this.#import(operation.files);
      case "write": {
        const { file, from, bytes } = operation;
        const parts = [...(from === 0 ? [] : (this.arriving.get(file.digest) ?? [])), bytes];
        this.arriving.set(file.digest, parts);
        if (from + bytes.length < file.size) return done;
        this.arriving.delete(file.digest);
        return this.#put(file, concat(...parts)) ? done : missing;
      }
      case "discard":
        this.arriving.delete(operation.digest);
        return done;
      case "read": {
        const bytes = this.held.get(operation.digest)?.slice(operation.from, operation.from + fileLimits.partBytes);
        return bytes === undefined ? missing : { type: "done", bytes };
      }
      case "verify":
        return { type: "done", lost: operation.digests.filter((digest) => !this.held.has(digest)) };
      case "read-source": {
        const { digest, path } = operation.file;
        const bytes = this.held.get(digest) ?? this.stacks.get(path);
        return bytes !== undefined && sha256Hex(bytes) === digest ? { type: "done", bytes } : missing;
      }
      case "put":
        return this.#put(operation, operation.bytes) ? done : missing;
      case "read-whole": {
        const bytes = this.held.get(operation.digest);
        return bytes === undefined ? missing : { type: "done", bytes };
      }
      case "find-program":
      case "read-program":
        return missing;
      case "remove":
        for (const digest of operation.digests) this.held.delete(digest);
        return done;
      default:
        return assertNever(operation);
    }
  }

  #import(files: readonly FileSource[]): FileOutcome {
    const lacking = files.filter(({ digest }) => !this.held.has(digest));
    const wrong = lacking.find((file) => !this.#put(file, this.stacks.get(file.path)));
    if (wrong === undefined) return done;
    for (const { digest } of lacking) this.held.delete(digest);
    return { type: "missing", path: wrong.path };
  }

  #put({ digest }: Pick<FileSource, "digest">, bytes: Uint8Array | undefined): boolean {
    if (bytes === undefined || sha256Hex(bytes) !== digest) return false;
    this.held.set(digest, bytes);
    return true;
  }
}
