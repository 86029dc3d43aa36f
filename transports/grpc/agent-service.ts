/**
 * The methods of VigoAgent, for both ends. Messages stay bytes here: an unauthorized caller is refused before
 * anything is decoded.
 */
import type { ServiceDefinition } from "@grpc/grpc-js";

export type AgentMethod = "Enrol" | "CheckIn" | "ReportRun" | "DryRun" | "GetFilePart" | "Upgrade";

export function agentPath(method: AgentMethod | "Stream" | "Prove"): string {
  return `/vigo.agent.v1.VigoAgent/${method}`;
}

export const agentServiceDefinition: ServiceDefinition = {
  Enrol: { path: agentPath("Enrol"), ...rawMethod(false) },
  CheckIn: { path: agentPath("CheckIn"), ...rawMethod(false) },
  ReportRun: { path: agentPath("ReportRun"), ...rawMethod(false) },
  DryRun: { path: agentPath("DryRun"), ...rawMethod(false) },
  Upgrade: { path: agentPath("Upgrade"), ...rawMethod(false) },
  Prove: { path: agentPath("Prove"), ...rawMethod(false) },
  Stream: { path: agentPath("Stream"), ...rawMethod(true) },
  GetFilePart: { path: agentPath("GetFilePart"), ...rawMethod(false) },
};

/** Metadata of a stream: the agent's last stream was replaced by another stream with the same key. */
export const replacedHeader = "vigo-replaced";

/** Metadata of a stream: 1 when its agent opens another one after a loss, 0 when it ends after one run. */
export const staysHeader = "vigo-stays";

/** The serializer that leaves bytes as they are. */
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
