/** Which ends of streams tell a bolt that a machine may be gone. */
import { once } from "node:events";
import { connect, createServer, type AddressInfo, type Socket } from "node:net";
import { expect, onTestFinished, test } from "vitest";
import { LostStreams } from "../../transports/grpc/lost-streams.ts";
import { AgentPort, TestAgent, checkIn } from "../support/agent-port.ts";
import { waitTimeoutMs } from "../support/timeouts.ts";
import { connectionTimes } from "../../transports/grpc/connections.ts";

test("an agent that stays is missed; one that runs once is not, nor anybody when the bolt stops", async () => {
  const missed: string[] = [];
  const port = await AgentPort.open({ onVanished: (envoy) => missed.push(envoy) });
  for (const number of [1, 2, 3]) {
    const line = await port.lineOf(new TestAgent(number), { stays: number > 1 });
    await line.ask(checkIn(), waitTimeoutMs);
    if (number < 3) line.close();
  }
  await expect.poll(() => port.agents.stats().streams).toBe(1);
  port.agents.close();
  expect(missed).toEqual([new TestAgent(2).id]);
});

test("CV-8 an older agent is missed after a long stream, and nobody after the bolt stood still", () => {
  const lost = new LostStreams(200_000);
  expect(lost.counts(undefined, 190_000, 200_000)).toBe(false);
  expect(lost.counts(undefined, 0, 200_000)).toBe(true);
  expect([300_000, 305_000, 310_000].map((nowMs) => lost.counts("1", 0, nowMs))).toEqual([false, false, true]);
});

test("an agent is missed whose connection stays open while nothing answers", async () => {
  const missed: string[] = [];
  const times = { ...connectionTimes, ping: { everyMs: 50, answerMs: 1_000 } };
  const port = await AgentPort.open({ onVanished: (envoy) => missed.push(envoy) }, times);
  const sockets: Socket[] = [];
  const relay = createServer((near) => {
    const far = connect(port.port.port, "127.0.0.1").on("error", () => undefined);
    sockets.push(
      near.on("error", () => undefined),
      far,
    );
    near.pipe(far).pipe(near);
  });
  onTestFinished(() => {
    for (const socket of sockets) socket.destroy();
    relay.close();
  });
  await once(relay.listen(0, "127.0.0.1"), "listening");
  const endpoint = { ...port.endpoint, addresses: [`127.0.0.1:${(relay.address() as AddressInfo).port}`] };
  await (await port.lineOf(new TestAgent(1), { endpoint, stays: true })).ask(checkIn(), waitTimeoutMs);
  for (const socket of sockets) socket.unpipe();
  await expect.poll(() => missed, { timeout: 50_000 }).toEqual([new TestAgent(1).id]);
});
