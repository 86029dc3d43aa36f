/**
 * A grpc-js server that offers a bolt's methods for agents over TLS, each with a constant reply. What a check-in costs
 * beyond this is the bolt's own work. It prints its endpoint, and ends when its stdin is closed.
 */
import { X509Certificate } from "node:crypto";
import type { AddressInfo } from "node:net";
import { createServer, type TLSSocket } from "node:tls";
import {
  Metadata,
  Server,
  ServerCredentials,
  type ServerDuplexStream,
  type ServerUnaryCall,
  type sendUnaryData,
} from "@grpc/grpc-js";
import { createEd25519 } from "../../../src/adapters/crypto/ed25519.ts";
import { envoyTlsOf } from "../../../src/adapters/crypto/envoy-certificate.ts";
import { signerOf } from "../../../src/core/driver/keys.ts";
import { encodeAgentReply } from "../../../src/core/wire/agent-frames.ts";
import { agentServiceDefinition } from "../../../transports/grpc/agent-service.ts";
import { proofBytes, proofHeader } from "../../../transports/grpc/bolt-proof.ts";
import { pinOf } from "../../../transports/grpc/certificate.ts";

const same = { type: "same", nextMs: 300_000, spreadMs: 10_000, fallback: null, wantsRun: false, push: 0 } as const;
const reply = Buffer.from(encodeAgentReply(same));
const unary = (_call: ServerUnaryCall<Buffer, Buffer>, done: sendUnaryData<Buffer>): void => done(null, reply);

const keys = createEd25519().generate(new Uint8Array(32).fill(7));
const self = signerOf(createEd25519(), keys);
const { cert, key } = envoyTlsOf(keys);
/** By the address of the caller. */
const sockets = new Map<string, TLSSocket>();
const server = new Server();
server.addService(agentServiceDefinition, {
  // No agent takes an answer without it.
  Prove: (call: ServerUnaryCall<Buffer, Buffer>, done: sendUnaryData<Buffer>) => {
    const socket = sockets.get(call.getPeer());
    const headers = new Metadata();
    const bytes = socket === undefined ? null : proofBytes(socket);
    if (bytes !== null) headers.set(proofHeader, Buffer.from(self.sign(bytes)).toString("base64"));
    call.sendMetadata(headers);
    done(null, Buffer.alloc(0));
  },
  Enroll: unary,
  CheckIn: unary,
  ReportRun: unary,
  Stream: (call: ServerDuplexStream<Buffer, Buffer>) => {
    call.on("data", () => call.write(reply)).on("error", () => undefined);
  },
});
const injector = server.createConnectionInjector(ServerCredentials.createInsecure());
const tls = createServer({ cert, key, ALPNProtocols: ["h2"], noDelay: true }, (socket) => {
  sockets.set(`${socket.remoteAddress}:${socket.remotePort}`, socket);
  injector.injectConnection(socket);
});
tls.listen(0, "127.0.0.1", () => {
  const addresses = [`127.0.0.1:${(tls.address() as AddressInfo).port}`];
  process.stdout.write(`${JSON.stringify({ bolt: self.id, addresses, tlsPin: pinOf(new X509Certificate(cert)) })}\n`);
});
process.stdin.resume().on("end", () => process.exit());
