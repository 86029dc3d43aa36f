/** How a bolt proves its key to agents, over real TLS on loopback. */
import { once } from "node:events";
import { createSecureServer } from "node:http2";
import type { AddressInfo } from "node:net";
import { connect, createServer } from "node:tls";
import { expect, onTestFinished, test } from "vitest";
import type { BoltEndpoint } from "../../src/core/fleet-model/statement.ts";
import type { BoltId } from "../../src/core/kernel/id.ts";
import { AgentConnection, type AgentCallOutcome } from "../../transports/grpc/agent-connection.ts";
import { AgentConnections } from "../../transports/grpc/agent-connections.ts";
import { AgentPort, TestAgent, checkIn, enrollment } from "../support/agent-port.ts";
import { waitTimeoutMs } from "../support/timeouts.ts";
import { newSigner, newTls } from "../support/peer-ends.ts";

const self = newSigner();
const { tls } = new TestAgent(1);
const refused = { ok: false, why: "wrong-identity" };

async function ask(at: BoltEndpoint, proven: Set<BoltId>, method: "CheckIn" | "Enrol"): Promise<AgentCallOutcome> {
  const ignore = (): void => undefined;
  const lines = new AgentConnections({ tls, proven, connectMs: waitTimeoutMs, onPush: ignore, onLost: ignore });
  const endpoint = { ...at, bolt: self.id };
  const isToOwner = method === "CheckIn";
  const bytes = isToOwner ? checkIn() : enrollment();
  return lines.send({ endpoint, method, bytes, timeoutMs: waitTimeoutMs, isToOwner }).finally(() => lines.close());
}

test.each(["CheckIn", "Enrol"] as const)("KE-1 KE-2 T61 %s: the pin counts until the first proof", async (method) => {
  let signed = 0;
  const sign = (bytes: Uint8Array): Uint8Array => {
    signed++;
    return self.sign(bytes);
  };
  const real = await AgentPort.open({ self: { ...self, sign } });
  const others = [await AgentPort.open(), await AgentPort.open({ self: newSigner() })];
  const renewed = { ...real.endpoint, tlsPin: "ab".repeat(32) };
  const proven = new Set<BoltId>();
  for (const { endpoint } of others) expect(await ask(endpoint, proven, method)).toMatchObject({ ok: true });
  expect(await ask(real.endpoint, proven, method)).toMatchObject({ ok: true });
  expect([...proven]).toMatchObject([self.id]);
  expect(signed).toBe(1);
  for (const { endpoint } of others) expect(await ask(endpoint, proven, method)).toMatchObject(refused);
  expect(await ask(renewed, proven, method)).toMatchObject({ ok: true });
});

test("TR-20 T61 a server without the proof gets no token, and without the pin no check-in either", async () => {
  const { endpoint, requests } = await AgentPort.open();
  const proven = new Set([self.id]);
  expect(await ask(endpoint, proven, "Enrol")).toMatchObject(refused);
  expect(await ask({ ...endpoint, tlsPin: "ab".repeat(32) }, proven, "CheckIn")).toMatchObject(refused);
  expect(requests).toEqual([]);
});

test.each(["CheckIn", "Enrol"] as const)(
  "TR-20 %s: at a first contact, only the proof replaces the pin",
  async (method) => {
    const tlsPin = "ab".repeat(32);
    const proven = new Set<BoltId>();
    for (const { endpoint, requests } of [await AgentPort.open(), await AgentPort.open({ self: newSigner() })])
      expect([await ask({ ...endpoint, tlsPin }, proven, method), requests, proven.size]).toMatchObject([
        refused,
        [],
        0,
      ]);
    const { endpoint } = await AgentPort.open({ self });
    expect(await ask({ ...endpoint, tlsPin }, proven, method)).toMatchObject({ ok: true });
    expect([...proven]).toMatchObject([self.id]);
  },
);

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
  expect(await ask(endpoint, new Set(), "CheckIn")).toMatchObject({ ok: true });
  expect(await ask(endpoint, new Set([self.id]), "CheckIn")).toMatchObject(refused);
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
  const options = { endpoint, tls, proven: new Set<BoltId>(), connectMs: 1_000, onPush: ignore, onDown: ignore };
  const line = await AgentConnection.connect({ ...options, handshakeMs: waitTimeoutMs });
  expect(line).toBeInstanceOf(AgentConnection);
  (line as AgentConnection).close();
});
