/**
 * An agent without a machine: a key, a connection and check-ins over real gRPC and TLS, cheap enough for thousands in
 * one process. It sends the same messages as `vigo` and applies nothing.
 */
import type { AgentReply } from "../../src/core/fleet-model/agent.ts";
import type { SignedAssignment, SignedReceipt, SignedEnrollmentToken } from "../../src/core/fleet-model/statement.ts";
import { signerOf } from "../../src/core/driver/keys.ts";
import type { Hostname } from "../../src/core/pattern/hostname.ts";
import { createEd25519 } from "../../src/adapters/crypto/ed25519.ts";
import type { TrialServer } from "../../src/programs/trial/trial.ts";
import { envoyTlsOf } from "../../src/adapters/crypto/envoy-certificate.ts";
import { decodeAgentReply, encodeAgentRequest } from "../../src/core/wire/agent-frames.ts";
import { signReceipt } from "../../src/core/wire/statements.ts";
import { AgentConnection, type AgentCallOutcome } from "../../transports/grpc/agent-connection.ts";

const connectMs = 30_000;
const timeoutMs = 60_000;
const triesMax = 20;
const againMs = 500;
const signatures = createEd25519();

/** The outcome of a check-in: served, refused until later, or neither. */
export type CheckInOutcome = "served" | "wait" | "lost";

export class LoadAgent {
  readonly #line: AgentConnection;
  readonly #assignment: SignedAssignment;
  readonly #receipt: SignedReceipt;
  /** The rank of its fallback list: an agent with the newest one gets none. */
  #rank = 0;

  private constructor(line: AgentConnection, assignment: SignedAssignment, receipt: SignedReceipt) {
    this.#line = line;
    this.#assignment = assignment;
    this.#receipt = receipt;
  }

  /** Enrolls the agent of this number, and lets its bolt see it with the placement it got. */
  static async enroll(number: number, server: TrialServer, token: SignedEnrollmentToken): Promise<LoadAgent> {
    const seed = new Uint8Array(32);
    new DataView(seed.buffer).setUint32(0, number + 1);
    const key = signatures.generate(seed);
    const hostname = `web${number}.east.example.com` as Hostname;
    const line = await AgentConnection.connect({
      door: { bolt: token.message.issuer, addresses: [`127.0.0.1:${server.grpcPort}`], tlsPin: server.pin() },
      tls: envoyTlsOf(key),
      connectMs,
      onPush: () => undefined,
      onDown: () => undefined,
    });
    if (!(line instanceof AgentConnection)) throw new Error(line.detail);
    const asked = encodeAgentRequest({ type: "enroll", hostname, token, again: false });
    const reply = replyOf(await line.unary("Enrol", asked, timeoutMs));
    if (reply?.type !== "enrolled") throw new Error(`not enrolled: ${JSON.stringify(reply)}`);
    const { genesis, envoy, placement } = reply.assignment.message;
    const agent = new LoadAgent(
      line,
      reply.assignment,
      signReceipt({ genesis, envoy, hostname, placement }, signerOf(signatures, key)),
    );
    for (let tries = 0; tries < triesMax; tries++) {
      const outcome = await agent.#checkIn("stream", true);
      if (outcome === "served") return agent;
      if (outcome === "lost") break;
      await new Promise((resolve) => setTimeout(resolve, againMs));
    }
    throw new Error("enrolled, but not served");
  }

  /** One check-in with nothing to do; on the stream only when the one before is answered. */
  checkIn(how: "stream" | "unary"): Promise<CheckInOutcome> {
    return this.#checkIn(how, false);
  }

  /** Reports a run that changed one resource; whether the bolt acknowledged it. */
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
    const reply = replyOf(await this.#line.ask(encodeAgentRequest({ type: "report", hostname, held, run }), timeoutMs));
    return reply?.type === "noted" && reply.last === number;
  }

  close(): void {
    this.#line.close();
  }

  async #checkIn(how: "stream" | "unary", withReceipt: boolean): Promise<CheckInOutcome> {
    const { hostname, placement } = this.#receipt.message;
    const [receipt, assignment] = withReceipt ? [this.#receipt, this.#assignment] : [null, null];
    const asked = { type: "check-in", hostname, held: placement, receipt, assignment, adoptionRequest: null } as const;
    const bytes = encodeAgentRequest({ ...asked, fingerprint: "", reported: 0, fallback: this.#rank, push: 0 });
    const outcome = await (how === "stream"
      ? this.#line.ask(bytes, timeoutMs)
      : this.#line.unary("CheckIn", bytes, timeoutMs));
    if (!outcome.ok) return outcome.why === "busy" ? "wait" : "lost";
    const reply = replyOf(outcome);
    if (reply?.type !== "same") return reply?.type === "wait" ? "wait" : "lost";
    this.#rank = reply.fallback?.message.rank ?? this.#rank;
    return "served";
  }
}

function replyOf(outcome: AgentCallOutcome): AgentReply | null {
  if (!outcome.ok) return null;
  const reply = decodeAgentReply(outcome.reply, signatures);
  return reply instanceof Error ? null : reply;
}
