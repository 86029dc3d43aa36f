/** A bolt behind a firewall that drops packets: connections to it are neither answered nor refused. */
import { execFile, spawn } from "node:child_process";
import { once } from "node:events";
import { connect } from "node:net";
import { expect, onTestFinished, test } from "vitest";
import type { RowId } from "../../src/core/kernel/id.ts";
import { signEnrollmentToken } from "../../src/core/wire/statements.ts";
import { encodeToken } from "../../src/core/wire/token-text.ts";
import { newSigner } from "../support/peer-ends.ts";
import { programs } from "../support/run-program.ts";
import { tempFolder } from "../support/temp-folder.ts";

/** Half the time that the system tries to connect: who is still there by then waits for it. */
const hangsMs = 60_000;

/** A process that listens and never takes a connection: once its queue is full, packets to it are dropped. */
const deaf = `const server = require("node:net").createServer();
server.listen({ port: 0, host: "127.0.0.1", backlog: 1 }, () => {
  require("node:fs").writeSync(1, String(server.address().port));
  Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0);
});`;

async function silentPort(): Promise<number> {
  const child = spawn(process.execPath, ["-e", deaf], { stdio: ["ignore", "pipe", "inherit"] });
  onTestFinished(() => void child.kill("SIGKILL"));
  const [port] = (await once(child.stdout, "data")) as [Buffer];
  const taken = Array.from({ length: 4 }, () => connect(Number(port), "127.0.0.1"));
  for (const socket of taken) {
    socket.on("error", () => undefined);
    onTestFinished(() => void socket.destroy());
  }
  await Promise.all(taken.slice(0, 2).map((socket) => once(socket, "connect")));
  return Number(port);
}

test("an agent that gives up ends, although nobody has answered its attempt to connect", async () => {
  const signer = newSigner();
  const terms = { issuer: signer.id, pattern: "*", count: 1, expiresMs: Date.now() + 3_600_000 };
  const token = signEnrollmentToken({ ...terms, genesis: "1a".repeat(32) as RowId, nonce: new Uint8Array(16) }, signer);
  const endpoint = { bolt: signer.id, addresses: [`127.0.0.1:${await silentPort()}`], tlsPin: "ab".repeat(32) };
  // A token that quoted-printable mail has wrapped gets as far as any other.
  const text = encodeToken({ token, endpoints: [endpoint] }).replace(/.{75}/gu, "$&=\r\n");
  const args = ["enroll", "--token", text, "--hostname", "web1.example.com", "--timeout", "1s", "--root", tempFolder()];
  const ended = await new Promise((resolve) => {
    const options = { timeout: hangsMs };
    const child = execFile(process.execPath, [programs.vigo, ...args], options, (_error, _out, err) =>
      resolve([child.exitCode, err]),
    );
  });
  expect(ended).toEqual([5, expect.stringContaining("NO_ANSWER")]);
});
