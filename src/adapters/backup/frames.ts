/**
 * Frames in a stream of bytes: four bytes of length, big-endian, then that many bytes. Both layers of a backup
 * (archive.ts and encryption.ts) use them.
 */
import { Refused } from "../os/refused.ts";

export type Bytes = AsyncIterable<Uint8Array>;

const frameBytesMax = 4_194_304;

export function frameOf(bytes: Uint8Array = new Uint8Array(0)): Buffer {
  const length = Buffer.alloc(4);
  length.writeUInt32BE(bytes.length);
  return Buffer.concat([length, bytes]);
}

export function damaged(why: string): Refused {
  const message = `The backup is damaged: ${why}.`;
  return new Refused({ code: "BACKUP_DAMAGED", message, next: "copy the file again, or use another backup" });
}

export class FrameReader {
  readonly #source: AsyncIterator<Uint8Array>;
  #held: Buffer = Buffer.alloc(0);

  constructor(source: Bytes) {
    this.#source = source[Symbol.asyncIterator]();
  }

  /** Reads `count` bytes, or fewer at the end of the stream. */
  async take(count: number): Promise<Buffer> {
    const parts: Uint8Array[] = [this.#held];
    for (let length = this.#held.length; length < count;) {
      const next = await this.#source.next();
      if (next.done === true) break;
      parts.push(next.value);
      length += next.value.length;
    }
    const all = parts.length === 1 ? this.#held : Buffer.concat(parts);
    this.#held = all.subarray(count);
    return all.subarray(0, count);
  }

  async exactly(count: number): Promise<Buffer> {
    const bytes = await this.take(count);
    if (bytes.length < count) throw damaged("it ends too early");
    return bytes;
  }

  async frame(): Promise<Buffer> {
    const length = (await this.exactly(4)).readUInt32BE();
    if (length > frameBytesMax) throw damaged("a part of it is too long");
    return this.exactly(length);
  }

  /** The frames before the next empty one. */
  async *untilEmpty(): AsyncGenerator<Buffer> {
    for (let frame = await this.frame(); frame.length > 0; frame = await this.frame()) yield frame;
  }

  /** What was read from the source and not taken yet. */
  held(): Buffer {
    return this.#held;
  }

  async requireEnd(): Promise<void> {
    if ((await this.take(1)).length > 0) throw damaged("something follows its end");
  }
}
