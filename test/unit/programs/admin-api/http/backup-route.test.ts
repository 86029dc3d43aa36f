/** Who gets a backup, and what becomes of one that does not reach its end. */
import { text } from "node:stream/consumers";
import { expect, test } from "vitest";
import { roles } from "../../../../../src/core/protocol/access.ts";
import { AdminClient } from "../../../../../src/programs/admin-api/client.ts";
import { waitTimeoutMs } from "../../../../support/timeouts.ts";
import { own, serveWeb, signedIn, tokenFor, type WebServer } from "../../../../support/web-server.ts";

const path = "/api/v1/backup";

function download({ port, pin }: WebServer, token: string): AsyncGenerator<Uint8Array> {
  const server = `https://127.0.0.1:${port}`;
  return new AdminClient({ server, trust: { pin }, token, timeoutMs: waitTimeoutMs }).download(path);
}

function results({ entries }: WebServer): string[] {
  return entries.flatMap((entry) => (entry.kind === "order" && entry.verb === "backup-create" ? [entry.result] : []));
}

test("BK-4 T50 only an owner's token gets a backup, after its entry is written", async () => {
  const server: WebServer = await serveWeb(undefined, {
    async *backup() {
      yield Buffer.from(results(server).join());
    },
  });
  expect(await text(download(server, tokenFor(server, "owner")))).toBe("done");
  for (const role of roles.filter((one) => one !== "owner"))
    await expect(text(download(server, tokenFor(server, role)))).rejects.toThrow("FORBIDDEN");
  expect(results(server)).toHaveLength(roles.length);
  for (const headers of [own, { ...own, cookie: await signedIn(server) }])
    expect((await server.ask("POST", path, headers, {})).status).toBe(401);
});

test("BK-4 a second backup is refused until the first is given up, and a revoked token ends its download", async () => {
  let ended = 0;
  const server = await serveWeb(undefined, {
    async *backup() {
      try {
        for (let count = 0; count < 4_000; count++) yield Buffer.alloc(65_536);
      } finally {
        ended++;
      }
    },
  });
  const token = tokenFor(server, "owner");
  const first = download(server, token);
  const second = download(server, token);
  await first.next();
  await expect(text(download(server, token))).rejects.toThrow("BUSY");
  await first.return(undefined);
  await expect.poll(() => results(server)).toEqual(["done", "BUSY", "BACKUP_FAILED"]);
  await second.next();
  server.tokens.revoke({ name: "owner", dryRun: false });
  await expect(text(second)).rejects.toThrow("ANSWER_LOST");
  await expect.poll(() => [ended, results(server).at(-1)]).toEqual([2, "UNAUTHORISED"]);
});
