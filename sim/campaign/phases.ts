/** Names the phases of the protocol, and recognizes each by the requests that begin or continue it. */
import type { AnyRequest } from "../../src/core/bolt/machine.ts";
import type { AgentRequest } from "../../src/core/fleet-model/agent.ts";
import type { AdminRequest } from "../../src/core/protocol/admin.ts";
import type { CopyOperation } from "../../src/core/protocol/durable.ts";
import type { PeerRequest } from "../../src/core/protocol/peer.ts";

type RequestType = (AdminRequest | AgentRequest | PeerRequest)["type"];

const requestsByPhase = {
  admit: ["invite", "join", "redeem"],
  depart: ["leave", "remove"],
  exchange: ["reconcile", "fetch", "offer"],
  enroll: ["enroll"],
  "check-in": ["check-in"],
  report: ["report"],
  "hand-over": ["reassign", "offer-envoy", "offer-expected", "arrived"],
  drain: ["drain", "rebalance"],
  takeover: ["takeover", "return"],
  publish: ["config-publish", "config-rollback", "policy-page"],
  pull: ["fleet", "chunks"],
  promote: ["promote"],
  // These two are recognized by what the standby writes, since their requests do not reach a bolt's state machine.
  seed: [],
  copy: [],
} as const satisfies Readonly<Record<string, readonly RequestType[]>>;

export type Phase = keyof typeof requestsByPhase;
export const phases = Object.keys(requestsByPhase) as Phase[];

const phaseByRequest = new Map<RequestType, Phase>(
  phases.flatMap((phase) => requestsByPhase[phase].map((type) => [type, phase] as const)),
);

/** The time at which a bolt received a request of a phase. */
export interface Moment {
  readonly phase: Phase;
  readonly bolt: string;
  readonly atUs: number;
}

export function phaseOf(request: AnyRequest): Phase | undefined {
  if ("agent" in request) return phaseByRequest.get(request.agent.type);
  return phaseByRequest.get("peer" in request ? request.peer.type : request.admin.type);
}

export function phaseOfCopy(operation: CopyOperation): Phase | undefined {
  if (operation.type === "commit") return operation.to;
  return operation.type === "begin-seed" || operation.type === "finish-seed" ? "seed" : undefined;
}
