/** The agents' side of a real gRPC port with a bolt of the test's making behind it, and agents that call it. */
import { onTestFinished } from "vitest";
import { parseHostname } from "../../src/core/pattern/hostname.ts";
import type { AgentReply } from "../../src/core/fleet-model/agent.ts";
import type { BoltEndpoint } from "../../src/core/fleet-model/statement.ts";
import type { KeyPair } from "../../src/core/driver/keys.ts";
import { envoyIdOf, idBytes, type EnvoyId } from "../../src/core/kernel/id.ts";
import { envoyTlsOf } from "../../src/adapters/crypto/envoy-certificate.ts";
import { encodeAgentReply, encodeAgentRequest } from "../../src/core/wire/agent-frames.ts";
import { signEnrollmentToken } from "../../src/core/wire/statements.ts";
import { AgentConnection, type AgentConnectionOptions } from "../../transports/grpc/agent-connection.ts";
import { Agents, type AgentsOptions } from "../../transports/grpc/agents.ts";
import type { ConnectionTimes } from "../../transports/grpc/connections.ts";
import { GrpcPort } from "../../transports/grpc/port.ts";
import { waitTimeoutMs } from "./timeouts.ts";
import { genesis, newSigner, newTls, signatures } from "./peer-ends.ts";

const boltSigner = newSigner();
export const bolt = boltSigner.id;
const hostname = "web1.east.example.com";

/** A check-in, told from others by its number. */
export function checkIn(reported = 0): Uint8Array {
  const parsed = parseHostname(hostname);
  if (!parsed.ok) throw new Error("not a hostname");
  const held = { fence: 0, generation: 1, owner: bolt };
  const asked = {
    type: "check-in",
    hostname: parsed.value,
    held,
    receipt: null,
    assignment: null,
    adoptionRequest: null,
  } as const;
  return encodeAgentRequest({ ...asked, fingerprint: "", reported, fallback: 0, push: 0 });
}

export function enrollment(): Uint8Array {
  const signer = newSigner();
  const nonce = new Uint8Array(16);
  const token = { genesis, issuer: signer.id, nonce, pattern: "*", count: 1, expiresMs: 1 };
  return encodeAgentRequest({ type: "enroll", hostname, token: signEnrollmentToken(token, signer), again: false });
}

export function same(nextMs = 60_000): Uint8Array {
  return encodeAgentReply({ type: "same", nextMs, spreadMs: 10_000, fallback: null, wantsRun: false, push: 0 });
}

export interface ReceivedRequest {
  readonly envoy: EnvoyId;
  readonly bytes: Uint8Array;
  readonly answer: (reply: Uint8Array, says: AgentReply["type"]) => void;
}

export class AgentPort {
  readonly requests: ReceivedRequest[] = [];
  readonly endpoint: BoltEndpoint;
  readonly port: GrpcPort;
  readonly agents: Agents;
  #onRequest: (requests: ReceivedRequest) => void = ({ answer }) => answer(same(), "same");

  private constructor(port: GrpcPort, pin: string, order: Partial<AgentsOptions>) {
    this.port = port;
    const self = order.self ?? boltSigner;
    this.endpoint = { bolt: self.id, addresses: [`127.0.0.1:${port.port}`], tlsPin: pin };
    this.agents = new Agents(port, {
      self,
      acceptsKey: (envoy) => signatures.acceptsKey(idBytes(envoy)),
      onRequest: (envoy, bytes, answer) => {
        const requests = { envoy, bytes, answer };
        this.requests.push(requests);
        this.#onRequest(requests);
      },
      ...order,
    });
  }

  static async open(
    order: Partial<AgentsOptions> = {},
    times?: ConnectionTimes,
    host = "127.0.0.1",
    connectionsMax?: number,
  ): Promise<AgentPort> {
    const tls = await newTls();
    const port = await GrpcPort.open(host, 0, { certChain: tls.certPem, key: tls.keyPem }, { times, connectionsMax });
    const made = new AgentPort(port, tls.pin, order);
    onTestFinished(async () => {
      made.agents.close();
      await port.close();
    });
    return made;
  }

  /** Sets the handler of all later requests; null for no answers. */
  respondWith(onAsked: ((requests: ReceivedRequest) => void) | null): void {
    this.#onRequest = onAsked ?? ((): void => undefined);
  }

  /** A line of this agent to this port, whose endpoint a test may bend. */
  async line(
    agent: TestAgent,
    bent: Partial<AgentConnectionOptions> = {},
  ): Promise<Awaited<ReturnType<typeof AgentConnection.connect>>> {
    const order = {
      endpoint: this.endpoint,
      tls: agent.tls,
      connectMs: waitTimeoutMs,
      onPush: () => undefined,
      onDown: () => undefined,
    };
    const made = await AgentConnection.connect({ ...order, ...bent });
    if (made instanceof AgentConnection) onTestFinished(() => made.close());
    return made;
  }

  async lineOf(agent: TestAgent, bent: Partial<AgentConnectionOptions> = {}): Promise<AgentConnection> {
    const made = await this.line(agent, bent);
    if (!(made instanceof AgentConnection)) throw new Error(made.detail);
    return made;
  }
}

export class TestAgent {
  readonly key: KeyPair;
  readonly tls: { readonly cert: string; readonly key: string };

  constructor(seed: number) {
    this.key = signatures.generate(new Uint8Array(32).fill(seed));
    this.tls = envoyTlsOf(this.key);
  }

  get id(): EnvoyId {
    return envoyIdOf(this.key.publicKey);
  }
}
