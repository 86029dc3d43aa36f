/** Both ports on loopback with few slots, and more silent connections than that. */
import { EventEmitter, once } from "node:events";
import { connect, type Socket } from "node:net";
import { expect, onTestFinished, test } from "vitest";
import { Greetings } from "../../transports/grpc/greetings.ts";
import { AgentPort, TestAgent, checkIn } from "../support/agent-port.ts";
import { waitTimeoutMs } from "../support/timeouts.ts";
import { serveWeb, token } from "../support/web-server.ts";

async function crowd(port: number, ...addresses: readonly string[]): Promise<void> {
  const sockets: Socket[] = [];
  onTestFinished(() => sockets.forEach((socket) => socket.destroy()));
  for (const localAddress of addresses) {
    for (let at = 0; at < 20; at++) {
      const socket = connect({ host: "127.0.0.1", port, localAddress }).on("error", () => undefined);
      sockets.push(socket);
      await once(socket, "connect");
    }
  }
}

test("AC-9 T45 silent connections keep no operator from the API, not even those of the same address", async () => {
  const { port, ask } = await serveWeb(undefined, { connectionsMax: 16 });
  await crowd(port, "127.0.0.2", "127.0.0.3", "127.0.0.1");
  expect((await ask("GET", "/api/v1/spanner/status", { authorization: `Bearer ${token}` })).status).toBe(200);
});

test("T45 agents behind one address get into a crowded gRPC port beyond its share, and stay", async () => {
  const port = await AgentPort.open({}, undefined, "127.0.0.1", 16);
  await crowd(port.port.port, "127.0.0.2", "127.0.0.3", "127.0.0.9");
  const lines = [];
  for (let seed = 1; seed <= 12; seed++) {
    const line = await port.lineOf(new TestAgent(seed), { from: { localAddress: "127.0.0.9", localPort: 0 } });
    await line.ask(checkIn(), waitTimeoutMs);
    lines.push(line);
  }
  await crowd(port.port.port, "127.0.0.4", "127.0.0.1");
  for (const line of lines) expect(await line.ask(checkIn(), waitTimeoutMs)).toMatchObject({ ok: true });
});

test("AC-9 unfinished greetings of one address leave room for those of another bolt", () => {
  const greetings = new Greetings();
  const codes = new Set<number>();
  const call = new EventEmitter().setMaxListeners(0).on("error", ({ code }: { code: number }) => codes.add(code));
  const ends = Array.from({ length: 300 }, () => greetings.begin("10.0.0.1:4000", call));
  expect(greetings.count).toBe(128);
  expect(greetings.begin("10.0.0.2:4000", call) === null).toBe(false);
  expect([...codes]).toEqual([8]);
  for (const end of ends) end?.();
  expect(greetings.count).toBe(1);
  expect(greetings.begin("10.0.0.1:4000", call) === null).toBe(false);
});
