/** An agent in the test's process: the core and connections of `vigo`, no disk, and a change in every run. */
import { randomBytes } from "node:crypto";
import { createEd25519 } from "../../src/adapters/crypto/ed25519.ts";
import { envoyTlsOf } from "../../src/adapters/crypto/envoy-certificate.ts";
import { monotonicUs, wallMs } from "../../src/adapters/os/clock.ts";
import { createLoggers } from "../../src/adapters/os/log.ts";
import type { EnrollmentSettings, SavedEnrollment, SavedWork } from "../../src/core/agent/machine.ts";
import type { ApplyRequest } from "../../src/core/driver/agent-driver.ts";
import { signerOf } from "../../src/core/driver/keys.ts";
import type { AgentReply } from "../../src/core/fleet-model/agent.ts";
import type { Placement } from "../../src/core/fleet-model/placement.ts";
import { envoyIdOf, type EnvoyId } from "../../src/core/kernel/id.ts";
import { ofMs } from "../../src/core/kernel/time.ts";
import { decodeToken } from "../../src/core/wire/token-text.ts";
import { AgentProcess, type AgentHost, type ApplyOutcome } from "../../src/programs/agent/agent-process.ts";
import { jitterSeedOf } from "../../src/programs/agent/state-dir.ts";
import { AgentConnections } from "../../transports/grpc/agent-connections.ts";
import { preparedTls } from "../../transports/grpc/client.ts";

const signatures = createEd25519();
const log = createLoggers({ level: "error", format: "pretty" }).of("agent");
const ignore = (): void => undefined;

export class MemoryAgent {
  readonly hostname: string;
  readonly envoy: EnvoyId;
  /** Numbers of the runs that a server has acknowledged. */
  readonly noted: number[] = [];
  /** Who answered each check-in that was served, and the placement that the agent held. */
  readonly served: { readonly by: string; readonly placement: Placement }[] = [];
  /** Keys of the servers that it has asked. */
  readonly asked: Set<string> = new Set();
  /** Codes with which it was refused, or told to wait. */
  readonly refusals: string[] = [];
  /** While this is set, its runs fail. */
  isFailing = false;
  /** Sends its last request once more, past the agent: load for a benchmark. */
  repeat: () => Promise<{ readonly ok: boolean }> = () => Promise.resolve({ ok: false });
  readonly #key = signatures.generate(new Uint8Array(randomBytes(32)));
  readonly #enrollment: EnrollmentSettings;
  #saved: SavedEnrollment | null = null;
  #work: SavedWork | null = null;
  #stop: (() => void) | null = null;

  constructor(hostname: string, tokenText: string) {
    const token = decodeToken(tokenText, signatures);
    if (!token.ok) throw new Error(token.refusal.message);
    this.hostname = hostname;
    this.envoy = envoyIdOf(this.#key.publicKey);
    this.#enrollment = { hostname, token: token.value.token, endpoints: token.value.endpoints };
  }

  /** The key of the server that served it last. */
  get server(): string | undefined {
    return this.served.at(-1)?.by;
  }

  /** Whether its fallback list names this server. */
  knows(server: string): boolean {
    return this.#saved?.fallback?.message.endpoints.some(({ bolt }) => bolt === server) === true;
  }

  start(): void {
    let by = "";
    const lines = new AgentConnections({
      tls: preparedTls(envoyTlsOf(this.#key)),
      stays: true,
      connectMs: 5_000,
      onPush: () => agent.onPush(),
      onLost: () => agent.onLost(),
    });
    const host: AgentHost = {
      now: monotonicUs,
      log,
      saveUnfinished: ignore,
      saveRefusedPolicy: ignore,
      apply: (request) => apply(request, this.isFailing),
      savePlace: (saved) => void (this.#saved = saved),
      saveWork: (work) => void (this.#work = work),
      send: (request) => {
        this.asked.add((by = request.endpoint.bolt));
        this.repeat = () => lines.send(request);
        return lines.send(request);
      },
    };
    const isNew = this.#saved === null;
    const disk = { saved: this.#saved, work: this.#work, unfinished: 0, interval: ofMs(1_000), spreadMs: 1_000 };
    const identity = { envoy: this.envoy, seed: jitterSeedOf(this.#key), isNew, isOnce: false };
    const agent: AgentProcess = new AgentProcess({
      host,
      gate: null,
      signer: signerOf(signatures, this.#key),
      verifier: signatures,
      onApplied: ignore,
      boot: { ...identity, ...disk, enrollment: isNew ? this.#enrollment : null },
      onStep: (reply) => (reply === null ? undefined : this.#note(reply, by)),
      onFailed: (caught) => this.refusals.push(caught.message),
    });
    this.#stop = (): void => void agent.stop().then(() => lines.close());
    agent.start();
  }

  stop(): void {
    this.#stop?.();
    this.#stop = null;
  }

  #note(reply: AgentReply, by: string): void {
    if (reply.type === "noted") this.noted.push(reply.last);
    if (reply.type === "wait" || reply.type === "refused") this.refusals.push(reply.refusal.code);
    if ((reply.type === "same" || reply.type === "policy") && this.#saved !== null)
      this.served.push({ by, placement: this.#saved.receipt.message.placement });
  }
}

function apply({ catalog, version, trigger }: ApplyRequest, isFailing: boolean): Promise<ApplyOutcome> {
  const result = {
    counts: { ok: 0, changed: 1, failed: 0, skipped: 0 },
    outcomes: [],
    error: isFailing ? "It was told to fail." : null,
  };
  const run = { trigger, startedMs: wallMs(), tookMs: 0, fingerprint: catalog.fingerprint, policyVersion: version };
  return Promise.resolve({ applied: { ...run, ...result }, endsAgent: false });
}
