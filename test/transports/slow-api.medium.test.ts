/** The client of the REST API and a join call, on a line that takes longer than their timeouts. */
import { once } from "node:events";
import { createServer } from "node:http";
import { join } from "node:path";
import { text } from "node:stream/consumers";
import { expect, onTestFinished, test } from "vitest";
import { ofMs } from "../../src/core/kernel/time.ts";
import { AdminClient } from "../../src/programs/admin-api/client.ts";
import type { Ask } from "../../src/programs/cli/host.ts";
import { callJoinPort } from "../../transports/join/join-call.ts";
import { runAt } from "../support/cli-world.ts";
import { SlowLine } from "../support/slow-line.ts";
import { tempFolder } from "../support/temp-folder.ts";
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

/** Gives an order to a server that answers after six looks at its status, which say whether it still waits. */
async function order(command: string, isPassingOn: boolean): Promise<string> {
  let looks = 0;
  let answerOrder = (): void => undefined;
  const server = createServer((request, response) => {
    const refusal = { code: "STANDBY_AWAITED", message: "This is the server's own answer." };
    if (request.method === "POST")
      return void (answerOrder = () => response.end(JSON.stringify({ answer: "refused", refusal })));
    response.end(JSON.stringify({ answer: "policy-status", isPassingOn }));
    if (++looks === 6) answerOrder();
  });
  const socket = join(tempFolder(), "socket");
  await once(server.listen(socket), "listening");
  onTestFinished(() => void server.close());
  const client = new AdminClient({ socket, user: null, otherwise: () => expect.unreachable(), timeoutMs });
  const connect = (): Ask => client.ask.bind(client);
  return (await runAt(`config ${command} --yes`, undefined, { connect })).err;
}

test("TR-111 a new version waits for its answer while another bolt fetches it, unless --timeout is given", async () => {
  const [fetching, publishing, stuck, bounded] = await Promise.all([
    order("rollback 1", true),
    order("publish", true),
    order("rollback 1", false),
    order("rollback 1 --timeout 2s", true),
  ]);
  expect(fetching).toContain("STANDBY_AWAITED");
  expect(publishing).toContain("STANDBY_AWAITED");
  expect(stuck).toContain("TIMEOUT");
  expect(bounded).toContain("TIMEOUT");
});

test("TR-111 a page of a join outlasts the timeout while its bytes come", async () => {
  const { url, line } = await slowServer(Infinity);
  line.backBytesPerS = 20_000;
  const frame = new Uint8Array(60_000);
  const outcome = await callJoinPort({ url, pin: null, linkLocal: false, frame, timeout: ofMs(timeoutMs) });
  expect(outcome).toEqual({ ok: true, reply: { bytes: frame } });
});
