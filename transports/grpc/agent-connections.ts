/**
 * An agent's connections to bolts: one is kept, to the bolt that was asked last as its own, because pushes come over
 * it; any other bolt is called once and let go, or for as long as it sends parts of files.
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
  "tls" | "from" | "stays" | "onPush" | "onDryRun" | "proven"
> {
  /** To connect to one address, ms. */
  readonly connectMs: number;
  /** The kept line is gone; the next question opens another. */
  readonly onLost: (door: BoltEndpoint, end: ConnectionEnd) => void;
}

export interface AgentCall {
  readonly endpoint: BoltEndpoint;
  readonly method: AgentMethod;
  readonly bytes: Uint8Array;
  readonly timeoutMs: number;
  /** Sent over the kept line, which is then this endpoint's. */
  readonly isToOwner: boolean;
}

/** A line for files is closed when it was not used for so long. */
const idleMs = 2_000;

export class AgentConnections {
  readonly #options: AgentConnectionsOptions;
  #home: AgentConnection | null = null;
  /** To another bolt that has just sent a part of a file. */
  #spare: { readonly line: AgentConnection; readonly timer: NodeJS.Timeout } | null = null;
  #wasReplaced = false;
  #isClosed = false;

  constructor(options: AgentConnectionsOptions) {
    this.#options = options;
  }

  /** Each request ends once; one at a time, and one for a part of a file beside it. */
  async send({ endpoint, method, bytes, timeoutMs, isToOwner }: AgentCall): Promise<AgentCallOutcome> {
    if (isToOwner && this.#home !== null && !this.#home.isDown && isSame(this.#home.door, endpoint)) {
      return this.#home.ask(bytes, timeoutMs);
    }
    const isPart = method === "GetFilePart";
    if (isPart && this.#home?.door.bolt === endpoint.bolt && this.#home.isVerified)
      return this.#home.unary(method, bytes, timeoutMs);
    if (isToOwner) this.#drop();
    const isForCheckIn = isToOwner && method === "CheckIn";
    const options = { ...this.#options, door: endpoint, isForCheckIn, wasReplaced: this.#wasReplaced };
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

  /** The spare line if it leads there; else it is closed. */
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
    this.#drop();
  }

  #drop(): void {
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
