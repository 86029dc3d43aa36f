/** Whom a bolt dials, over which addresses, and where it listens itself. */
import { once } from "node:events";
import { createServer } from "node:net";
import { expect, onTestFinished, test } from "vitest";
import { freePort } from "../../src/programs/trial/trial.ts";
import { EventRecorder, PeerEnd, newSigner, unknownTls } from "../support/peer-ends.ts";

/** It has no zone, so nothing would leave this machine even if it were dialled. */
const linkLocal = "[fe80::1]:1530";

test("all addresses are tried, and a new one at once", async () => {
  const east = await PeerEnd.open({ times: { firstWait: 60_000, longestWait: 60_000 } });
  const west = await PeerEnd.open();
  west.keep([]);
  const nobody = await PeerEnd.open();
  await nobody.close();
  const dead = [`127.0.0.1:${nobody.port}`, "no-such-host.invalid:1", linkLocal, "rubbish"];
  east.keep([{ ...west.address(), grpc: [...dead, `localhost:${west.port}`] }]);
  await east.linked(west.id);
  east.keep([]);
  await east.unlinked(west.id);
  east.keep([{ ...west.address(), grpc: dead.slice(0, 1) }]);
  east.keep([west.address()]);
  await east.events.until(() => east.links(west.id).filter((one) => one === "up").length === 2, "dialled again");
});

/** Has a bolt fail to reach these peers. Its next round of dialling is a day away, so only probes can find them. */
async function afterFailedRound(peers: readonly PeerEnd[]): Promise<PeerEnd> {
  const east = await PeerEnd.open({ times: { firstWait: 86_400_000, longestWait: 86_400_000 } });
  // Addresses are tried in order, so a connection to the last one shows that the first has failed.
  const last = await hangingUp(await freePort());
  for (const peer of peers) await peer.close();
  east.keep(peers.map((peer) => peer.address({ grpc: [`localhost:${peer.port}`, `127.0.0.1:${last.port}`] })));
  await last.dials.until(() => last.dials.all.length === peers.length, "the first round");
  return east;
}

/** A server that ends each connection at its first bytes. It records dials, since probes send nothing. */
async function hangingUp(port: number): Promise<{ port: number; dials: EventRecorder<boolean> }> {
  const dials = new EventRecorder<boolean>();
  const server = createServer((socket) => socket.once("data", () => dials.add(socket.destroy().destroyed))).listen(
    port,
    "127.0.0.1",
  );
  onTestFinished(() => void server.close());
  await once(server, "listening");
  return { port, dials };
}

/** Starts a peer again. It dials nobody. */
async function reopen({ self, tls, port }: PeerEnd): Promise<void> {
  (await PeerEnd.open({ self, tls, port })).keep([]);
}

test("a probe finds a peer that is back, long before the next dial", async () => {
  const west = await PeerEnd.open({ port: await freePort() });
  const east = await afterFailedRound([west]);
  await reopen(west);
  await east.linked(west.id);
  expect(east.links(west.id)).toEqual(["up"]);
});

test("RW-102 an address that takes connections and gives no stream is not probed again", async () => {
  const open = async (): Promise<PeerEnd> => PeerEnd.open({ port: await freePort() });
  const [west, north, south] = await Promise.all([open(), open(), open()]);
  const east = await afterFailedRound([west, north, south]);
  const { dials } = await hangingUp(west.port);
  await dials.until(() => dials.all.length === 1, "a dial");
  // All blocked routes take turns, so that of west would have another before both of these are found.
  for (const peer of [north, south]) {
    await reopen(peer);
    await east.linked(peer.id);
  }
  expect(dials.all).toHaveLength(1);
});

test("another bolt at the first address, with or without a known key, does not hide the second", async () => {
  const west = await PeerEnd.open();
  const north = await PeerEnd.open();
  for (const end of [west, north]) end.keep([]);
  const stale = west.address({ grpc: [`127.0.0.1:${north.port}`, `127.0.0.1:${west.port}`] });
  for (const address of [stale, unknownTls(stale)]) {
    const east = await PeerEnd.open({ times: { firstWait: 86_400_000, longestWait: 86_400_000 } });
    east.keep([address]);
    await east.linked(west.id);
  }
});

test("a bolt words a refused connection as every program does", async () => {
  const east = await PeerEnd.open();
  const west = await PeerEnd.open({ port: await freePort() });
  await west.close();
  east.keep([west.address()]);
  await east.events.first((one) => one.type === "trouble", "trouble");
  const why = `127.0.0.1:${west.port}: connection refused: nothing listens on this port`;
  expect(east.events.all[0]).toEqual({ type: "trouble", why });
});

test("T9 link-local addresses are not dialled", async () => {
  const east = await PeerEnd.open();
  const peer = { bolt: newSigner().id, grpc: [linkLocal], tlsPin: null, caCertificate: new Uint8Array(0) };
  east.keep([peer]);
  const trouble = await east.events.first((one) => one.type === "trouble", "trouble");
  expect(trouble).toMatchObject({ why: `${linkLocal}: its address is link-local` });
});

test("a port that is taken is refused with the system's code", async () => {
  const east = await PeerEnd.open();
  await expect(PeerEnd.open({ port: east.port })).rejects.toMatchObject({ code: "EADDRINUSE" });
});
