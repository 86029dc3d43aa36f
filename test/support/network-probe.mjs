/** Runs in a host of a real network: multicasts and dials as told, reports what arrives, and echoes streams. */
import { createSocket } from "node:dgram";
import { once } from "node:events";
import { connect, createServer } from "node:net";

const group = process.argv[2];
const port = Number(process.argv[3]);
const udp = createSocket("udp4").on("message", (bytes) => process.send({ heard: bytes.toString("latin1") }));
const server = createServer((socket) => socket.on("error", () => undefined).pipe(socket));
await Promise.all([once(udp.bind(port), "listening"), once(server.listen(port, "0.0.0.0"), "listening")]);
udp.addMembership(group);
udp.setMulticastLoopback(false);

process.on("message", (order) => void carryOut(order));
process.send({ isDone: true });

async function carryOut({ texts, address }) {
  for (const text of texts) {
    if (address === undefined) await new Promise((sent) => udp.send(text, port, group, sent));
    else dial(address, text);
  }
  setImmediate(() => process.send({ isDone: true }));
}

function dial(address, text) {
  const socket = connect(port, address).end(text);
  socket.on("data", (bytes) => process.send({ echoed: String(bytes) }));
}
