/**
 * Connects to a peer's gRPC port, trying each address of its name, and opens a stream. Before anything is sent, the
 * certificate is checked against the peer's PROFILE (TR-2). The hello then signs the pin of that certificate.
 */
import { isIP } from "node:net";
import { Client } from "@grpc/grpc-js";
import type { PeerAddress } from "../../src/core/bolt/machine.ts";
import type { PeerMessage } from "../../src/core/wire/gen/spanner_pb.ts";
import { addressesMax, addressesOf, split } from "./addresses.ts";
import { faultOf, pinOf } from "./certificate.ts";
import { VerifyingCredentials } from "./verifying-credentials.ts";
import { Pipe } from "./pipe.ts";
import { hangs } from "../../src/core/driver/redial.ts";
import { decode, dialOptions, encode, streamPath } from "./service.ts";

/** A stream whose hello has not begun, and the pin of the certificate at its other end. */
export interface DialledStream {
  readonly pipe: Pipe;
  readonly tlsPin: string;
}

/** The server at this address has a certificate that is not the peer's. */
export class WrongIdentity extends Error {
  override readonly name: string = "WrongIdentity";
}

/**
 * Resolves when the connection is up and its certificate was accepted. Rejects with an error for people, which is a
 * `WrongIdentity` when the certificate was refused. `timeoutMs` applies to each address of the name.
 */
export async function dial(address: string, peer: PeerAddress, timeoutMs: number): Promise<DialledStream> {
  const { host, port } = split(address);
  const found = await addressesOf(host, timeoutMs);
  let last: unknown = new Error("its name has no address");
  for (const one of found.slice(0, addressesMax)) {
    try {
      return await connect(host, one, port, peer, timeoutMs);
    } catch (caught) {
      if (caught instanceof WrongIdentity) throw caught;
      last = caught;
    }
  }
  throw last;
}

function connect(
  host: string,
  address: string,
  port: number,
  peer: PeerAddress,
  timeoutMs: number,
): Promise<DialledStream> {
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
    const remote = address.includes(":") ? `[${address}]:${port}` : `${address}:${port}`;
    const client = new Client(`${address.includes(":") ? "ipv6" : "ipv4"}:${remote}`, credentials, dialOptions);
    const pipe = new Pipe(client.makeBidiStreamRequest<PeerMessage, PeerMessage>(streamPath, encode, decode), () => {
      client.close();
      credentials.destroy();
      finish(() => reject(new Error(late ?? pipe.why)));
    });
    let late: string | undefined;
    const timer = setTimeout(() => {
      late = credentials.isConnected ? hangs.tls : "it does not answer";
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
