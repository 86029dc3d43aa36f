/**
 * Connects to a peer's gRPC port at one IP address, and opens a stream. Before anything is sent, the
 * certificate is checked against the peer's PROFILE (TR-2). The hello then signs the pin of that certificate.
 */
import { connect, isIP } from "node:net";
import { Client } from "@grpc/grpc-js";
import type { PeerAddress } from "../../src/core/bolt/machine.ts";
import type { PeerMessage } from "../../src/core/wire/gen/spanner_pb.ts";
import { split } from "./addresses.ts";
import { faultOf, pinOf } from "./certificate.ts";
import { VerifyingCredentials } from "./verifying-credentials.ts";
import { Pipe } from "./pipe.ts";
import type { Route } from "../../src/core/driver/probes.ts";
import { hangs } from "../../src/core/driver/redial.ts";
import { decode, dialOptions, encode, streamPath } from "./service.ts";

export type IpRoute = Required<Route>;

/** A stream whose hello has not begun, and the pin of the certificate at its other end. */
export interface DialledStream {
  readonly pipe: Pipe;
  readonly tlsPin: string;
}

/** The server at this address has a certificate that is not the peer's. */
export class WrongIdentity extends Error {
  override readonly name: string = "WrongIdentity";
}

/** No TCP connection came about: it was refused, or nothing answered. */
export class Blocked extends Error {
  override readonly name: string = "Blocked";
}

const noAnswer = "it does not answer";

/**
 * Opens a TCP connection and closes it again, or rejects with `Blocked`. Unlike `dial`, it leaves nothing behind:
 * grpc-js cannot give up a connection that gets no answer, so the kernel goes on trying that one for two minutes.
 */
export function probe({ address, ip }: IpRoute, timeoutMs: number): Promise<void> {
  return new Promise((resolve, reject) => {
    const socket = connect({ host: ip, port: split(address).port, timeout: timeoutMs }).unref();
    socket.on("error", (error) => reject(new Blocked(error.message)));
    socket.once("timeout", () => socket.destroy(new Error(noAnswer)));
    socket.once("connect", () => {
      socket.destroy();
      resolve();
    });
  });
}

/**
 * Resolves when the connection is up and its certificate was accepted. Rejects with an error for people, which may be
 * a `Blocked` or a `WrongIdentity`.
 */
export function dial({ address, ip }: IpRoute, peer: PeerAddress, timeoutMs: number): Promise<DialledStream> {
  const { host, port } = split(address);
  return new Promise((resolve, reject) => {
    let isOver = false;
    const credentials = new VerifyingCredentials(isIP(host) === 0 ? host : undefined, (certificate) => {
      if (isOver) return new Error("too late");
      const fault = faultOf(certificate, peer);
      if (fault !== undefined) {
        const wrong = new WrongIdentity(fault);
        finish(() => reject(wrong));
        return wrong;
      }
      finish(() => resolve({ pipe, tlsPin: pinOf(certificate) }));
      return undefined;
    });
    const remote = ip.includes(":") ? `[${ip}]:${port}` : `${ip}:${port}`;
    const client = new Client(`${ip.includes(":") ? "ipv6" : "ipv4"}:${remote}`, credentials, dialOptions);
    const pipe = new Pipe(client.makeBidiStreamRequest<PeerMessage, PeerMessage>(streamPath, encode, decode), {
      bytesRead: () => credentials.bytesRead,
      destroy: () => {
        client.close();
        credentials.destroy();
        const why = late ?? pipe.why;
        finish(() => reject(credentials.hasConnected ? new Error(why) : new Blocked(why)));
      },
    });
    let late: string | undefined;
    const timer = setTimeout(() => {
      late = credentials.hasConnected ? hangs.tls : noAnswer;
      pipe.cut();
    }, timeoutMs);
    function finish(settle: () => void): void {
      if (isOver) return;
      isOver = true;
      clearTimeout(timer);
      settle();
    }
  });
}
