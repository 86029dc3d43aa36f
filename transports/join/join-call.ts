/**
 * Sends one request over HTTPS to the join port of another server, as when a server joins a spanner. It looks the name
 * up, connects, checks the certificate's key against the pin, and only then sends the frame. A failure says whether the
 * frame may have been sent (`perhapsDone`), since the other side may then have acted on it (TR-11, TR-7).
 *
 *   name --> address allowed? --> TLS --> pin right? --> POST --> 200 and a frame
 *               | no                        | no                   | anything else
 *               unreachable                 wrong-identity         refused
 */
import { X509Certificate, createHash } from "node:crypto";
import type { IncomingMessage } from "node:http";
import { request } from "node:https";
import type { Socket } from "node:net";
import type { TLSSocket } from "node:tls";
import type { CarrierOutcome } from "../../src/core/driver/ports.ts";
import { serverAddresses } from "../../src/adapters/yaml/ip-address.ts";
import { toMs, type Micros } from "../../src/core/kernel/time.ts";
import { clampTimeout } from "../../src/core/kernel/transfer.ts";
import type { JoinAddress } from "../../src/core/rooms/context.ts";
import { frameBytesMax } from "../../src/core/wire/frame.ts";
import { connectionErrorText } from "../../src/adapters/os/connection-error.ts";
import { hangs } from "../../src/core/driver/redial.ts";
import { TransferTimer } from "../../src/adapters/os/transfer-timer.ts";
import { anyAddress, dial, joinAddress, openTcp, type DialFailed } from "../../src/adapters/os/dialer.ts";
import { hostOf, portOf } from "../../src/adapters/os/proxy-settings.ts";
import { systemCode } from "../../src/adapters/os/refused.ts";
import { secured } from "../../src/adapters/os/tls-handshake.ts";

/** The pin is the SHA-256 of the public key, hex; with null, any server is accepted. */
export interface JoinCall extends JoinAddress {
  readonly frame: Uint8Array;
  readonly timeout: Micros;
}

const headerBytesMax = 16_384;

/**
 * Sends the frame and resolves with the outcome. The timeout holds for the connection, for its handshake, and for the
 * reply, whose bytes prolong it. Never rejects.
 */
export async function callJoinPort(call: JoinCall): Promise<CarrierOutcome> {
  const url = urlOf(call.url);
  if (url === undefined) return notSent("unreachable");
  const timeoutMs = clampTimeout(toMs(call.timeout));
  const dialed = await dial([joinAddress(hostOf(url), portOf(url))], {
    filter: call.linkLocal ? anyAddress : { ...serverAddresses, perNameMax: Infinity },
    connectMs: timeoutMs,
    open: openTcp,
    greet: (line, { host }) => pinned(line, host, call.pin, timeoutMs),
  }).catch(failureOf);
  if ("ok" in dialed) return dialed;
  const deadline = new AbortController();
  const timer = new TransferTimer(timeoutMs, () => deadline.abort());
  return exchange(url, dialed, call.frame, deadline.signal, timer).finally(() => timer.stop());
}

function failureOf({ cause, isWrongIdentity }: DialFailed): CarrierOutcome {
  if (isWrongIdentity) return notSent("wrong-identity");
  if (systemCode(cause) === "ETIMEDOUT") return notSent("late");
  return { ...notSent(cause.message === hangs.tls ? "late" : "unreachable"), cause: connectionErrorText(cause) };
}

function notSent(why: "late" | "unreachable" | "wrong-identity"): Extract<CarrierOutcome, { ok: false }> {
  return { ok: false, why, perhapsDone: false };
}

/** Accepts only https without user and password. The path of the URL is never used (T9). */
function urlOf(text: string): URL | undefined {
  const url = URL.parse(text);
  return url?.protocol === "https:" && url.username === "" && url.password === "" ? url : undefined;
}

/** Begins TLS. Without a pin, the signatures in the answer vouch for the server. */
function pinned(line: Socket, host: string, pin: string | null, timeoutMs: number): Promise<TLSSocket> {
  const faultOf = (socket: TLSSocket): string | undefined =>
    pin === null || pinOf(socket) === pin ? undefined : "it shows another TLS key than the pinned one";
  return secured(line, { host, timeoutMs, faultOf });
}

function exchange(
  url: URL,
  socket: TLSSocket,
  frame: Uint8Array,
  deadline: AbortSignal,
  timer: TransferTimer,
): Promise<CarrierOutcome> {
  return new Promise((resolve) => {
    const finish = (outcome: CarrierOutcome): void => {
      resolve(outcome);
      socket.destroy();
    };
    const lost = (): void => finish({ ok: false, why: deadline.aborted ? "late" : "unreachable", perhapsDone: true });
    const sent = request(new URL("/api/v1/join", url), {
      method: "POST",
      headers: {
        "content-type": "application/octet-stream",
        "content-length": frame.length,
        connection: "close",
      },
      createConnection: () => socket,
      maxHeaderSize: headerBytesMax,
      signal: deadline,
    });
    sent.on("error", lost);
    sent.on("close", lost);
    sent.on("response", (response) => {
      response.on("data", ({ length }: Buffer) => timer.onBytes(length));
      readReply(response, finish, lost);
    });
    sent.end(frame);
  });
}

/** A frame with status 200 is the reply. Most other responses leave open whether the request was done. */
function readReply(response: IncomingMessage, finish: (outcome: CarrierOutcome) => void, lost: () => void): void {
  const isReply = response.statusCode === 200;
  const isBusy = response.statusCode === 429 || response.statusCode === 503;
  if (!isReply) return finish({ ok: false, why: "refused", perhapsDone: !isBusy });
  const chunks: Buffer[] = [];
  let bytes = 0;
  response.on("error", lost);
  response.on("aborted", lost);
  response.on("data", (chunk: Buffer) => {
    bytes += chunk.length;
    if (bytes > frameBytesMax) return finish({ ok: false, why: "refused", perhapsDone: true });
    chunks.push(chunk);
  });
  response.on("end", () => {
    if (response.complete) finish({ ok: true, reply: { bytes: new Uint8Array(Buffer.concat(chunks)) } });
    else lost();
  });
}

/** SHA-256 of the public key at the other end, hex; empty when it shows none. */
function pinOf(socket: TLSSocket): string {
  const certificate = socket.getPeerX509Certificate();
  if (certificate === undefined) return "";
  const key = new X509Certificate(certificate.raw).publicKey.export({ format: "der", type: "spki" });
  return createHash("sha256").update(key).digest("hex");
}
