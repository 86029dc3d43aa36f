/**
 * The socket of a bulk connection: TLS to the gRPC port, told apart by ALPN, and then messages with their length in four
 * bytes before them. It has no HTTP/2, whose window grpc-js cannot widen at the end that accepts, so only TCP limits it in
 * either direction. The first message shows the ticket that the two bolts have exchanged on their stream.
 *
 *   dialler                      acceptor
 *   is it the pinned key?
 *   ticket               -->     does a member's stream have it?
 *                        <--     keepalive                          now the connection is open
 */
import { EventEmitter } from "node:events";
import { connect as connectTcp, type Socket } from "node:net";
import { connect as connectTls } from "node:tls";
import { create } from "@bufbuild/protobuf";
import { HelloProofSchema, PeerMessageSchema, type PeerMessage } from "../../src/core/wire/gen/spanner_pb.ts";
import { pinOf } from "./certificate.ts";
import type { IpRoute } from "./dial.ts";
import { MessageReader, withHead } from "./length-prefix.ts";
import { Pipe, type Duplex } from "./pipe.ts";
import { decode, encode, messageBytesMax } from "./service.ts";
import { serverNameOf } from "../../src/adapters/os/tls-handshake.ts";

export const bulkProtocol = "vigo-bulk/1";
/** The time to open a bulk connection, on a line that may be full. */
export const bulkOpenMs = 10_000;
const headBytes = 4;

/** `tcp` is the socket below `tls`. It counts bytes as they come, and not only whole records. */
export function bulkPipe(tls: Socket, tcp: Pick<Socket, "bytesRead">): Pipe {
  return new Pipe(new Framed(tls), { destroy: () => tls.destroy(), bytesRead: () => tcp.bytesRead });
}

/**
 * Dials the route that the stream took. Only a server with one of these TLS keys is shown the ticket. `done` is called
 * once: before any further message is read, or with null if the connection is not open in time.
 */
export function dialBulk(
  { host, port, ip }: IpRoute,
  { tlsPins, ticket }: { readonly tlsPins: readonly (string | null)[]; readonly ticket: Uint8Array },
  done: (pipe: Pipe | null) => void,
): void {
  const socket = connectTcp({ host: ip, port, noDelay: true });
  // No authority counts here, and without the empty list Node would read all that it knows.
  const fixed = { ca: [], ALPNProtocols: [bulkProtocol], minVersion: "TLSv1.3" as const, rejectUnauthorized: false };
  const tls = connectTls({ socket, ...fixed, ...serverNameOf(host) });
  const pipe = bulkPipe(tls, socket);
  const finish = (open: Pipe | null): void => {
    clearTimeout(timer);
    if (open === null) pipe.cut();
    done(open);
  };
  const timer = setTimeout(() => finish(null), bulkOpenMs).unref();
  pipe.attach({ onMessage: () => finish(pipe), onEnded: () => finish(null) });
  tls.once("secureConnect", () => {
    const certificate = tls.getPeerX509Certificate();
    if (certificate === undefined || !tlsPins.includes(pinOf(certificate))) return finish(null);
    const value = create(HelloProofSchema, { bulkTicket: ticket });
    pipe.write(create(PeerMessageSchema, { message: { case: "proof", value } }));
  });
}

/** A socket as a stream of messages. */
class Framed extends EventEmitter implements Duplex {
  readonly #socket: Socket;

  constructor(socket: Socket) {
    super();
    this.#socket = socket;
    const reader = new MessageReader({
      headBytes,
      bytesMax: messageBytesMax,
      isOver: () => socket.destroyed,
      onMessage: (bytes) => this.emit("data", decode(bytes)),
      onFault: (why) => socket.destroy(new Error(why)),
    });
    socket.on("data", (chunk: Buffer) => reader.read(chunk));
    socket.on("error", (error) => this.emit("error", error));
    socket.once("close", () => this.emit("close"));
  }

  write(message: PeerMessage, written: () => void): boolean {
    return this.#socket.write(withHead(encode(message), headBytes), () => written());
  }

  end(): void {
    this.#socket.end();
  }
}
