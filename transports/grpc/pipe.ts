/**
 * Wraps one gRPC stream or bulk connection, whichever end opened it. It delivers messages, reports when each sent message was written,
 * ends exactly once, and can be cut at once. Its reader changes while it runs: first the handshake, then `PeerStream`.
 *
 *   open --the other end, an error, end, cut--> ended
 */
import type { PeerMessage } from "../../src/core/wire/gen/spanner_pb.ts";

/** The methods that the client's and the server's streams of grpc-js have in common. */
export interface Duplex {
  write(message: PeerMessage, written: () => void): boolean;
  end(): void;
  on(event: "data", listener: (message: PeerMessage) => void): unknown;
  on(event: "error", listener: (error: Error) => void): unknown;
  on(event: "end" | "close" | "cancelled", listener: () => void): unknown;
}

export interface Reader {
  onMessage(message: PeerMessage): void;
  /** Called last, unless this side ended the stream with `end` or `cut`. */
  onEnded(why: string): void;
}

/** The connection below a pipe. */
export interface Underlying {
  /** Closes it, and may be called more than once. */
  destroy(): void;
  /** The bytes that it has received. They also grow while a large message is on its way. */
  bytesRead(): number;
}

/** How long the other end may take to see that the stream has ended. */
const lingerMs = 1_000;

export class Pipe {
  readonly #duplex: Duplex;
  readonly #connection: Underlying;
  #reader: Reader | null = null;
  #endedBy: string | null = null;

  constructor(duplex: Duplex, connection: Underlying) {
    this.#duplex = duplex;
    this.#connection = connection;
    duplex.on("error", (error) => this.#ended(plain(error)));
    duplex.on("end", () => this.#ended("the peer ended the stream"));
    duplex.on("cancelled", () => this.#ended("the peer cut the stream"));
    duplex.on("close", () => this.#ended("the connection is gone"));
  }

  /** Why it ended; empty while it is open. */
  get why(): string {
    return this.#endedBy ?? "";
  }

  get bytesRead(): number {
    return this.#connection.bytesRead();
  }

  /** Passes all further messages to `reader`. The first reader also learns of an end that came before it. */
  attach(reader: Reader): void {
    const isFirst = this.#reader === null;
    this.#reader = reader;
    if (!isFirst) return;
    if (this.#endedBy !== null) return reader.onEnded(this.#endedBy);
    this.#duplex.on("data", (message) => {
      if (this.#endedBy === null) this.#reader?.onMessage(message);
    });
  }

  /** Sends a message. `written` is called once the connection has taken it, unless the stream ended before. */
  write(message: PeerMessage, written: () => void = ignore): void {
    if (this.#endedBy === null) this.#duplex.write(message, written);
  }

  /** Ends the stream after what was written; the connection soon follows. */
  end(): void {
    if (this.#endedBy !== null) return;
    this.#endedBy = "ended here";
    this.#duplex.end();
    setTimeout(() => this.#connection.destroy(), lingerMs).unref();
  }

  /** Cuts the stream and its connection at once. */
  cut(): void {
    if (this.#endedBy === null) {
      this.#endedBy = "cut here";
      this.#duplex.end();
    }
    this.#connection.destroy();
  }

  #ended(why: string): void {
    if (this.#endedBy !== null) return;
    this.#endedBy = why;
    this.#duplex.end();
    this.#connection.destroy();
    this.#reader?.onEnded(why);
  }
}

function ignore(): void {
  // Nobody waits for it.
}

/** The text of an error of grpc-js, without its code, its advice and its timestamp. */
function plain(error: Error): string {
  const details = "details" in error && typeof error.details === "string" ? error.details : error.message;
  const last = /Last error: (?:Error: )?(.+?)(?:\. Resolution note: .*)?$/u.exec(details)?.[1] ?? details;
  return last.replace(/ \(\d{4}-\d\d-\d\dT[\d:.]+Z\)/gu, "").slice(0, 200);
}
