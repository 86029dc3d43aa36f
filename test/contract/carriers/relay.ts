/** A port on loopback in front of another: it outlasts the processes behind it, and can hold back all that passes. */
import { once } from "node:events";
import { connect, createServer, type AddressInfo, type Socket } from "node:net";
import { onTestFinished } from "vitest";

/** The way that all relays of a world share. */
export class Way {
  #held: (() => void)[] | null = null;

  cut(): void {
    this.#held ??= [];
  }

  heal(): void {
    const held = this.#held ?? [];
    this.#held = null;
    for (const action of held) action();
  }

  /** Now, or in order when the way is healed. */
  pass(action: () => void): void {
    if (this.#held === null) action();
    else this.#held.push(action);
  }
}

export interface Relay {
  readonly port: number;
  /** Resets all connections, and leads later ones to this port; null resets them too. */
  leadTo(port: number | null): void;
}

export async function openRelay(way: Way): Promise<Relay> {
  const callers = new Set<Socket>();
  const inner = new Set<Socket>();
  let target: number | null = null;
  const forward = (from: Socket, to: Socket): void => {
    from.on("data", (chunk: Buffer) => way.pass(() => to.write(chunk)));
    from.on("close", () => way.pass(() => to.end()));
  };
  const server = createServer({ noDelay: true }, (caller) => {
    track(callers, caller);
    if (target === null) return way.pass(() => caller.destroy());
    const called = track(inner, connect({ host: "127.0.0.1", port: target, noDelay: true }));
    forward(caller, called);
    forward(called, caller);
  });
  await once(server.listen(0, "127.0.0.1"), "listening");
  onTestFinished(() => {
    server.close();
    for (const socket of [...callers, ...inner]) socket.destroy();
  });
  return {
    port: (server.address() as AddressInfo).port,
    leadTo: (port) => {
      target = port;
      for (const socket of inner) socket.destroy();
    },
  };
}

function track(open: Set<Socket>, socket: Socket): Socket {
  open.add(socket);
  // An error is followed by the close.
  return socket.on("error", () => undefined).on("close", () => open.delete(socket));
}
