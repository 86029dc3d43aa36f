/**
 * An agent's connection to one bolt: unary calls, and one stream for check-ins, reports and pushes. The bolt's TLS key
 * is held against the pin before anything but the handshake is sent (TR-20); the agent shows its own key in it.
 *
 *   connecting --pinned--> up --error, too late, close--> down
 */
import { isIP } from "node:net";
import type { BoltEndpoint } from "../../src/core/fleet-model/statement.ts";
import { agentFrameOf, agentReplyBytesMax, encodePush } from "../../src/core/wire/agent-frames.ts";
import type { AgentMethod } from "./agent-service.ts";
import { agentPath, replacedHeader, staysHeader } from "./agent-service.ts";
import { addressesMax, addressesOf, split } from "./addresses.ts";
import { pinOfDer } from "./certificate.ts";
import { GrpcClient } from "./client.ts";
import type { ClientOptions } from "./client.ts";
import { connectionLost, statusCodes } from "./client-call.ts";
import type { CallStatus, ClientCall } from "./client-call.ts";

/** `busy`: the bolt names the time of the next attempt. */
export type AgentCallOutcome =
  | { readonly ok: true; readonly reply: Uint8Array }
  | { readonly ok: false; readonly why: "unreachable" | "wrong-identity" | "late"; readonly detail: string }
  | { readonly ok: false; readonly why: "unreachable"; readonly isUnknownMethod: true; readonly detail: string }
  | { readonly ok: false; readonly why: "busy"; readonly retryMs: number; readonly detail: string };

export interface AgentConnectionOptions {
  readonly door: BoltEndpoint;
  /** The agent's certificate and key. */
  readonly tls: ClientOptions["tls"];
  readonly connectMs: number;
  readonly from?: ClientOptions["from"];
  /** Its last stream was ended for another one with its key, which the bolt is told. */
  readonly wasReplaced?: boolean;
  /** It opens another stream when this one is lost, so its bolt may miss it if it does not. */
  readonly stays?: boolean | undefined;
  /** The bolt wants a check-in now; it is answered already. */
  readonly onPush: () => void;
  /** The bolt wants a dry run; it is answered already. */
  readonly onDryRun?: ((door: BoltEndpoint, job: number) => void) | undefined;
  readonly onDown: (line: AgentConnection, end: ConnectionEnd) => void;
}

/** `isReplaced`: another agent with the same key has opened a stream, and the bolt keeps the newest. */
export interface ConnectionEnd {
  readonly why: string;
  readonly isReplaced: boolean;
}

type Failed = Extract<AgentCallOutcome, { ok: false }>;

const ping = { everyMs: 60_000, answerMs: 20_000 };

export class AgentConnection {
  readonly door: BoltEndpoint;
  readonly #options: AgentConnectionOptions;
  readonly #client: GrpcClient;
  #stream: ClientCall | null = null;
  #pending: ((outcome: AgentCallOutcome) => void) | null = null;
  #isDown = false;

  private constructor(options: AgentConnectionOptions, client: GrpcClient) {
    this.door = options.door;
    this.#options = options;
    this.#client = client;
  }

  /** Connects to the first address of the door that shows the pinned key. */
  static async connect(options: AgentConnectionOptions): Promise<AgentConnection | Failed> {
    let failed: Failed = { ok: false, why: "unreachable", detail: "it has no address" };
    for (const address of options.door.addresses) {
      const made = await connectTo(address, options);
      if (made instanceof GrpcClient) return new AgentConnection(options, made);
      // A wrong identity at one address is worth reporting rather than no answer at another.
      if (failed.why !== "wrong-identity") failed = made;
    }
    return failed;
  }

  get isDown(): boolean {
    return this.#isDown;
  }

  unary(method: AgentMethod, bytes: Uint8Array, timeoutMs: number): Promise<AgentCallOutcome> {
    return new Promise((resolve) => {
      let reply: Uint8Array | undefined;
      const call = this.#client.call(agentPath(method), {
        timeoutMs,
        bytesMax: agentReplyBytesMax,
        onMessage: (message) => (reply ??= message),
        onEnd: (end) =>
          resolve(end.code === statusCodes.ok && reply !== undefined ? { ok: true, reply } : failureOf(end)),
      });
      if (call === null) resolve(failureOf(connectionLost));
      else call.end(bytes);
    });
  }

  /** One request at a time; the stream is opened with the first and stays open for pushes. */
  ask(bytes: Uint8Array, timeoutMs: number): Promise<AgentCallOutcome> {
    return new Promise((resolve) => {
      if (this.#isDown || this.#pending !== null) {
        return resolve({ ok: false, why: "unreachable", detail: "the stream is not free" });
      }
      const timer = setTimeout(() => this.#over({ ok: false, why: "late", detail: "no answer in time" }), timeoutMs);
      this.#pending = (outcome) => {
        clearTimeout(timer);
        this.#pending = null;
        resolve(outcome);
      };
      this.#stream ??= this.#openStream();
      if (this.#stream === null) this.#over(failureOf(connectionLost));
      else this.#stream.write(bytes);
    });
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
      },
      bytesMax: agentReplyBytesMax,
      onMessage: (bytes) => this.#onMessage(bytes),
      onEnd: (end) => this.#over(failureOf(end), end.code === statusCodes.aborted),
    });
  }

  #onMessage(bytes: Uint8Array): void {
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

async function connectTo(address: string, options: AgentConnectionOptions): Promise<GrpcClient | Failed> {
  let failed: Failed = { ok: false, why: "unreachable", detail: `${address} does not answer` };
  try {
    const { host, port } = split(address);
    const found = await addressesOf(host, options.connectMs);
    for (const one of found.slice(0, addressesMax)) {
      const made = await connectAt({ host, one, port }, options);
      if (made instanceof GrpcClient) return made;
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

async function connectAt(
  at: { readonly host: string; readonly one: string; readonly port: number },
  { door, tls, connectMs, from }: AgentConnectionOptions,
): Promise<GrpcClient | Failed> {
  const remote = at.one.includes(":") ? `[${at.one}]:${at.port}` : `${at.one}:${at.port}`;
  const made = await GrpcClient.connect({
    from,
    ...{ host: at.one, port: at.port, tls, connectMs, ping },
    servername: isIP(at.host) === 0 ? at.host : undefined,
    accepts: (certificate) => pinOfDer(certificate) === door.tlsPin,
  });
  if (made instanceof GrpcClient) return made;
  const fault = made === "wrong-identity" ? "shows another TLS key than the pinned one" : "does not answer";
  return { ok: false, why: made, detail: `${remote} ${fault}` };
}

function failureOf({ code, detail, retryMs }: CallStatus): Failed {
  if (code === statusCodes.deadlineExceeded) return { ok: false, why: "late", detail };
  if (code === statusCodes.unimplemented) return { ok: false, why: "unreachable", isUnknownMethod: true, detail };
  if (code === statusCodes.resourceExhausted && retryMs !== undefined)
    return { ok: false, why: "busy", retryMs, detail };
  return { ok: false, why: "unreachable", detail: code === statusCodes.ok ? "the bolt ended the stream" : detail };
}
