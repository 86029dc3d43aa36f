/**
 * An agent without a machine: a key, a connection and check-ins over real gRPC and TLS, cheap enough for thousands in
 * one process. It sends the same messages as `vigo` and applies nothing.
 */
import { setTimeout as sleep } from "node:timers/promises";
import { isServed, type AgentReply } from "../../../src/core/fleet-model/agent.ts";
import type {
  BoltEndpoint,
  SignedAssignment,
  SignedReceipt,
  SignedEnrollmentToken,
} from "../../../src/core/fleet-model/statement.ts";
import { signerOf, type KeyPair } from "../../../src/core/driver/keys.ts";
import type { BoltId } from "../../../src/core/kernel/id.ts";
import type { Signer } from "../../../src/core/wire/signatures.ts";
import { createEd25519 } from "../../../src/adapters/crypto/ed25519.ts";
import type { TrialServer } from "../../../src/programs/trial/trial.ts";
import { envoyTlsOf } from "../../../src/adapters/crypto/envoy-certificate.ts";
import { decodeAgentReply, sealAgentRequest } from "../../../src/core/wire/agent-frames.ts";
import { signAdoptionRequest, signReceipt } from "../../../src/core/wire/statements.ts";
import { AgentConnection, type AgentCallOutcome } from "../../../transports/grpc/agent-connection.ts";
import type { ClientOptions } from "../../../transports/grpc/client.ts";

const connectMs = 30_000;
const timeoutMs = 60_000;
const triesMax = 20;
const againMs = 500;
const signatures = createEd25519();

/** A check-in was served, or the agent was told to wait, or it got no usable answer. */
export type CheckInOutcome = "served" | "wait" | "lost";

/** A check-in goes over the agent's open stream, or is a call of its own. */
export type CallKind = "stream" | "unary";

/** The check-in of an agent that has no policy and nothing to show, but for its hostname and placement. */
export const emptyCheckIn = {
  type: "check-in",
  receipt: null,
  assignment: null,
  adoptionRequest: null,
  fingerprint: "",
  reported: 0,
  fallback: 0,
  push: 0,
} as const;

export class LoadAgent {
  #connection: AgentConnection;
  readonly #signer: Signer;
  readonly #assignment: SignedAssignment;
  readonly #receipt: SignedReceipt;
  /** The rank of the fallback list that the agent has. The bolt sends a list only when it has a newer one. */
  #rank = 0;

  private constructor(connection: AgentConnection, signer: Signer, assignment: SignedAssignment) {
    const { genesis, envoy, hostname, placement } = assignment.message;
    this.#connection = connection;
    this.#signer = signer;
    this.#assignment = assignment;
    this.#receipt = signReceipt({ genesis, envoy, hostname, placement }, signer);
  }

  /** Enrolls the agent of this number, and checks in with its receipt until the bolt serves it. */
  static async enroll(number: number, server: TrialServer, token: SignedEnrollmentToken): Promise<LoadAgent> {
    const agent = await LoadAgent.enrollOn(await connectAs(number, server, token.message.issuer), number, token);
    await agent.arrive();
    return agent;
  }

  /** Only enrolls, on a connection that `connectAs` has opened for this number. */
  static async enrollOn(connection: AgentConnection, number: number, token: SignedEnrollmentToken): Promise<LoadAgent> {
    const hostname = `web${number}.east.example.com`;
    const asked = sealAgentRequest({ type: "enroll", hostname, token, again: false });
    const reply = replyOf(await connection.unary("Enrol", asked, timeoutMs));
    if (reply?.type !== "enrolled") throw new Error(`not enrolled: ${JSON.stringify(reply)}`);
    return new LoadAgent(connection, signerOf(signatures, keyOf(number)), reply.assignment);
  }

  /** Checks in with its receipt until the bolt serves it. */
  async arrive(): Promise<void> {
    for (let tries = 0; tries < triesMax; tries++) {
      const outcome = await this.#checkIn("stream", true);
      if (outcome === "served") return;
      if (outcome === "lost") break;
      await sleep(againMs);
    }
    throw new Error("enrolled, but not served");
  }

  /** Closes its connection, and goes on with this one. */
  moveTo(connection: AgentConnection): void {
    this.close();
    this.#connection = connection;
  }

  /** Asks the bolt at the other end to adopt it. Returns whether that bolt has. */
  async askAdoption(): Promise<boolean> {
    const { message } = this.#receipt;
    const bytes = sealAgentRequest({
      ...emptyCheckIn,
      hostname: message.hostname,
      held: message.placement,
      receipt: this.#receipt,
      assignment: this.#assignment,
      adoptionRequest: signAdoptionRequest({ adopter: this.#connection.endpoint.bolt, ...message }, this.#signer),
    });
    return replyOf(await sendCheckIn(this.#connection, "unary", bytes))?.type === "placed";
  }

  /** Makes one check-in with nothing to do. On the stream, the previous one must have been answered. */
  checkIn(kind: CallKind): Promise<CheckInOutcome> {
    return this.#checkIn(kind, false);
  }

  /** Reports a run that changed one resource. Returns whether the bolt acknowledged it. */
  async report(number: number): Promise<boolean> {
    const { hostname, placement: held } = this.#receipt.message;
    const run = {
      number,
      trigger: "interval",
      fingerprint: "00".repeat(16),
      policyVersion: 0,
      startedMs: Date.now(),
      tookMs: 1,
      counts: { ok: 0, changed: 1, failed: 0, skipped: 0 },
      outcomes: [{ id: "file /etc/motd", result: "changed", detail: "content" }],
      error: null,
    } as const;
    const reply = replyOf(
      await this.#connection.ask(sealAgentRequest({ type: "report", hostname, held, run }), timeoutMs),
    );
    return reply?.type === "noted" && reply.last === number;
  }

  close(): void {
    this.#connection.close();
  }

  async #checkIn(kind: CallKind, withReceipt: boolean): Promise<CheckInOutcome> {
    const { hostname, placement } = this.#receipt.message;
    const statements = withReceipt ? { receipt: this.#receipt, assignment: this.#assignment } : {};
    const bytes = sealAgentRequest({
      ...emptyCheckIn,
      ...statements,
      hostname,
      held: placement,
      fallback: this.#rank,
    });
    const outcome = await sendCheckIn(this.#connection, kind, bytes);
    if (!outcome.ok) return outcome.why === "busy" ? "wait" : "lost";
    const reply = replyOf(outcome);
    if (!isServed(reply)) return reply?.type === "wait" ? "wait" : "lost";
    this.#rank = reply.fallback?.message.rank ?? this.#rank;
    return "served";
  }
}

/** The key of the agent of this number. */
export function keyOf(number: number): KeyPair {
  const seed = new Uint8Array(32);
  new DataView(seed.buffer).setInt32(0, number);
  return signatures.generate(seed);
}

/** Connects to a server with the key of the agent of this number. */
export function connectAs(number: number, server: TrialServer, bolt: BoltId): Promise<AgentConnection> {
  return connectAgent(doorOf(server, bolt), envoyTlsOf(keyOf(number)));
}

export function doorOf(server: TrialServer, bolt: BoltId): BoltEndpoint {
  return { bolt, addresses: [`127.0.0.1:${server.grpcPort}`], tlsPin: server.pin() };
}

export async function connectAgent(endpoint: BoltEndpoint, tls: ClientOptions["tls"]): Promise<AgentConnection> {
  const ignore = (): void => undefined;
  const connection = await AgentConnection.connect({ endpoint, tls, connectMs, onPush: ignore, onDown: ignore });
  if (!(connection instanceof AgentConnection)) throw new Error(connection.detail);
  return connection;
}

export function sendCheckIn(connection: AgentConnection, kind: CallKind, bytes: Uint8Array): Promise<AgentCallOutcome> {
  return kind === "stream" ? connection.ask(bytes, timeoutMs) : connection.unary("CheckIn", bytes, timeoutMs);
}

function replyOf(outcome: AgentCallOutcome): AgentReply | null {
  if (!outcome.ok) return null;
  const reply = decodeAgentReply(outcome.reply, signatures);
  return reply instanceof Error ? null : reply;
}
