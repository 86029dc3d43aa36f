/**
 * Manages an agent's connections ("lines") to bolts. The home line, to the bolt that the agent last called as its
 * owner, stays open because pushes come over it. A line to any other bolt is closed after one call, or kept as the
 * spare line while that bolt sends parts of files.
 */
import type { BoltEndpoint } from "../../src/core/fleet-model/statement.ts";
import {
  AgentConnection,
  type ConnectionEnd,
  type AgentConnectionOptions,
  type AgentCallOutcome,
} from "./agent-connection.ts";
import type { AgentMethod } from "./agent-service.ts";

export interface AgentConnectionsOptions extends Pick<
  AgentConnectionOptions,
  "tls" | "from" | "stays" | "onPush" | "onDryRun" | "proven" | "proxySettings"
> {
  /** The time to connect to one address. */
  readonly connectMs: number;
  /** Called when the home line is lost. The next request opens another. */
  readonly onLost: (door: BoltEndpoint, end: ConnectionEnd) => void;
}

export interface AgentCall {
  readonly endpoint: BoltEndpoint;
  readonly method: AgentMethod;
  readonly bytes: Uint8Array;
  readonly timeoutMs: number;
  readonly handshakeMs?: AgentConnectionOptions["handshakeMs"];
  /** The request goes over the home line, which is moved to this endpoint if need be. */
  readonly isToOwner: boolean;
}

/** A line for files is closed when it was not used for so long. */
const idleMs = 2_000;

export class AgentConnections {
  readonly #options: AgentConnectionsOptions;
  #home: AgentConnection | null = null;
  /** The line to another bolt that has just sent a part of a file. */
  #spare: { readonly line: AgentConnection; readonly timer: NodeJS.Timeout } | null = null;
  #wasReplaced = false;
  #isClosed = false;

  constructor(options: AgentConnectionsOptions) {
    this.#options = options;
  }

  /** Send one request at a time; only a request for a part of a file may run beside it. */
  async send({ endpoint, method, bytes, timeoutMs, handshakeMs, isToOwner }: AgentCall): Promise<AgentCallOutcome> {
    if (isToOwner && this.#home !== null && !this.#home.isDown && isSame(this.#home.door, endpoint)) {
      return this.#home.ask(bytes, timeoutMs);
    }
    const isPart = method === "GetFilePart";
    if (isPart && this.#home?.door.bolt === endpoint.bolt && this.#home.isVerified)
      return this.#home.unary(method, bytes, timeoutMs);
    if (isToOwner) this.disconnect();
    const isForCheckIn = isToOwner && method === "CheckIn";
    const options = { ...this.#options, door: endpoint, handshakeMs, isForCheckIn, wasReplaced: this.#wasReplaced };
    const onDown = (line: AgentConnection, end: ConnectionEnd): void => this.#onDown(line, end);
    const spare = isPart ? this.#takeSpare(endpoint) : null;
    const line = spare ?? (await AgentConnection.connect({ ...options, onDown }));
    if (!(line instanceof AgentConnection)) return line;
    if (this.#isClosed) {
      line.close();
      return { ok: false, why: "unreachable", detail: "closed here" };
    }
    if (isToOwner) {
      this.#home = line;
      this.#wasReplaced = false;
      return line.ask(bytes, timeoutMs);
    }
    const outcome = await line.unary(method, bytes, timeoutMs);
    if (isPart && outcome.ok) this.#spare = { line, timer: setTimeout(() => this.#takeSpare(null), idleMs).unref() };
    else line.close();
    return outcome;
  }

  /** Returns the spare line if it leads to this endpoint, and otherwise closes it. */
  #takeSpare(endpoint: BoltEndpoint | null): AgentConnection | null {
    if (this.#spare === null) return null;
    const { line, timer } = this.#spare;
    this.#spare = null;
    clearTimeout(timer);
    if (endpoint !== null && !line.isDown && isSame(line.door, endpoint)) return line;
    line.close();
    return null;
  }

  watch(everyMs: number | null): void {
    this.#home?.watch(everyMs);
  }

  close(): void {
    this.#isClosed = true;
    this.#takeSpare(null);
    this.disconnect();
  }

  /** Closes the home line, which does not count as its loss. */
  disconnect(): void {
    const home = this.#home;
    this.#home = null;
    home?.close();
  }

  #onDown(line: AgentConnection, end: ConnectionEnd): void {
    if (this.#home !== line) return;
    this.#home = null;
    this.#wasReplaced = end.isReplaced;
    this.#options.onLost(line.door, end);
  }
}

function isSame(a: BoltEndpoint, b: BoltEndpoint): boolean {
  return a.bolt === b.bolt && a.tlsPin === b.tlsPin && a.addresses.join() === b.addresses.join();
}
