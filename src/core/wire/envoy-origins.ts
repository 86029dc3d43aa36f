/** Requests about how envoys got into the fleet, packed and unpacked with their bounds. */
import { create } from "@bufbuild/protobuf";
import { idBytes } from "../kernel/id.ts";
import { hostnameLimit } from "../pattern/hostname.ts";
import type { PeerRequest } from "../protocol/peer.ts";
import { unpackEnvoyId, unpackHostname } from "./envoys.ts";
import type * as wire from "./gen/spanner_pb.ts";
import { AdmitEnvoySchema, TokenEnvoysSchema } from "./gen/spanner_pb.ts";
import { boundedText } from "./parts.ts";

type Request = Extract<PeerRequest, { type: "unconfirmed" | "admit-envoy" | "token-envoys" }>;
type Packed = Extract<wire.Request["request"], { case: "unconfirmed" | "admitEnvoy" | "tokenEnvoys" }>;

const idDigits = 64;

export function packOriginRequest(request: Request): Packed {
  switch (request.type) {
    case "unconfirmed":
      return { case: "unconfirmed", value: request.envoy };
    case "admit-envoy": {
      const { envoy, hostname, dryRun } = request;
      return { case: "admitEnvoy", value: create(AdmitEnvoySchema, { envoy: idBytes(envoy), hostname, dryRun }) };
    }
    case "token-envoys":
      return { case: "tokenEnvoys", value: create(TokenEnvoysSchema, { token: request.token, after: request.after }) };
  }
}

export function unpackOriginRequest(request: Packed): Request {
  switch (request.case) {
    case "unconfirmed":
      return { type: "unconfirmed", envoy: boundedText(request.value, hostnameLimit) };
    case "admitEnvoy": {
      const { envoy, hostname, dryRun } = request.value;
      return { type: "admit-envoy", envoy: unpackEnvoyId(envoy), hostname: unpackHostname(hostname), dryRun };
    }
    case "tokenEnvoys": {
      const { token, after } = request.value;
      return { type: "token-envoys", token: boundedText(token, idDigits), after: boundedText(after, idDigits) };
    }
  }
}
