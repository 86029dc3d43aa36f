/** Cuts a stream of bytes into messages. Each follows a head whose last four bytes give its length. */

export interface MessageReaderOptions {
  readonly headBytes: number;
  /** The largest message. A longer one is refused before memory is allocated for it. */
  readonly bytesMax: number;
  /** What is wrong with the rest of a head, if anything. */
  readonly faultIn?: (head: Buffer) => string | null;
  /** Whether the stream has ended, so that nothing more is read. `onFault` has to bring that about. */
  readonly isOver: () => boolean;
  readonly onMessage: (bytes: Uint8Array) => void;
  readonly onFault: (why: string) => void;
}

const lengthBytes = 4;

/** Puts a head before the message: zeros, and then its length. */
export function withHead(message: Uint8Array, headBytes: number): Buffer {
  const head = Buffer.alloc(headBytes);
  head.writeUInt32BE(message.length, headBytes - lengthBytes);
  return Buffer.concat([head, message]);
}

export class MessageReader {
  readonly #options: MessageReaderOptions;
  readonly #head: Buffer;
  /** The buffer that is being filled, a head or its message, and the number of bytes received for it. */
  #part: Uint8Array;
  #filled = 0;

  constructor(options: MessageReaderOptions) {
    this.#options = options;
    this.#part = this.#head = Buffer.alloc(options.headBytes);
  }

  read(chunk: Buffer): void {
    for (let at = 0; !this.#options.isOver();) {
      const part = this.#part;
      const count = chunk.copy(part, this.#filled, at);
      at += count;
      this.#filled += count;
      if (this.#filled < part.length) return;
      [this.#part, this.#filled] = [this.#head, 0];
      if (part === this.#head) this.#onHead();
      else this.#options.onMessage(part);
    }
  }

  #onHead(): void {
    const { headBytes, bytesMax, faultIn, onFault } = this.#options;
    const length = this.#head.readUInt32BE(headBytes - lengthBytes);
    const fault = faultIn?.(this.#head) ?? (length > bytesMax ? `it sends a message of ${length} bytes` : null);
    if (fault === null) this.#part = new Uint8Array(length);
    else onFault(fault);
  }
}
