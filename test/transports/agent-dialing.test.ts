/** Which of a bolt's addresses an agent ends up at, and what it says when none leads there. */
import { once } from "node:events";
import { connect, createServer, type AddressInfo, type Socket } from "node:net";
import { expect, onTestFinished, test } from "vitest";
import { freePort } from "../../src/programs/trial/trial.ts";
import { AgentConnection } from "../../transports/grpc/agent-connection.ts";
import { AgentPort, TestAgent } from "../support/agent-port.ts";
import { newSigner } from "../support/peer-ends.ts";
import { waitTimeoutMs } from "../support/timeouts.ts";

const agent = new TestAgent(1);

async function serve(onConnection: (socket: Socket) => void): Promise<string> {
  const server = createServer((socket) => onConnection(socket.on("error", () => undefined)));
  await once(server.listen(0, "127.0.0.1"), "listening");
  onTestFinished(() => void server.close());
  return `127.0.0.1:${(server.address() as AddressInfo).port}`;
}

test("a closed port, another server and another protocol do not hide the bolt's address", async () => {
  const own = await AgentPort.open();
  const other = await AgentPort.open({ self: newSigner() });
  const bad = [
    `127.0.0.1:${await freePort()}`,
    ...other.endpoint.addresses,
    await serve((socket) => socket.end("SSH-2.0\r\n")),
  ];
  const endpoint = { ...own.endpoint, addresses: [...bad, ...own.endpoint.addresses] };
  expect(await own.line(agent, { endpoint })).toBeInstanceOf(AgentConnection);
});

test("TR-121 an agent names the cause at the first address, and not at the last", async () => {
  const own = await AgentPort.open();
  const other = await AgentPort.open({ self: newSigner() });
  for (const [first = "", why, cause] of [
    [`localhost:${await freePort()}`, "unreachable", "connection refused: nothing listens on this port"],
    [await serve((socket) => socket.resume()), "unreachable", "it takes the connection, then TLS hangs"],
    [other.endpoint.addresses[0], "wrong-identity", "it does not prove the key of the bolt"],
  ]) {
    const endpoint = { ...own.endpoint, addresses: [first, "[fe80::1]:1530"] };
    const detail: unknown = expect.stringContaining(`${first}: ${cause}`);
    const handshakeMs = why === "unreachable" ? 0 : waitTimeoutMs;
    expect(await own.line(agent, { endpoint, connectMs: 1_000, handshakeMs })).toEqual({ ok: false, why, detail });
  }
});

test("an accepted connection gets the longer time for its handshake, and no second one is begun meanwhile", async () => {
  const own = await AgentPort.open();
  let connections = 0;
  const slow = await serve((near) => {
    connections++;
    const far = connect(own.port.port, "127.0.0.1").on("error", () => undefined);
    setTimeout(() => near.pipe(far).pipe(near), 1_500);
  });
  const endpoint = { ...own.endpoint, addresses: [slow, slow] };
  expect(await own.line(agent, { endpoint, connectMs: 1_000, handshakeMs: waitTimeoutMs })).toBeInstanceOf(
    AgentConnection,
  );
  expect(connections).toBe(1);
});
