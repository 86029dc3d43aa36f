/** Begins TLS on a connection to a server that is known by its key, and for which no authority vouches. */
import { isIP, type Socket } from "node:net";
import { connect, type ConnectionOptions, type TLSSocket } from "node:tls";
import { hangs } from "../../core/driver/redial.ts";
import { WrongIdentity } from "./dialer.ts";

interface Handshake {
  readonly host: string;
  readonly timeoutMs: number;
  readonly tls?: ConnectionOptions;
  /** Says what is wrong with the server's certificate, or returns undefined if it is the expected one. */
  readonly faultOf: (socket: TLSSocket) => string | undefined;
}

/** The option for SNI, which may not carry an IP address. */
export function serverNameOf(host: string): { readonly servername?: string } {
  return isIP(host) === 0 ? { servername: host } : {};
}

/** A failure, which may be a `WrongIdentity`, closes the connection. */
export function secured(line: Socket, { host, timeoutMs, tls, faultOf }: Handshake): Promise<TLSSocket> {
  return new Promise((resolve, reject) => {
    const socket = connect({ host, socket: line, rejectUnauthorized: false, ...serverNameOf(host), ...tls });
    const fail = (error: Error): void => {
      clearTimeout(timer);
      reject(error);
      socket.destroy();
    };
    const timer = setTimeout(() => fail(new Error(hangs.tls)), timeoutMs);
    socket.on("error", fail).once("close", () => fail(new Error("connection closed")));
    socket.once("secureConnect", () => {
      clearTimeout(timer);
      const fault = faultOf(socket);
      if (fault === undefined) resolve(socket);
      else fail(new WrongIdentity(fault));
    });
  });
}
