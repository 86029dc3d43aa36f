/**
 * A herd is thousands of agents in one process, for the benchmarks of a power cut and of a rollback.
 * Each has its own key and the core and connections of `vigo`, but no disk or machine, so the timing of its
 * requests and its answers to refusals are those of a real agent.
 */
import { setTimeout as sleep } from "node:timers/promises";
import { createEd25519 } from "../../../src/adapters/crypto/ed25519.ts";
import { envoyTlsOf } from "../../../src/adapters/crypto/envoy-certificate.ts";
import { monotonicUs, wallMs } from "../../../src/adapters/os/clock.ts";
import { createLoggers } from "../../../src/adapters/os/log.ts";
import { connectMs } from "../../../src/core/agent/delays.ts";
import type { HeldPolicy, SavedEnrollment } from "../../../src/core/agent/machine.ts";
import type { AppliedRun } from "../../../src/core/fleet-model/run.ts";
import { signerOf, type KeyPair } from "../../../src/core/driver/keys.ts";
import { firstPlacement } from "../../../src/core/fleet-model/placement.ts";
import type { BoltEndpoint, SignedFallback, SignedReceipt } from "../../../src/core/fleet-model/statement.ts";
import { append } from "../../../src/core/kernel/collections.ts";
import { envoyIdOf, type RowId } from "../../../src/core/kernel/id.ts";
import { ofMs } from "../../../src/core/kernel/time.ts";
import type { Hostname } from "../../../src/core/pattern/hostname.ts";
import type { Signer } from "../../../src/core/wire/signatures.ts";
import { signAssignment, signReceipt } from "../../../src/core/wire/statements.ts";
import {
  AgentProcess,
  type ApplyOutcome,
  type BoltRequest,
  type BoltResponse,
} from "../../../src/programs/agent/agent-process.ts";
import { jitterSeedOf } from "../../../src/programs/agent/state-dir.ts";
import { AgentConnections } from "../../../transports/grpc/agent-connections.ts";
import { preparedTls, type ClientOptions } from "../../../transports/grpc/client.ts";
import { keyOf } from "./load-agent.ts";

export interface HerdOptions {
  readonly genesis: RowId;
  readonly endpoint: BoltEndpoint;
  /** The number of its first agent. */
  readonly from: number;
  readonly count: number;
  /** How many agents keep their stream open. Those that check in after them hang up when they are done. */
  readonly streamsMax: number;
  /** Agents spread their first check-ins over `spreadMs`. This is the extra time for those that have to ask again. */
  readonly graceMs: number;
}

/** What agents have on disk of their bolt's last answer. */
export interface LastAnswer {
  readonly nextMs: number;
  readonly spreadMs: number;
  readonly policy: HeldPolicy;
  readonly fallback: SignedFallback | null;
}

export interface HerdResult {
  /** The time of each check-in, including the connection and its handshake where one was needed. */
  readonly tookMs: number[];
  /** Requests that were told to wait, or refused. */
  refused: number;
  /** Requests that got no answer. */
  lost: number;
  /** Agents that are back, which means that a check-in was answered with "nothing new". */
  back: number;
}

/** Asks when the agents got the version of this number. Those that lack it after `withinMs` are left out. */
export interface VersionQuestion {
  readonly version: number;
  readonly withinMs: number;
}

/** Says that the bolt is down. The answer comes when the running agents are back, or after `againMs`. */
export interface BoltDown {
  readonly againMs: number;
}

/** A herd is sent the first two in this order, and then the others. */
export type HerdMessage = HerdOptions | LastAnswer | VersionQuestion | BoltDown;

interface Member {
  readonly key: KeyPair;
  readonly signer: Signer;
  readonly saved: SavedEnrollment;
  readonly localAddress: string;
  /** The certificate is parsed before the measurement, since real agents do that on processors of their own. */
  readonly tls: ClientOptions["tls"];
}

const agentsPerAddress = 250;
const signatures = createEd25519();
const log = createLoggers({ level: "error", format: "pretty" }).of("agent");
const ignore = (): void => undefined;

export class Herd {
  readonly #options: HerdOptions;
  readonly #members: readonly Member[];
  readonly #result: HerdResult = { tookMs: [], refused: 0, lost: 0, back: 0 };
  readonly #back = new Set<Signer>();
  /** By version, the wall times at which agents began to apply it. */
  readonly #gotAtMs = new Map<number, number[]>();

  constructor(options: HerdOptions) {
    const { genesis, endpoint, from, count } = options;
    const { bolt, addresses, tlsPin } = endpoint;
    // This key plays a bolt that handed the envoys over. Its signature costs the server as much as any other.
    const issuer = signerOf(signatures, keyOf(-1));
    this.#options = options;
    this.#members = Array.from({ length: count }, (_, at) => {
      const key = keyOf(from + at);
      const signer = signerOf(signatures, key);
      const hostname = `web${from + at}.east.example.com` as Hostname;
      const taken = { genesis, envoy: envoyIdOf(key.publicKey), hostname, placement: firstPlacement(bolt) };
      const assignment = signAssignment({ ...taken, issuer: issuer.id, addresses, tlsPin }, issuer);
      const saved = { assignment, receipt: signReceipt(taken, signer), fallback: null, isRemoved: false };
      const localAddress = `127.0.1.${1 + (Math.floor((from + at) / agentsPerAddress) % 250)}`;
      return { key, signer, saved, localAddress, tls: preparedTls(envoyTlsOf(key)) };
    });
  }

  receipts(): readonly SignedReceipt[] {
    return this.#members.map(({ saved }) => saved.receipt);
  }

  /** Starts all agents at once. Resolves when all are back or their time is over; they keep running. */
  start(last: LastAnswer): Promise<HerdResult> {
    for (const member of this.#members) this.#startOne(member, last);
    return this.whenBack({ againMs: last.spreadMs + this.#options.graceMs });
  }

  /** Counts anew from now on. */
  async whenBack({ againMs }: BoltDown): Promise<HerdResult> {
    const endMs = performance.now() + againMs;
    Object.assign(this.#result, { tookMs: [], refused: 0, lost: 0, back: 0 });
    this.#back.clear();
    while (this.#result.back < this.#members.length && performance.now() < endMs) await sleep(100);
    return this.#result;
  }

  async whenGot({ version, withinMs }: VersionQuestion): Promise<readonly number[]> {
    const endMs = performance.now() + withinMs;
    const times = (): readonly number[] => this.#gotAtMs.get(version) ?? [];
    while (times().length < this.#members.length && performance.now() < endMs) await sleep(100);
    return times();
  }

  /** Starts one agent as if from its disk, and counts the outcomes of its requests in `#result`. */
  #startOne(
    { key, signer, saved, localAddress, tls }: Member,
    { nextMs, spreadMs, policy, fallback }: LastAnswer,
  ): void {
    const result = this.#result;
    const { streamsMax } = this.#options;
    let connections: AgentConnections | null = null;
    let hangsUp = false;
    let applied = quietRun(policy);
    const apply = (held: HeldPolicy): Promise<ApplyOutcome> => {
      if (held.version !== applied.policyVersion) {
        applied = quietRun(held);
        append(this.#gotAtMs, held.version, wallMs());
      }
      return Promise.resolve({ applied, endsAgent: false });
    };
    const send = async (request: BoltRequest): Promise<BoltResponse> => {
      const beganMs = performance.now();
      connections ??= new AgentConnections({
        tls,
        from: { localAddress },
        connectMs,
        onPush: () => agent.onPush(),
        onLost: () => agent.onLost(),
      });
      const response = await connections.send(request);
      if (request.method === "CheckIn") result.tookMs.push(performance.now() - beganMs);
      if (!response.ok) result.lost++;
      return response;
    };
    const disk = {
      saved: { ...saved, fallback },
      work: { policy, queue: [], last: { ...applied, number: 0 } },
      unfinished: 0,
    };
    const times = { seed: jitterSeedOf(key), interval: ofMs(nextMs), spreadMs, isOnce: false };
    const saves = { savePlace: ignore, saveWork: ignore, saveUnfinished: ignore, saveRefusedPolicy: ignore };
    const agent: AgentProcess = new AgentProcess({
      gate: null,
      boot: { envoy: saved.receipt.message.envoy, isNew: false, enrollment: null, ...disk, ...times },
      host: { now: monotonicUs, send, apply, log, ...saves },
      signer,
      verifier: signatures,
      onStep: (reply) => {
        if (reply?.type === "wait" || reply?.type === "refused") result.refused++;
        if (reply?.type === "same" && !this.#back.has(signer)) {
          this.#back.add(signer);
          hangsUp = ++result.back > streamsMax;
        }
        if (!hangsUp || !agent.isSettled()) return;
        // An agent that hangs up is stopped too. Its next check-in would cost the server a second handshake, which a
        // real agent with an open stream does not make.
        void agent.stop();
        connections?.close();
      },
      onApplied: ignore,
      onFailed: (caught) => {
        throw caught;
      },
    });
    agent.start();
  }
}

/** A run without changes, which is not reported when the run before it was the same. */
function quietRun({ catalog, version }: HeldPolicy): AppliedRun {
  const result = { counts: { ok: 1, changed: 0, failed: 0, skipped: 0 }, outcomes: [], error: null };
  const applied = { fingerprint: catalog?.fingerprint ?? "", policyVersion: version };
  return { trigger: "interval", startedMs: wallMs(), tookMs: 0, ...applied, ...result };
}
