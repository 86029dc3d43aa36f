/**
 * VigoAgent as grpc-js wants it, for both ends. Messages stay bytes here: whoever may not ask is turned away before
 * anything is decoded.
 */
import type { ChannelOptions, ServiceDefinition } from "@grpc/grpc-js";
import { agentBytesMax, agentReplyBytesMax } from "../../src/core/wire/agent-frames.ts";
import { dialOptions } from "./service.ts";

export type AgentMethod = "Enrol" | "CheckIn" | "ReportRun" | "GetFilePart";

export function agentPath(method: AgentMethod | "Stream"): string {
  return `/vigo.agent.v1.VigoAgent/${method}`;
}

export const agentServiceDefinition: ServiceDefinition = {
  Enrol: { path: agentPath("Enrol"), ...rawMethod(false) },
  CheckIn: { path: agentPath("CheckIn"), ...rawMethod(false) },
  ReportRun: { path: agentPath("ReportRun"), ...rawMethod(false) },
  Stream: { path: agentPath("Stream"), ...rawMethod(true) },
  GetFilePart: { path: agentPath("GetFilePart"), ...rawMethod(false) },
};

/** How an agent calls. A ping now and then finds a server that is gone without a word. */
export const agentDialOptions: ChannelOptions = {
  ...dialOptions,
  "grpc.max_receive_message_length": agentReplyBytesMax,
  "grpc.max_send_message_length": agentBytesMax,
  "grpc.keepalive_time_ms": 60_000,
  "grpc.keepalive_timeout_ms": 20_000,
};

/** Bytes as they are. */
export function raw(bytes: Buffer): Buffer {
  return bytes;
}

function rawMethod(isStream: boolean): Omit<ServiceDefinition[string], "path"> {
  return {
    requestStream: isStream,
    responseStream: isStream,
    requestSerialize: raw,
    requestDeserialize: raw,
    responseSerialize: raw,
    responseDeserialize: raw,
  };
}
