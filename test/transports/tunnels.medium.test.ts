/** Transfers and links behind tunnels and routers, whose buffers and idle limits take longer than a small test may. */
import { once } from "node:events";
import type { IncomingMessage } from "node:http";
import { request } from "node:https";
import { buffer } from "node:stream/consumers";
import { expect, test } from "vitest";
import { AdminClient } from "../../src/programs/admin-api/client.ts";
import { SlowLine } from "../support/slow-line.ts";
import { waitTimeoutMs } from "../support/timeouts.ts";
import { serveWeb, tokenFor } from "../support/web-server.ts";

const path = "/api/v1/backup";
const backupBytes = 400 * 65_536;

test("TR-111 a backup and an upload go on while buffers hide their bytes, and another backup need not wait", async () => {
  const server = await serveWeb(undefined, {
    async *backup() {
      for (let sent = 0; sent < backupBytes; sent += 65_536) yield Buffer.alloc(65_536);
    },
  });
  const token = tokenFor(server, "owner");
  const clientAt = (port: number, hasTimeout = false): AdminClient =>
    new AdminClient({
      server: `https://127.0.0.1:${port}`,
      trust: { pin: server.pin },
      token,
      timeoutMs: 10_000,
      hasTimeout,
    });
  // This line takes the whole upload at once, and needs 35 seconds to pass it on.
  const tunnel = await SlowLine.to(server.port);
  tunnel.bytesPerS = 4_000;
  const uploaded = clientAt(tunnel.port).ask("config-upload", { bytes: "00".repeat(70_000) });
  const stuck = await SlowLine.to(server.port);
  stuck.bytesPerS = 2_000;
  const bounded = clientAt(stuck.port, true)
    .ask("config-upload", { bytes: "00".repeat(70_000) })
    .catch(String);
  const headers = { authorization: `Bearer ${token}`, "content-type": "application/json" };
  const asked = request({
    host: "127.0.0.1",
    port: server.port,
    method: "POST",
    path,
    headers,
    rejectUnauthorized: false,
  });
  const [hidden] = (await once(asked.end("{}"), "response")) as [IncomingMessage];
  const another = (): Promise<number | string> =>
    buffer(clientAt(server.port).download(path)).then(({ length }) => length, String);
  expect(await another()).toContain("BUSY");
  await expect.poll(another, { timeout: waitTimeoutMs, interval: 4_000 }).toBe(backupBytes);
  // This server has read all of the upload, and takes no files.
  expect(await uploaded).toMatchObject({ answer: "refused" });
  expect(await bounded).toContain("TIMEOUT");
  expect((await buffer(hidden)).length).toBe(backupBytes);
});
