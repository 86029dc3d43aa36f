/** Two bolts at the ends of a narrow or long line: transfers, the bulk connection, silence and the round trip. */
import { once } from "node:events";
import { connect } from "node:tls";
import { expect, test } from "vitest";
import type { CarrierOutcome } from "../../src/core/driver/ports.ts";
import { ofMs } from "../../src/core/kernel/time.ts";
import { BulkConnection } from "../../transports/grpc/bulk-connection.ts";
import { bulkProtocol, dialBulk } from "../../transports/grpc/bulk-socket.ts";
import type { Pipe } from "../../transports/grpc/pipe.ts";
import { carrying } from "../../transports/grpc/service.ts";
import { PeerEnd, bytesOf, textOf, unknownTls, type PeerEndOptions } from "../support/peer-ends.ts";
import { SlowLine } from "../support/slow-line.ts";
import { waitTimeoutMs } from "../support/timeouts.ts";

/** A request that begins with a number is answered with so many bytes. */
const answer = (frame: Uint8Array): Uint8Array => new Uint8Array(Number.parseInt(textOf(frame), 10));

/** Only east can dial, through the line. */
async function across(options: PeerEndOptions = {}): Promise<{ east: PeerEnd; west: PeerEnd; line: SlowLine }> {
  const east = await PeerEnd.open({ answer, ...options });
  const west = await PeerEnd.open({ answer, ...options });
  const line = await SlowLine.to(west.port);
  west.keep([unknownTls({ ...east.address(), grpc: [] })]);
  east.keep([{ ...west.address(), grpc: [`127.0.0.1:${line.port}`] }]);
  await Promise.all([east.linked(west.id), west.linked(east.id)]);
  return { east, west, line };
}

function ask(from: PeerEnd, to: PeerEnd, text: string, { isTransfer = true, timeoutMs = 30_000 } = {}) {
  return new Promise<CarrierOutcome>((done) =>
    from.peers.call(to.id, bytesOf(text), ofMs(timeoutMs), done, isTransfer),
  ).then((outcome) => (!outcome.ok ? outcome.why : "bytes" in outcome.reply ? outcome.reply.bytes.length : "?"));
}

test("TR-111 TR-112 a reply that takes longer than its timeout and than the patience arrives, and the link holds", async () => {
  const { east, west, line } = await across({ times: { silence: 900 } });
  // The reply has to take the stream, where it keeps the keepalives behind it.
  line.connectionsMax = 1;
  line.bytesPerS = 24_000;
  expect(await ask(west, east, "60000", { timeoutMs: 1_500 })).toBe(60_000);
  expect([east.links(west.id), west.links(east.id)]).toEqual([["up"], ["up"]]);
});

test("TR-111 a transfer that gets no bytes ends, and an ordinary call does although bytes come", async () => {
  const silent = await across({ answer: () => null });
  expect(await ask(silent.east, silent.west, "1", { timeoutMs: 100 })).toBe("late");
  const { east, west, line } = await across();
  line.bytesPerS = 10_000;
  expect(await ask(east, west, "60000", { isTransfer: false, timeoutMs: 300 })).toBe("late");
});

test.for(["the dialler", "the acceptor"])(
  "TR-113 a message of %s overtakes the transfers before it",
  async (sender) => {
    const { east, west, line } = await across();
    const [from, to] = sender === "the dialler" ? [east, west] : [west, east];
    line.bytesPerS = 20_000;
    const order: unknown[] = [];
    const pulls = Array.from({ length: 100 }, () => ask(to, from, "60000"));
    const pushes = Array.from({ length: 20 }, () => ask(from, to, "1".padEnd(60_000)));
    const transfers = [...pulls, ...pushes].map((one) => one.then((bytes) => order.push(bytes)));
    await from.events.until(() => from.events.all.filter(({ type }) => type === "request").length === 100, "asked");
    from.peers.tell(to.id, bytesOf("halt"));
    await to.events.first((one) => one.type === "say", "the halt");
    expect(await ask(to, from, "7")).toBe(7);
    expect(order).toEqual([]);
    line.bytesPerS = Infinity;
    await Promise.all(transfers);
    expect(order.toSorted()).toEqual([...pushes.map(() => 1), ...pulls.map(() => 60_000)]);
    expect(line.callers).toHaveLength(2);
  },
);

test("small transfers need no second connection", async () => {
  const { east, west, line } = await across();
  expect(await Promise.all([ask(east, west, "8000"), ask(west, east, "8000")])).toEqual([8_000, 8_000]);
  expect(line.callers).toHaveLength(1);
});

test("TR-7 when the bulk connection is lost, its transfers end with the stream, and the next stream has another", async () => {
  const { east, west, line } = await across();
  expect(await ask(east, west, "60000")).toBe(60_000);
  line.bytesPerS = 5_000;
  const lost = ask(east, west, "60000");
  await west.events.until(() => west.events.all.filter(({ type }) => type === "request").length === 2, "asked");
  line.callers[1]?.resetAndDestroy();
  expect(await lost).toBe("unreachable");
  line.bytesPerS = Infinity;
  await east.events.until(() => east.links(west.id).length === 3, "linked again");
  expect(await ask(east, west, "60000")).toBe(60_000);
});

test("TR-1 a bulk connection needs the ticket of a stream, and a server with the pinned key", async () => {
  const { east, west } = await across();
  const route = {
    peer: west.id,
    address: `127.0.0.1:${west.port}`,
    host: "127.0.0.1",
    port: west.port,
    ip: "127.0.0.1",
  };
  for (const tlsPins of [[west.tls.pin], [east.tls.pin]])
    expect(
      await new Promise<Pipe | null>((done) => dialBulk(route, { tlsPins, ticket: new Uint8Array(32) }, done)),
    ).toBeNull();
  for (const rubbish of [Buffer.from([255, 255, 255, 255]), Buffer.alloc(4), Buffer.from([0, 0, 0, 2, 255, 255])]) {
    const socket = connect({
      host: "127.0.0.1",
      port: west.port,
      ALPNProtocols: [bulkProtocol],
      rejectUnauthorized: false,
    });
    socket.on("error", () => undefined).resume();
    socket.write(rubbish);
    await once(socket, "close");
  }
  expect(await ask(east, west, "60000")).toBe(60_000);
  expect(west.links(east.id)).toEqual(["up"]);
});

test("both ends measure the round trip", async () => {
  const { east, west, line } = await across({ times: { silence: 1_500 } });
  line.delayMs = 100;
  const least = (): number => Math.min(east.peers.roundTripMs(west.id) ?? 0, west.peers.roundTripMs(east.id) ?? 0);
  await expect.poll(least, { timeout: waitTimeoutMs }).toBeGreaterThan(100);
});

test("TR-113 a dialler that has failed to open the bulk connection tries again when the acceptor needs it", async () => {
  const { east, west, line } = await across();
  line.connectionsMax = 1;
  expect(await ask(east, west, "1".padEnd(60_000))).toBe(1);
  line.connectionsMax = Infinity;
  expect(await ask(east, west, "60000")).toBe(60_000);
  expect(line.callers).toHaveLength(3);
});

test("TR-113 frames wait only for the first attempt at a bulk connection", () => {
  let nowMs = 0;
  const sent: string[] = [];
  const bulk = new BulkConnection(
    { ticket: new Uint8Array(32), dial: null },
    {
      write: ({ message }, written) => {
        sent.push(message.case === "carried" && message.value.wantsBulk ? "wish" : "frame");
        written?.();
      },
      onMessage: () => undefined,
      nowMs: () => nowMs,
    },
  );
  const postAt = (atMs: number): string[] => {
    nowMs = atMs;
    bulk.tend();
    bulk.outbox.post("reply", 1n, carrying({ call: 1n, isReply: true }), 60_000);
    return sent.splice(0);
  };
  expect([0, 10_000, 70_000, 71_000].map(postAt)).toEqual([["wish"], ["frame", "frame"], ["wish", "frame"], ["frame"]]);
});
