/**
 * The port that peer bolts and agents call: TLS, HTTP/2, and bounds on connections. TLS ends here and not in grpc-js,
 * because grpc-js drops client certificates that no authority vouches for, or shows none of them; here the key of each
 * is read as soon as the handshake has proven it (TR-19). The certificate can be swapped while it listens.
 */
import { X509Certificate, constants } from "node:crypto";
import { createServer, type Server as TcpServer, type Socket } from "node:net";
import {
  createSecureContext,
  createServer as createTlsServer,
  type Server as TlsServer,
  type TLSSocket,
} from "node:tls";
import {
  Server,
  ServerCredentials,
  type ConnectionInjector,
  type ServiceDefinition,
  type UntypedServiceImplementation,
} from "@grpc/grpc-js";
import { ConnectionSlots, callerAddress, endsOf } from "../../src/adapters/os/connection-slots.ts";
import { backlogLimits } from "../../src/core/driver/work-queue.ts";
import type { EnvoyId } from "../../src/core/kernel/id.ts";
import { bulkProtocol } from "./bulk-socket.ts";
import { envoyOf, pinOf } from "./certificate.ts";
import { Connections, connectionTimes, type ConnectionTimes } from "./connections.ts";
import { listenOptions } from "./service.ts";

/** The server's certificates and key, in PEM. The chain begins with the server's own certificate. */
export interface ServerTls {
  readonly certChain: string;
  readonly key: string;
}

/** The bounds of the port. Each has a default. */
export interface PortLimits {
  /** Connections at once; `ConnectionSlots` shares them out. */
  readonly connectionsMax?: number | undefined;
  readonly times?: ConnectionTimes | undefined;
}

const handshakeMs = 5_000;
const connectionsMaxDefault = 40_000;
/**
 * A machine that loses power does not close its connections. After this much silence the kernel sends TCP keepalives
 * (ten, a second apart), which costs this process nothing.
 */
const probeAfterMs = 15_000;
const closeMs = 1_000;
const portCount = 65_536;
/**
 * TCP keepalives do not find an agent that hangs, because its kernel still answers them; an HTTP/2 ping does. Each ping
 * wakes this process, so only `watchedMax` agents at a time are pinged this often.
 */
const closePing = { everyMs: 15_000, answerMs: 20_000 };
const watchedMax = 2_000;
/** The pings of all other connections. They are rare, because agents are many and peers have keepalives of their own. */
const rarePing = { everyMs: 120_000, answerMs: 20_000 };
/** The longest time that grpc-js takes as an option. */
const neverMs = 2_147_483_647;

/**
 * A grpc-js server, and the means to hand it a connection. grpc-js pings all connections of a server at one interval,
 * so the port has two: `#watched` for the agents that are pinged often, and `#others`.
 */
interface Http2Side {
  readonly server: Server;
  readonly injector: ConnectionInjector;
  /** The sweeps within which a living caller answers a ping, or sends anything else. */
  readonly silentSweeps: number;
}

export class GrpcPort {
  readonly port: number;
  readonly connections: Connections;
  readonly #tcp: TcpServer;
  readonly #tls: TlsServer;
  readonly #watched: Http2Side;
  readonly #others: Http2Side;
  #watchedCount = 0;
  readonly #sweeper: NodeJS.Timeout;
  /** Ports that stand in for the real ones, by both ends of a connection; see `#take`. */
  readonly #aliases = new Map<string, number>();
  #pins: readonly string[];
  /** Gets each bulk connection after its TLS handshake. One that is not adopted is cut like any that says nothing. */
  onBulk: (socket: TLSSocket, remote: string) => void = (socket) => socket.destroy();

  private constructor(tcp: TcpServer, port: number, tls: ServerTls, times: ConnectionTimes, slots: ConnectionSlots) {
    this.port = port;
    this.#tcp = tcp;
    this.connections = new Connections(slots, times);
    this.#pins = [pinOfPem(tls.certChain)];
    const { ping = closePing } = times;
    const sweepMs = Math.min(times.firstMessage, ping.answerMs) / 4;
    this.#watched = http2Side(ping, sweepMs);
    this.#others = http2Side(rarePing, sweepMs);
    this.#tls = createTlsServer({
      ...contextOf(tls),
      requestCert: true,
      // An agent's certificate is signed by itself: it proves the key, and the records say what that key may do.
      rejectUnauthorized: false,
      // With `ALPNProtocols`, each socket would keep a copy in Node's pool of Buffers, and with it a slab of up to 64 KiB.
      ALPNCallback: ({ protocols }) => protocols.find((protocol) => protocol === "h2" || protocol === bulkProtocol),
      handshakeTimeout: handshakeMs,
    });
    tcp.on("connection", (socket: Socket) => slots.take(socket) && this.#take(socket));
    this.#tls.on("secureConnection", (socket: TLSSocket) => this.#handToHttp2(socket));
    this.#sweeper = setInterval(() => this.connections.sweep(performance.now()), sweepMs);
    this.#sweeper.unref();
  }

  /**
   * Listens; an empty host is every address of the machine, port 0 any free one. Rejects with the system's error
   * (EADDRINUSE, EACCES, EADDRNOTAVAIL) or with what is wrong with certificate and key.
   */
  static async open(host: string, port: number, tls: ServerTls, limits: PortLimits = {}): Promise<GrpcPort> {
    const { connectionsMax = connectionsMaxDefault, times = connectionTimes } = limits;
    createSecureContext(contextOf(tls));
    const tcp = createServer({ noDelay: true, keepAlive: true, keepAliveInitialDelay: probeAfterMs });
    await new Promise<void>((resolve, reject) => {
      tcp.once("error", reject);
      tcp.listen({ port, backlog: backlogLimits.waitingMax, ...(host !== "" && { host }) }, () => {
        tcp.off("error", reject);
        // A connection that could not be taken, for lack of descriptors, is the caller's trouble and not ours.
        tcp.on("error", () => undefined);
        resolve();
      });
    });
    const bound = tcp.address();
    const slots = new ConnectionSlots(connectionsMax);
    return new GrpcPort(tcp, bound !== null && typeof bound === "object" ? bound.port : port, tls, times, slots);
  }

  addService(definition: ServiceDefinition, implementation: UntypedServiceImplementation): void {
    for (const { server } of [this.#watched, this.#others]) server.addService(definition, implementation);
  }

  /** Pins of the certificates that a connection may have begun with, the newest first. */
  pins(): readonly string[] {
    return this.#pins;
  }

  /** From now on new connections are shown this certificate; open ones are not affected. Throws when it is unusable. */
  swapTls(tls: ServerTls): void {
    const context = contextOf(tls);
    createSecureContext(context);
    this.#tls.setSecureContext(context);
    this.#pins = [...new Set([pinOfPem(tls.certChain), ...this.#pins])].slice(0, 2);
  }

  /** The agent that calls from this address, as its certificate has proven; null for any other caller. */
  envoyAt(remote: string): EnvoyId | null {
    return this.connections.envoyAt(remote);
  }

  /** Cuts the connection from this address. */
  cut(remote: string): void {
    this.connections.cut(remote);
  }

  connectionCount(): number {
    return this.connections.size;
  }

  /** Stops accepting connections, lets pending writes finish, then closes all connections. */
  async close(): Promise<void> {
    clearInterval(this.#sweeper);
    const closed = new Promise<void>((resolve) => this.#tcp.close(() => resolve()));
    for (const { injector } of [this.#watched, this.#others]) injector.drain(closeMs);
    const cut = setTimeout(() => this.connections.cutAll(), closeMs);
    await closed;
    clearTimeout(cut);
    for (const { injector, server } of [this.#watched, this.#others]) {
      injector.destroy();
      server.forceShutdown();
    }
  }

  /**
   * grpc-js identifies a caller only by its address and port. Two connections to different addresses of this machine
   * may share both and yet have different keys. The later one then gets an alias: a port above all real ones.
   */
  #take(socket: Socket): void {
    let port = socket.remotePort ?? 0;
    while (this.connections.has(remoteOf(socket, port))) port += portCount;
    if (port >= portCount) {
      const ends = endsOf(socket);
      this.#aliases.set(ends, port);
      socket.once("close", () => this.#aliases.get(ends) === port && this.#aliases.delete(ends));
    }
    this.connections.add(remoteOf(socket, port), socket, performance.now());
    socket.on("error", () => socket.destroy());
    this.#tls.emit("connection", socket);
  }

  /** After the TLS handshake: records which agent the certificate names, and gives the socket to a grpc-js server. */
  #handToHttp2(socket: TLSSocket): void {
    socket.on("error", () => socket.destroy());
    const alias = this.#aliases.size === 0 ? undefined : this.#aliases.get(endsOf(socket));
    if (alias !== undefined) Object.defineProperty(socket, "remotePort", { value: alias });
    // grpc-js reads the caller from the socket, and has to name it as `remoteOf` does.
    const caller = callerAddress(socket);
    if (caller !== socket.remoteAddress) Object.defineProperty(socket, "remoteAddress", { value: caller });
    if (socket.alpnProtocol === bulkProtocol) return this.onBulk(socket, remoteOf(socket));
    const certificate = socket.getPeerX509Certificate();
    const envoy = certificate === undefined ? undefined : envoyOf(certificate);
    this.connections.identify(remoteOf(socket), envoy, socket);
    const side = envoy === undefined || this.#watchedCount >= watchedMax ? this.#others : this.#watched;
    this.connections.expectPingAnswers(remoteOf(socket), side.silentSweeps);
    if (side === this.#watched) {
      this.#watchedCount++;
      socket.once("close", () => this.#watchedCount--);
    }
    side.injector.injectConnection(socket);
  }
}

/** grpc-js only sends the pings. It would end a connection whose bytes still flow, so `Connections` ends the dead ones. */
function http2Side({ everyMs, answerMs }: typeof closePing, sweepMs: number): Http2Side {
  const server = new Server({
    ...listenOptions,
    "grpc.keepalive_time_ms": everyMs,
    "grpc.keepalive_timeout_ms": neverMs,
    "grpc.max_connection_idle_ms": neverMs,
  });
  const injector = server.createConnectionInjector(ServerCredentials.createInsecure());
  return { server, injector, silentSweeps: Math.ceil((everyMs + answerMs) / sweepMs) };
}

function remoteOf(socket: Socket, port = socket.remotePort ?? 0): string {
  return `${callerAddress(socket)}:${port}`;
}

/** Without tickets no session is resumed, so each connection proves its key anew. */
function contextOf({ certChain, key }: ServerTls): {
  readonly cert: string;
  readonly key: string;
  readonly minVersion: "TLSv1.3";
  readonly secureOptions: number;
} {
  return { cert: certChain, key, minVersion: "TLSv1.3", secureOptions: constants.SSL_OP_NO_TICKET };
}

function pinOfPem(certChain: string): string {
  return pinOf(new X509Certificate(certChain));
}
