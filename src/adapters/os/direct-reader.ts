/**
 * Reads a file from the disk itself (O_DIRECT). The kernel's cache may hold good pages long after the disk has lost
 * them. Where the file system has no such reads, it falls back to ordinary ones.
 */
import { constants } from "node:fs";
import { open, type FileHandle } from "node:fs/promises";
import { systemCode } from "./refused.ts";

const chunkBytes = 1_048_576;
/** Direct reads need memory that is aligned to at most this. */
const blockBytes = 4_096;

/** It closes no descriptor before `close`, because that would drop all locks of the process on the file. */
export class DirectReader {
  readonly #handles: readonly FileHandle[];
  readonly #file: FileHandle;
  readonly #buffer: Buffer;

  private constructor(handles: readonly FileHandle[], file: FileHandle, buffer: Buffer) {
    this.#handles = handles;
    this.#file = file;
    this.#buffer = buffer;
  }

  /** Rejects with the system's error. */
  static async open(path: string): Promise<DirectReader> {
    const memory = Buffer.allocUnsafeSlow(chunkBytes + blockBytes);
    const direct = await unlessInvalid(open(path, constants.O_RDONLY | constants.O_DIRECT));
    const handles = direct === null ? [] : [direct];
    // Node does not tell the address of a buffer, so the aligned part is found by trying.
    for (let at = 0; direct !== null && at < blockBytes; at += 8) {
      // Any other error, such as that of a bad block, is met again by the first real read.
      if ((await unlessInvalid(direct.read(memory, at, blockBytes, 0)).catch(() => true)) !== null)
        return new DirectReader(handles, direct, memory.subarray(at, at + chunkBytes));
    }
    const cached = await open(path, "r");
    return new DirectReader([...handles, cached], cached, memory.subarray(0, chunkBytes));
  }

  /** The whole file. Each chunk is valid until the next is asked for. */
  async *chunks(): AsyncGenerator<Buffer> {
    for (let at = 0, isEnd = false; !isEnd;) {
      const { bytesRead } = await this.#file.read(this.#buffer, 0, chunkBytes, at);
      at += bytesRead;
      isEnd = bytesRead === 0 || at % blockBytes !== 0;
      yield this.#buffer.subarray(0, bytesRead);
    }
  }

  async close(): Promise<void> {
    await Promise.all(this.#handles.map((handle) => handle.close()));
  }
}

function unlessInvalid<T>(attempt: Promise<T>): Promise<T | null> {
  return attempt.catch((caught: unknown) => {
    if (systemCode(caught) === "EINVAL") return null;
    throw caught;
  });
}
