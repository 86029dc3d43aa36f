/** The client of the REST API and a join call, on a line that takes longer than their timeouts. */
import { text } from "node:stream/consumers";
import { expect, test } from "vitest";
import { ofMs } from "../../src/core/kernel/time.ts";
import { AdminClient } from "../../src/programs/admin-api/client.ts";
import { callJoinPort } from "../../transports/join/join-call.ts";
import { SlowLine } from "../support/slow-line.ts";
import { serveWeb, tokenFor } from "../support/web-server.ts";

const timeoutMs = 2_000;

async function slowServer(bytesPerS: number): Promise<{ client: AdminClient; url: string; line: SlowLine }> {
  const server = await serveWeb(undefined, {
    async *backup() {
      yield Buffer.alloc(60_000, "x");
    },
  });
  const line = await SlowLine.to(server.port);
  line.bytesPerS = bytesPerS;
  const url = `https://127.0.0.1:${line.port}`;
  const token = tokenFor(server, "owner");
  return { client: new AdminClient({ server: url, trust: { pin: server.pin }, token, timeoutMs }), url, line };
}

test("TR-111 an upload and a backup outlast the time for an answer while their bytes move", async () => {
  const { client } = await slowServer(25_000);
  const [uploaded, backup] = await Promise.all([
    client.ask("config-upload", { bytes: "00".repeat(35_000) }),
    text(client.download("/api/v1/backup")),
  ]);
  // This server has read all of the upload, and takes no files.
  expect(uploaded).toMatchObject({ answer: "refused" });
  expect(backup).toHaveLength(60_000);
});

test("TR-111 a page of a join outlasts the timeout while its bytes come", async () => {
  const { url, line } = await slowServer(Infinity);
  line.backBytesPerS = 20_000;
  const frame = new Uint8Array(60_000);
  const outcome = await callJoinPort({ url, pin: null, linkLocal: false, frame, timeout: ofMs(timeoutMs) });
  expect(outcome).toEqual({ ok: true, reply: { bytes: frame } });
});
