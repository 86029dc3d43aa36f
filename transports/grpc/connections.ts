/**
 * Tracks the connections of the gRPC port with their callers, and cuts idle ones. The first message has one timeout and
 * later messages another. Neither applies while a stream holds the connection: its owner watches it then (TR-22).
 *
 *   accepted --TLS done--> silent --a message--> spoken to --hold--> held --release--> spoken to
 */
import type { Socket } from "node:net";
import type { ConnectionSlots } from "../../src/adapters/os/connection-slots.ts";
import type { EnvoyId } from "../../src/core/kernel/id.ts";
import type { TLSSocket } from "node:tls";

interface Connection {
  readonly socket: Socket;
  /** Null for a caller whose certificate shows no key of an agent. */
  envoy: EnvoyId | null;
  heardMs: number;
  hasSpoken: boolean;
  holds: number;
  /** The TLS socket of an agent, kept until the bolt has proven its key on it. */
  unproven?: TLSSocket | undefined;
}

export interface ConnectionTimes {
  /** From the connection to the first whole message, ms. */
  readonly firstMessage: number;
  /** Between messages where no stream is held, ms. */
  readonly nextMessage: number;
  /** The pings to the agents that are watched closely. */
  readonly ping?: { readonly everyMs: number; readonly answerMs: number };
}

export const connectionTimes: ConnectionTimes = { firstMessage: 10_000, nextMessage: 60_000 };

export class Connections {
  readonly #slots: ConnectionSlots;
  readonly #times: ConnectionTimes;
  readonly #open = new Map<string, Connection>();

  constructor(slots: ConnectionSlots, times: ConnectionTimes) {
    this.#slots = slots;
    this.#times = times;
  }

  get size(): number {
    return this.#open.size;
  }

  has(remote: string): boolean {
    return this.#open.has(remote);
  }

  add(remote: string, socket: Socket, nowMs: number): void {
    const made = { socket, envoy: null, heardMs: nowMs, hasSpoken: false, holds: 0 };
    this.#open.set(remote, made);
    socket.once("close", () => {
      if (this.#open.get(remote)?.socket === socket) this.#open.delete(remote);
    });
  }

  identify(remote: string, envoy: EnvoyId, socket: TLSSocket): void {
    const found = this.#open.get(remote);
    if (found === undefined) return;
    found.envoy = envoy;
    found.unproven = socket;
  }

  /** The socket of an agent, the first time only: no connection costs the bolt a second signature. */
  takeUnproven(remote: string): TLSSocket | undefined {
    const found = this.#open.get(remote);
    const socket = found?.unproven;
    if (found !== undefined) found.unproven = undefined;
    return socket;
  }

  envoyAt(remote: string): EnvoyId | null {
    return this.#open.get(remote)?.envoy ?? null;
  }

  /** Notes that a whole message came from this caller. */
  heard(remote: string, nowMs: number): void {
    const found = this.#open.get(remote);
    if (found === undefined) return;
    found.hasSpoken = true;
    found.heardMs = nowMs;
  }

  /** Exempts the connection from the idle timeouts, until the returned function is called. */
  hold(remote: string): () => void {
    const found = this.#open.get(remote);
    if (found === undefined) return () => undefined;
    found.holds++;
    let isHeld = true;
    return () => {
      if (isHeld) found.holds--;
      isHeld = false;
    };
  }

  /** Protects the connection of a member or enrolled agent from eviction; the returned function ends that. */
  vouchFor(remote: string): () => void {
    return this.#slots.vouchFor(this.#open.get(remote)?.socket);
  }

  /** Hands the connection of a member over to the caller, who watches and closes it from now on. */
  adopt(remote: string): void {
    this.vouchFor(remote);
    this.#open.delete(remote);
  }

  socketAt(remote: string): Socket | undefined {
    return this.#open.get(remote)?.socket;
  }

  cut(remote: string): void {
    this.#open.get(remote)?.socket.destroy();
  }

  cutAll(): void {
    for (const { socket } of this.#open.values()) socket.destroy();
  }

  /** Cuts the connections that were idle for too long, and returns their number. */
  sweep(nowMs: number): number {
    let cut = 0;
    for (const { socket, heardMs, hasSpoken, holds } of this.#open.values()) {
      const allowedMs = hasSpoken ? this.#times.nextMessage : this.#times.firstMessage;
      if (holds > 0 || nowMs - heardMs < allowedMs) continue;
      socket.destroy();
      cut++;
    }
    return cut;
  }
}
