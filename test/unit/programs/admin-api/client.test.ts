/** The client of the admin API against a server that goes away half way. */
import { once } from "node:events";
import type { AddressInfo } from "node:net";
import { createServer, type TLSSocket } from "node:tls";
import { join } from "node:path";
import { expect, onTestFinished, test } from "vitest";
import { AdminClient } from "../../../../src/programs/admin-api/client.ts";
import { openTls } from "../../../../src/adapters/crypto/tls.ts";
import { tempFolder } from "../../../support/temp-folder.ts";

/** A client whose server does this once it has read a request. */
async function clientOf(onRequest: (socket: TLSSocket) => void, timeoutMs = 30_000): Promise<AdminClient> {
  const folder = tempFolder();
  const path = (name: string): string => join(folder, name);
  const paths = { certFile: path("cert"), keyFile: path("key"), caFile: path("ca"), caKeyFile: path("ca_key") };
  const tls = await openTls(paths, { hostname: "127.0.0.1", sans: [], nowMs: Date.now() });
  const server = createServer({ cert: tls.certPem, key: tls.keyPem }, (socket) => {
    socket.on("error", () => undefined).once("data", () => onRequest(socket));
  });
  server.listen(0, "127.0.0.1");
  await once(server, "listening");
  onTestFinished(() => void server.close());
  const url = `https://127.0.0.1:${(server.address() as AddressInfo).port}`;
  return new AdminClient({ server: url, trust: { pin: tls.pin }, token: "a-token", timeoutMs });
}

const cut = (socket: TLSSocket): void => void socket.destroy();
const cutLater = (socket: TLSSocket): void => {
  socket.write("HTTP/1.1 200 OK\r\ncontent-length: 1000\r\n\r\n{", () => socket.destroy());
};

test("AM-13 a server that dies before or in its answer may have done what was ordered, and this is said", async () => {
  for (const dies of [cut, cutLater]) {
    const client = await clientOf(dies);
    const code = "ANSWER_LOST";
    const isPerhapsDone = true;
    await expect(client.ask("init", {})).rejects.toMatchObject({ refusal: { code }, isPerhapsDone });
    const asked = { refusal: { code: "UNREACHABLE" }, isPerhapsDone: false };
    await expect(client.ask("status", {})).rejects.toMatchObject(asked);
    await expect(client.ask("init", { dryRun: true })).rejects.toMatchObject(asked);
  }
  const silent = await clientOf(() => undefined, 500);
  const late = { refusal: { code: "TIMEOUT" }, isTimeout: true };
  await expect(silent.ask("init", {})).rejects.toMatchObject({ ...late, isPerhapsDone: true });
  await expect(silent.ask("status", {})).rejects.toMatchObject({ ...late, isPerhapsDone: false });
});

test("JSON that is no answer is refused, such as that of a server that is stopping", async () => {
  for (const body of ['{"error":"Service Unavailable","statusCode":503}', "null"]) {
    const head = `HTTP/1.1 503 Service Unavailable\r\ncontent-type: application/json\r\ncontent-length: ${body.length}\r\n\r\n`;
    const client = await clientOf((socket) => void socket.end(head + body));
    await expect(client.ask("envoys", {})).rejects.toMatchObject({ refusal: { code: "ANSWER_INVALID" } });
  }
});
