/**
 * An agent's connection to one bolt: unary calls, and one stream for check-ins, reports and pushes. The agent shows its
 * own key in the TLS handshake. It asks for a "proof": a signature of this TLS session under the bolt's Ed25519 key. With
 * that, the bolt may have any TLS key. Without one, the pin of its TLS key is enough (TR-20), until the bolt has given a
 * proof once (KE-1, KE-2).
 *
 *   connecting --pinned, or proven--> up --error, too late, close--> down
 */
import type { IncomingHttpHeaders } from "node:http2";
import { isIP } from "node:net";
import { codedLine } from "../../src/core/kernel/refusal.ts";
import type { BoltEndpoint } from "../../src/core/fleet-model/statement.ts";
import { agentFrameOf, agentReplyBytesMax, encodePush } from "../../src/core/wire/agent-frames.ts";
import { agentPath, replacedHeader, staysHeader, type AgentMethod } from "./agent-service.ts";
import { addressesMax, addressesOf, split } from "./addresses.ts";
import { pinOfDer } from "./certificate.ts";
import { GrpcClient, type ClientOptions } from "./client.ts";
import { connectionLost, statusCodes, type CallStatus, type ClientCall } from "./client-call.ts";
import { isProofBy, proofHeader } from "./bolt-proof.ts";
import type { ProvenBolts } from "../../src/core/agent/machine.ts";
import { connectionErrorText } from "../../src/adapters/os/connection-error.ts";
import { byEitherRoute, proxyForBolt, type Attempt } from "../../src/adapters/os/proxy-fallback.ts";
import { hostOf, portOf, type Settings } from "../../src/adapters/os/proxy-settings.ts";
import { openTunnel, proxyName, proxyUrl } from "../../src/adapters/os/proxy-tunnel.ts";
import { isLinkLocal } from "../../src/adapters/yaml/ip-address.ts";

/** With `busy`, the bolt says how long to wait before the next attempt. */
export type AgentCallOutcome =
  | { readonly ok: true; readonly reply: Uint8Array }
  | { readonly ok: false; readonly why: "unreachable" | "wrong-identity" | "late"; readonly detail: string }
  | { readonly ok: false; readonly why: "unreachable"; readonly isUnknownMethod: true; readonly detail: string }
  | { readonly ok: false; readonly why: "busy"; readonly retryMs: number; readonly detail: string };

export interface AgentConnectionOptions {
  /** The bolt to call, with its addresses and the pin of its TLS key. */
  readonly door: BoltEndpoint;
  /** The agent's certificate and key. */
  readonly tls: ClientOptions["tls"];
  readonly connectMs: number;
  readonly handshakeMs?: ClientOptions["handshakeMs"];
  readonly from?: ClientOptions["from"];
  /** Reads the proxy variables, anew for each connection. If this is absent, no proxy is used. */
  readonly proxySettings?: (() => Settings) | undefined;
  /** The bolts that have proven their keys before. If this is absent, no proof is asked for. */
  readonly proven?: ProvenBolts | undefined;
  /** The first request is a check-in, which contains no secret, so the proof may come with its reply. */
  readonly isForCheckIn?: boolean;
  /** The agent's last stream was replaced by another stream with the same key. The agent reports that to the bolt. */
  readonly wasReplaced?: boolean;
  /** The agent reconnects when this stream is lost, so its bolt may suspect that it is gone if it does not. */
  readonly stays?: boolean | undefined;
  /** Called when the bolt wants a check-in at once. The push is already acknowledged. */
  readonly onPush: () => void;
  /** Called when the bolt wants a dry run. The push is already acknowledged. */
  readonly onDryRun?: ((door: BoltEndpoint, job: number) => void) | undefined;
  readonly onDown: (line: AgentConnection, end: ConnectionEnd) => void;
}

/** `isReplaced`: another agent with the same key has opened a stream, and the bolt keeps the newest. */
export interface ConnectionEnd {
  readonly why: string;
  readonly isReplaced: boolean;
}

type Failed = Extract<AgentCallOutcome, { ok: false }>;

interface Connected {
  readonly client: GrpcClient;
  /** The TLS key is the pinned one, and the stream has to ask for the proof. */
  readonly isProofDue: boolean;
}

const ping = { everyMs: 60_000, answerMs: 20_000 };
const watchMsMin = 10_000;

export class AgentConnection {
  readonly door: BoltEndpoint;
  readonly #options: AgentConnectionOptions;
  readonly #client: GrpcClient;
  #stream: ClientCall | null = null;
  /** Takes the outcome of the request that is under way on the stream. */
  #pending: ((outcome: AgentCallOutcome) => void) | null = null;
  #isDown = false;
  /** The proof is expected in the headers of the stream. Until they have come, its messages are ignored. */
  #isProofDue: boolean;

  private constructor(options: AgentConnectionOptions, { client, isProofDue }: Connected) {
    this.#isProofDue = isProofDue;
    this.door = options.door;
    this.#options = options;
    this.#client = client;
  }

  /** Connects to the first address of the endpoint at which its bolt answers. */
  static async connect(options: AgentConnectionOptions): Promise<AgentConnection | Failed> {
    let failed: Failed = { ok: false, why: "unreachable", detail: "it has no address" };
    for (const address of options.door.addresses) {
      const made = await connectTo(address, options);
      if ("client" in made) return new AgentConnection(options, made);
      // A wrong identity at one address is more useful to report than silence at another.
      if (failed.why !== "wrong-identity") failed = made;
    }
    return failed;
  }

  get isDown(): boolean {
    return this.#isDown;
  }

  /** Whether the bolt is known to be at the other end. */
  get isVerified(): boolean {
    return !this.#isProofDue;
  }

  /** Here and in `ask`, the bytes that arrive on the connection prolong `timeoutMs`. */
  unary(method: AgentMethod, bytes: Uint8Array, timeoutMs: number): Promise<AgentCallOutcome> {
    return new Promise((resolve) => {
      let reply: Uint8Array | undefined;
      const call = this.#client.call(agentPath(method), {
        timeoutMs: null,
        bytesMax: agentReplyBytesMax,
        onMessage: (message) => (reply ??= message),
        onEnd: (end) => {
          unwatch();
          resolve(end.code === statusCodes.ok && reply !== undefined ? { ok: true, reply } : failureOf(end));
        },
      });
      if (call === null) return resolve(failureOf(connectionLost));
      const unwatch = this.#client.watchRequest(bytes.length, timeoutMs, () => call.giveUp());
      call.end(bytes);
    });
  }

  /** Sends a request on the stream, one at a time. The stream is opened with the first and stays open for pushes. */
  ask(bytes: Uint8Array, timeoutMs: number): Promise<AgentCallOutcome> {
    return new Promise((resolve) => {
      if (this.#isDown || this.#pending !== null) {
        return resolve({ ok: false, why: "unreachable", detail: "the stream is not free" });
      }
      const onLate = (): void => this.#over({ ok: false, why: "late", detail: "no answer in time" });
      const unwatch = this.#client.watchRequest(bytes.length, timeoutMs, onLate);
      this.#pending = (outcome) => {
        unwatch();
        this.#pending = null;
        resolve(outcome);
      };
      this.#stream ??= this.#openStream();
      if (this.#stream === null) this.#over(failureOf(connectionLost));
      else this.#stream.write(bytes);
    });
  }

  /** Pings this often, within bounds, so that a bolt without power is noticed sooner. Null restores the default. */
  watch(everyMs: number | null): void {
    const within = (most: number): number => Math.min(most, Math.max(watchMsMin, everyMs ?? most));
    this.#client.setPing({ everyMs: within(ping.everyMs), answerMs: within(ping.answerMs) });
  }

  close(): void {
    this.#over({ ok: false, why: "unreachable", detail: "closed here" });
  }

  #openStream(): ClientCall | null {
    return this.#client.call(agentPath("Stream"), {
      timeoutMs: null,
      metadata: {
        [staysHeader]: this.#options.stays === true ? "1" : "0",
        ...(this.#options.wasReplaced === true ? { [replacedHeader]: "1" } : {}),
        ...(this.#isProofDue ? { [proofHeader]: "1" } : {}),
      },
      onHeaders: (headers) => {
        if (!this.#isProofDue) return;
        if (isBolt(this.#client, headers, true, this.#options)) this.#isProofDue = false;
        else this.#over(unproven(this.door.addresses.join()));
      },
      bytesMax: agentReplyBytesMax,
      onMessage: (bytes) => this.#onMessage(bytes),
      onEnd: (end) => this.#over(failureOf(end), end.code === statusCodes.aborted),
    });
  }

  #onMessage(bytes: Uint8Array): void {
    if (this.#isProofDue) return;
    const frame = agentFrameOf(bytes);
    if (frame?.type !== "push") return this.#pending?.({ ok: true, reply: bytes });
    this.#stream?.write(encodePush(frame.number));
    if (frame.dryRun === undefined) this.#options.onPush();
    else this.#options.onDryRun?.(this.door, frame.dryRun);
  }

  #over(why: Failed, isReplaced = false): void {
    if (this.#isDown) return;
    this.#isDown = true;
    this.#client.close();
    this.#pending?.(why);
    this.#options.onDown(this, { why: why.detail, isReplaced });
  }
}

/** Connects to HOST:PORT through the machine's proxy or directly. A link-local address is not for a proxy either (T9). */
async function connectTo(address: string, options: AgentConnectionOptions): Promise<Connected | Failed> {
  if (options.proxySettings === undefined || !URL.canParse(`https://${address}`))
    return connectDirectly(address, options);
  const url = new URL(`https://${address}`);
  const written = proxyForBolt(url, options.proxySettings());
  if (written === null || isLinkLocal(hostOf(url))) return connectDirectly(address, options);
  const attempt = await byEitherRoute(url, options.connectMs, {
    proxy: (lost) => connectThrough(written, url, options, lost).then(asAttempt),
    direct: (lost) => connectDirectly(address, options, lost).then(asAttempt),
  });
  if ("made" in attempt) return attempt.made;
  const { proxy, direct } = attempt.failure;
  const detail = `${proxy.detail}; without the proxy, ${direct.detail}`;
  return { ...(proxy.why === "wrong-identity" ? proxy : direct), detail };
}

function asAttempt(made: Connected | Failed): Attempt<Connected, Failed> {
  return "client" in made ? { made } : { failure: made };
}

async function connectThrough(
  written: string,
  url: URL,
  options: AgentConnectionOptions,
  cancel: AbortSignal,
): Promise<Connected | Failed> {
  try {
    const proxy = proxyUrl(written);
    const tunnel = await openTunnel(proxy, url, options.connectMs, cancel);
    const made = await connectAt({ host: hostOf(url), one: hostOf(url), port: portOf(url), tunnel, cancel }, options);
    return "client" in made ? made : { ...made, detail: `${made.detail} (through ${proxyName(proxy)})` };
  } catch (caught) {
    return { ok: false, why: "unreachable", detail: connectionErrorText(caught) };
  }
}

/** Resolves HOST:PORT, and tries the host's IP addresses in turn. */
async function connectDirectly(
  address: string,
  options: AgentConnectionOptions,
  cancel?: AbortSignal,
): Promise<Connected | Failed> {
  let failed: Failed = { ok: false, why: "unreachable", detail: `${address} does not answer` };
  try {
    const { host, port } = split(address);
    const found = await addressesOf(host, options.connectMs);
    for (const one of found.slice(0, addressesMax)) {
      const made = await connectAt({ host, one, port, cancel }, options);
      if ("client" in made) return made;
      failed = made;
    }
  } catch (caught) {
    return { ok: false, why: "unreachable", detail: `${address}: ${whyNotFound(caught)}` };
  }
  return failed;
}

function whyNotFound(caught: unknown): string {
  if (!(caught instanceof Error)) return "its address cannot be read";
  const { code } = caught as { readonly code?: unknown };
  return code === "ENOTFOUND" || code === "EAI_AGAIN"
    ? `this machine cannot look its name up (${code})`
    : caught.message;
}

/** Connects to `one` address of `host`, and asks for the proof unless that can wait for the stream's headers. */
async function connectAt(
  at: Pick<ClientOptions, "host" | "port" | "tunnel" | "cancel"> & { readonly one: string },
  options: AgentConnectionOptions,
): Promise<Connected | Failed> {
  const { door, tls, connectMs, handshakeMs, from, proven } = options;
  const seen = { isPinned: false };
  const remote = at.one.includes(":") ? `[${at.one}]:${at.port}` : `${at.one}:${at.port}`;
  const made = await GrpcClient.connect({
    from,
    host: at.one,
    port: at.port,
    tunnel: at.tunnel,
    cancel: at.cancel,
    tls,
    connectMs,
    handshakeMs,
    ping,
    servername: isIP(at.host) === 0 ? at.host : undefined,
    accepts: (certificate) => {
      seen.isPinned = pinOfDer(certificate) === door.tlsPin;
      return seen.isPinned || proven !== undefined;
    },
  });
  if (made instanceof GrpcClient) {
    const isProofDue = proven !== undefined && seen.isPinned && options.isForCheckIn === true;
    const failed = proven === undefined || isProofDue ? null : await askProof(made, remote, seen.isPinned, options);
    if (failed !== null) made.close();
    return failed ?? { client: made, isProofDue };
  }
  const fault = made === "wrong-identity" ? "shows another TLS key than the pinned one" : "does not answer";
  return { ok: false, why: made, detail: `${remote} ${fault}` };
}

/** Asks for the proof in a call of its own. Null when the other end is accepted as the bolt. */
function askProof(
  client: GrpcClient,
  remote: string,
  isPinned: boolean,
  options: AgentConnectionOptions,
): Promise<Failed | null> {
  return new Promise((resolve) => {
    const lost = (): void => resolve({ ok: false, why: "unreachable", detail: `${remote} does not answer` });
    const call = client.call(agentPath("Prove"), {
      timeoutMs: Math.max(options.connectMs, options.handshakeMs ?? 0),
      bytesMax: 0,
      onHeaders: (headers) => resolve(isBolt(client, headers, isPinned, options) ? null : unproven(remote)),
      onMessage: () => undefined,
      onEnd: lost,
    });
    if (call === null) lost();
    else call.end(new Uint8Array(0));
  });
}

/**
 * Whether the other end is accepted as the bolt. A valid proof in the headers is enough, and is recorded in `proven`.
 * Without one, the pinned TLS key is enough, unless that bolt has proven its key before.
 */
function isBolt(
  client: GrpcClient,
  headers: IncomingHttpHeaders,
  isPinned: boolean,
  { door, proven }: AgentConnectionOptions,
): boolean {
  const signature = Buffer.from(String(headers[proofHeader] ?? ""), "base64");
  if (!isProofBy(door.bolt, client.proofBytes(), signature)) return isPinned && proven?.has(door.bolt) !== true;
  proven?.add(door.bolt);
  return true;
}

function unproven(remote: string): Failed {
  const detail = codedLine(
    "BOLT_UNPROVEN",
    `${remote} does not prove the key of the bolt: it is another server, or was downgraded`,
  );
  return { ok: false, why: "wrong-identity", detail };
}

function failureOf({ code, detail, retryMs }: CallStatus): Failed {
  if (code === statusCodes.deadlineExceeded) return { ok: false, why: "late", detail };
  if (code === statusCodes.unimplemented) return { ok: false, why: "unreachable", isUnknownMethod: true, detail };
  if (code === statusCodes.resourceExhausted && retryMs !== undefined)
    return { ok: false, why: "busy", retryMs, detail };
  return { ok: false, why: "unreachable", detail: code === statusCodes.ok ? "the bolt ended the stream" : detail };
}
