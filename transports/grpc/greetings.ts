/**
 * Limits the greetings, which are the hellos that callers have begun and not finished. One connection can begin many,
 * so they are shared out among source addresses just as connections are (AC-9).
 */
import { EventEmitter } from "node:events";
import { status } from "@grpc/grpc-js";
import { ConnectionSlots } from "../../src/adapters/os/connection-slots.ts";
import { sourceOf } from "./replaced-streams.ts";

const greetingsMax = 256;

type Call = Pick<EventEmitter, "on" | "emit">;

export class Greetings {
  readonly #slots = new ConnectionSlots(greetingsMax);
  #count = 0;

  get count(): number {
    return this.#count;
  }

  /** Returns the function that ends the greeting, or null if it is refused. Another source may displace it later. */
  begin(remote: string, call: Call): (() => void) | null {
    // `ConnectionSlots` manages sockets, so a greeting is given the few members of a socket that it uses.
    const traits = { remoteAddress: sourceOf(remote), bytesRead: 1, destroy: () => refuseGreeting(call) };
    const greeting = Object.assign(new EventEmitter(), traits);
    if (!this.#slots.take(greeting)) return null;
    this.#count++;
    return () => {
      this.#count--;
      greeting.emit("close");
    };
  }
}

export function refuseGreeting(call: Call): void {
  // Only an emitted error makes grpc-js send a status.
  call.on("error", () => undefined);
  call.emit("error", { code: status.RESOURCE_EXHAUSTED, details: "too many greetings" });
}
