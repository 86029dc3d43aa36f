/**
 * Manages an agent's connections ("lines") to bolts. The home line, to the bolt that the agent last called as its
 * owner, stays open because pushes come over it. A line to any other bolt is closed after one call. The parts of a
 * large file, and any part from another bolt, take a line for files, so that check-ins and pushes do not wait (FI-7).
 */
import type { BoltEndpoint } from "../../src/core/fleet-model/statement.ts";
import type { BoltId } from "../../src/core/kernel/id.ts";
import { transferLimits } from "../../src/core/kernel/transfer.ts";
import {
  AgentConnection,
  type ConnectionEnd,
  type AgentConnectionOptions,
  type AgentCallOutcome,
} from "./agent-connection.ts";
import type { AgentMethod } from "./agent-service.ts";
import { FileLine } from "./file-line.ts";

export interface AgentConnectionsOptions extends Pick<
  AgentConnectionOptions,
  "tls" | "from" | "stays" | "onPush" | "onDryRun" | "proxySettings"
> {
  /** The time to connect to one address. */
  readonly connectMs: number;
  /** Called when the home line is lost. The next request opens another. */
  readonly onLost: (endpoint: BoltEndpoint, end: ConnectionEnd) => void;
}

export interface AgentCall {
  readonly endpoint: BoltEndpoint;
  readonly method: AgentMethod;
  readonly bytes: Uint8Array;
  readonly timeoutMs: number;
  readonly handshakeMs?: AgentConnectionOptions["handshakeMs"];
  /** The request goes over the home line, which is moved to this endpoint if need be. */
  readonly isToOwner: boolean;
  /** It is for one of many parts of a file. */
  readonly isBulk?: boolean;
}

const closedHere: AgentCallOutcome = { ok: false, why: "unreachable", detail: "closed here" };

export class AgentConnections {
  readonly #options: AgentConnectionsOptions;
  #home: AgentConnection | null = null;
  /** Made at first use. */
  #fileLines: Map<BoltId, FileLine> | undefined;
  /** Until when all parts take the home line, because its bolt has taken no second connection. */
  #homeOnlyUntilMs = 0;
  #wasReplaced = false;
  #isClosed = false;

  constructor(options: AgentConnectionsOptions) {
    this.#options = options;
  }

  /** Send one request at a time; only requests for parts of files may run beside it. */
  async send(call: AgentCall): Promise<AgentCallOutcome> {
    const { endpoint, method, bytes, timeoutMs, handshakeMs, isToOwner } = call;
    if (isToOwner && this.#home !== null && !this.#home.isDown && isSame(this.#home.endpoint, endpoint)) {
      return this.#home.ask(bytes, timeoutMs);
    }
    if (method === "GetFilePart") return this.#askForPart(call);
    if (isToOwner) this.disconnect();
    const isForCheckIn = isToOwner && method === "CheckIn";
    const options = { ...this.#options, endpoint, handshakeMs, isForCheckIn, wasReplaced: this.#wasReplaced };
    const onDown = (line: AgentConnection, end: ConnectionEnd): void => this.#onDown(line, end);
    const line = await AgentConnection.connect({ ...options, onDown });
    if (!(line instanceof AgentConnection)) return line;
    if (this.#isClosed) {
      line.close();
      return closedHere;
    }
    if (isToOwner) {
      this.#home = line;
      this.#wasReplaced = false;
      return line.ask(bytes, timeoutMs);
    }
    const outcome = await line.unary(method, bytes, timeoutMs);
    line.close();
    return outcome;
  }

  /** A congested line or a full port may let no second connection through, while the home line works. */
  async #askForPart({ endpoint, bytes, timeoutMs, isBulk = false }: AgentCall): Promise<AgentCallOutcome> {
    if (this.#isClosed) return closedHere;
    let home = this.#homeAt(endpoint.bolt);
    if (home === null || (isBulk && performance.now() >= this.#homeOnlyUntilMs)) {
      const outcome = await this.#fileLine(endpoint, home).ask(bytes, timeoutMs);
      home = this.#homeAt(endpoint.bolt);
      if (outcome.isUnconnected !== true || home === null) return outcome;
      this.#homeOnlyUntilMs = performance.now() + transferLimits.stallMs;
    }
    return home.unary("GetFilePart", bytes, timeoutMs);
  }

  #homeAt(bolt: BoltId): AgentConnection | null {
    return this.#home?.endpoint.bolt === bolt && this.#home.isVerified ? this.#home : null;
  }

  /** The handshake may have to share the line with the downloads of many machines. */
  #fileLine(endpoint: BoltEndpoint, home: AgentConnection | null): FileLine {
    const lines = (this.#fileLines ??= new Map<BoltId, FileLine>());
    const options = { ...this.#options, endpoint: home?.endpoint ?? endpoint, handshakeMs: transferLimits.stallMs };
    return lines.getOrInsertComputed(
      endpoint.bolt,
      () =>
        new FileLine(
          (onDown) => AgentConnection.connect({ ...options, onDown }),
          () => lines.delete(endpoint.bolt),
        ),
    );
  }

  watch(everyMs: number | null): void {
    this.#home?.watch(everyMs);
  }

  close(): void {
    this.#isClosed = true;
    for (const line of this.#fileLines?.values() ?? []) line.close();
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
    this.#options.onLost(line.endpoint, end);
  }
}

function isSame(a: BoltEndpoint, b: BoltEndpoint): boolean {
  return a.bolt === b.bolt && a.tlsPin === b.tlsPin && a.addresses.join() === b.addresses.join();
}
