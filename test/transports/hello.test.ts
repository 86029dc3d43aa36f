/** The hello of peer streams over real TLS: who gets in, and how those who should not are kept out. */
import { createServer } from "node:tls";
import type { AddressInfo } from "node:net";
import { once } from "node:events";
import { expect, onTestFinished, test } from "vitest";
import { boltIdOf, rowIdOf } from "../../src/core/kernel/id.ts";
import { sha256 } from "../../src/core/kernel/digest.ts";
import { createEd25519 } from "../../src/adapters/crypto/ed25519.ts";
import { groundsLimits } from "../../src/core/roster/row.ts";
import { explainedRefusal } from "../../src/core/wire/messages/parts.ts";
import { refused } from "../../transports/grpc/handshake.ts";
import { drawProcess, makeHello, signHello } from "../../transports/grpc/hello.ts";
import {
  PeerEnd,
  bytesOf,
  genesis,
  newSigner,
  newTls,
  removal,
  spannerId,
  twoSigners,
  unknownTls,
} from "../support/peer-ends.ts";
import { dialRaw, listenRaw, type RawPeer } from "../support/raw-peer.ts";
import { genesisTagOf } from "../../src/core/wire/datagram.ts";

const otherGenesis = rowIdOf(sha256(bytesOf("another genesis")));

test("TR-1 two bolts greet each other and talk both ways", async () => {
  const east = await PeerEnd.open();
  const west = await PeerEnd.open();
  east.keep([west.address()]);
  west.keep([east.address()]);
  await Promise.all([east.linked(west.id), west.linked(east.id)]);
  east.peers.tell(west.id, bytesOf("to the west"));
  west.peers.tell(east.id, bytesOf("to the east"));
  await west.events.first((one) => one.type === "say" && one.frame === "to the west", "say");
  await east.events.first((one) => one.type === "say" && one.frame === "to the east", "say");
});

test("TR-1 a proof by another key than the one claimed is refused", async () => {
  const east = await PeerEnd.open();
  const member = newSigner();
  east.keep([]);
  const raw = await dialRaw(east.port);
  await raw.handshake(member, { signer: newSigner() });
  expect((await raw.wait("refused")).value.code).toBe("KEY_REJECTED");
  await raw.wait("ended");
  expect(east.peers.stats().open).toBe(0);
});

test("TR-1 a recorded proof does not serve again: the nonce of the other side is new", async () => {
  const east = await PeerEnd.open();
  const member = newSigner();
  east.keep([]);
  const first = await dialRaw(east.port);
  const own = makeHello(member.id, genesis, spannerId, drawProcess());
  first.send({ case: "hello", value: own });
  const { value: acceptor } = await first.wait("hello");
  const proof = signHello({ dialler: own, acceptor, tlsPin: first.tlsPin }, "dialler", member);
  first.prove(proof);
  await first.wait("proof");
  const second = await dialRaw(east.port);
  second.send({ case: "hello", value: own });
  await second.wait("hello");
  second.prove(proof);
  expect((await second.wait("refused")).value.code).toBe("KEY_REJECTED");
});

test("TR-1 a signature made for the other role, or reflected, opens nothing", async () => {
  const east = await PeerEnd.open();
  const member = newSigner();
  east.keep([]);
  const raw = await dialRaw(east.port);
  const own = makeHello(member.id, genesis, spannerId, drawProcess());
  raw.send({ case: "hello", value: own });
  const { value: acceptor } = await raw.wait("hello");
  raw.prove(signHello({ dialler: own, acceptor, tlsPin: raw.tlsPin }, "acceptor", member));
  expect((await raw.wait("refused")).value.code).toBe("KEY_REJECTED");
});

test("TR-1 T8 a machine in the middle that passes the hellos on gets no stream on either side", async () => {
  const east = await PeerEnd.open();
  const west = await PeerEnd.open();
  const mallory = await listenRaw(await newTls(), (near) => void relay(near, west.port));
  west.keep([]);
  // East holds no PROFILE of west yet, so only the hello can tell.
  east.keep([unknownTls({ ...west.address(), grpc: [`127.0.0.1:${mallory.port}`] })]);
  const trouble = await east.events.first((one) => one.type === "trouble", "trouble");
  expect(JSON.stringify(trouble)).toContain("KEY_REJECTED");
  expect(east.links(west.id)).toEqual([]);
  expect(west.peers.stats().open).toBe(0);
});

async function relay(near: RawPeer, port: number): Promise<void> {
  const far = await dialRaw(port);
  let nearAt = 0;
  let farAt = 0;
  const pass = (): void => {
    for (const one of near.received.all.slice(nearAt)) if (one.case !== "ended") far.send(one);
    nearAt = near.received.all.length;
    for (const one of far.received.all.slice(farAt)) if (one.case !== "ended") near.send(one);
    farAt = far.received.all.length;
  };
  const turn = setInterval(pass, 1);
  onTestFinished(() => clearInterval(turn));
}

test("TR-1 another bolt at a peer's address is not taken for it", async () => {
  const east = await PeerEnd.open();
  const west = await PeerEnd.open();
  const north = await PeerEnd.open();
  north.keep([]);
  east.keep([unknownTls({ ...west.address(), grpc: [`127.0.0.1:${north.port}`] })]);
  const trouble = await east.events.first((one) => one.type === "trouble", "trouble");
  expect(JSON.stringify(trouble)).toContain("another bolt answers there");
  expect(east.links(west.id)).toEqual([]);
});

test.each([0, 1])(
  "RL-4 TR-1 T27 a bolt whose hello has the version %i is refused with the way out",
  async (version) => {
    const east = await PeerEnd.open();
    east.keep([]);
    const raw = await dialRaw(east.port);
    await raw.handshake(newSigner(), { hello: { version } });
    const { code, message } = (await raw.wait("refused")).value;
    expect([code, message]).toEqual([
      "BOLT_TOO_OLD",
      expect.stringMatching(/through 0\.7\.0, or .* all bolts at once/u),
    ]);
    expect(east.peers.stats().open).toBe(0);
  },
);

test.each([2, 3, 4])("RL-4 a bolt whose hello has the version %i gets a proof that 0.7.0 takes", async (version) => {
  const east = await PeerEnd.open();
  east.keep([]);
  const raw = await dialRaw(east.port);
  expect(await raw.handshake(newSigner(), { hello: { version } })).toMatchObject({ version: 3 });
  expect((await raw.wait("proof")).value.hasBulk).toBe(true);
});

test("RL-4 a dialled bolt that is too old is reported, and gets no proof", async () => {
  const east = await PeerEnd.open();
  const old = newSigner();
  const received = Promise.withResolvers<unknown>();
  const answer = async (raw: RawPeer): Promise<unknown> => {
    await raw.wait("hello");
    raw.send({ case: "hello", value: { ...makeHello(old.id, genesis, spannerId, drawProcess()), version: 1 } });
    await raw.wait("ended");
    return raw.received.all.map((one) => one.case);
  };
  const { port } = await listenRaw(await newTls(), (raw) => void answer(raw).then(received.resolve, () => undefined));
  east.keep([unknownTls({ ...east.address(), bolt: old.id, grpc: [`127.0.0.1:${port}`] })]);
  expect(await east.events.first((one) => one.type === "trouble", "trouble")).toMatchObject({ isTooOld: true });
  expect(await received.promise).not.toContain("proof");
});

test("TR-2 a server with a foreign certificate gets no hello", async () => {
  const east = await PeerEnd.open({ times: { connect: 300 } });
  const west = await PeerEnd.open();
  const imposter = await newTls();
  const received: Buffer[] = [];
  let connections = 0;
  const options = { key: imposter.keyPem, cert: imposter.certPem, ALPNProtocols: ["h2"] };
  const server = createServer(options, (socket) => {
    socket.on("data", (chunk: Buffer) => received.push(chunk));
    socket.on("error", () => undefined);
  });
  server.on("connection", () => connections++);
  server.listen(0, "127.0.0.1");
  await once(server, "listening");
  onTestFinished(() => void server.close());
  east.keep([{ ...west.address(), grpc: [`127.0.0.1:${(server.address() as AddressInfo).port}`] }]);
  const trouble = await east.events.first((one) => one.type === "trouble", "trouble");
  expect(JSON.stringify(trouble)).toContain("certificate");
  expect(connections).toBeGreaterThan(0);
  expect(Buffer.concat(received).includes(Buffer.from(genesis, "hex"))).toBe(false);
});

test("TR-2 two bolts that both have new TLS keys link by the proof of their own keys", async () => {
  const east = await PeerEnd.open();
  const west = await PeerEnd.open();
  const { pin } = await newTls();
  const outdated = { tlsPin: pin, caCertificate: new Uint8Array(0) };
  east.keep([{ ...west.address(), ...outdated }]);
  west.keep([{ ...east.address(), ...outdated }]);
  for (const { events } of [east, west]) await events.first((one) => one.type === "link" && one.isUp, "the link");
  expect([east, west].map(({ peers }) => peers.stats().open)).toEqual([1, 1]);
});

test("TR-2 T8 the proof of another bolt does not stand in for the pin", async () => {
  const east = await PeerEnd.open();
  const west = await PeerEnd.open();
  const north = await PeerEnd.open();
  north.keep([]);
  east.keep([{ ...west.address(), grpc: north.address().grpc }]);
  // After a hello, it would say that another bolt answers there.
  expect(JSON.stringify(await east.events.first((one) => one.type === "trouble", "trouble"))).toContain("certificate");
});

test("TR-2 the pin alone and the CA alone are each enough, neither is needed before a PROFILE is held", async () => {
  const east = await PeerEnd.open();
  const west = await PeerEnd.open();
  west.keep([]);
  const other = await newTls();
  const shown = [
    west.address({ caCertificate: new Uint8Array(0) }),
    west.address({ tlsPin: other.pin }),
    unknownTls(west.address()),
    west.address({ tlsPin: null, caCertificate: Uint8Array.of(1, 2, 3) }),
  ];
  for (const [at, address] of shown.entries()) {
    east.keep([address]);
    await east.events.until(() => east.links(west.id).filter((one) => one === "up").length === at + 1, "link up");
    east.keep([]);
    await east.unlinked(west.id);
  }
});

test("RW-34 a removed key is shown the row, once it has proven itself", async () => {
  const east = await PeerEnd.open();
  const west = await PeerEnd.open();
  const row = removal(west.id, east.self);
  east.keep([], { departed: new Map([[west.id, row]]) });
  west.keep([east.address()]);
  const shown = await west.events.first((one) => one.type === "shown", "row");
  expect(shown).toEqual({ type: "shown", peer: east.id, row: row.message.id });
  expect(west.links(east.id)).toEqual([]);

  const stranger = await dialRaw(east.port);
  await stranger.handshake(west.self, { signer: newSigner() });
  const { value: refusal } = await stranger.wait("refused");
  expect({ code: refusal.code, row: refusal.row }).toEqual({ code: "KEY_REJECTED", row: undefined });
});

test("GS-102 the grounds of a removal come with the refusal, and one wrong signature voids all of it", async () => {
  const east = await PeerEnd.open();
  const west = await PeerEnd.open();
  const row = removal(west.id, east.self);
  const grounds = Array.from({ length: groundsLimits.rows }, () => removal(newSigner().id, east.self));
  east.keep([], { departed: new Map([[west.id, row]]), grounds: new Map([[east.id, grounds]]) });
  west.keep([east.address()]);
  const shown = await west.events.first((one) => one.type === "shown", "row");
  expect(shown).toMatchObject({ row: row.message.id, grounds: grounds.map(({ message }) => message.id) });

  const forged = { ...removal(east.id, west.self), signature: row.signature };
  const refusal = explainedRefusal.pack({ refusal: { code: "REMOVED", message: "Out." }, row, grounds: [forged] });
  expect(refused(refusal, createEd25519()).shown).toBeNull();
});

test("RW-34 a bolt that is removed while its stream is open is shown the row and loses the stream", async () => {
  const east = await PeerEnd.open();
  const west = await PeerEnd.open();
  east.keep([west.address()]);
  west.keep([east.address()]);
  await Promise.all([east.linked(west.id), west.linked(east.id)]);
  const row = removal(west.id, east.self);
  east.keep([], { departed: new Map([[west.id, row]]) });
  await west.events.first((one) => one.type === "shown" && one.row === row.message.id, "row");
  expect(await east.unlinked(west.id)).toBe("removed");
  await west.unlinked(east.id);
});

test("RW-35 a bolt of another spanner is refused; of the same name, both sides are told", async () => {
  const east = await PeerEnd.open();
  const west = await PeerEnd.open();
  const north = await PeerEnd.open({ spannerId: "other" });
  east.keep([]);
  west.keep([east.address()], { genesis: otherGenesis });
  await west.events.first((one) => one.type === "foreign" && one.tag === genesisTagOf(genesis), "told");
  await east.events.first((one) => one.type === "foreign" && one.tag === genesisTagOf(otherGenesis), "told");
  north.keep([east.address()], { genesis: otherGenesis });
  await north.events.first((one) => one.type === "trouble" && one.why.includes("WRONG_SPANNER"), "refused");
});

test("TR-30 T15 who knows the name of a spanner does not learn its genesis from a refusal", async () => {
  const east = await PeerEnd.open();
  east.keep([]);
  const raw = await dialRaw(east.port);
  raw.send({ case: "hello", value: makeHello(newSigner().id, otherGenesis, spannerId, drawProcess()) });
  const { value } = await raw.wait("refused");
  expect(value.code).toBe("FOREIGN_SPANNER");
  expect(JSON.stringify(value).includes(genesis.slice(0, 12))).toBe(false);
});

test("a server in no spanner refuses, and does not call", async () => {
  const east = await PeerEnd.open();
  const west = await PeerEnd.open();
  west.keep([east.address()]);
  await west.events.first((one) => one.type === "trouble" && one.why.includes("NOT_A_MEMBER"), "refused");
  expect(east.peers.stats()).toMatchObject({ open: 0, greetings: 0 });
});

test("TR-1 any first message that is no hello ends the stream, and only that one", async () => {
  const [small, large] = twoSigners();
  const east = await PeerEnd.open({ self: small });
  const west = await PeerEnd.open({ self: large });
  east.keep([west.address()]);
  west.keep([east.address()]);
  await Promise.all([east.linked(west.id), west.linked(east.id)]);
  for (const message of ["proof", "carried", "nothing", "short"] as const) {
    const raw = await dialRaw(east.port);
    if (message === "proof") raw.prove(new Uint8Array(64));
    else if (message === "carried") raw.carry(1n, bytesOf("x"));
    else if (message === "nothing") raw.send({ case: undefined });
    else {
      const hello = makeHello(boltIdOf(new Uint8Array(32)), genesis, spannerId, drawProcess());
      raw.send({ case: "hello", value: { ...hello, nonce: Uint8Array.of(1) } });
    }
    await raw.wait("ended");
  }
  expect(east.links(west.id)).toEqual(["up"]);
});
