/** The REST API at the socket in the data directory. */
import { existsSync, mkdirSync, statSync, writeFileSync } from "node:fs";
import { dirname, join } from "node:path";
import { expect, test } from "vitest";
import { AdminClient } from "../../../../../src/programs/admin-api/client.ts";
import { localSocketPath } from "../../../../../src/programs/admin-api/http/local-socket.ts";
import { waitTimeoutMs } from "../../../../support/timeouts.ts";
import { tempFolder } from "../../../../support/temp-folder.ts";
import { serveWeb, token } from "../../../../support/web-server.ts";

test.each([1, 120])(
  "AC-8 the socket needs no token and is closed to others, below a name of %i bytes",
  async (length) => {
    const server = await serveWeb();
    const socket = localSocketPath(join(tempFolder(), "d".repeat(length)));
    mkdirSync(dirname(socket), { recursive: true, mode: 0o755 });
    writeFileSync(socket, "left by a crash");
    const tls = { server: `https://127.0.0.1:${server.port}`, trust: { pin: server.pin }, token };
    const client = new AdminClient({ socket, user: "bob", otherwise: () => tls, timeoutMs: waitTimeoutMs });
    expect(await client.ask("whoami", {})).toMatchObject({ name: "admin" });
    await server.openLocal(socket);
    expect(await client.ask("whoami", {})).toMatchObject({ name: "local:bob", role: "owner", credential: "socket" });
    expect([dirname(socket), socket].map((path) => statSync(path).mode & 0o777)).toEqual([0o700, 0o600]);
    await server.close();
    expect(existsSync(socket)).toBe(false);
  },
);
