/** A port on loopback in front of another, with the delay and the rate of a line that its connections share in turns. */
import { once } from "node:events";
import { connect, createServer, type AddressInfo, type Socket } from "node:net";
import { onTestFinished } from "vitest";

interface Flow {
  readonly to: Socket;
  readonly waiting: { bytes: Buffer; readonly dueMs: number }[];
}

const tickMs = 10;
const end = Buffer.alloc(0);

export class SlowLine {
  port = 0;
  /** For each direction. */
  bytesPerS = Infinity;
  /** For the direction towards the callers, if it differs. */
  backBytesPerS: number | undefined;
  /** One way. */
  delayMs = 0;
  /** Further connections are reset. */
  connectionsMax = Infinity;
  /** The callers' sockets, in the order of their coming. */
  readonly callers: Socket[] = [];
  readonly #ways: readonly [Flow[], Flow[]] = [[], []];

  static async to(target: number): Promise<SlowLine> {
    const line = new SlowLine();
    const server = createServer({ noDelay: true, allowHalfOpen: true }, (near) => line.#take(near, target));
    await once(server.listen(0, "127.0.0.1"), "listening");
    line.port = (server.address() as AddressInfo).port;
    const timer = setInterval(() => {
      line.#carry(line.#ways[0], line.bytesPerS);
      line.#carry(line.#ways[1], line.backBytesPerS ?? line.bytesPerS);
    }, tickMs);
    onTestFinished(() => {
      clearInterval(timer);
      for (const { to } of line.#ways.flat()) to.destroy();
      server.close();
    });
    return line;
  }

  #take(near: Socket, target: number): void {
    if (this.callers.push(near) > this.connectionsMax) return void near.resetAndDestroy();
    const far = connect({ host: "127.0.0.1", port: target, noDelay: true, allowHalfOpen: true });
    for (const [way, from, to] of [[0, near, far] as const, [1, far, near] as const]) {
      const flow: Flow = { to, waiting: [] };
      this.#ways[way].push(flow);
      from.on("data", (bytes: Buffer) => flow.waiting.push({ bytes, dueMs: performance.now() + this.delayMs }));
      from.on("error", () => to.destroy()).on("end", () => flow.waiting.push({ bytes: end, dueMs: 0 }));
      from.on("close", () => from.readableEnded || to.destroy());
    }
  }

  #carry(flows: readonly Flow[], bytesPerS: number): void {
    const isDue = ({ waiting }: Flow): boolean => (waiting[0]?.dueMs ?? Infinity) <= performance.now();
    const busy = flows.filter(isDue);
    for (const flow of busy) {
      let left = Math.ceil((bytesPerS * tickMs) / 1_000 / busy.length);
      for (let next = flow.waiting[0]; next !== undefined && left > 0 && isDue(flow); next = flow.waiting[0]) {
        const count = Math.min(left, next.bytes.length);
        if (next.bytes === end) flow.to.end();
        else flow.to.write(next.bytes.subarray(0, count));
        next.bytes = next.bytes.subarray(count);
        left -= count;
        if (next.bytes.length === 0) flow.waiting.shift();
      }
    }
  }
}
