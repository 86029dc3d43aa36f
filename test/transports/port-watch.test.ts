/** Linked bolts find out whether they can dial each other, and tell each other. */
import { once } from "node:events";
import { connect, createServer, type AddressInfo, type Socket } from "node:net";
import { expect, onTestFinished, test } from "vitest";
import type { PortReading } from "../../src/adapters/checks/port-checks.ts";
import { AgentConnection } from "../../transports/grpc/agent-connection.ts";
import type { PeerTimes } from "../../transports/grpc/peers-options.ts";
import { TestAgent } from "../support/agent-port.ts";
import { PeerEnd, unknownTls } from "../support/peer-ends.ts";
import { waitTimeoutMs } from "../support/timeouts.ts";

const often = { portProbeGap: 100, portSettle: 0, portAnswer: waitTimeoutMs };

/** A forwarded port, which ends new connections while it leads nowhere. It counts those that bring bytes. */
async function gate() {
  const state = { to: null as PeerEnd | null, connections: 0, handshakes: 0, address: "" };
  const server = createServer((near: Socket) => {
    state.connections++;
    near.on("error", () => undefined).once("data", () => state.handshakes++);
    if (state.to === null) return void near.resetAndDestroy();
    near.pipe(connect(state.to.port, "127.0.0.1").on("error", () => near.destroy())).pipe(near);
  });
  await once(server.listen(0, "127.0.0.1"), "listening");
  onTestFinished(() => void server.close());
  state.address = `127.0.0.1:${(server.address() as AddressInfo).port}`;
  return state;
}

/** West dials east, and is admitted at this address only then, so east never dials for a stream. */
async function linkedFrom(address: string, times: Partial<PeerTimes> = often) {
  const east = await PeerEnd.open({ times });
  const west = await PeerEnd.open({ times });
  east.keep([]);
  west.keep([east.address()]);
  await west.linked(east.id);
  const admit = (): void => east.keep([west.address({ grpc: [address] })]);
  const seenBy = (end: PeerEnd): PortReading | undefined => [...end.peers.ports().ports.values()][0];
  return { east, west, admit, seenBy };
}

test("TR-122 a peer that cannot be dialed is told so, and again when it can", async () => {
  const port = await gate();
  const { east, west, admit, seenBy } = await linkedFrom(port.address);
  admit();
  await expect.poll(() => seenBy(west)).toEqual({ failure: null, reachesThisBolt: false });
  await expect.poll(() => seenBy(east)).toMatchObject({ reachesThisBolt: true, machineContact: "none" });
  expect(seenBy(east)?.failure).toContain(port.address);
  port.to = west;
  await expect.poll(() => seenBy(west)?.reachesThisBolt).toBe(true);
  expect([seenBy(east)?.failure, east.links(west.id), west.links(east.id)]).toEqual([null, ["up"], ["up"]]);
});

test("another server at the peer's address does not count, and a port that was reached gets no second handshake", async () => {
  const port = await gate();
  const { east, west, admit, seenBy } = await linkedFrom(port.address);
  port.to = await PeerEnd.open();
  admit();
  await expect.poll(() => seenBy(east)?.failure).toContain("its certificate is neither the pinned one");
  port.to = west;
  await expect.poll(() => seenBy(west)?.reachesThisBolt).toBe(true);
  const { connections, handshakes } = port;
  await expect.poll(() => port.connections).toBeGreaterThan(connections + 1);
  expect(port.handshakes).toBe(handshakes);
});

test("TR-122 a stranger is not probed, and a member only once within the gap, whatever addresses it names", async () => {
  const port = await gate();
  const { east, west, admit, seenBy } = await linkedFrom(port.address, { ...often, portProbeGap: 86_400_000 });
  expect([seenBy(east), port.connections]).toEqual([undefined, 0]);
  admit();
  await expect.poll(() => seenBy(west)?.reachesThisBolt).toBe(false);
  const other = await gate();
  east.keep([west.address({ grpc: [other.address] })]);
  // The old verdict is withdrawn by the same look that would begin a probe.
  await expect.poll(() => seenBy(west)?.reachesThisBolt).toBeUndefined();
  expect([port.connections, other.connections, seenBy(east)?.failure]).toEqual([1, 0, null]);
});

test("a pin that arrives after the probe keeps its verdict, unless that was about the certificate", async () => {
  const daily = { ...often, portProbeGap: 86_400_000 };
  const port = await gate();
  const joining = await linkedFrom(port.address, daily);
  joining.east.keep([unknownTls(joining.west.address({ grpc: [port.address] }))]);
  await expect.poll(() => joining.seenBy(joining.west)?.reachesThisBolt).toBe(false);
  joining.admit();
  expect(joining.seenBy(joining.east)?.failure).toContain(port.address);

  const { east, west, admit, seenBy } = await linkedFrom(port.address, daily);
  port.to = west;
  east.keep([{ ...unknownTls(west.address({ grpc: [port.address] })), tlsPin: east.tls.pin }]);
  await expect.poll(() => seenBy(west)?.reachesThisBolt).toBe(false);
  admit();
  await expect.poll(() => seenBy(west)?.reachesThisBolt).toBeUndefined();
});

test("T9 a link-local address of a peer is not probed", async () => {
  const { east, admit, seenBy } = await linkedFrom("[fe80::1]:1530");
  admit();
  await expect.poll(() => seenBy(east)?.failure).toBe("[fe80::1]:1530: its address is link-local");
});

test("a bolt that cannot be dialed says when an agent has reached it", async () => {
  const { east, west, admit, seenBy } = await linkedFrom((await gate()).address);
  admit();
  await expect.poll(() => seenBy(east)?.machineContact).toBe("none");
  const endpoint = { bolt: west.id, addresses: west.address().grpc, tlsPin: west.tls.pin };
  const calls = { onPush: () => undefined, onDown: () => undefined };
  const line = await AgentConnection.connect({
    endpoint,
    tls: new TestAgent(1).tls,
    connectMs: waitTimeoutMs,
    ...calls,
  });
  if (line instanceof AgentConnection) onTestFinished(() => line.close());
  await expect.poll(() => seenBy(east)?.machineContact).toBe("local");
});
