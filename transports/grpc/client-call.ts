/**
 * One call of gRPC on a stream of HTTP/2. A message is a zero (not compressed), its length in four bytes, and
 * its bytes; the status comes in the trailers, or in the headers of a call without any message.
 */
import { constants, type ClientHttp2Stream, type IncomingHttpHeaders } from "node:http2";
import { MessageReader, withHead } from "./length-prefix.ts";

/** The codes of gRPC that callers tell apart. */
export const statusCodes = {
  ok: 0,
  deadlineExceeded: 4,
  resourceExhausted: 8,
  aborted: 10,
  unimplemented: 12,
  unavailable: 14,
} as const;

export interface CallStatus {
  readonly code: number;
  readonly detail: string;
  /** How long the server asks the caller to wait before the next attempt. */
  readonly retryMs?: number;
}

export interface CallOptions {
  readonly metadata?: Readonly<Record<string, string>>;
  /** The time for the whole call; null for a call that stays open, or whose caller watches it. */
  readonly timeoutMs: number | null;
  /** The largest incoming message. A longer one ends the call before memory is allocated for it. */
  readonly bytesMax: number;
  /** Called before the first message. */
  readonly onHeaders?: (headers: IncomingHttpHeaders) => void;
  readonly onMessage: (bytes: Uint8Array) => void;
  /** Called once, after the last message. */
  readonly onEnd: (status: CallStatus) => void;
}

export const connectionLost: CallStatus = { code: statusCodes.unavailable, detail: "the connection is lost" };

const headBytes = 5;

export class ClientCall {
  readonly #stream: ClientHttp2Stream;
  readonly #options: CallOptions;
  readonly #timer: NodeJS.Timeout | undefined;
  #status: CallStatus = connectionLost;
  #isOver = false;

  /** `onBytes` is told of all that arrives, also before a message is whole. */
  constructor(stream: ClientHttp2Stream, options: CallOptions, onBytes: (bytes: number) => void) {
    this.#stream = stream;
    this.#options = options;
    this.#timer = options.timeoutMs === null ? undefined : setTimeout(() => this.giveUp(), options.timeoutMs);
    stream.on("response", (headers) => {
      options.onHeaders?.(headers);
      if (headers[":status"] === constants.HTTP_STATUS_OK) this.#status = statusIn(headers);
      else this.#fail(`it answers with HTTP status ${headers[":status"]}`);
    });
    stream.on("trailers", (headers: IncomingHttpHeaders) => (this.#status = statusIn(headers)));
    const reader = new MessageReader({
      headBytes,
      bytesMax: options.bytesMax,
      faultIn: ([isCompressed]) => (isCompressed === 0 ? null : "it sends a compressed message"),
      isOver: () => this.#isOver,
      onMessage: options.onMessage,
      onFault: (why) => this.#fail(why),
    });
    stream.on("data", (chunk: Buffer) => {
      onBytes(chunk.length);
      reader.read(chunk);
    });
    for (const event of ["end", "error", "close"]) stream.on(event, () => this.#finish(this.#status));
  }

  write(message: Uint8Array): void {
    if (this.#stream.writable) this.#stream.write(withHead(message, headBytes));
  }

  /** Writes the last message. */
  end(message: Uint8Array): void {
    if (this.#stream.writable) this.#stream.end(withHead(message, headBytes));
  }

  /** Ends the call as too late. */
  giveUp(): void {
    this.#finish({ code: statusCodes.deadlineExceeded, detail: "no answer in time" });
  }

  #fail(detail: string): void {
    this.#finish({ code: statusCodes.unavailable, detail });
  }

  #finish(status: CallStatus): void {
    if (this.#isOver) return;
    this.#isOver = true;
    clearTimeout(this.#timer);
    // Servers disconnect a client that cancels many calls, so a call that both sides have ended closes by itself.
    if (!this.#stream.readableEnded || !this.#stream.writableEnded) this.#stream.close(constants.NGHTTP2_CANCEL);
    this.#options.onEnd(status);
  }
}

/** A call that ends without a status in its headers or trailers was cut off. */
function statusIn(headers: IncomingHttpHeaders): CallStatus {
  const code = countOf(headers["grpc-status"]);
  if (code === undefined) return connectionLost;
  const retryMs = countOf(headers["grpc-retry-pushback-ms"]);
  const detail = unescaped(String(headers["grpc-message"] ?? `it ends the call with status ${code}`));
  return { code, detail, ...(retryMs === undefined ? {} : { retryMs }) };
}

function countOf(header: IncomingHttpHeaders[string]): number | undefined {
  return typeof header === "string" && /^\d{1,9}$/u.test(header) ? Number(header) : undefined;
}

function unescaped(text: string): string {
  try {
    return decodeURIComponent(text);
  } catch {
    return text;
  }
}
