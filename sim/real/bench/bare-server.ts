/**
 * A grpc-js server that offers a bolt's methods for agents over TLS, each with a constant reply. What a check-in costs
 * beyond this is the bolt's own work. It prints its port and the pin of its key, and ends when its stdin is closed.
 */
import { X509Certificate } from "node:crypto";
import {
  Server,
  ServerCredentials,
  type ServerDuplexStream,
  type ServerUnaryCall,
  type sendUnaryData,
} from "@grpc/grpc-js";
import { createEd25519 } from "../../../src/adapters/crypto/ed25519.ts";
import { envoyTlsOf } from "../../../src/adapters/crypto/envoy-certificate.ts";
import { encodeAgentReply } from "../../../src/core/wire/agent-frames.ts";
import { agentServiceDefinition } from "../../../transports/grpc/agent-service.ts";
import { pinOf } from "../../../transports/grpc/certificate.ts";

const same = { type: "same", nextMs: 300_000, spreadMs: 10_000, fallback: null, wantsRun: false, push: 0 } as const;
const reply = Buffer.from(encodeAgentReply(same));
const unary = (_call: ServerUnaryCall<Buffer, Buffer>, done: sendUnaryData<Buffer>): void => done(null, reply);

const { cert, key } = envoyTlsOf(createEd25519().generate(new Uint8Array(32).fill(7)));
const server = new Server();
server.addService(agentServiceDefinition, {
  Enroll: unary,
  CheckIn: unary,
  ReportRun: unary,
  Stream: (call: ServerDuplexStream<Buffer, Buffer>) => {
    call.on("data", () => call.write(reply)).on("error", () => undefined);
  },
});
const tls = ServerCredentials.createSsl(null, [{ cert_chain: Buffer.from(cert), private_key: Buffer.from(key) }]);
server.bindAsync("127.0.0.1:0", tls, (error, port) => {
  if (error !== null) throw error;
  process.stdout.write(`${JSON.stringify({ port, pin: pinOf(new X509Certificate(cert)) })}\n`);
});
process.stdin.resume().on("end", () => process.exit());
