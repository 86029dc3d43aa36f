/** How a bolt proves its key to agents, over real TLS on loopback. */
import { once } from "node:events";
import { createSecureServer } from "node:http2";
import type { AddressInfo } from "node:net";
import { connect, createServer } from "node:tls";
import { expect, onTestFinished, test } from "vitest";
import type { BoltEndpoint } from "../../src/core/fleet-model/statement.ts";
import { AgentConnection, type AgentCallOutcome } from "../../transports/grpc/agent-connection.ts";
import { AgentConnections } from "../../transports/grpc/agent-connections.ts";
import { AgentPort, TestAgent, checkIn, enrollment } from "../support/agent-port.ts";
import { waitTimeoutMs } from "../support/timeouts.ts";
import { newSigner, newTls } from "../support/peer-ends.ts";

const self = newSigner();
const { tls } = new TestAgent(1);
const refused = { ok: false, why: "wrong-identity" };

async function ask(at: BoltEndpoint, method: "CheckIn" | "Enrol"): Promise<AgentCallOutcome> {
  const ignore = (): void => undefined;
  const lines = new AgentConnections({ tls, connectMs: waitTimeoutMs, onPush: ignore, onLost: ignore });
  const endpoint = { ...at, bolt: self.id };
  const isToOwner = method === "CheckIn";
  const bytes = isToOwner ? checkIn() : enrollment();
  return lines.send({ endpoint, method, bytes, timeoutMs: waitTimeoutMs, isToOwner }).finally(() => lines.close());
}

test.each(["CheckIn", "Enrol"] as const)("KE-1 KE-2 T61 %s: the proof counts, and the pin does not", async (method) => {
  let signed = 0;
  const sign = (bytes: Uint8Array): Uint8Array => {
    signed++;
    return self.sign(bytes);
  };
  const real = await AgentPort.open({ self: { ...self, sign } });
  const other = await AgentPort.open({ self: newSigner() });
  expect(await ask(other.endpoint, method)).toMatchObject(refused);
  expect(await ask(real.endpoint, method)).toMatchObject({ ok: true });
  expect(signed).toBe(1);
  expect(await ask({ ...real.endpoint, tlsPin: "ab".repeat(32) }, method)).toMatchObject({ ok: true });
});

test("TR-20 T61 a server without the proof gets no token, and without the pin no check-in either", async () => {
  const { endpoint, requests } = await AgentPort.open({ self: newSigner() });
  expect(await ask(endpoint, "Enrol")).toMatchObject(refused);
  expect(await ask({ ...endpoint, tlsPin: "ab".repeat(32) }, "CheckIn")).toMatchObject(refused);
  expect(requests).toEqual([]);
});

test("KE-1 T61 a proxy with the pinned TLS key cannot pass the proof on", async () => {
  const real = await AgentPort.open({ self });
  const { certPem, keyPem, pin } = await newTls();
  const options = { ALPNProtocols: ["h2"], rejectUnauthorized: false };
  const proxy = createServer({ ...options, cert: certPem, key: keyPem }, (near) => {
    const far = connect({ ...options, ...tls, host: "127.0.0.1", port: real.port.port });
    for (const end of [near, far]) end.on("error", () => undefined).on("close", () => far.destroy());
    near.pipe(far).pipe(near);
  });
  await once(proxy.listen(0, "127.0.0.1"), "listening");
  onTestFinished(() => void proxy.close());
  const endpoint = { ...real.endpoint, tlsPin: pin, addresses: [`127.0.0.1:${(proxy.address() as AddressInfo).port}`] };
  expect(await ask(endpoint, "CheckIn")).toMatchObject(refused);
  expect(real.requests).toHaveLength(1);
});

test("an agent waits as long for the proof as for the handshake", async () => {
  const { certPem, keyPem, pin } = await newTls();
  const slow = createSecureServer({ cert: certPem, key: keyPem }, (_, response) => {
    setTimeout(() => response.end(), 1_500);
  });
  await once(slow.listen(0, "127.0.0.1"), "listening");
  onTestFinished(() => void slow.close());
  const endpoint = { bolt: self.id, tlsPin: pin, addresses: [`127.0.0.1:${(slow.address() as AddressInfo).port}`] };
  const ignore = (): void => undefined;
  const options = { endpoint, tls, connectMs: 1_000, onPush: ignore, onDown: ignore };
  // Its answer is awaited, and is no proof.
  expect(await AgentConnection.connect({ ...options, handshakeMs: waitTimeoutMs })).toMatchObject(refused);
});
